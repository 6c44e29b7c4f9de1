// The coordinator and what operations ask beside their effect: async durability, a time to live.
#include <gtest/gtest.h>

#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

// ---- async: the client's answer leaves early, and nothing else changes --------------------------

class CoordinatorAsync : public ::testing::Test {
 protected:
  CoordinatorAsync() {
    cluster_.add_coordinator(1);
    cluster_.add_coordinator(outsider);
  }
  static OperationRequest async_put(std::uint64_t id, ByteView value = "v") {
    OperationRequest r = ScriptedCluster::put(id, value);
    r.durability = Durability::async;
    return r;
  }
  Coordinator& coordinator() { return cluster_.coordinator(outsider); }
  ScriptedCluster cluster_;
};

TEST_F(CoordinatorAsync, AWriteIsAnsweredWhenItIsOnItsWayAndNotBefore) {
  const OperationHandle put = cluster_.start(outsider, async_put(1));
  EXPECT_FALSE(cluster_.finished(put));  // a PREPARE is no proposal
  cluster_.exchange(put, {1, 2});
  ASSERT_TRUE(cluster_.finished(put));
  const OperationResult& result = cluster_.result(put);
  EXPECT_EQ(result.error, ErrorCode::ok);
  EXPECT_TRUE(result.early);
  EXPECT_FALSE(result.fast_path);
  EXPECT_EQ(result.record.operation, (OperationId{{1, 1}, 1}));
  EXPECT_EQ(coordinator().in_flight(), 1u);
  EXPECT_EQ(coordinator().answered_early(), 1u);
  cluster_.exchange(put, {1, 2});  // chosen; answered once only
  EXPECT_EQ(coordinator().in_flight(), 0u);
  EXPECT_EQ(coordinator().answered_early(), 0u);
  EXPECT_EQ(coordinator().counters().async_answers, 1u);
  EXPECT_EQ(coordinator().counters().async_unsettled, 0u);
}

TEST_F(CoordinatorAsync, ItKeepsItsKeysTurnUntilItIsChosen) {
  const OperationHandle first = cluster_.start(outsider, async_put(1, "1"));
  const OperationHandle second = cluster_.start(outsider, ScriptedCluster::put(2, "2"));
  cluster_.exchange(first, {1, 2});
  EXPECT_TRUE(cluster_.finished(first));
  EXPECT_FALSE(cluster_.has_sent(second));
  cluster_.exchange(first, {1, 2});
  EXPECT_TRUE(cluster_.has_sent(second));
}

TEST_F(CoordinatorAsync, WhatIsNeverChosenIsCounted) {
  const OperationHandle put = cluster_.start(outsider, async_put(1), std::chrono::seconds(2));
  cluster_.exchange(put, {1, 2});
  cluster_.advance(std::chrono::seconds(3));
  EXPECT_EQ(coordinator().in_flight(), 0u);
  EXPECT_EQ(coordinator().counters().async_unsettled, 1u);
  EXPECT_TRUE(cluster_.result(put).early);  // what was said stays what was said
}

TEST_F(CoordinatorAsync, HomeBuildsOnNoneThatItDoesNotKnowToBeChosen) {
  const OperationHandle put = cluster_.start(1, async_put(1, "1"), std::chrono::milliseconds(500));
  cluster_.exchange_range(1, {1, 2, 3});
  EXPECT_TRUE(cluster_.finished(put));
  cluster_.advance(std::chrono::milliseconds(500));
  const OperationHandle cas = cluster_.start(1, ScriptedCluster::cas(2, "1", "2"));
  EXPECT_TRUE(cluster_.latest(cas, 1).is<PrepareRequest>());  // rule 9: not in one round
}

TEST_F(CoordinatorAsync, ThereIsALimitToAnswersAhead) {
  ScriptedCluster cluster;
  CoordinatorOptions options;
  options.early_answers_max = 1;
  cluster.add_coordinator(outsider, options);
  const OperationHandle first = cluster.start(outsider, async_put(1));
  const OperationHandle second =
      cluster.start(outsider, ScriptedCluster::on_key(async_put(2), "other"));
  cluster.exchange(first, {1, 2});
  cluster.exchange(second, {1, 2});
  EXPECT_TRUE(cluster.finished(first));
  EXPECT_FALSE(cluster.finished(second));
  cluster.exchange(second, {1, 2});
  ASSERT_TRUE(cluster.finished(second));
  EXPECT_FALSE(cluster.result(second).early);
}

TEST_F(CoordinatorAsync, AnAnswerThatIsKnownBeforeAnythingWasProposedIsTheAnswer) {
  cluster_.run_to_end(cluster_.start(outsider, ScriptedCluster::put(1, "1")), {1, 2, 3});
  OperationRequest r = ScriptedCluster::cas(2, "other", "2");
  r.durability = Durability::async;
  const OperationHandle cas = cluster_.start(outsider, std::move(r));
  cluster_.run_to_end(cas, {1, 2});
  ASSERT_TRUE(cluster_.finished(cas));
  EXPECT_EQ(cluster_.error(cas), ErrorCode::precondition_failed);
  EXPECT_FALSE(cluster_.result(cas).early);
}

// ---- time to live -------------------------------------------------------------------------------

class CoordinatorTtl : public ::testing::Test {
 protected:
  CoordinatorTtl() {
    cluster_.add_coordinator(1);
    cluster_.set_unix_ms(1'000);
  }
  static OperationRequest put_for(std::uint64_t ttl_ms, std::uint64_t id = 1) {
    OperationRequest r = ScriptedCluster::put(id, "v");
    r.ttl_ms = ttl_ms;
    return r;
  }
  ScriptedCluster cluster_;
};

TEST_F(CoordinatorTtl, TheExpiryIsChosenOnceWhenTheWriteArrives) {
  cluster_.add_coordinator(outsider);
  const OperationHandle put = cluster_.start(outsider, put_for(500));
  cluster_.set_unix_ms(9'000);
  cluster_.exchange(put, {1, 2});
  EXPECT_EQ(cluster_.latest(put, 1).record().expires_at_ms, 1'500u);
  cluster_.wait_out_step();  // no answers: it is proposed again
  cluster_.exchange(put, {1, 2});
  EXPECT_EQ(cluster_.latest(put, 1).record().expires_at_ms, 1'500u);
}

TEST_F(CoordinatorTtl, AHomeComparesWithNoExpiredValueFromMemory) {
  const OperationHandle put = cluster_.start(1, put_for(500));
  cluster_.run_to_end(put, {1, 2, 3});
  const OperationHandle before = cluster_.start(1, ScriptedCluster::cas(2, "v", "w"));
  EXPECT_TRUE(cluster_.latest(before, 1).is<AcceptRequest>());
  cluster_.run_to_end(before, {1, 2, 3});
  cluster_.run_to_end(cluster_.start(1, put_for(500, 3)), {1, 2, 3});
  cluster_.set_unix_ms(2'000);
  const OperationHandle after = cluster_.start(1, ScriptedCluster::cas(4, "v", "w"));
  EXPECT_TRUE(cluster_.latest(after, 1).is<PrepareRequest>());
  cluster_.run_to_end(after, {1, 2, 3});
  EXPECT_EQ(cluster_.error(after), ErrorCode::precondition_failed);
  EXPECT_EQ(cluster_.coordinator(1).counters().expiry_writes, 1u);
}

TEST_F(CoordinatorTtl, OnceReportedGoneItIsGoneForTheSlowestClock) {
  cluster_.run_to_end(cluster_.start(1, put_for(500)), {1, 2, 3});
  cluster_.set_unix_ms(2'000);
  const OperationHandle fast = cluster_.start(1, ScriptedCluster::get());
  cluster_.run_to_end(fast, {1, 2, 3});
  EXPECT_EQ(cluster_.error(fast), ErrorCode::not_found);
  cluster_.set_unix_ms(0);
  const OperationHandle slow = cluster_.start(1, ScriptedCluster::get());
  cluster_.run_to_end(slow, {1, 2, 3});
  EXPECT_EQ(cluster_.error(slow), ErrorCode::not_found);
}

}  // namespace
}  // namespace grey::cluster
