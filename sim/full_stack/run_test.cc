// Seeds of the whole stack: every history linearizable, every cluster alive again after its faults,
// and no operation fails while one node is away.
#include "sim/full_stack/run.h"

#include <gtest/gtest.h>

#include <map>
#include <ostream>

namespace grey::sim::full_stack {
namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t scale = 20;
#else
constexpr std::uint64_t scale = 1;
#endif

struct Block {
  std::string profile;
  std::uint64_t number;
  std::uint64_t seeds;
};

void PrintTo(const Block& block, std::ostream* out) { *out << block.profile << block.number; }

class FullStackSeeds : public ::testing::TestWithParam<Block> {};

TEST_P(FullStackSeeds, EveryPromiseHolds) {
  const std::uint64_t seeds = std::max<std::uint64_t>(1, GetParam().seeds / scale);
  for (std::uint64_t i = 0; i < seeds; ++i) {
    const FullRunOptions options{.seed = 1 + GetParam().number * GetParam().seeds + i,
                                 .profile = GetParam().profile};
    const auto run = run_full_stack(options);
    ASSERT_TRUE(run.has_value());
    ASSERT_EQ(run->violation, "") << "replay: grey-sim --stack full --seed " << options.seed
                                  << " --profile " << options.profile;
  }
}

std::vector<Block> blocks() {
  std::vector<Block> out;
  for (std::uint64_t i = 0; i < 4; ++i) {
    out.push_back({"hostile", i, 100});
    out.push_back({"contention", i, 100});
    out.push_back({"wide", i, 50});
    out.push_back({"single", i, 50});
    out.push_back({"homes", i, 50});
  }
  for (std::uint64_t i = 0; i < 2; ++i) out.push_back({"listing", i, 40});
  for (std::uint64_t i = 0; i < 4; ++i) out.push_back({"shards", i, 40});
  for (std::uint64_t i = 0; i < 2; ++i) out.push_back({"crowded", i, 30});
  out.push_back({"congested", 0, 30});
  out.push_back({"ailing", 0, 60});
  out.push_back({"detours", 0, 30});
  out.push_back({"absence", 0, 30});
  out.push_back({"sparse", 0, 60});
  out.push_back({"busy", 0, 30});
  out.push_back({"calm", 0, 60});
  for (const char* fault : {"kill", "vanish", "freeze", "drain", "cut", "isolate"}) {
    out.push_back({std::string("failover-") + fault, 0, 4});
  }
  return out;
}

INSTANTIATE_TEST_SUITE_P(All, FullStackSeeds, ::testing::ValuesIn(blocks()),
                         [](const auto& instance) {
                           std::string name =
                               instance.param.profile + std::to_string(instance.param.number);
                           std::erase(name, '-');
                           return name;
                         });

// A get prepared inside its home's interval; ReadBesideAPromise.* has the steps written out.
TEST(FullStack, TheSeedThatOnceLostAChosenWrite) {
  const auto run = run_full_stack({.seed = 3600428, .profile = "listing"});
  ASSERT_TRUE(run.has_value());
  EXPECT_EQ(run->violation, "");
}

// One seed in seventy is such, too few for the block of that profile. The steps are written out in
// MissedWriteFromOutside.IsFoundAlthoughItsChecksFailed.
TEST(FullStack, SeedsThatNeedTheComparisonOfAKeyGivenUp) {
  for (const std::uint64_t seed : {104u, 171u, 205u}) {
    const auto run = run_full_stack({.seed = seed, .profile = "detours"});
    ASSERT_TRUE(run.has_value());
    EXPECT_GT(run->nemesis.unreadable_disks, 0u) << "seed " << seed << " is another run now";
    EXPECT_EQ(run->violation, "") << "seed " << seed;
  }
}

TEST(FullStack, TheSameSeedIsTheSameRun) {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const FullRunOptions options{.seed = seed, .profile = "hostile"};
    const auto first = run_full_stack(options);
    const auto second = run_full_stack(options);
    ASSERT_TRUE(first && second);
    EXPECT_EQ(first->event_hash, second->event_hash);
    EXPECT_EQ(first->events, second->events);
  }
}

std::map<std::string, std::uint64_t> faults_of(const FullRunReport& run) {
  return {
      {"nemesis.kills", run.nemesis.kills},
      {"nemesis.machine_losses", run.nemesis.machine_losses},
      {"nemesis.sync_point_kills", run.nemesis.sync_point_kills},
      {"nemesis.pauses", run.nemesis.pauses},
      {"nemesis.drains", run.nemesis.drains},
      {"nemesis.partitions", run.nemesis.partitions},
      {"nemesis.one_way_partitions", run.nemesis.one_way_partitions},
      {"nemesis.resets", run.nemesis.resets},
      {"nemesis.clogs", run.nemesis.clogs},
      {"nemesis.slow_disks", run.nemesis.slow_disks},
      {"nemesis.sync_failures", run.nemesis.sync_failures},
      {"nemesis.crash_loops", run.nemesis.crash_loops},
      {"disk_faults.lost", run.disk_faults.lost},
      {"disk_faults.rolled_back", run.disk_faults.rolled_back},
      {"disk_faults.records_rotten", run.disk_faults.records_rotten},
      {"disk_faults.writes_misdirected", run.disk_faults.writes_misdirected},
      {"network.split_sends", run.network.split_sends},
      {"network.split_receives", run.network.split_receives},
      {"network.short_sends", run.network.short_sends},
      {"network.windows_full", run.network.windows_full},
      {"network.bit_flips", run.network.bit_flips},
      {"network.losses", run.network.losses},
      {"disks.lost_batches", run.disks.lost_batches},
      {"disks.commit_io_errors", run.disks.commit_io_errors},
      {"disks.commits_refused_full", run.disks.commits_refused_full},
      {"disks.read_io_errors", run.disks.read_io_errors},
      {"disks.job_read_io_errors", run.disks.job_read_io_errors},
  };
}

// It ends when all have fired: under a sanitizer a seed takes over a second.
TEST(FullStack, EveryFaultFires) {
  auto unseen = faults_of({});
  for (std::uint64_t seed = 1; seed <= 80 && !unseen.empty(); ++seed) {
    const auto run = run_full_stack({.seed = seed, .profile = "wide"});
    ASSERT_TRUE(run.has_value());
    for (const auto& [fault, times] : faults_of(*run)) {
      if (times > 0) unseen.erase(fault);
    }
  }
  for (const auto& [fault, times] : unseen) ADD_FAILURE() << fault << " never fired";
}

TEST(FullStack, TheFaultsThatHaveAProfileToThemselvesFire) {
  const auto ailing = run_full_stack({.seed = 1, .profile = "ailing"});
  ASSERT_TRUE(ailing);
  EXPECT_GT(ailing->nemesis.unreadable_disks, 0u);
  EXPECT_GT(ailing->disks.read_io_errors, 0u);
  // Its faults are so far apart that a run may be over before the first.
  int with_detours = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto run = run_full_stack({.seed = seed, .profile = "detours"});
    ASSERT_TRUE(run);
    with_detours += run->nemesis.detours > 0 ? 1 : 0;
  }
  EXPECT_GT(with_detours, 5);
}

TEST(FullStack, ListingsMeetKeysThatReplicasDoNotAgreeOn) {
  ListerCounters listing;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto run = run_full_stack({.seed = seed, .profile = "listing"});
    ASSERT_TRUE(run.has_value());
    listing.pages += run->listing.pages;
    listing.failed += run->listing.failed;
    listing.listings += run->listing.listings;
    listing.keys += run->listing.keys;
    listing.names += run->listing.names;
    listing.undecided += run->listing.undecided;
  }
  EXPECT_GT(listing.listings, 50u);
  EXPECT_GT(listing.pages, listing.listings) << "of more than one page";
  EXPECT_GT(listing.keys, 500u);
  EXPECT_GT(listing.failed, 0u);
  EXPECT_GT(listing.undecided, 50u);
  EXPECT_GT(listing.names, listing.undecided) << "and of keys that they agree on";
}

TEST(FullStack, CrowdsAskMoreThanIsCarried) {
  const auto run = run_full_stack({.seed = 2, .profile = "congested"});
  ASSERT_TRUE(run.has_value());
  EXPECT_TRUE(run->codes.contains(ErrorCode::overloaded));
}

TEST(FullStack, RangesAreBusyWhenTheyHaveToGetInSync) {
  const auto run = run_full_stack({.seed = 1, .profile = "busy"});
  ASSERT_TRUE(run.has_value());
  EXPECT_GT(run->busy_ranges, 10u);
}

TEST(FullStack, ShardsHandOverWhatIsNotTheirs) {
  const auto run = run_full_stack({.seed = 1, .profile = "shards"});
  ASSERT_TRUE(run.has_value());
  EXPECT_GT(run->handed_over, 100u);
}

TEST(FullStack, AnotherSeedIsAnotherRun) {
  const auto first = run_full_stack({.seed = 1, .profile = "calm"});
  const auto second = run_full_stack({.seed = 2, .profile = "calm"});
  ASSERT_TRUE(first && second);
  EXPECT_NE(first->event_hash, second->event_hash);
}

TEST(FullStack, AnUnknownProfileIsRefused) {
  EXPECT_EQ(run_full_stack({.seed = 1, .profile = "kind"}).error().code, ErrorCode::usage);
}

}  // namespace
}  // namespace grey::sim::full_stack
