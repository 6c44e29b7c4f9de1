#include "apps/greyd/loss_request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <future>

#include "storage/data_directory/durable_file.h"
#include "storage/testing/temporary_directory.h"

namespace grey::greyd {
namespace {

using namespace std::chrono_literals;

class LossRequest : public ::testing::Test {
 protected:
  std::jthread start_node(std::uint64_t incarnation, bool answers = true) {
    return watch_for_loss_requests(
        directory_.path(), incarnation,
        [=, this](const auto& done) {
          ++taken_;
          if (answers) done({.ranges = 768, .keys = 2});
        },
        [this](const Error& error) {
          if (errors_++ == 0) first_error_.set_value(error.message());
        });
  }
  std::string await_error() {
    auto error = first_error_.get_future();
    return error.wait_for(60s) == std::future_status::ready ? error.get() : "none";
  }
  bool is_anything_left() const { return !std::filesystem::is_empty(directory_.path()); }

  storage::TemporaryDirectory directory_;
  std::atomic<int> taken_ = 0;
  std::atomic<int> errors_ = 0;
  std::promise<std::string> first_error_;
};

TEST_F(LossRequest, IsTakenOnceAndAnswered) {
  const std::jthread node = start_node(7);
  ASSERT_TRUE(storage::write_file_durably(directory_.path(), "accept-loss.answer", "1 1\n"));
  const auto accepted = request_loss(directory_.path(), 7, 60s);
  ASSERT_TRUE(accepted) << accepted.error().message();
  EXPECT_EQ(accepted->ranges, 768u);
  EXPECT_EQ(accepted->keys, 2u);
  EXPECT_EQ(taken_, 1);
  EXPECT_EQ(errors_, 0);
  EXPECT_FALSE(is_anything_left());
}

TEST_F(LossRequest, MeansNothingToAnotherIncarnationAndIsWithdrawn) {
  const std::jthread node = start_node(8);
  EXPECT_EQ(request_loss(directory_.path(), 7, 2s).error().code, ErrorCode::deadline_exceeded);
  EXPECT_EQ(taken_, 0);
  EXPECT_FALSE(is_anything_left());
}

TEST_F(LossRequest, ThatIsTakenAndNotAnsweredIsOfUnknownOutcome) {
  const std::jthread node = start_node(7, false);
  ErrorCode code = ErrorCode::deadline_exceeded;
  while (code == ErrorCode::deadline_exceeded) {
    code = request_loss(directory_.path(), 7, 300ms).error().code;
  }
  EXPECT_EQ(code, ErrorCode::outcome_unknown);
}

// Directories are in the way, as permissions would not be for root.
TEST_F(LossRequest, ThatCannotBeRemovedIsNotTakenAndToldOfOnce) {
  std::filesystem::create_directory(directory_.path() + "/accept-loss.7");
  const std::jthread node = start_node(7);
  EXPECT_THAT(await_error(), testing::HasSubstr("accept-loss.7"));
  std::this_thread::sleep_for(2500ms);  // two more looks
  EXPECT_EQ(errors_, 1);
  EXPECT_EQ(taken_, 0);
}

TEST_F(LossRequest, ThatCannotBeAnsweredIsToldOf) {
  std::filesystem::create_directory(directory_.path() + "/accept-loss.answer");
  ASSERT_TRUE(storage::write_file_durably(directory_.path(), "accept-loss.7", ""));
  const std::jthread node = start_node(7);
  EXPECT_THAT(await_error(), testing::HasSubstr("accept-loss.answer"));
  EXPECT_EQ(taken_, 1);
}

}  // namespace
}  // namespace grey::greyd
