#include "bench/compare/core/machine_time.h"

#include <gtest/gtest.h>

namespace grey::compare {
namespace {

Sample shares_between(const char* before, const char* after) {
  Sample sample;
  add_shares(parse_machine_time(before).value(), parse_machine_time(after).value(), sample);
  return sample;
}

TEST(MachineTime, WhatTheHostTakesIsNobodysWork) {
  const MachineTime before{.all_ticks = 1000, .idle_ticks = 100, .stolen_ticks = 10};
  EXPECT_EQ(busy_percent(before, {.all_ticks = 1200, .idle_ticks = 200, .stolen_ticks = 50}), 30);
  EXPECT_EQ(busy_percent(before, before), 0);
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

/// Of an undisturbed system and one that has lost so much in each round.
std::vector<std::string> disturbances_by(const char* share, const std::vector<double>& percents) {
  Row row{.id = "put", .title = "", .contestants = {{"a", "A"}, {"b", "B"}}};
  for (const double percent : percents) {
    row.contestants[0].rounds.push_back({{{share, 0}}});
    row.contestants[1].rounds.push_back({{{share, percent}}});
  }
  return disturbances_of(row);
}

TEST(MachineTime, OneDisturbedSystemSpoilsARow) {
  const auto host = disturbances_by(measure::stolen_percent, {1, 20, 30});
  ASSERT_EQ(host.size(), 1u);
  EXPECT_TRUE(host[0].starts_with("the host took 20.0 %")) << host[0];
  const auto others = disturbances_by(measure::others_percent, {11});
  ASSERT_EQ(others.size(), 1u);
  EXPECT_TRUE(others[0].starts_with("the other systems took 11.0 %")) << others[0];
}

TEST(MachineTime, OneDisturbedRoundDoesNot) {
  EXPECT_TRUE(disturbances_by(measure::stolen_percent, {1, 10, 90}).empty());
  EXPECT_TRUE(disturbances_by(measure::stolen_percent, {}).empty());
}

}  // namespace
}  // namespace grey::compare
