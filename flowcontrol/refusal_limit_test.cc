#include "flowcontrol/refusal_limit.h"

#include <gtest/gtest.h>

namespace grey::flowcontrol {
namespace {

/// A sender that always has more, and a server that holds so many pieces.
class Refusals : public ::testing::Test {
 protected:
  static constexpr std::uint64_t cost = 10;

  /// Until `count` are carried out. Returns how many were refused.
  std::uint64_t run(std::uint64_t places, std::uint64_t count) {
    std::uint64_t refused = 0;
    for (std::uint64_t i = 0; i < count; ++i, --under_way) {
      while (under_way * cost < limit.limit()) ++under_way;
      for (; under_way > places; ++refused)
        EXPECT_TRUE(limit.note_refusal(--under_way * cost, now));
      limit.note_success(cost, now);
    }
    return refused;
  }

  RefusalLimit limit{1000 * cost};
  std::uint64_t under_way = 0;
  MonotonicTime now{};
};

TEST_F(Refusals, AfterTheFirstBurstTheyAreASmallShare) {
  EXPECT_EQ(run(100, 1), 900u);
  EXPECT_EQ(limit.limit(), 100 * cost);
  EXPECT_EQ(run(100, 50 * RefusalLimit::successes_per_place), 50u);
}

TEST_F(Refusals, WhenTheyHaveCeasedTheLimitDoublesInARoundTripUpToItsBound) {
  run(100, 1);
  now += RefusalLimit::wary_time;
  run(2000, 100);
  EXPECT_EQ(limit.limit(), 200 * cost);
  run(2000, 5000);
  EXPECT_EQ(limit.limit(), 1000 * cost);
}

TEST_F(Refusals, WhoAsksForOneThingHasNothingToGiveUp) {
  EXPECT_FALSE(limit.note_refusal(0, now));
  EXPECT_EQ(limit.limit(), 1000 * cost);
}

}  // namespace
}  // namespace grey::flowcontrol
