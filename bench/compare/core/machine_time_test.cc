#include "bench/compare/core/machine_time.h"

#include <gtest/gtest.h>

namespace grey::compare {
namespace {

Sample shares_between(const char* before, const char* after) {
  Sample sample;
  add_shares(parse_machine_time(before).value(), parse_machine_time(after).value(), sample);
  return sample;
}

TEST(MachineTime, WaitingForADiskIsIdleAndGuestsCountOnce) {
  const Sample sample =
      shares_between("cpu  1 1 1 1 1 1 1 1 1 1", "cpu  61 11 41 31 21 6 16 21 51 6");
  EXPECT_EQ(sample.measures.at(measure::idle_percent), 25);
  EXPECT_EQ(sample.measures.at(measure::stolen_percent), 10);
}

TEST(MachineTime, ACountThatGoesBackIsNoShare) {
  const Sample sample = shares_between("cpu 0 0 0 5 5 0 0 0", "cpu 100 0 0 5 4 0 0 0");
  EXPECT_EQ(sample.measures.at(measure::idle_percent), 0);
}

TEST(MachineTime, WhatIsNotKnownIsNotTold) {
  EXPECT_TRUE(shares_between("cpu 1 2 3 4 5 6 7 8", "cpu 1 2 3 4 5 6 7 8").measures.empty());
  for (const char* line : {"", "cpu 1 2 3 4", "cpu0 1 2 3 4 5 6 7 8"}) {
    EXPECT_FALSE(parse_machine_time(line).has_value()) << line;
  }
}

}  // namespace
}  // namespace grey::compare
