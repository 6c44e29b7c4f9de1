// Whole nodes find the writes that a coordinator without a replica has not brought to all of them.
#include <gtest/gtest.h>

#include <string>

#include "cluster/node/range_sweeps.h"
#include "cluster/node/testing/node_world.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::NodeWorld;

/// Of five nodes, node 1 coordinates a key whose replicas are three others.
class WriteFromOutside : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(w_.start());
    w_.world.run_for(10s);
    while (replicas().index_of(1) >= 0) key_ += "k";
  }
  ReplicaSet replicas() {
    const KeyName name = KeyName::make("test", key_, token_of("test", key_));
    return w_.process(1).node().store().placement_of(name).replicas;
  }
  void write_through(NodeId node, std::size_t value_bytes) {
    const auto client = w_.client_of(node, ++host_);
    testing::Ended ended;
    w_.put(*client, key_, SharedBytes(Bytes(value_bytes, 'v')), &ended);
    ASSERT_TRUE(w_.run_until_ended());
    ASSERT_EQ(ended.code, ErrorCode::ok);
  }
  RangeToken range_of(const std::string& key) {
    const Ring& ring = w_.process(2).node().store().ring();
    return ring.end_of(ring.range_of(token_of("test", key)));
  }
  Digest sum_at(NodeId node) {
    return w_.process(node).node().store().replica().leaves().tree_of(range_of(key_))->sum().sum;
  }
  std::uint64_t compared() {
    std::uint64_t sum = 0;
    for (const auto& process : w_.processes) {
      sum += process->node().sweeps().counters().ranges_compared;
    }
    return sum;
  }
  std::uint64_t checked() {
    std::uint64_t sum = 0;
    for (const auto& process : w_.processes) {
      sum += process->node().store().repairer().counters().keys_checked;
    }
    return sum;
  }

  static constexpr std::size_t small = 100;
  static constexpr std::size_t large = OutsideWrites::value_bytes_max + 1;
  NodeWorld w_{1, {}, {}, 5};
  std::string key_ = "k";
  transport::sim::HostId host_ = 50;
};

/// No replica loses sight of another, and the hints go with the coordinator.
class MissedWriteFromOutside : public WriteFromOutside,
                               public ::testing::WithParamInterface<std::size_t> {
 protected:
  void SetUp() override {
    WriteFromOutside::SetUp();
    w_.world.partition({1}, {replicas().nodes[GetParam()]});
    w_.world.run_for(3s);
    replicas_ = replicas();
  }
  bool is_mended() {
    return sum_at(replicas_.nodes[GetParam()]) == sum_at(replicas_.nodes[(GetParam() + 1) % 3]);
  }
  void expect_mended_only_by_comparing() {
    w_.process(1).kill();
    const Duration delay = SweepOptions().unchecked_delay;
    w_.world.run_for(delay / 2);
    ASSERT_FALSE(is_mended());
    w_.world.run_for(delay / 2 + 10s);
    EXPECT_TRUE(is_mended());
  }

  ReplicaSet replicas_;
};
INSTANTIATE_TEST_SUITE_P(ByEachReplica, MissedWriteFromOutside, ::testing::Values(0, 1, 2));

TEST_P(MissedWriteFromOutside, IsFoundByTheOthersWithinSeconds) {
  write_through(1, small);
  w_.process(1).kill();
  ASSERT_FALSE(is_mended());
  w_.world.run_for(3s);
  EXPECT_TRUE(is_mended());
}

// It has refused no write, so it knows of no miss itself.
TEST_P(MissedWriteFromOutside, IsFoundAlthoughItsChecksFailed) {
  storage::MemoryDiskOptions& disk = w_.process(replicas_.nodes[GetParam()]).disk().options();
  disk.read_io_error_chance = 1;
  write_through(1, small);
  w_.process(1).kill();
  w_.world.run_for(20s);
  ASSERT_FALSE(is_mended());
  disk.read_io_error_chance = 0;
  w_.world.run_for(2min);
  EXPECT_TRUE(is_mended());
}

TEST_P(MissedWriteFromOutside, OfALargeValueIsFoundByComparing) {
  write_through(1, large);
  expect_mended_only_by_comparing();
}

TEST_P(MissedWriteFromOutside, MoreThanAreRememberedAreFoundByComparing) {
  const auto client = w_.client_of(1, ++host_);
  std::size_t written = 0;
  for (int number = 0; written < 2000; ++number) {
    // Long names, so that few fill the room.
    const std::string other = std::to_string(number) + std::string(500, 'k');
    if (range_of(other) != range_of(key_)) continue;
    w_.put(*client, other, nullptr);
    if (++written % 50 == 0) {
      ASSERT_TRUE(w_.run_until_ended());
    }
  }
  expect_mended_only_by_comparing();
}

// A comparison would have the busy ranges of all three replicas counted.
TEST_F(WriteFromOutside, SteadySmallOnesBringAFewChecksAndNoComparison) {
  const std::uint64_t compared_before = compared(), checked_before = checked();
  for (int i = 0; i < 100; ++i) {
    write_through(1, small);
    w_.world.run_for(100ms);
  }
  w_.world.run_for(5min);
  EXPECT_EQ(compared(), compared_before);
  EXPECT_GT(checked(), checked_before);
  EXPECT_LE(checked() - checked_before, 3 * 10u);
}

TEST_F(WriteFromOutside, ManyLargeOnesBringOneComparisonOfTheirRange) {
  const std::uint64_t before = compared();
  for (int i = 0; i < 20; ++i) {
    write_through(1, large);
    w_.world.run_for(1s);
  }
  w_.world.run_for(5min);
  EXPECT_EQ(compared() - before, 3 * 2u);
}

// Each has the busy ranges of all three replicas counted.
TEST_F(WriteFromOutside, SteadyLargeOnesAreComparedSeldom) {
  const SweepOptions options;
  const std::uint64_t before = compared();
  for (Duration passed{}; passed < 2 * options.unchecked_interval; passed += 10s) {
    write_through(1, large);
    w_.world.run_for(10s);
  }
  EXPECT_EQ(compared() - before, 2 * 3 * 2u);
  w_.world.run_for(options.unchecked_interval);  // the last ones are not forgotten
  EXPECT_EQ(compared() - before, 3 * 3 * 2u);
  w_.world.run_for(options.unchecked_interval);
  write_through(1, large);
  w_.world.run_for(options.unchecked_delay + 10s);
  EXPECT_EQ(compared() - before, 4 * 3 * 2u);
}

// Clients go to other nodes just when replicas refuse: comparisons would add to that.
TEST_F(WriteFromOutside, AReplicaThatKeepsMissingWritesComparesOnlyAfterwards) {
  testing::NodeProcess& ailing = w_.process(replicas().nodes[0]);
  const std::uint64_t& compared = ailing.node().sweeps().counters().ranges_compared;
  const std::uint64_t before = compared;
  write_through(1, large);
  w_.world.run_for(1s);  // it may be the last to get it
  ailing.disk().options().read_io_error_chance = 1;
  const auto client = w_.client_of(ailing.id(), ++host_);
  for (int second = 0; second < 90; ++second) {
    for (int i = 0; i < 10; ++i) {
      // Where they differ a comparison has to read, and fails before it is counted.
      const std::string other = std::to_string(10 * second + i);
      if (range_of(other) != range_of(key_)) w_.put(*client, other, nullptr);
    }
    w_.world.run_for(1s);
  }
  EXPECT_EQ(compared, before);
  ailing.disk().options().read_io_error_chance = 0;
  w_.world.run_for(10s);
  EXPECT_GT(compared, before);
}

TEST_F(WriteFromOutside, OneThroughAReplicaBringsNone) {
  const std::uint64_t before = compared() + checked();
  for (std::size_t i = 0; i < 3; ++i) {
    for (const std::size_t bytes : {small, large}) write_through(replicas().nodes[i], bytes);
  }
  w_.world.run_for(5min);
  EXPECT_EQ(compared() + checked(), before);
}

}  // namespace
}  // namespace grey::cluster
