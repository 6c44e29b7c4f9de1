#include "transport/uring/busy_poll.h"

#include <gtest/gtest.h>

namespace grey::transport::uring {
namespace {

/// Of 10,000 waits, if one look in `period` is in vain (0: none).
int looks(BusyPoll& poll, int period) {
  int count = 0;
  for (int wait = 0; wait < 10'000; ++wait) {
    if (!poll.is_worth_it()) continue;
    ++count;
    if (period != 0 && count % period == 0) {
      poll.was_in_vain();
    } else {
      poll.succeeded();
    }
  }
  return count;
}

TEST(BusyPoll, GoesOnWhereItMostlySucceeds) {
  BusyPoll poll;
  EXPECT_EQ(looks(poll, 0), 10'000);
  EXPECT_GT(looks(poll, 100), 9'500);
}

TEST(BusyPoll, IsRareWhereItIsOftenInVainAndComesBack) {
  BusyPoll poll;
  EXPECT_LT(looks(poll, 2), 100);
  EXPECT_LT(looks(poll, 1), 50);
  EXPECT_GT(looks(poll, 0), 9'700);
}

}  // namespace
}  // namespace grey::transport::uring
