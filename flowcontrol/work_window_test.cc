#include "flowcontrol/work_window.h"

#include <gtest/gtest.h>

namespace grey::flowcontrol {
namespace {

TEST(WorkWindow, NoPieceIsTooLargeAndNoneFollowsIt) {
  WorkWindow window(10);
  EXPECT_TRUE(window.enter_or_wait(1, 9));
  EXPECT_TRUE(window.enter_or_wait(2, 1000));
  EXPECT_FALSE(window.enter_or_wait(3, 1));
  window.leave(9);
  EXPECT_EQ(window.take_next(), std::nullopt);
  window.leave(1000);
  EXPECT_EQ(window.take_next(), 3u);
  EXPECT_EQ(window.take_next(), std::nullopt);
}

TEST(WorkWindow, OnlyAnOlderPieceGoesBeforeThoseThatWait) {
  WorkWindow window(1);
  ASSERT_TRUE(window.enter_or_wait(1, 1));
  ASSERT_FALSE(window.enter_or_wait(3, 1));
  ASSERT_FALSE(window.enter_or_wait(2, 1));
  window.leave(1);
  EXPECT_FALSE(window.enter_or_wait(4, 1));
  EXPECT_TRUE(window.enter_or_wait(1, 1));
  window.stop_waiting(3);
  window.set_limit(2);
  EXPECT_EQ(window.take_next(), 2u);
  EXPECT_EQ(window.take_next(), 4u);
}

TEST(WorkWindow, NotEvenAnOlderPieceGoesBeforeAnotherFlowUnlessItWasTaken) {
  WorkWindow window(1);
  ASSERT_TRUE(window.enter_or_wait(1, 1, 7));
  ASSERT_FALSE(window.enter_or_wait(9, 1, 8));
  window.leave(1);
  EXPECT_FALSE(window.enter_or_wait(2, 1, 7));
  EXPECT_EQ(window.take_next(), 9u);
  EXPECT_TRUE(window.enter_or_wait(9, 1, 8));
  window.stop_waiting(2, 7);
  EXPECT_EQ(window.waiting(), 0u);
}

}  // namespace
}  // namespace grey::flowcontrol
