// Thousands of seeds: every history linearizable, every cluster alive again after its faults.
#include "sim/simulation.h"

#include <gtest/gtest.h>

#include <ostream>

namespace grey::sim {
namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t seeds_per_block = 10;
#else
constexpr std::uint64_t seeds_per_block = 250;
#endif

struct Block {
  const char* profile;
  std::uint64_t number;
  std::uint64_t seeds = seeds_per_block;
};

void PrintTo(const Block& block, std::ostream* out) { *out << block.profile << block.number; }

class Seeds : public ::testing::TestWithParam<Block> {};

TEST_P(Seeds, EveryHistoryIsLinearizable) {
  const std::uint64_t seeds = GetParam().seeds;
  for (std::uint64_t i = 0; i < seeds; ++i) {
    const RunOptions options{
        .seed = 1 + GetParam().number * seeds + i, .profile = GetParam().profile, .bugs = {}};
    const auto run = run_simulation(options);
    ASSERT_TRUE(run.has_value());
    ASSERT_EQ(run->violation, "") << "replay: grey-sim --seed " << options.seed << " --profile "
                                  << options.profile;
  }
}

std::vector<Block> blocks() {
  std::vector<Block> out;
  // Small blocks, so that on a slow and busy host none comes near the time that means a hang.
  for (std::uint64_t i = 0; i < 20; ++i) {
    out.push_back({"hostile", i, seeds_per_block / 5});
    out.push_back({"contention", i, seeds_per_block / 5});
  }
  for (std::uint64_t i = 0; i < 10; ++i) out.push_back({"wide", i, seeds_per_block / 5});
  // Values that may be gone at any time leave the checker more to try.
  for (std::uint64_t i = 0; i < 5; ++i) out.push_back({"expiry", i, seeds_per_block / 5});
  for (std::uint64_t i = 0; i < 5; ++i) out.push_back({"repair", i, seeds_per_block / 5});
  for (std::uint64_t i = 0; i < 4; ++i) out.push_back({"purge", i, seeds_per_block / 2});
  for (std::uint64_t i = 0; i < 5; ++i) out.push_back({"memory", i, seeds_per_block / 5});
  for (std::uint64_t i = 0; i < 2; ++i) {
    out.push_back({"home", i, seeds_per_block / 2});
    out.push_back({"busy", i, seeds_per_block / 2});
    out.push_back({"cramped", i, seeds_per_block / 5});
    out.push_back({"swamped", i, seeds_per_block / 5});
    out.push_back({"forgetful", i, seeds_per_block / 5});
    out.push_back({"evicting", i, seeds_per_block / 5});
    out.push_back({"rotting", i, seeds_per_block / 5});
    out.push_back({"twofold", i, seeds_per_block / 5});
    out.push_back({"mistrusted", i, seeds_per_block / 5});
    out.push_back({"stranded", i, seeds_per_block / 5});
  }
  for (std::uint64_t i = 0; i < 4; ++i) out.push_back({"leaves", i, seeds_per_block / 10});
  out.push_back({"calm", 0});
  return out;
}

INSTANTIATE_TEST_SUITE_P(All, Seeds, ::testing::ValuesIn(blocks()), [](const auto& instance) {
  return std::string(instance.param.profile) + std::to_string(instance.param.number);
});

TEST(Simulation, TheSameSeedIsTheSameRun) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const RunOptions options{.seed = seed, .profile = "hostile", .bugs = {}};
    const auto first = run_simulation(options);
    const auto second = run_simulation(options);
    ASSERT_TRUE(first && second);
    EXPECT_EQ(first->event_hash, second->event_hash);
    EXPECT_EQ(first->events, second->events);
  }
}

TEST(Simulation, InMostCrampedRunsOperationsWaitForRoom) {
  int runs_with_waits = 0;
  int runs_with_waits_at_devices = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto run = run_simulation({.seed = seed, .profile = "cramped", .bugs = {}});
    ASSERT_TRUE(run.has_value());
    runs_with_waits += run->paced_writes > 0 ? 1 : 0;
    runs_with_waits_at_devices += run->paced_cold > 0 ? 1 : 0;
  }
  EXPECT_GT(runs_with_waits, 10);
  EXPECT_GT(runs_with_waits_at_devices, 10);
}

TEST(Simulation, InManyTwofoldRunsARangeComesBackWithoutAKey) {
  int runs = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const auto run = run_simulation({.seed = seed, .profile = "twofold", .bugs = {}});
    ASSERT_TRUE(run.has_value());
    runs += run->keys_left_faulty > 0 ? 1 : 0;
  }
  EXPECT_GE(runs, 5);
}

TEST(Simulation, InMostRunsWithAnOperatorALossIsAccepted) {
  for (const char* profile : {"mistrusted", "stranded"}) {
    int runs = 0;
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      runs += run_simulation({.seed = seed, .profile = profile, .bugs = {}})->losses_accepted > 0
                  ? 1
                  : 0;
    }
    EXPECT_GT(runs, 5) << profile;
  }
}

TEST(Simulation, InRunsOfLeavesTheAuditMeetsSome) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    EXPECT_GT(run_simulation({.seed = seed, .profile = "leaves", .bugs = {}})->leaves_audited, 0u);
  }
}

// Replicas used to go on refusing when all faults were said to be over: a repair gave up (28), and
// the last look at the records got no answer (101).
TEST(Simulation, ReplicasAreSwampedUntilTheFaultsEnd) {
  for (const std::uint64_t seed : {28, 101}) {
    const auto run =
        run_simulation({.seed = seed, .profile = "forgetful", .trace = true, .bugs = {}});
    ASSERT_TRUE(run.has_value());
    EXPECT_EQ(run->violation, "");
    EXPECT_TRUE(run->trace.contains("no vote (overloaded)"));
  }
}

// A crash while a faulty large value was replaced left its key absent (113). The next two were
// the simulator's own: it waited for a busy range's sums, and for damage that nobody had met.
// After an accepted loss a replica had forgotten its purge floor (the last three).
TEST(Simulation, SeedsThatOnceFailed) {
  const std::pair<const char*, std::uint64_t> runs[] = {{"hostile", 113},     {"forgetful", 257},
                                                        {"leaves", 182},      {"mistrusted", 1450},
                                                        {"mistrusted", 2110}, {"mistrusted", 3462}};
  for (const auto& [profile, seed] : runs) {
    EXPECT_EQ(run_simulation({.seed = seed, .profile = profile, .bugs = {}})->violation, "")
        << profile << " " << seed;
  }
}

TEST(Simulation, EveryFaultFires) {
  NemesisCounters nemesis;
  MessageCounters messages;
  std::uint64_t lost_batches = 0;
  WorkloadCounters workload;
  std::uint64_t expiry_writes = 0;
  std::uint64_t tombstones_dropped = 0;
  std::uint64_t ranges_recovered = 0;
  std::uint64_t keys_recovered = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const auto run = run_simulation({.seed = seed, .profile = "hostile", .bugs = {}});
    ASSERT_TRUE(run.has_value());
    nemesis.crashes += run->nemesis.crashes;
    nemesis.sync_point_crashes += run->nemesis.sync_point_crashes;
    nemesis.pauses += run->nemesis.pauses;
    nemesis.partitions += run->nemesis.partitions;
    nemesis.one_way_partitions += run->nemesis.one_way_partitions;
    messages.lost += run->messages.lost;
    messages.duplicated += run->messages.duplicated;
    messages.slow += run->messages.slow;
    lost_batches += run->disks.lost_batches;
    nemesis.clock_jumps += run->nemesis.clock_jumps;
    workload.expiring += run->workload.expiring;
    workload.async += run->workload.async;
    workload.stale_reads += run->workload.stale_reads;
    expiry_writes += run->expiry_writes;
    tombstones_dropped += run->tombstones_dropped;
    nemesis.disks_lost += run->nemesis.disks_lost;
    nemesis.disks_rolled_back += run->nemesis.disks_rolled_back;
    nemesis.records_rotten += run->nemesis.records_rotten;
    nemesis.writes_misdirected += run->nemesis.writes_misdirected;
    ranges_recovered += run->ranges_recovered;
    keys_recovered += run->keys_recovered;
  }
  EXPECT_GT(nemesis.crashes, 0u);
  EXPECT_GT(nemesis.sync_point_crashes, 0u);
  EXPECT_GT(nemesis.pauses, 0u);
  EXPECT_GT(nemesis.partitions, 0u);
  EXPECT_GT(nemesis.one_way_partitions, 0u);
  EXPECT_GT(messages.lost, 0u);
  EXPECT_GT(messages.duplicated, 0u);
  EXPECT_GT(messages.slow, 0u);
  EXPECT_GT(lost_batches, 0u);
  EXPECT_GT(nemesis.clock_jumps, 0u);
  EXPECT_GT(workload.expiring, 0u);
  EXPECT_GT(expiry_writes, 0u);
  EXPECT_GT(tombstones_dropped, 0u);
  EXPECT_GT(workload.async, 0u);
  EXPECT_GT(workload.stale_reads, 0u);
  EXPECT_GT(nemesis.disks_lost, 0u);
  EXPECT_GT(nemesis.disks_rolled_back, 0u);
  EXPECT_GT(nemesis.records_rotten, 0u);
  EXPECT_GT(nemesis.writes_misdirected, 0u);
  EXPECT_GT(ranges_recovered, 0u);
  EXPECT_GT(keys_recovered, 0u);
}

TEST(Simulation, AnUnknownProfileIsRefused) {
  EXPECT_EQ(run_simulation({.seed = 1, .profile = "kind", .bugs = {}}).error().code,
            ErrorCode::usage);
}

}  // namespace
}  // namespace grey::sim
