#include "transport/uring/log_file.h"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "base/check.h"
#include "transport/uring/transport.h"

namespace grey::transport::uring {
namespace {

constexpr std::size_t block_bytes = 4096;

class LogFileTest : public ::testing::Test {
 protected:
  LogFileTest() {
    const int descriptor = ::mkstemp(path_.data());
    GREY_CHECK(descriptor >= 0);
    ::close(descriptor);
    std::ofstream(path_) << Bytes(4 * block_bytes, '.');
    auto made = UringTransport::create();
    GREY_CHECK(made.has_value());
    transport_ = *std::move(made);
    file_ = transport_->open_durable_file(path_);
  }
  ~LogFileTest() override { std::filesystem::remove(path_); }

  /// The bytes are all `letter`; they stay until the next call.
  ByteView block_of(char letter, std::size_t blocks = 1) {
    block_ = Bytes((blocks + 1) * block_bytes, letter);
    const auto address = reinterpret_cast<std::uintptr_t>(block_.data());
    return {block_.data() + (block_bytes - address % block_bytes), blocks * block_bytes};
  }
  Bytes content() const {
    std::ifstream file(path_, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  std::string path_ = std::filesystem::temp_directory_path() / "grey-test-log-XXXXXX";
  Bytes block_;
  std::unique_ptr<UringTransport> transport_;
  std::unique_ptr<DurableFile> file_;
};

TEST_F(LogFileTest, WritesWhereItIsToldAndAnswersFromTheLoop) {
  ASSERT_TRUE(file_);
  int written = 0;
  transport_->post([&] {
    file_->write(block_of('a'), block_bytes, [&](const Status& first) {
      EXPECT_TRUE(first);
      ++written;
      file_->write(block_of('b'), 3 * block_bytes, [&](const Status& second) {
        EXPECT_TRUE(second);
        ++written;
        transport_->stop();
      });
    });
    EXPECT_EQ(written, 0);
  });
  transport_->run();
  EXPECT_EQ(written, 2);
  EXPECT_EQ(content(), Bytes(block_bytes, '.') + Bytes(block_bytes, 'a') + Bytes(block_bytes, '.') +
                           Bytes(block_bytes, 'b'));
}

// From a callback, with completions of others around it.
TEST_F(LogFileTest, FinishingWaitsForTheWriteAndForNothingElse) {
  ASSERT_TRUE(file_);
  const auto other = transport_->open_durable_file(path_);
  std::string order;
  transport_->post([&] {
    static const Bytes beside(2 * block_bytes, 'o');
    const auto address = reinterpret_cast<std::uintptr_t>(beside.data());
    other->write({beside.data() + (block_bytes - address % block_bytes), block_bytes}, 0,
                 [&](const Status&) {
                   order += 'o';
                   transport_->stop();
                 });
    for (const char letter : {'1', '2', '3'}) {
      file_->write(block_of(letter), block_bytes, [&order, letter](const Status& written) {
        EXPECT_TRUE(written);
        order += letter;
      });
      file_->finish();
    }
    file_->finish();
    EXPECT_EQ(order, "123");
  });
  transport_->run();
  EXPECT_EQ(order, "123o");
  EXPECT_EQ(content().substr(block_bytes, block_bytes), Bytes(block_bytes, '3'));
}

TEST_F(LogFileTest, TheEndOfTheLoopAnswersWhatIsUnderWay) {
  ASSERT_TRUE(file_);
  bool is_answered = false;
  transport_->post([&] {
    file_->write(block_of('a'), 0, [&](const Status&) { is_answered = true; });
    transport_->stop();
  });
  transport_->run();
  EXPECT_TRUE(is_answered);
}

TEST_F(LogFileTest, NoneForWhatIsNotThere) {
  EXPECT_EQ(transport_->open_durable_file(path_ + "-missing"), nullptr);
}

TEST_F(LogFileTest, AWriteThatFailsIsAFailedSync) {
  ASSERT_TRUE(file_);
  ErrorCode code = ErrorCode::ok;
  transport_->post([&] {
    file_->write({block_of('a').data() + 1, block_bytes}, 0, [&](const Status& written) {
      code = written ? ErrorCode::ok : written.error().code;
      transport_->stop();
    });
  });
  transport_->run();
  EXPECT_EQ(code, ErrorCode::sync_failed) << "direct writes are aligned";
}

// The parameter: whether finish() waits for it, or the loop.
class ShortWrite : public LogFileTest, public testing::WithParamInterface<bool> {};

TEST_P(ShortWrite, IsFollowedByOneOfTheRest) {
  const auto loop = std::move(*Loop::create({}));
  const auto file = LogFile::open(*loop, path_);
  ASSERT_TRUE(file);
  const ByteView blocks = block_of('a', 2);
  block_.replace(static_cast<std::size_t>(blocks.data() - block_.data()), 1, "A");
  int answers = 0;
  loop->post([&] {
    // The kernel ends a write at this limit, also within a file that is larger.
    rlimit usual{};
    ::getrlimit(RLIMIT_FSIZE, &usual);
    const rlimit low{2 * block_bytes, usual.rlim_max};
    ::setrlimit(RLIMIT_FSIZE, &low);
    file->write(blocks, block_bytes, [&](const Status& written) {
      EXPECT_TRUE(written) << written.error().message();
      ++answers;
      loop->stop();
    });
    while (io_uring_cq_ready(loop->ring().raw()) == 0)
      loop->ring().submit_and_wait(Duration::max());
    ::setrlimit(RLIMIT_FSIZE, &usual);
    EXPECT_EQ(content()[2 * block_bytes], '.') << "the write was not short";
    if (GetParam()) file->finish();
    EXPECT_EQ(answers, GetParam() ? 1 : 0);
  });
  loop->run();
  EXPECT_EQ(answers, 1);
  EXPECT_EQ(content(), Bytes(block_bytes, '.') + Bytes(blocks) + Bytes(block_bytes, '.'));
}
INSTANTIATE_TEST_SUITE_P(LogFile, ShortWrite, ::testing::Bool());

}  // namespace
}  // namespace grey::transport::uring
