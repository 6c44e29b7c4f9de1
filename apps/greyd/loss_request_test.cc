#include "apps/greyd/loss_request.h"

#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>

#include "storage/data_directory/durable_file.h"
#include "storage/testing/temporary_directory.h"

namespace grey::greyd {
namespace {

using namespace std::chrono_literals;

class LossRequest : public ::testing::Test {
 protected:
  std::jthread start_node(std::uint64_t incarnation, bool answers = true) {
    return watch_for_loss_requests(directory_.path(), incarnation, [=, this](const auto& done) {
      ++taken_;
      if (answers) done({.ranges = 768, .keys = 2});
    });
  }
  bool is_anything_left() const { return !std::filesystem::is_empty(directory_.path()); }

  storage::TemporaryDirectory directory_;
  std::atomic<int> taken_ = 0;
};

TEST_F(LossRequest, IsTakenOnceAndAnswered) {
  const std::jthread node = start_node(7);
  ASSERT_TRUE(storage::write_file_durably(directory_.path(), "accept-loss.answer", "1 1\n"));
  const auto accepted = request_loss(directory_.path(), 7, 60s);
  ASSERT_TRUE(accepted) << accepted.error().message();
  EXPECT_EQ(accepted->ranges, 768u);
  EXPECT_EQ(accepted->keys, 2u);
  EXPECT_EQ(taken_, 1);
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

}  // namespace
}  // namespace grey::greyd
