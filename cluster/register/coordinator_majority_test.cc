// Whom a round waits for, and when it asks more.
#include <gtest/gtest.h>

#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

using std::chrono::milliseconds;

class CoordinatorReads : public ::testing::Test {
 protected:
  CoordinatorReads() {
    cluster_.add_coordinator(outsider, CoordinatorOptions{});
    write("old", {1, 2, 3});
  }
  void write(ByteView value, std::initializer_list<NodeId> replicas) {
    const OperationHandle put = cluster_.start(outsider, ScriptedCluster::put(++writes_, value));
    cluster_.run_to_end(put, replicas);
    ASSERT_EQ(cluster_.error(put), ErrorCode::ok);
    for (const NodeId id : replicas)
      cluster_.deliver(cluster_.latest(put, id));  // behind a majority
    cluster_.forget_messages();
  }
  OperationHandle get() { return cluster_.start(outsider, ScriptedCluster::get()); }

  std::vector<NodeId> asked() const {
    std::vector<NodeId> out;
    for (const auto& message : cluster_.sent()) out.push_back(message.replica);
    return out;
  }
  NodeId not_asked() const {
    NodeId left = 1 + 2 + 3;
    for (const NodeId id : asked()) left -= id;
    return left;
  }
  bool wants_value(OperationHandle read, NodeId replica) const {
    return std::get<ReadRequest>(cluster_.latest(read, replica).request.body).want_value;
  }

  ScriptedCluster cluster_;
  std::uint64_t writes_ = 0;
};

TEST_F(CoordinatorReads, AMajorityThatAgreesIsEnough) {
  const OperationHandle read = get();
  ASSERT_EQ(asked().size(), 2u);
  for (const NodeId replica : asked()) cluster_.exchange(read, {replica});
  ASSERT_TRUE(cluster_.finished(read));
  EXPECT_EQ(cluster_.value(read), "old");
  EXPECT_EQ(asked().size(), 2u);
  EXPECT_EQ(cluster_.coordinator(outsider).counters().wider_reads, 0u);
}

// Of a key with one replica, whose state the node has before it.
TEST_F(CoordinatorReads, ALookAtTheOnlyReplicaIsAMajority) {
  Coordinator& coordinator = cluster_.coordinator(outsider);
  const auto& held = cluster_.replica(1);
  const auto found = coordinator.read_alone(ScriptedCluster::range_token, held.range, held.key);
  ASSERT_TRUE(found);
  EXPECT_EQ(found->record.value.view(), "old");
  EXPECT_GE(found->round_seen, held.key.accepted.ballot.round);
  EXPECT_TRUE(cluster_.sent().empty());
}

// Rule 19: its end has to be chosen first.
TEST_F(CoordinatorReads, AnExpiredValueTakesMoreThanALook) {
  Coordinator& coordinator = cluster_.coordinator(outsider);
  const auto& held = cluster_.replica(1);
  KeyState key = held.key;
  key.accepted.expires_at_ms = 1000;
  cluster_.set_unix_ms(999);
  EXPECT_TRUE(coordinator.read_alone(ScriptedCluster::range_token, held.range, key));
  cluster_.set_unix_ms(1000);
  EXPECT_FALSE(coordinator.read_alone(ScriptedCluster::range_token, held.range, key));
}

TEST_F(CoordinatorReads, TheOthersDecideWhereTheFirstDoNotAgree) {
  const OperationHandle first = get();
  const NodeId behind = asked().back(), third = not_asked();
  cluster_.run_to_end(first, {1, behind});
  write("new", {1, third});

  const OperationHandle read = get();
  ASSERT_EQ(asked(), (std::vector<NodeId>{1, behind}));  // a key's reads ask the same ones
  cluster_.exchange(read, {1, behind});
  ASSERT_EQ(asked().size(), 3u);
  EXPECT_FALSE(wants_value(read, third));  // the first has sent it
  cluster_.exchange(read, {third});
  ASSERT_TRUE(cluster_.finished(read));
  EXPECT_EQ(cluster_.value(read), "new");
}

TEST_F(CoordinatorReads, WhoWillNotAnswerIsReplacedAtOnce) {
  const OperationHandle read = get();
  const NodeId third = not_asked();
  cluster_.refuse(cluster_.latest(read, 1));
  ASSERT_EQ(asked().size(), 3u);
  cluster_.run_to_end(read, {2, 3});
  EXPECT_EQ(cluster_.value(read), "old");
  EXPECT_NE(third, 1u);
}

TEST_F(CoordinatorReads, WhoTakesTooLongIsReplacedAndItsValueAskedForElsewhere) {
  const OperationHandle read = get();
  const NodeId second = asked().back(), third = not_asked();
  cluster_.exchange(read, {second});
  cluster_.advance(milliseconds(50));
  ASSERT_EQ(asked().size(), 3u);
  EXPECT_TRUE(wants_value(read, third));
  cluster_.exchange(read, {third});
  ASSERT_TRUE(cluster_.finished(read));
  EXPECT_EQ(cluster_.value(read), "old");
  EXPECT_EQ(cluster_.coordinator(outsider).counters().wider_reads, 1u);
}

TEST_F(CoordinatorReads, WhoSeemsToBeAwayIsNotAmongTheFirst) {
  get();
  const NodeId usual = asked().back();
  cluster_.forget_messages();
  cluster_.set_reachable(usual, false);
  get();
  EXPECT_EQ(asked().size(), 2u);
  EXPECT_EQ(not_asked(), usual);
  cluster_.forget_messages();
  for (const NodeId id : {2, 3}) cluster_.set_reachable(id, false);
  get();
  EXPECT_EQ(asked().size(), 3u) << "no majority seems to be there: whoever answers is welcome";
}

// A home's writes, which are one round.
class CoordinatorWrites : public ::testing::Test {
 protected:
  static constexpr NodeId home = 1;

  CoordinatorWrites() {
    cluster_.add_coordinator(home, CoordinatorOptions{});
    cluster_.run_to_end(start(), {1, 2, 3});  // takes the range
    cluster_.exchange_range(home, {3});
    cluster_.forget_messages();
  }
  OperationHandle start() { return cluster_.start(home, ScriptedCluster::put(++writes_, "value")); }
  std::vector<NodeId> held() const {
    std::vector<NodeId> out;
    for (const auto& message : cluster_.sent()) {
      if (message.is_unhurried) out.push_back(message.replica);
    }
    return out;
  }

  ScriptedCluster cluster_;
  std::uint64_t writes_ = 0;
};

TEST_F(CoordinatorWrites, ACasReadsWhereTheLastWriteIs) {
  cluster_.exchange(start(), {1, 2});
  cluster_.forget_messages();
  const OperationHandle cas = cluster_.start(home, ScriptedCluster::cas(9, std::nullopt, "new"));
  cluster_.exchange(cas, {1, 2});
  EXPECT_EQ(cluster_.error(cas), ErrorCode::precondition_failed);
  EXPECT_EQ(cluster_.sent_count(), 2u);
}

TEST_F(CoordinatorWrites, OnlyTheFirstReadsOfAGetMayOvertakeThem) {
  cluster_.exchange(start(), {1, 3});
  const OperationHandle get = cluster_.start(home, ScriptedCluster::get());
  const auto may_overtake = [&](NodeId at) {
    return std::get<ReadRequest>(cluster_.latest(get, at).request.body).may_overtake;
  };
  EXPECT_TRUE(may_overtake(2));
  cluster_.exchange(get, {1, 2});
  EXPECT_FALSE(may_overtake(3)) << "who stands in";
  cluster_.refuse(cluster_.latest(get, 3));
  cluster_.advance(milliseconds(100));
  ASSERT_EQ(cluster_.coordinator(home).counters().read_rounds, 2u);
  EXPECT_FALSE(may_overtake(2)) << "a second round";
}

TEST_F(CoordinatorWrites, NoReadOvertakesOneOfItsOwnKey) {
  const OperationHandle put = start();
  cluster_.exchange(put, {1});
  const OperationHandle get = cluster_.start(home, ScriptedCluster::get());
  EXPECT_FALSE(std::get<ReadRequest>(cluster_.latest(get, 2).request.body).may_overtake);
}

// A record without its bytes would match.
TEST_F(CoordinatorWrites, WhoStandsInSendsTheBytesThatACasCompares) {
  cluster_.exchange(start(), {2, 3});
  cluster_.forget_messages();
  const OperationHandle cas = cluster_.start(home, ScriptedCluster::cas(9, "", "new"));
  cluster_.exchange(cas, {1, 2, 3});
  ASSERT_TRUE(cluster_.finished(cas));
  EXPECT_EQ(cluster_.error(cas), ErrorCode::precondition_failed);
  EXPECT_TRUE(std::get<ReadRequest>(cluster_.latest(cas, 3).request.body).want_value);
}

TEST_F(CoordinatorWrites, AMajorityIsWaitedForAndTheOthersHaveTime) {
  const OperationHandle put = start();
  EXPECT_EQ(cluster_.sent_count(), 3u);
  EXPECT_EQ(held(), std::vector<NodeId>{3});
  cluster_.exchange(put, {1, 2});
  EXPECT_EQ(cluster_.error(put), ErrorCode::ok);
  EXPECT_TRUE(cluster_.hurried().empty());

  // A get at the same node asks where the write is.
  cluster_.forget_messages();
  const OperationHandle get = cluster_.start(home, ScriptedCluster::get());
  EXPECT_EQ(cluster_.sent_count(), 2u);
  cluster_.exchange(get, {1, 2});
  EXPECT_EQ(cluster_.value(get), "value");
}

TEST_F(CoordinatorWrites, WhoIsLateIsNotWaitedForAndNotTheFirstForAWhile) {
  const OperationHandle put = start();
  cluster_.exchange(put, {1});
  cluster_.advance(milliseconds(50));
  EXPECT_EQ(cluster_.hurried(), std::vector<NodeId>{3});
  cluster_.exchange(put, {3});
  EXPECT_EQ(cluster_.error(put), ErrorCode::ok);
  EXPECT_EQ(cluster_.coordinator(home).counters().wider_writes, 1u);

  cluster_.forget_messages();
  cluster_.run_to_end(start(), {1, 3});
  EXPECT_EQ(held(), std::vector<NodeId>{2});
  cluster_.advance(std::chrono::seconds(10));
  cluster_.forget_messages();
  start();
  EXPECT_EQ(held(), std::vector<NodeId>{3});
}

// Found by grey-torture: with both of them late once, all went on waiting for the one that stalled.
TEST_F(CoordinatorWrites, WhoHasStoodInForALateOneIsNoLongerLateItself) {
  for (const NodeId stand_in : {3u, 2u, 3u, 2u}) {
    cluster_.forget_messages();
    const OperationHandle put = start();
    ASSERT_EQ(held(), std::vector<NodeId>{stand_in});
    cluster_.exchange(put, {1});
    cluster_.advance(milliseconds(50));
    cluster_.exchange(put, {stand_in});
    ASSERT_EQ(cluster_.error(put), ErrorCode::ok);
  }
}

TEST_F(CoordinatorWrites, TheOwnReplicaIsNotWaitedForWhileItIsLate) {
  const OperationHandle before = start();
  cluster_.refuse(cluster_.latest(before, 2));
  cluster_.exchange(before, {1, 3});
  // So 3 is asked first now. It is late, too, but a latecomer is better than one that is late.
  const OperationHandle first = start();
  const auto stalled = cluster_.latest(first, home);
  cluster_.advance(milliseconds(50));
  cluster_.exchange(first, {2, 3});
  ASSERT_EQ(cluster_.error(first), ErrorCode::ok);

  cluster_.forget_messages();
  cluster_.exchange(start(), {2, 3});
  EXPECT_EQ(held(), std::vector<NodeId>{home});
  const OperationHandle get = cluster_.start(home, ScriptedCluster::get());
  cluster_.exchange(get, {2, 3});
  EXPECT_EQ(cluster_.value(get), "value");

  cluster_.round_trip(stalled);
  cluster_.advance(std::chrono::seconds(10));
  cluster_.forget_messages();
  start();
  EXPECT_EQ(held(), std::vector<NodeId>{3});
}

TEST_F(CoordinatorWrites, WhoRefusesIsReplacedAtOnce) {
  const OperationHandle put = start();
  cluster_.refuse(cluster_.latest(put, 2));
  EXPECT_EQ(cluster_.hurried(), std::vector<NodeId>{3});
  cluster_.exchange(put, {1, 3});
  EXPECT_EQ(cluster_.error(put), ErrorCode::ok);
}

TEST_F(CoordinatorWrites, AllAreWaitedForWhereAllAreWanted) {
  OperationRequest request = ScriptedCluster::put(++writes_, "value");
  request.level = Level::all;
  cluster_.start(home, request);
  EXPECT_TRUE(held().empty());
  EXPECT_EQ(cluster_.sent_count(), 3u);
}

// Many reads at once. Node 1 coordinates, and asks its own replica and node 2 first.
class CoordinatorHedges : public CoordinatorWrites {
 protected:
  static constexpr std::size_t reads = 200, probes = HedgeBudget::probes_max;

  /// `prompt` answers them all; the other of the two does not.
  void begin_reads(NodeId prompt) {
    cluster_.exchange(start(), {1, 2, 3});
    for (std::size_t i = 0; i < reads; ++i) {
      reads_.push_back(cluster_.start(home, ScriptedCluster::get()));
      cluster_.exchange(reads_.back(), {prompt});
    }
  }
  /// Time passes while `busy` answers others, and node 3 its hedges if it is `third_is_quick`.
  void wait(int time_ms, std::optional<NodeId> busy, bool third_is_quick = false) {
    for (int i = 0; i < time_ms; ++i) {
      if (busy == home) cluster_.coordinator(home).on_reply(home, {}, {}, cluster_.now());
      if (busy) cluster_.note_progress(*busy);
      const std::size_t before = cluster_.sent_count();
      cluster_.advance(milliseconds(1));
      for (std::size_t m = before; third_is_quick && m < cluster_.sent_count(); ++m) {
        cluster_.round_trip(ScriptedCluster::Message(cluster_.sent()[m]));
      }
    }
  }
  std::uint64_t hedges() { return cluster_.coordinator(home).counters().wider_reads; }
  void expect_all_answered() const {
    for (const OperationHandle read : reads_) {
      ASSERT_TRUE(cluster_.finished(read));
      EXPECT_EQ(cluster_.value(read), "value");
    }
  }

  std::vector<OperationHandle> reads_;
};

// Found with disks that serve so many reads a second: each read was made twice, and half as many
// were done.
TEST_F(CoordinatorHedges, AreFewWhereTheOwnDiskIsBusyAndTheThirdNoQuicker) {
  begin_reads(2);
  wait(2000, home);
  EXPECT_GT(hedges(), probes) << "it goes on trying";
  EXPECT_LE(hedges(), probes + 20);
  for (const OperationHandle read : reads_) cluster_.exchange(read, {home});
  expect_all_answered();
}

TEST_F(CoordinatorHedges, AreFewWhereAPeerIsBusyAndTheThirdNoQuicker) {
  begin_reads(home);
  wait(90, 2);
  EXPECT_EQ(hedges(), probes);
}

TEST_F(CoordinatorHedges, ThatAreAnsweredLatePayForNone) {
  begin_reads(home);
  wait(40, 2);
  for (std::size_t i = 0; i < reads; ++i) {
    const auto& sent = cluster_.sent();
    const bool is_hedged = std::ranges::any_of(sent, [&](const auto& message) {
      return message.replica == 3 && message.id.operation == reads_[i];
    });
    if (is_hedged) cluster_.exchange(reads_[i], {3});
  }
  wait(50, 2);
  EXPECT_EQ(hedges(), probes);
}

TEST_F(CoordinatorHedges, ThatHelpPayForAllOthers) {
  begin_reads(2);
  wait(90, home, true);
  expect_all_answered();
}

TEST_F(CoordinatorHedges, AreNotCountedOnceAPeerFallsSilent) {
  begin_reads(home);
  wait(40, 2);
  ASSERT_EQ(hedges(), probes);
  wait(100, std::nullopt);
  EXPECT_EQ(hedges(), reads);
}

TEST_F(CoordinatorHedges, AreCountedForLongerWhereDevicesAreWaitedFor) {
  cluster_.set_device_bound(true);
  begin_reads(home);
  wait(1, 2);
  wait(90, std::nullopt);
  EXPECT_EQ(hedges(), probes);
  wait(70, std::nullopt);
  EXPECT_EQ(hedges(), reads);
}

TEST_F(CoordinatorHedges, AreNotCountedOnceTheOwnDiskStalls) {
  begin_reads(2);
  wait(40, home);
  ASSERT_EQ(hedges(), probes);
  wait(100, std::nullopt);
  EXPECT_EQ(hedges(), reads);
}

TEST_F(CoordinatorHedges, AreNotCountedForWhoRefuses) {
  begin_reads(home);
  wait(40, 2);
  for (const OperationHandle read : reads_) cluster_.refuse(cluster_.latest(read, 2));
  EXPECT_EQ(hedges(), reads);
}

TEST(Patience, IsLongerThanWhatRoundsTakeLately) {
  Patience patience(milliseconds(50));
  EXPECT_EQ(patience.get(), milliseconds(12) + std::chrono::microseconds(500));  // nothing known
  MonotonicTime now{};
  const auto note = [&](Duration took) {
    now += took;
    patience.note(now - took, now);
  };
  for (int i = 0; i < 200; ++i) note(milliseconds(i % 2 == 0 ? 4 : 6));
  EXPECT_GT(patience.get(), milliseconds(6));
  EXPECT_LT(patience.get(), milliseconds(12));
  for (int i = 0; i < 200; ++i) note(std::chrono::microseconds(80));
  EXPECT_EQ(patience.get(), milliseconds(1));
  for (int i = 0; i < 200; ++i) note(std::chrono::seconds(3));
  EXPECT_EQ(patience.get(), milliseconds(50));
}

TEST(Patience, RoundsThatEndTogetherDoNotMakeItForgetHowMuchTheyVary) {
  Patience patience(milliseconds(50));
  MonotonicTime now{};
  for (int burst = 0; burst < 100; ++burst) {
    const Duration took = milliseconds(burst % 2 == 0 ? 2 : 4);
    ASSERT_GT(patience.get(), took) << "burst " << burst;
    now += took;
    for (int round = 0; round < 50; ++round) patience.note(now - took, now);
  }
  EXPECT_LT(patience.get(), milliseconds(8));
}

}  // namespace
}  // namespace grey::cluster
