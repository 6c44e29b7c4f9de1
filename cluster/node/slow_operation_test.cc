#include "cluster/node/slow_operation.h"

#include <gtest/gtest.h>

#include "cluster/node/testing/node_world.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

constexpr MonotonicTime start{1h};

EndedStages stages_of_a_put() {
  EndedStages stages;
  stages.started = start;
  stages.turn = start + 10ms;
  stages.begin_round(RoundKind::accept, start + 30ms);
  stages.note_answer(0, 3ms, start + 34ms);
  stages.note_answer(2, {}, start + 500ms);
  stages.note_answer(2, {}, start + 600ms);
  stages.ended = start + 510ms;
  stages.replicas.count = 3;
  stages.replicas.nodes = {4, 5, 6};
  stages.key = KeyName::make("shop", "cart/17", 1);
  return stages;
}

TEST(SlowOperation, SaysWhereTheTimeWent) {
  EXPECT_EQ(describe_slow(OperationKind::put, ErrorCode::ok, stages_of_a_put()),
            "slow operation kind=put tenant=\"shop\" key=\"cart/17\" outcome=ok total_ms=510.0 "
            "turn_ms=10.0 promise_ms=20.0 rounds=1 round1=accept at_ms=30.0 commit_ms=3.0 "
            "n4_ms=4.0 n5_ms=- n6_ms=470.0");
}

TEST(SlowOperation, OfManyRoundsTheLastAreTold) {
  EndedStages stages = stages_of_a_put();
  for (int i = 0; i < 9; ++i) stages.begin_round(RoundKind::read, start + i * 50ms);
  const std::string line = describe_slow(OperationKind::get, ErrorCode::no_quorum, stages);
  EXPECT_NE(line.find("rounds=10 round7=read"), std::string::npos) << line;
  EXPECT_NE(line.find(" round10=read"), std::string::npos) << line;
  EXPECT_NE(line.find("outcome=no_quorum"), std::string::npos) << line;
  EXPECT_EQ(line.find("round6="), std::string::npos) << line;
}

TEST(SlowOperation, AWriteWhoseTurnNeverCameSaysSo) {
  EndedStages stages;
  stages.started = start;
  stages.ended = start + 5s;
  stages.key = KeyName::make("shop", "hot", 1);
  EXPECT_EQ(describe_slow(OperationKind::put, ErrorCode::deadline_exceeded, stages),
            "slow operation kind=put tenant=\"shop\" key=\"hot\" outcome=deadline_exceeded "
            "total_ms=5000.0 rounds=0");
}

TEST(SlowOperation, LinesAreRationed) {
  LineBudget budget(3);
  int taken = 0;
  for (int i = 0; i < 100; ++i) taken += budget.take(start);
  EXPECT_EQ(taken, 3);
  EXPECT_FALSE(budget.take(start + 999ms));
  EXPECT_TRUE(budget.take(start + 1s));
}

// Through a node: a peer that answers late is named by its time.
TEST(SlowOperation, IsNoticedByTheNodeThatRanIt) {
  testing::NodeWorld w;
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  testing::Ended ended;
  w.put(*client, "key", &ended);
  ASSERT_TRUE(w.run_until_ended());
  const auto slow = [&] {
    for (const metrics::Family& family : w.process(1).node().metrics()) {
      if (family.about.name == "grey_slow_operations_total") {
        return std::get<double>(family.samples.at(0).value);
      }
    }
    return -1.0;
  };
  EXPECT_EQ(slow(), 0);
  for (const NodeId id : {2, 3}) {
    w.process(id).disk().options().sync_latency_min = 1500ms;
    w.process(id).disk().options().sync_latency_max = 1500ms;
  }
  w.put(*client, "key", &ended, 10s);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(slow(), 1);
}

}  // namespace
}  // namespace grey::cluster
