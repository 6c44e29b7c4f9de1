// What nodes make of one another's silence, in simulated time: whole nodes over simulated
// connections.
#include <gtest/gtest.h>

#include "cluster/node/testing/node_world.h"
#include "protocol/list_messages.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;
using testing::NodeWorld;

PeerHealth health_of(NodeWorld& w, NodeId in_the_eyes_of, NodeId peer) {
  for (const PeerView& view : w.process(in_the_eyes_of).node().peers().view()) {
    if (view.node == peer) return view.verdict.health;
  }
  ADD_FAILURE() << "node " << in_the_eyes_of << " knows no peer " << peer;
  return PeerHealth::unknown;
}

/// Lets time pass and says whether anybody who runs presumed anybody else dead.
bool is_quiet(NodeWorld& w, Duration duration) {
  for (Duration passed{0}; passed < duration; passed += 100ms) {
    w.world.run_for(100ms);
    for (const auto& process : w.processes) {
      for (const PeerView& peer : process->node().peers().view()) {
        if (peer.verdict.health == PeerHealth::presumed_dead) return false;
      }
    }
  }
  return true;
}

TEST(PeerHealth, AKilledNodeIsPresumedDeadWithinThreeSecondsAndTrustedWhenItIsBack) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  w.world.run_for(1min);
  for (int round = 0; round < 3; ++round) {
    EXPECT_EQ(health_of(w, 1, 2), PeerHealth::normal);
    w.process(2).kill();
    const auto presumed_dead = [&] { return health_of(w, 1, 2) == PeerHealth::presumed_dead; };
    ASSERT_TRUE(w.world.run_until(presumed_dead, 3s));
    EXPECT_EQ(health_of(w, 1, 3), PeerHealth::normal);
    w.world.run_for(5min);
    w.process(2).boot();
    const auto trusted = [&] { return w.process(1).node().peers().reachable(2); };
    ASSERT_TRUE(w.world.run_until(trusted, 3s));
  }
}

TEST(PeerHealth, ANodeThatStoodStillItselfBlamesNobody) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  for (int round = 0; round < 20; ++round) {
    ASSERT_TRUE(is_quiet(w, 1700ms)) << round;
    w.process(1).pause();
    w.world.run_for(600ms);  // the others do not lose it for that
    w.process(1).resume();
  }
  w.process(1).pause();
  w.world.run_for(1min);
  w.process(1).resume();
  w.world.run_for(1ms);
  for (const NodeId peer : {2, 3}) EXPECT_EQ(health_of(w, 1, peer), PeerHealth::normal);
}

// On a stream a loss is a delay, and what was said meanwhile comes at once.
TEST(PeerHealth, LossesAndShortPausesAreNoDeath) {
  transport::sim::NetworkOptions lossy;
  lossy.loss_chance = 0.05;
  NodeWorld w(1, {}, lossy);
  ASSERT_TRUE(w.start());
  for (int minute = 0; minute < 10; ++minute) {
    ASSERT_TRUE(is_quiet(w, w.random.between(30s, 60s))) << minute;
    const auto node = static_cast<NodeId>(w.random.between(1, 3));
    w.process(node).pause();
    w.world.run_for(300ms);
    w.process(node).resume();
  }
  EXPECT_GT(w.world.faults().losses, 100u);
}

// Node 3 is gone, so that everything needs node 2.
TEST(PeerHealth, ASuspectIsNotPreferredAndCountsAsEver) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  w.process(3).kill();
  w.world.run_for(5s);
  const PeerLinks& peers = w.process(1).node().peers();
  ASSERT_TRUE(peers.reachable(2));
  w.process(2).pause();
  ASSERT_TRUE(w.world.run_until([&] { return !peers.reachable(2); }, 3s));
  EXPECT_EQ(health_of(w, 1, 2), PeerHealth::suspect);
  ASSERT_TRUE(peers.is_connected(2));

  std::vector<Ended> puts(20);
  for (std::size_t i = 0; i < puts.size(); ++i) w.put(*client, "key" + std::to_string(i), &puts[i]);
  Ended list;
  Bytes head;
  protocol::encode_head(protocol::ListRequest{.prefix = "key", .after = {}}, head);
  w.call(*client, protocol::method::list, head, {}, &list);
  w.world.run_for(50ms);
  w.process(2).resume();
  ASSERT_TRUE(w.run_until_ended());
  for (const Ended& put : puts) EXPECT_EQ(put.code, ErrorCode::ok);
  EXPECT_EQ(list.code, ErrorCode::ok);
}

TEST(PeerHealth, ANodeThatIsKnownToBeAloneSaysSoAtOnceAndWhenToComeBack) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  for (const NodeId id : {2, 3}) w.process(id).kill();
  w.world.run_for(1s);
  Ended first, second;
  w.get(*client, "key", &first);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(first.code, ErrorCode::no_quorum);

  w.put(*client, "other", &second);
  ASSERT_TRUE(w.run_until_ended(20ms));
  EXPECT_EQ(second.code, ErrorCode::no_quorum);
  EXPECT_EQ(second.retry_after_ms, 500u);
}

}  // namespace
}  // namespace grey::cluster
