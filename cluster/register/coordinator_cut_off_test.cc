// A coordinator that is connected to no majority: whom it keeps waiting, and for how long.
#include <gtest/gtest.h>

#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class CoordinatorCutOff : public ::testing::Test {
 protected:
  CoordinatorCutOff() { cluster_.add_coordinator(outsider); }

  void lose_majority() {
    for (const NodeId id : {2, 3}) cluster_.set_reachable(id, false);
  }
  /// The coordinator finds its majority gone, and its patience passes.
  void lose_majority_for_long() {
    lose_majority();
    cluster_.start(outsider, ScriptedCluster::get());
    cluster_.advance(patience);
  }
  /// A put whose ACCEPT is out.
  OperationHandle propose(OperationRequest request = ScriptedCluster::put(1, "1")) {
    const OperationHandle write = cluster_.start(outsider, std::move(request));
    cluster_.exchange(write, {1, 2});
    EXPECT_TRUE(cluster_.latest(write, 1).is<AcceptRequest>());
    return write;
  }
  void lose_connections_under(OperationHandle handle) {
    lose_majority();
    for (const NodeId id : {2, 3}) cluster_.refuse(cluster_.latest(handle, id));
  }

  static constexpr NodeId outsider = 11;
  static constexpr Duration patience = CoordinatorOptions{}.quorum_patience;
  ScriptedCluster cluster_;
};

TEST_F(CoordinatorCutOff, WhatNoMajorityCanBeAskedAboutIsHandedBackBeforeItsDeadline) {
  lose_majority();
  const OperationHandle read = cluster_.start(outsider, ScriptedCluster::get());
  const OperationHandle write = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  for (int i = 0; i < 100; ++i) {
    for (const OperationHandle handle : {read, write}) {
      if (cluster_.finished(handle)) continue;
      cluster_.exchange(handle, {1});
      for (const NodeId id : {2, 3}) cluster_.refuse(cluster_.latest(handle, id));
    }
    if (i == 20) {
      EXPECT_FALSE(cluster_.finished(write));  // not at the first sign
    }
    cluster_.advance(std::chrono::milliseconds(10));
  }
  for (const OperationHandle handle : {read, write}) {
    ASSERT_TRUE(cluster_.finished(handle));
    EXPECT_EQ(cluster_.error(handle), ErrorCode::no_quorum);
  }
}

TEST_F(CoordinatorCutOff, SilentPeersWhoseMessagesAreLostAreNoMajorityEither) {
  lose_majority();
  const OperationHandle write = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  cluster_.exchange(write, {1});
  cluster_.wait_out_step();
  ASSERT_TRUE(cluster_.finished(write));
  EXPECT_EQ(cluster_.error(write), ErrorCode::no_quorum);
}

TEST_F(CoordinatorCutOff, WhoeverAnswersInTimeCountsHoweverSilentTheySeemed) {
  lose_majority();
  const OperationHandle write = propose();
  cluster_.advance(patience - 1ms);
  cluster_.exchange(write, {1, 2});
  EXPECT_EQ(cluster_.error(write), ErrorCode::ok);
}

TEST_F(CoordinatorCutOff, PatienceIsWithTheOutageAndNotWithEachOperation) {
  lose_majority();
  const OperationHandle first = cluster_.start(outsider, ScriptedCluster::get());
  cluster_.advance(patience - 1ms);
  const OperationHandle second = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  EXPECT_FALSE(cluster_.finished(first));
  EXPECT_FALSE(cluster_.finished(second));
  cluster_.advance(1ms);
  for (const OperationHandle handle : {first, second}) {
    ASSERT_TRUE(cluster_.finished(handle));
    EXPECT_EQ(cluster_.error(handle), ErrorCode::no_quorum);
  }
}

TEST_F(CoordinatorCutOff, AfterItEverythingIsRefusedAtOnceAndNothingIsSent) {
  lose_majority_for_long();
  cluster_.forget_messages();
  for (const OperationRequest& request :
       {ScriptedCluster::get(), ScriptedCluster::put(1, "1"), ScriptedCluster::cas(2, "1", "2"),
        ScriptedCluster::request(OperationKind::resolve, 3)}) {
    const OperationHandle handle = cluster_.start(outsider, request);
    ASSERT_TRUE(cluster_.finished(handle));
    EXPECT_EQ(cluster_.error(handle), ErrorCode::no_quorum);
  }
  EXPECT_EQ(cluster_.sent_count(), 0u);
}

TEST_F(CoordinatorCutOff, AStaleReadNeedsNoMajority) {
  lose_majority_for_long();
  OperationRequest request = ScriptedCluster::get();
  request.level = Level::stale_one;
  const OperationHandle read = cluster_.start(outsider, request);
  ASSERT_FALSE(cluster_.finished(read));
  cluster_.exchange(read, {1});
  EXPECT_EQ(cluster_.error(read), ErrorCode::not_found);
}

TEST_F(CoordinatorCutOff, AMajorityThatIsBackServesAtOnceAndItsNextLossGetsPatienceAgain) {
  lose_majority_for_long();
  cluster_.set_reachable(2, true);
  const OperationHandle write = propose();
  cluster_.exchange(write, {1, 2});
  EXPECT_EQ(cluster_.error(write), ErrorCode::ok);

  lose_majority();
  const OperationHandle read = cluster_.start(outsider, ScriptedCluster::get());
  cluster_.advance(patience - 1ms);
  EXPECT_FALSE(cluster_.finished(read));
}

// Found by grey-torture: an isolated home kept such writes until their deadlines, and their clients
// waited for three seconds while the other nodes could have settled them.
TEST_F(CoordinatorCutOff, AWriteThatWasProposedIsHandedBackInDoubt) {
  const OperationHandle write = propose();
  cluster_.exchange(write, {1});
  cluster_.advance(patience);
  lose_connections_under(write);
  ASSERT_TRUE(cluster_.finished(write));
  EXPECT_EQ(cluster_.error(write), ErrorCode::outcome_unknown);
}

TEST_F(CoordinatorCutOff, ARoundIsNotWaitedOutForAMessageThatWaitsForAConnection) {
  cluster_.set_reachable(2, false);
  const OperationHandle write = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  cluster_.exchange(write, {1});
  cluster_.set_reachable(3, false);
  cluster_.refuse(cluster_.latest(write, 3));
  cluster_.advance(patience);
  ASSERT_TRUE(cluster_.finished(write));
  EXPECT_EQ(cluster_.error(write), ErrorCode::no_quorum);
}

TEST_F(CoordinatorCutOff, AYoungWriteOutlivesAConnectionThatIsSoonBack) {
  const OperationHandle write = propose();
  lose_connections_under(write);
  cluster_.wait_out_pause();
  ASSERT_FALSE(cluster_.finished(write));
  cluster_.set_reachable(2, true);
  cluster_.run_to_end(write, {1, 2});
  EXPECT_EQ(cluster_.error(write), ErrorCode::ok);
}

TEST_F(CoordinatorCutOff, WhatAMajorityHasAnsweredButWasNotProposedIsNoQuorumToo) {
  const OperationHandle read = cluster_.start(outsider, ScriptedCluster::get());
  const OperationHandle write = propose();
  cluster_.exchange(write, {1});
  cluster_.exchange(read, {1, 2});  // they differ
  cluster_.advance(patience);
  cluster_.exchange(read, {1});
  lose_connections_under(read);
  ASSERT_TRUE(cluster_.finished(read));
  EXPECT_EQ(cluster_.error(read), ErrorCode::no_quorum);
}

TEST_F(CoordinatorCutOff, AWriteThatWasAnsweredEarlyGoesOnSinceNobodyElseWould) {
  OperationRequest request = ScriptedCluster::put(1, "1");
  request.durability = Durability::async;
  const OperationHandle write = propose(request);
  cluster_.advance(patience);
  lose_connections_under(write);
  cluster_.wait_out_step();
  EXPECT_EQ(cluster_.coordinator(outsider).answered_early(), 1u);
}

}  // namespace
}  // namespace grey::cluster
