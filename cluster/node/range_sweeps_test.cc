// Whole nodes that find out by themselves where they differ, in simulated time.
#include "cluster/node/range_sweeps.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "cluster/node/testing/node_world.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::NodeWorld;

class RangeSweepsTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(w_.start()); }

  void write(NodeId through, transport::sim::HostId host, const std::string& prefix, int count) {
    const auto client = w_.client_of(through, host);
    for (int i = 0; i < count; ++i) w_.put(*client, prefix + std::to_string(i), nullptr);
    ASSERT_TRUE(w_.run_until_ended());
  }
  /// Whether all nodes have the same records, by the sums of their ranges.
  bool all_equal() {
    for (const auto& [range, sum] : sums_of(1)) {
      for (const NodeId other : {2, 3}) {
        if (sums_of(other).at(range) != sum) return false;
      }
    }
    return true;
  }
  std::uint64_t total(std::uint64_t SweepCounters::* which) {
    std::uint64_t sum = 0;
    for (const NodeId id : {1, 2, 3}) sum += w_.process(id).node().sweeps().counters().*which;
    return sum;
  }
  std::size_t open(NodeId node) {
    const RangeSweeps& sweeps = w_.process(node).node().sweeps();
    return sweeps.pairs() - sweeps.in_sync();
  }
  bool all_in_sync() { return w_.joined() && open(1) + open(2) + open(3) == 0; }
  std::map<RangeToken, Digest> sums_of(NodeId node) {
    std::map<RangeToken, Digest> out;
    const StoreNode& store = w_.process(node).node().store();
    for (RangeId range = 0; range < store.ring().range_count(); ++range) {
      const RangeToken token = store.ring().end_of(range);
      const SpanSum sum = store.replica().leaves().tree_of(token)->sum();
      EXPECT_TRUE(sum.known());
      out[token] = sum.sum;
    }
    return out;
  }

  NodeWorld w_;
};

// The nodes that knew what the third has missed have forgotten it.
TEST_F(RangeSweepsTest, WhatNobodyRemembersIsFoundByComparing) {
  write(1, 50, "before ", 50);
  w_.process(3).kill();
  write(1, 51, "missed ", 40);
  for (const NodeId id : {1, 2}) w_.process(id).kill();
  for (const NodeId id : {1, 2, 3}) w_.process(id).boot();
  ASSERT_TRUE(w_.world.run_until([&] { return w_.joined(); }, 10s));
  EXPECT_FALSE(all_equal());
  ASSERT_TRUE(w_.world.run_until([&] { return all_equal(); }, 10s));
  EXPECT_GE(total(&SweepCounters::keys_different), 40u);
  EXPECT_LT(total(&SweepCounters::leaves_different), 2 * 2 * 40u);
}

// Of each pair one side compares, whichever of the two lacks something.
TEST_F(RangeSweepsTest, EachPairOfReplicasIsComparedByOneOfThem) {
  std::set<std::tuple<RangeToken, NodeId, NodeId>> pairs;
  for (const NodeId id : {1, 2, 3}) {
    for (const RangeSync& range : w_.process(id).node().sweeps().ranges()) {
      const auto [low, high] = std::minmax(id, range.peer);
      EXPECT_TRUE(pairs.emplace(range.range, low, high).second);
    }
  }
  EXPECT_EQ(pairs.size(), 3 * w_.process(1).node().store().ring().range_count());
}

TEST_F(RangeSweepsTest, InSyncIsSaidOnlyOfWhatWasCompared) {
  write(1, 50, "key ", 50);
  ASSERT_TRUE(w_.world.run_until([&] { return all_in_sync(); }, 20s));
  w_.process(3).kill();
  ASSERT_TRUE(w_.world.run_until([&] { return open(1) > 0 && open(2) > 0; }, 10s));
  write(1, 51, "missed ", 40);
  EXPECT_GT(open(1), 0u);
  for (const auto& range : w_.process(1).node().status(true).ranges) {
    EXPECT_EQ(range.state, range.peer == 3 ? "peer_down" : "unknown");
  }
  w_.process(3).boot();
  ASSERT_TRUE(w_.world.run_until([&] { return all_in_sync(); }, 20s));
  EXPECT_TRUE(all_equal());
}

// Whichever side compares: a node is the one that is asked, by both others, in a third of its
// ranges.
TEST_F(RangeSweepsTest, SumsThatAreWrongAreCountedAnew) {
  testing::NodeProcess& third = w_.process(3);
  const auto write_and_stop = [&](transport::sim::HostId host, const std::string& prefix) {
    write(1, host, prefix, 200);
    ASSERT_TRUE(w_.world.run_until([&] { return all_in_sync() && all_equal(); }, 20s));
    third.terminate(1s);
    ASSERT_TRUE(w_.world.run_until([&] { return !third.running(); }, 10s));
  };
  write_and_stop(50, "early ");
  const auto [first, last] = leaf_storage_bounds({0, ~Token{0}});
  storage::WriteBatch old_leaves;
  for (const auto& leaf : third.disk().scan_durable(first, last, storage::whole_value).entries) {
    old_leaves.put(leaf.key, leaf.value);
  }
  third.boot();
  write_and_stop(51, "late ");
  {
    storage::TestExecutor executor;
    storage::MemoryEngine engine(third.disk(), executor);
    engine.commit(std::move(old_leaves), storage::Durability::sync, [](const Status&) {});
    executor.run_until_idle();
  }
  third.boot();
  ASSERT_TRUE(w_.world.run_until([&] { return w_.joined(); }, 10s));
  ASSERT_FALSE(all_equal());
  ASSERT_TRUE(w_.world.run_until([&] { return all_in_sync(); }, 60s))
      << open(1) + open(2) + open(3);
  EXPECT_TRUE(all_equal());
}

// The third node hears of writes late, so no comparison finds a hot key alike there and at the
// second.
TEST_F(RangeSweepsTest, KeysThatAreWrittenAllTheTimeKeepNobodyOutOfSync) {
  w_.world.set_link_options(1, 3, {.latency_min = 50ms, .latency_max = 50ms});
  w_.process(3).kill();
  write(1, 51, "missed ", 40);
  w_.process(3).boot();
  const auto client = w_.client_of(1);
  const MonotonicTime limit = w_.world.now() + 20s;
  while (!all_in_sync()) {
    ASSERT_LT(w_.world.now(), limit);
    for (int i = 0; i < 20; ++i) w_.put(*client, "hot " + std::to_string(i), nullptr);
    w_.world.run_for(10ms);
  }
  w_.world.run_for(5s);
  EXPECT_TRUE(all_equal());
}

// The comparisons have their answers, and wait for the disk while the peer goes away.
TEST_F(RangeSweepsTest, WhatWasSeenBeforeAPeerWentAwaySaysNothing) {
  storage::MemoryDiskOptions& disk = w_.process(1).disk().options();
  w_.world.run_for(10s);
  w_.process(3).kill();
  w_.process(3).boot();
  ASSERT_TRUE(w_.world.run_until([&] { return w_.joined(); }, 10s));
  disk.sync_latency_min = disk.sync_latency_max = 4s;
  const auto client = w_.client_of(1);
  w_.put(*client, "key", nullptr);
  w_.world.run_for(1s);
  w_.process(3).kill();
  disk.sync_latency_min = disk.sync_latency_max = 1ms;
  w_.world.run_for(20s);
  for (const RangeSync& range : w_.process(1).node().sweeps().ranges()) {
    EXPECT_FALSE(range.peer == 3 && range.in_sync_since) << range.range;
  }
}

TEST_F(RangeSweepsTest, APeerThatIsBackAtOnceIsComparedToo) {
  w_.world.run_for(10s);
  const SweepCounters& of_first = w_.process(1).node().sweeps().counters();
  const std::uint64_t compared = of_first.ranges_compared;
  w_.process(3).kill();
  w_.process(3).boot();
  w_.world.run_for(5s);
  EXPECT_GT(of_first.ranges_compared, compared);
}

class WritesThrough : public RangeSweepsTest, public ::testing::WithParamInterface<NodeId> {};
INSTANTIATE_TEST_SUITE_P(AnotherNodeOrItsOwn, WritesThrough, ::testing::Values(1, 3));

// Its disk stands still for longer than hints are tried; no connection ends.
TEST_P(WritesThrough, AReplicaGetsWhatItHasMissedUnderLoad) {
  w_.world.run_for(10s);
  storage::MemoryDiskOptions& disk = w_.process(3).disk().options();
  disk.sync_latency_min = disk.sync_latency_max = 60s;
  const auto client = w_.client_of(GetParam());
  const SharedBytes value(Bytes(200'000, 'v'));
  while (w_.sequence < 600) {
    Bytes head;
    const Bytes key = std::to_string(++w_.sequence);
    protocol::encode_head(
        protocol::PutRequest{key, {{7, 7}, w_.sequence}, {1, {}, 1u << 20}, value.view(), {}},
        head);
    w_.call(*client, protocol::method::put, head, value, nullptr);
    w_.world.run_for(2ms);
  }
  disk.sync_latency_min = disk.sync_latency_max = 1ms;
  w_.world.run_for(1s);
  const RangeSweeps& sweeps = w_.process(GetParam()).node().sweeps();
  EXPECT_LT(sweeps.in_sync(), sweeps.pairs());
  w_.world.run_for(5min);
  EXPECT_TRUE(all_equal());
  EXPECT_EQ(sweeps.in_sync(), sweeps.pairs());
}

// Its reads fail for longer than hints are tried, and too few of them to open a breaker.
TEST_P(WritesThrough, AReplicaGetsWhatItsDiskHasKeptFromIt) {
  w_.world.run_for(10s);
  w_.process(3).disk().options().read_io_error_chance = 1;
  write(GetParam(), 50, "missed ", 3);
  w_.world.run_for(30s);
  EXPECT_FALSE(all_in_sync());
  w_.process(3).disk().options().read_io_error_chance = 0;
  w_.world.run_for(2min);
  EXPECT_TRUE(all_in_sync());
  EXPECT_TRUE(all_equal());
}

// It stays connected and is not overloaded. A home's message to its last replica leaves when the
// write is over, so no hint is kept of those that the breaker refuses.
TEST_F(RangeSweepsTest, AReplicaGetsWhatItsOpenBreakerHasKeptFromIt) {
  w_.world.run_for(10s);
  storage::MemoryDiskOptions& disk = w_.process(3).disk().options();
  disk.sync_latency_min = disk.sync_latency_max = 20s;
  const auto client = w_.client_of(1);
  for (int i = 0; i < 600; ++i) {
    w_.put(*client, std::to_string(i), nullptr);
    w_.world.run_for(25ms);
  }
  disk.sync_latency_min = disk.sync_latency_max = 1ms;
  ASSERT_GT(w_.process(1).node().peers().view().back().breaker_refused, 0u);
  w_.world.run_for(2min);
  EXPECT_TRUE(all_in_sync());
  EXPECT_TRUE(all_equal());
}

// Long before they would calm down by themselves.
TEST_F(RangeSweepsTest, BusyRangesAreCountedForAPeerThatIsBack) {
  w_.put_until_busy();
  w_.process(3).kill();
  write(1, 51, "missed ", 200);
  w_.process(3).boot();
  w_.world.run_for(20s);
  EXPECT_TRUE(all_equal());
  for (const NodeId id : {1, 2, 3}) {
    const RangeSweeps& sweeps = w_.process(id).node().sweeps();
    EXPECT_EQ(sweeps.in_sync(), sweeps.pairs());
  }
}

/// Half of the ranges are busy, and a peer is back to nodes that take seconds to count one.
class LongCounts : public RangeSweepsTest {
 protected:
  void SetUp() override {
    RangeSweepsTest::SetUp();
    w_.put_until_busy();
    for (transport::sim::HostId host = 100; busy() < ranges() / 2; ++host) {
      ASSERT_LT(host, 200u);
      write(1 + host % 3, host, std::to_string(host) + " ", 100);
    }
    w_.process(3).kill();
    w_.process(3).boot();
    ASSERT_TRUE(w_.world.run_until([&] { return w_.joined(); }, 10s));
    for (const NodeId id : {1, 2, 3}) {
      storage::MemoryDiskOptions& disk = w_.process(id).disk().options();
      disk.read_latency_min = disk.read_latency_max = 50s / ranges();
    }
  }
  std::size_t ranges() { return w_.process(1).node().store().ring().range_count(); }
  std::size_t busy() { return w_.process(1).node().store().replica().busy_ranges(); }
};

TEST_F(LongCounts, LeaveThoseBusyThatStillWait) {
  const std::size_t before = busy();
  w_.world.run_for(20s);
  EXPECT_GT(busy(), before / 2);
  EXPECT_LT(busy(), before);
  ASSERT_TRUE(w_.world.run_until([&] { return all_in_sync(); }, 5min));
  EXPECT_TRUE(all_equal());
}

TEST_F(LongCounts, AreAskedForLessAndLessOften) {
  w_.process(1).disk().options().read_io_error_chance = 1;  // so that its count gets nowhere
  w_.world.run_for(1min);
  const std::size_t waiting = open(1) + open(2) + open(3);
  const std::uint64_t before = total(&SweepCounters::ranges_compared);
  w_.world.run_for(20s);
  const std::uint64_t looks = total(&SweepCounters::ranges_compared) - before;
  ASSERT_GE(waiting, ranges() / 2);
  EXPECT_GE(looks, 3 * waiting);
  EXPECT_LE(looks, 5 * waiting);
}

/// Starts the nodes, and in the end node 3 once more.
void miss_on_node_3(NodeWorld& w, std::uint64_t writes) {
  ASSERT_TRUE(w.start());
  w.process(3).kill();
  w.world.run_for(2s);
  const auto client = w.client_of(1);
  while (w.sequence < writes) {
    for (int i = 0; i < 100; ++i) w.put(*client, std::to_string(w.sequence), nullptr);
    ASSERT_TRUE(w.run_until_ended());
  }
  w.process(3).boot();
  ASSERT_TRUE(w.world.run_until([&] { return w.joined(); }, 10s));
}

// A key takes two round trips: 16 at a time would be 200 a second, on each of two nodes.
TEST(RepairOverADistance, KeepsItsPaceWithFewRequests) {
  NodeWorld w(1, {}, {.latency_min = 20ms, .latency_max = 20ms});
  constexpr std::uint64_t missed = 3000;
  ASSERT_NO_FATAL_FAILURE(miss_on_node_3(w, missed));
  const auto healed = [&] {
    std::uint64_t keys = 0;
    for (const NodeId id : {1, 2}) {
      keys += w.process(id).node().store().repairer().counters().keys_healed;
    }
    return keys >= missed;
  };
  EXPECT_TRUE(w.world.run_until(healed, 5s));
  EXPECT_LT(w.process(3).node().bulk().counters().done, missed / 2);
}

TEST(RepairOverADistance, WhoIsBackFindsWhatItLacksNoFasterThanItIsRepaired) {
  NodeWorld w(1, {}, {.latency_min = 5ms, .latency_max = 5ms});
  constexpr std::uint64_t missed = 40'000;
  ASSERT_NO_FATAL_FAILURE(miss_on_node_3(w, missed));
  const auto is_done = [&] {
    const RangeSweeps& sweeps = w.process(3).node().sweeps();
    return sweeps.in_sync() == sweeps.pairs();
  };
  ASSERT_TRUE(w.world.run_until(is_done, 2min));
  EXPECT_LT(w.process(3).node().sweeps().counters().keys_different, 2 * missed);
}

/// Node 3 has missed writes. Before it is back node 4 goes, and stays away.
class OneIsBackAndAnotherAway : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(w_.start());
    stop(3);
    write(3000);
  }
  void stop(NodeId node) {
    w_.process(node).kill();
    w_.world.run_for(2s);
  }
  void write(int count) {
    const auto client = w_.client_of(1, ++host_);
    for (int i = 1; i <= count; ++i) {
      w_.put(*client, std::to_string(w_.sequence), nullptr);
      if (i % 100 == 0) {
        ASSERT_TRUE(w_.run_until_ended());
      }
    }
  }
  /// Of the ranges that node 4 has no part in.
  std::size_t open_pairs() {
    std::size_t open = 0;
    for (const NodeId id : {1, 2, 3, 5}) {
      const Ring& ring = w_.process(id).node().store().ring();
      for (const RangeSync& pair : w_.process(id).node().sweeps().ranges()) {
        const auto replicas = ring.replicas_of(*ring.range_ending_at(pair.range));
        open += std::ranges::count(replicas, 4u) == 0 && !pair.in_sync_since ? 1 : 0;
      }
    }
    return open;
  }

  NodeWorld w_{1, {}, {}, 5};
  transport::sim::HostId host_ = 50;
};

TEST_F(OneIsBackAndAnotherAway, KeysThatNeedTheOtherHoldUpNoOthers) {
  stop(4);
  w_.process(3).boot();
  w_.world.run_for(15s);
  EXPECT_EQ(open_pairs(), 0u);
}

TEST_F(OneIsBackAndAnotherAway, ALossPutsNoOtherRangesInDoubt) {
  w_.process(3).boot();
  w_.world.run_for(15s);
  stop(4);
  EXPECT_EQ(open_pairs(), 0u);
}

TEST_F(OneIsBackAndAnotherAway, HintsForTheOtherHoldUpNoComparison) {
  for (const NodeId id : {1, 2, 4, 5}) stop(id);  // their hints are gone
  for (const NodeId id : {1, 2, 5}) w_.process(id).boot();
  w_.world.run_for(3s);
  write(8000);
  ASSERT_GT(w_.process(1).node().store().repairer().hints_waiting(), 2000u);
  w_.process(3).boot();
  w_.world.run_for(15s);
  EXPECT_EQ(open_pairs(), 0u);
}

// Node 1 has the only copy that is left.
TEST_F(RangeSweepsTest, TwoReplicasGetAlikeWithoutTheThird) {
  w_.process(3).kill();
  write(1, 51, "missed ", 300);
  w_.process(2).kill();
  w_.process(3).boot();
  w_.world.run_for(10s);
  EXPECT_EQ(sums_of(3), sums_of(1));
  w_.process(2).boot();
  EXPECT_TRUE(w_.world.run_until([&] { return all_in_sync() && all_equal(); }, 10s));
}

/// Node 1 writes what node 3 does not get. Only node 1 knows of that.
class NodeThatStaysAway : public RangeSweepsTest {
 protected:
  void write_past_node_3(Duration after_the_cut) {
    w_.world.run_for(10s);
    w_.world.partition({1}, {3});
    w_.world.run_for(after_the_cut);
    write(1, 50, "missed ", 300);
    w_.process(1).kill();
    ASSERT_NE(sums_of(2), sums_of(3));
  }
  std::uint64_t compared_by_the_others() {
    return w_.process(2).node().sweeps().counters().ranges_compared +
           w_.process(3).node().sweeps().counters().ranges_compared;
  }
  std::uint64_t their_pairs_with_node_1() {
    std::uint64_t pairs = 0;
    for (const NodeId id : {2, 3}) {
      pairs += std::ranges::count(w_.process(id).node().sweeps().ranges(), 1u, &RangeSync::peer);
    }
    return pairs;
  }
  void restart_node_1(Duration down, Duration up) {
    w_.process(1).kill();
    w_.world.run_for(down);
    w_.process(1).boot();
    w_.world.run_for(up);
  }

  const Duration away_time_ = SweepOptions().away_time;
  const Duration spread_ = SweepOptions().away_spread;
  const Duration all_time_ = away_time_ + spread_ + 20s;
};

TEST_F(NodeThatStaysAway, HasTheOthersCompareWhatTheyGotFromIt) {
  write_past_node_3(3s);
  w_.world.run_for(all_time_);
  EXPECT_EQ(sums_of(2), sums_of(3));
}

TEST_F(NodeThatStaysAway, LeavesTheOthersNotInSyncUntilTheyHaveCompared) {
  write_past_node_3(3s);
  w_.world.run_for(10s);
  std::size_t in_sync = 0;
  for (const MonotonicTime end = w_.world.now() + all_time_; w_.world.now() < end;) {
    w_.world.run_for(10s);
    const auto second = sums_of(2), third = sums_of(3);
    in_sync = 0;
    for (const NodeId id : {2, 3}) {
      const RangeSweeps& sweeps = w_.process(id).node().sweeps();
      std::size_t told = 0;
      for (const RangeSync& pair : sweeps.ranges()) {
        if (!pair.in_sync_since) continue;
        ++told;
        ASSERT_EQ(second.at(pair.range), third.at(pair.range));
        ASSERT_GT(*pair.in_sync_since, end - all_time_);
      }
      ASSERT_EQ(sweeps.in_sync(), told);
      in_sync += told;
    }
  }
  EXPECT_EQ(in_sync, sums_of(2).size());
}

// Node 3 has had its comparison by then. Node 2 cannot leave the half of the ranges to it.
TEST_F(NodeThatStaysAway, AlsoIfOneOfThemHasLostItLongBefore) {
  write_past_node_3(all_time_);
  w_.world.run_for(all_time_);
  EXPECT_EQ(sums_of(2), sums_of(3));
}

TEST_F(NodeThatStaysAway, BringsNoMoreComparisonsOnceTheyAreAlike) {
  write_past_node_3(3s);
  w_.world.run_for(all_time_);
  const std::uint64_t compared = compared_by_the_others();
  w_.world.run_for(3 * away_time_);
  EXPECT_EQ(compared_by_the_others(), compared);
}

TEST_F(NodeThatStaysAway, HasItsRangesComparedAFewAtATime) {
  w_.world.run_for(10s);
  const std::uint64_t before = compared_by_the_others();
  const std::uint64_t all = 2 * w_.process(2).node().store().ring().range_count();
  w_.process(1).kill();
  w_.world.run_for(away_time_ + spread_ / 2);
  EXPECT_GT(compared_by_the_others() - before, all / 4);
  EXPECT_LT(compared_by_the_others() - before, 3 * all / 4);
  w_.world.run_for(spread_);
  EXPECT_EQ(compared_by_the_others() - before, all);
}

// Counting busy ranges is no work for the two that every write needs.
TEST_F(NodeThatStaysAway, ForARestartOnlyBringsNoneButThoseWithIt) {
  w_.world.run_for(10s);
  const std::uint64_t before = compared_by_the_others();
  w_.process(1).kill();
  w_.world.run_for(away_time_ - 10s);
  EXPECT_EQ(compared_by_the_others(), before);
  w_.process(1).boot();
  w_.world.run_for(all_time_);
  EXPECT_EQ(compared_by_the_others() - before, their_pairs_with_node_1());
}

TEST_F(NodeThatStaysAway, IsWaitedForAnewOnceItHasStayed) {
  w_.world.run_for(10s);
  const std::uint64_t before = compared_by_the_others();
  restart_node_1(away_time_ - 10s, away_time_ + 10s);
  restart_node_1(away_time_ - 10s, all_time_);
  EXPECT_EQ(compared_by_the_others() - before, 2 * their_pairs_with_node_1());
}

// It is started again and again, and each time ends before anybody has compared with it.
TEST_F(NodeThatStaysAway, AlsoIfItKeepsComingBackForAMoment) {
  write_past_node_3(3s);
  w_.world.heal();
  for (const MonotonicTime end = w_.world.now() + all_time_; w_.world.now() < end;) {
    w_.world.run_for(1min);
    w_.process(1).boot();
    ASSERT_TRUE(w_.world.run_until([&] { return w_.joined(); }, 10s));
    w_.world.run_for(250ms);
    w_.process(1).kill();
  }
  EXPECT_EQ(sums_of(2), sums_of(3));
}

TEST_F(RangeSweepsTest, EqualNodesSayLittle) {
  write(1, 50, "key ", 200);
  w_.world.run_for(5s);
  ASSERT_TRUE(all_equal());
  EXPECT_GT(total(&SweepCounters::ranges_compared), 0u);
  w_.process(3).kill();
  w_.world.run_for(1s);
  w_.process(3).boot();
  ASSERT_TRUE(w_.world.run_until([&] { return w_.joined(); }, 10s));
  const std::uint64_t bytes = total(&SweepCounters::bytes);
  const std::uint64_t ranges = total(&SweepCounters::ranges_compared);
  w_.world.run_for(5s);
  const std::uint64_t compared = total(&SweepCounters::ranges_compared) - ranges;
  EXPECT_GT(compared, 0u);
  EXPECT_LT(total(&SweepCounters::bytes) - bytes, 64 * compared);
}

}  // namespace
}  // namespace grey::cluster
