// One replica says yes, one no, and the third nothing, though it is connected and not suspect: its
// disk stalls. Found by grey-torture, where each such round took a whole second.
#include <gtest/gtest.h>

#include "cluster/register/testing/operation_fixture.h"
#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

using std::chrono::milliseconds;

constexpr NodeId willing = 1, refusing = 2, stalled = 3, outsider = 11;

class CoordinatorStraggler : public ::testing::Test {
 protected:
  CoordinatorStraggler() {
    for (const NodeId node : {willing, outsider}) cluster_.add_coordinator(node);
  }
  /// As a PREPARE of another coordinator does that has reached one replica only.
  void outbid() { cluster_.replica(refusing).key.promised = foreign(7); }
  void take_range() {
    const OperationHandle put = cluster_.start(willing, ScriptedCluster::put(1, "old"));
    cluster_.exchange_range(willing, {willing, stalled});
    cluster_.exchange(put, {willing, stalled});
    ASSERT_TRUE(cluster_.result(put).fast_path);
  }
  /// With the answers of the two that give some, in far less than a round's time limit.
  void expect_ends_soon(OperationHandle handle, ErrorCode error = ErrorCode::ok) {
    const MonotonicTime began = cluster_.now();
    cluster_.run_to_end(handle, {willing, refusing});
    EXPECT_EQ(cluster_.error(handle), error);
    EXPECT_LE(cluster_.now() - began, milliseconds(150));
  }

  ScriptedCluster cluster_;
};

TEST_F(CoordinatorStraggler, APrepareGoesAboveTheRefusal) {
  outbid();
  expect_ends_soon(cluster_.start(outsider, ScriptedCluster::put(1, "v")));
}

TEST_F(CoordinatorStraggler, AnAcceptIsSettledByTheOtherTwo) {
  take_range();
  outbid();
  expect_ends_soon(cluster_.start(willing, ScriptedCluster::put(2, "v")));
}

TEST_F(CoordinatorStraggler, AHomeReadsNoLongerForOneThatHasItsPromise) {
  take_range();  // which `refusing` has missed
  const OperationHandle cas = cluster_.start(willing, ScriptedCluster::cas(2, "other", "v"));
  ASSERT_TRUE(cluster_.latest(cas, willing).is<ReadRequest>());
  expect_ends_soon(cas, ErrorCode::precondition_failed);
}

TEST_F(CoordinatorStraggler, WritesDoWithoutThePromiseOfTheirRangeAndLaterOnesHaveIt) {
  cluster_.replica(refusing).range.promised = foreign(7);
  expect_ends_soon(cluster_.start(willing, ScriptedCluster::put(1, "v")));
  cluster_.advance(CoordinatorOptions{}.lost_promise_delay_max);
  const OperationHandle later = cluster_.start(willing, ScriptedCluster::put(2, "v"));
  expect_ends_soon(later);
  EXPECT_TRUE(cluster_.result(later).fast_path);
}

TEST_F(CoordinatorStraggler, OneThatIsOnlyALittleLateStillDecides) {
  take_range();
  outbid();
  const OperationHandle put = cluster_.start(willing, ScriptedCluster::put(2, "v"));
  cluster_.exchange(put, {willing, refusing});
  cluster_.advance(CoordinatorOptions{}.settle_time - milliseconds(1));
  cluster_.exchange(put, {stalled});
  ASSERT_TRUE(cluster_.finished(put));
  EXPECT_TRUE(cluster_.result(put).fast_path);
}

TEST_F(CoordinatorStraggler, WhereAllAreSlowItHasLonger) {
  take_range();
  outbid();
  const OperationHandle put = cluster_.start(willing, ScriptedCluster::put(2, "v"));
  cluster_.exchange(put, {refusing});
  cluster_.advance(milliseconds(100));
  cluster_.exchange(put, {willing});
  cluster_.advance(milliseconds(299));
  cluster_.exchange(put, {stalled});
  ASSERT_TRUE(cluster_.finished(put));
  EXPECT_TRUE(cluster_.result(put).fast_path);
}

// Two that refuse each other must not come back in step.
TEST_F(CoordinatorStraggler, LotsAreDrawnBeforeTheNextRound) {
  outbid();
  const OperationHandle put = cluster_.start(outsider, ScriptedCluster::put(1, "v"));
  cluster_.exchange(put, {willing, refusing});
  cluster_.forget_messages();
  cluster_.advance(CoordinatorOptions{}.settle_time);
  EXPECT_EQ(cluster_.sent_count(), 0u);
  cluster_.advance(CoordinatorOptions{}.contention_delay);
  EXPECT_EQ(cluster_.sent_count(), 3u);
}

}  // namespace
}  // namespace grey::cluster
