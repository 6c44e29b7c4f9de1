#include "bench/compare/run/other_programs.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "bench/compare/core/wording.h"

namespace grey::compare {
namespace {

/// Of a lanes_bench that misses the goal the first time, and never again.
std::string verdict_of_lanes(int further_rounds, std::size_t starts) {
  const std::string folder = ::testing::TempDir() + "grey-lanes-" + std::to_string(::getpid());
  std::filesystem::create_directories(folder);
  const std::string program = folder + "/lanes_bench";
  std::ofstream(program) << R"sh(#!/bin/sh
phase() { echo "\"$1\": {\"p50_us\": 1, \"p99_us\": 1, \"p999_us\": $2}"; }
[ -e "$0.ran" ] && busy=2 || busy=4
touch "$0.ran"
echo "{$(phase bulk_lane_full $busy), $(phase idle 1), $(phase processors_busy 1)}"
)sh";
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  RunOptions options;
  options.further_rounds = further_rounds;
  options.starts = starts;
  const Row row = run_lanes(folder, options);
  std::filesystem::remove_all(folder);
  return verdict(row, row.targets[0]);
}

TEST(ControlRow, GoesOnWhileItsRoundsDisagreeAndItMay) {
  EXPECT_EQ(verdict_of_lanes(6, 1), "met in 6 of 7 rounds");
  EXPECT_EQ(verdict_of_lanes(1, 1), "met in 5 of 6 rounds");
  EXPECT_EQ(verdict_of_lanes(0, 1), "met in 4 of 5 rounds");
  EXPECT_EQ(verdict_of_lanes(6, 2), "met in 4 of 5 rounds");
}

}  // namespace
}  // namespace grey::compare
