// Rounds that outlast their time while the replicas that they need make progress.
#include <gtest/gtest.h>

#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class SlowRound : public ::testing::Test {
 protected:
  SlowRound() { cluster_.add_coordinator(outsider); }

  /// Whether anything is sent in three seconds in which these answer other messages.
  bool sends_again_beside(std::initializer_list<NodeId> busy) {
    const std::size_t before = cluster_.sent_count();
    for (int i = 0; i < 30; ++i) {
      for (const NodeId node : busy) cluster_.note_progress(node);
      cluster_.advance(100ms);
    }
    return cluster_.sent_count() > before;
  }
  OperationHandle put(NodeId at = outsider, Duration time_limit = 1h,
                      Level level = Level::majority) {
    OperationRequest request = ScriptedCluster::put(1, "v");
    request.level = level;
    return cluster_.start(at, request, time_limit);
  }

  ScriptedCluster cluster_;
};

TEST_F(SlowRound, NeitherPrepareNorAcceptIsBegunAgain) {
  const OperationHandle write = put();
  EXPECT_FALSE(sends_again_beside({1, 2}));
  cluster_.exchange(write, {1, 2});
  cluster_.exchange(write, {1});
  EXPECT_FALSE(sends_again_beside({3}));
  cluster_.exchange(write, {3});
  EXPECT_EQ(cluster_.error(write), ErrorCode::ok);
}

TEST_F(SlowRound, NorAReadThatHasAskedEverybody) {
  cluster_.start(outsider, ScriptedCluster::get(), 1h);
  cluster_.advance(100ms);
  ASSERT_EQ(cluster_.sent_count(), 3u);
  EXPECT_FALSE(sends_again_beside({1, 2}));
  EXPECT_TRUE(sends_again_beside({1}));
}

TEST_F(SlowRound, AStaleReadGoesOnToThoseThatItHasNotAsked) {
  OperationRequest request = ScriptedCluster::get();
  request.level = Level::stale_one;
  cluster_.start(outsider, request, 1h);
  EXPECT_TRUE(sends_again_beside({2, 3}));
}

TEST_F(SlowRound, UntilTooFewMakeProgress) {
  put();
  EXPECT_FALSE(sends_again_beside({1, 2}));
  EXPECT_TRUE(sends_again_beside({1}));
}

TEST_F(SlowRound, OneThatHasLostTheMessageDoesNotCount) {
  cluster_.refuse(cluster_.latest(put(), 1));
  EXPECT_TRUE(sends_again_beside({1, 2}));
}

TEST_F(SlowRound, TheDeadlineHolds) {
  const OperationHandle write = put(outsider, 2500ms);
  EXPECT_FALSE(sends_again_beside({1, 2, 3}));
  EXPECT_TRUE(cluster_.finished(write));
}

TEST_F(SlowRound, TheLastReplicaOfAllGetsNoMoreTime) {
  const OperationHandle write = put(outsider, 1h, Level::all);
  cluster_.exchange(write, {1, 2});
  cluster_.exchange(write, {1, 2});
  EXPECT_FALSE(sends_again_beside({3}));
  EXPECT_EQ(cluster_.error(write), ErrorCode::not_all_replicas);
}

TEST_F(SlowRound, ARangesPromiseIsWaitedForLikewise) {
  cluster_.add_coordinator(1);
  put(1);
  cluster_.exchange_range(1, {1});
  EXPECT_FALSE(sends_again_beside({2}));
  EXPECT_TRUE(sends_again_beside({}));
}

}  // namespace
}  // namespace grey::cluster
