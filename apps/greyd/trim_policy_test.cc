#include "apps/greyd/trim_policy.h"

#include <gtest/gtest.h>

namespace grey::greyd {
namespace {

constexpr std::uint64_t budget = 1u << 30;

class Trimming : public ::testing::Test {
 protected:
  int trims_in(int looks, std::uint64_t resident_bytes, double processor_share) {
    int trims = 0;
    while (looks-- > 0) trims += policy_.is_due(resident_bytes, used_s_ += processor_share) ? 1 : 0;
    return trims;
  }

 private:
  TrimPolicy policy_{budget};
  double used_s_ = 0;
};

TEST_F(Trimming, ABusyNodeKeepsWhatItsBudgetAllows) {
  EXPECT_EQ(trims_in(1000, budget, 0.06), 0);
  EXPECT_EQ(trims_in(3, budget + 1, 2), 3);
}

TEST_F(Trimming, AnIdleOneKeepsNothing) {
  EXPECT_EQ(trims_in(100, 1, 1), 0);
  EXPECT_EQ(trims_in(10, 1, 0.04), 2);
}

TEST_F(Trimming, ShortPausesCostNoHugePages) {
  for (int i = 0; i < 10; ++i) EXPECT_EQ(trims_in(4, budget, 0) + trims_in(1, budget, 1), 0);
}

}  // namespace
}  // namespace grey::greyd
