#include "cluster/register/hedge_budget.h"

#include <gtest/gtest.h>

namespace grey::cluster {
namespace {

int take_all(HedgeBudget& budget, MonotonicTime now) {
  int taken = 0;
  while (budget.try_take(now)) ++taken;
  return taken;
}

TEST(HedgeBudget, ProbesComeBackSlowlyAndFewAreSavedUp) {
  HedgeBudget budget;
  const MonotonicTime start{};  // as in a simulated run
  EXPECT_EQ(take_all(budget, start), HedgeBudget::probes_max);
  EXPECT_EQ(take_all(budget, start + HedgeBudget::probe_interval / 2), 0);
  EXPECT_EQ(take_all(budget, start + 3 * HedgeBudget::probe_interval), 3);
  EXPECT_EQ(take_all(budget, start + std::chrono::hours(1)), HedgeBudget::probes_max);
}

TEST(HedgeBudget, EachThatHelpsPaysForTwoUpToABound) {
  HedgeBudget budget;
  take_all(budget, {});
  budget.note_helped();
  EXPECT_EQ(take_all(budget, {}), 2);
  for (int i = 0; i < 10'000; ++i) budget.note_helped();
  EXPECT_EQ(take_all(budget, {}), HedgeBudget::earned_max);
}

}  // namespace
}  // namespace grey::cluster
