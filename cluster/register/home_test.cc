#include "cluster/register/home.h"

#include <gtest/gtest.h>

namespace grey::cluster {
namespace {

const Ballot promise{1, 3, 1, 1, 10};
const Ballot later_promise{1, 4, 1, 1, 20};

Ballot written(std::uint64_t sequence) { return {1, 3, 1, 1, sequence}; }

TEST(HomeRange, OnlyWhatWasWrittenUnderThePromiseCanBeALastWrite) {
  HomeRange home;
  home.promise = promise;
  EXPECT_TRUE(home.is_last_write(written(11)));
  EXPECT_FALSE(home.is_last_write(written(9))) << "prepared in the same round";
  EXPECT_FALSE(home.is_last_write({1, 3, 2, 1, 11})) << "another node's";
  EXPECT_FALSE(home.is_last_write({}));
  home.promise = later_promise;
  EXPECT_FALSE(home.is_last_write(written(21)));
}

TEST(HomeKeys, ABanHoldsUntilALaterWriteIsChosenOrTheRangeIsPromisedAgain) {
  HomeKeys keys;
  keys.ban_fast_cas("k", promise);
  EXPECT_TRUE(keys.fast_cas_banned("k", promise));
  EXPECT_FALSE(keys.fast_cas_banned("other", promise));
  EXPECT_FALSE(keys.fast_cas_banned("k", later_promise));
  keys.lift_ban("k");
  EXPECT_FALSE(keys.fast_cas_banned("k", promise));
  EXPECT_EQ(keys.size_bytes(), 0U);
}

TEST(HomeKeys, AWriteDoesNotTakeBackThatTheKeyWasRaised) {
  HomeKeys keys;
  keys.ban_fast_cas("k", promise);
  keys.mark_raised("k", promise);
  keys.lift_ban("k");
  EXPECT_FALSE(keys.fast_cas_banned("k", promise));
  EXPECT_TRUE(keys.raised("k", promise));
  EXPECT_FALSE(keys.raised("k", later_promise));
}

TEST(HomeKeys, ALongNameCountsWithItsLength) {
  HomeKeys keys;
  keys.mark_raised(Bytes(4000, 'k'), promise);
  keys.lift_ban(Bytes(4000, 'k'));
  EXPECT_EQ(keys.size_bytes(), HomeKeys::mark_bytes + 4000);
  keys.drop_marks();
  EXPECT_EQ(keys.size_bytes(), 0U);
}

TEST(HomeKeys, AMarkOfALaterPromiseReplacesTheStaleOne) {
  HomeKeys keys;
  keys.mark_raised("k", promise);
  keys.ban_fast_cas("k", later_promise);
  EXPECT_TRUE(keys.fast_cas_banned("k", later_promise));
  EXPECT_FALSE(keys.raised("k", later_promise));
  EXPECT_EQ(keys.size_bytes(), HomeKeys::mark_bytes + 1);
}

TEST(HomeKeys, WritesOfOtherKeysLeaveAMarkAlone) {
  HomeKeys keys;
  keys.ban_fast_cas("a", promise);
  keys.lift_ban("k");
  EXPECT_TRUE(keys.fast_cas_banned("a", promise));
  keys.drop_marks();
  EXPECT_FALSE(keys.fast_cas_banned("a", promise));
}

}  // namespace
}  // namespace grey::cluster
