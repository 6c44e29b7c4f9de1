// MISSED while repair has more than enough to do.
#include "cluster/store/comparison_answers.h"

#include <gtest/gtest.h>

#include "cluster/repair/key_compare.h"
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class MissedUnderABacklog : public testing::ReplicaTest {
 protected:
  void SetUp() override {
    options_.ranges = {{0, testing::range}};
    boot();
    ASSERT_TRUE(answer(accept("k", testing::at(1))).granted);
    answers_.emplace(*replica_, executor_, *engine_,
                     ComparisonAnswers::Repairs{.add = [this](const KeyName&) { ++added_; },
                                                .has_backlog = [this] { return has_backlog_; }});
    const KeyName key = testing::name_of("k");
    asked_at_ = executor_.now();
    answers_->answer(
        MissedRequest{1, testing::range, {{{key.token, key.token}, {key_word(key.packed)}}}},
        [this](const Result<Bytes>& answer) {
          EXPECT_TRUE(answer);
          waited_ = executor_.now() - asked_at_;
        });
  }

  std::optional<ComparisonAnswers> answers_;
  bool has_backlog_ = true;
  int added_ = 0;
  MonotonicTime asked_at_{};
  std::optional<Duration> waited_;  // of the simulated clock
};

TEST_F(MissedUnderABacklog, IsAnsweredOnceThereIsRoom) {
  executor_.schedule_after(300ms, [this] {
    EXPECT_EQ(added_, 0);
    has_backlog_ = false;
  });
  run();
  EXPECT_EQ(added_, 1);
  EXPECT_GE(waited_, 300ms);
  EXPECT_LT(waited_, 400ms);
}

TEST_F(MissedUnderABacklog, OrBeforeTheOtherSideGivesUp) {
  run();
  EXPECT_EQ(added_, 1);
  EXPECT_GE(waited_, 1s);
  EXPECT_LT(waited_, 1100ms);
}

TEST_F(MissedUnderABacklog, AndNeverByANodeThatHasEnded) {
  answers_.reset();
  run();
  EXPECT_EQ(added_, 0);
  EXPECT_FALSE(waited_);
}

}  // namespace
}  // namespace grey::cluster
