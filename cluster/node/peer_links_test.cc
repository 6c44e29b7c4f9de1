// The lanes between nodes, in simulated time: which connection carries what, what a full one and a
// silent one mean, and whom a breaker may stop.
#include "cluster/node/peer_links.h"

#include <gtest/gtest.h>

#include "cluster/node/testing/node_world.h"
#include "cluster/ring/token.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using protocol::Lane;
using rpc::ChannelState;
using testing::Ended;
using testing::NodeWorld;

PeerView view_of(NodeWorld& w, NodeId of, NodeId peer) {
  for (PeerView& view : w.process(of).node().peers().view()) {
    if (view.node == peer) return std::move(view);
  }
  ADD_FAILURE() << "node " << of << " knows no peer " << peer;
  return {};
}

// Writes through node 1 until `stop` holds; counts those that did not succeed.
int put_until(NodeWorld& w, const std::function<bool()>& stop, Duration limit) {
  const auto client = w.client_of(1);
  const MonotonicTime end = w.world.now() + limit;
  std::vector<Ended> ended(4000);
  std::size_t count = 0;
  while (count < ended.size() && w.world.now() < end && !stop()) {
    w.put(*client, "key" + std::to_string(count), &ended[count]);
    ++count;
    w.world.run_for(20ms);
  }
  EXPECT_TRUE(stop()) << "after " << count << " writes";
  EXPECT_TRUE(w.run_until_ended());
  int failed = 0;
  for (std::size_t i = 0; i < count; ++i) failed += ended[i].code != ErrorCode::ok;
  return failed;
}

TEST(PeerLinks, EveryLaneIsAConnectionOfItsOwn) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  w.world.run_for(10s);  // until the ranges have been compared
  const std::uint64_t bulk_before = w.process(2).node().bulk().counters().done;
  for (const LaneView& lane : view_of(w, 1, 2).lanes) {
    EXPECT_EQ(lane.state.phase, ChannelState::Phase::connected);
    EXPECT_EQ(lane.state.connections, 1u);
  }

  for (const Lane lane : {Lane::bulk, Lane::control}) {
    ErrorCode code = ErrorCode::ok;
    bool ended = false;
    // No method of that number exists.
    w.process(1).node().peers().call(2, lane, {.method = 99, .deadline = w.world.now() + 1s}, {},
                                     [&](const rpc::Reply& reply) {
                                       code = reply.code;
                                       ended = true;
                                     });
    ASSERT_TRUE(w.world.run_until([&] { return ended; }, 10s));
    EXPECT_EQ(code, ErrorCode::unknown_method);
  }
  // What comes over bulk waits for its turn, what comes over control does not.
  EXPECT_EQ(w.process(2).node().bulk().counters().done, bulk_before + 1);
}

TEST(PeerLinks, TheRegisterUsesTheDataLaneAndLeavesControlAlone) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  w.world.run_for(1s);
  const PeerView before = view_of(w, 1, 2);
  int writes = 0;
  EXPECT_EQ(put_until(w, [&] { return ++writes > 50; }, 10s), 0);
  const PeerView after = view_of(w, 1, 2);
  EXPECT_GE(after.lane(Lane::data).traffic.frames_sent,
            before.lane(Lane::data).traffic.frames_sent + 20);
  // One second of PINGs: four, and a little.
  EXPECT_LE(after.lane(Lane::control).traffic.frames_sent,
            before.lane(Lane::control).traffic.frames_sent + 10);
}

// A megabyte a second, and values of a megabyte: what is queued on the bulk lane takes longer than
// the silence after which a peer counts as gone, and nothing small waits behind it.
TEST(PeerLinks, LargeValuesFillTheBulkLaneAndNothingElse) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  transport::sim::NetworkOptions narrow;
  narrow.bandwidth_bytes_per_s = 1'000'000;
  for (const NodeId to : {2, 3}) w.world.set_link_options(1, to, narrow);
  const auto client = w.client_of(1);
  const SharedBytes value(Bytes(1'000'000, 'v'));
  for (int i = 0; i < 20; ++i) {
    Bytes head;
    protocol::PutRequest put;
    const std::string key = "large" + std::to_string(i);
    put.key = key;
    put.operation = {{7, 7}, ++w.sequence};
    put.window = {w.topology.epoch, {}, 1u << 20};
    put.value = value.view();
    protocol::encode_head(put, head);
    w.call(*client, protocol::method::put, head, value, nullptr, 30s);
  }
  std::uint64_t queued_max = 0;
  for (int i = 0; i < 200; ++i) {
    w.world.run_for(100ms);
    for (const NodeId to : {2, 3}) {
      const PeerView peer = view_of(w, 1, to);
      EXPECT_TRUE(peer.up) << peer.why_down.message();
      queued_max = std::max<std::uint64_t>(queued_max, peer.lane(Lane::bulk).calls_outstanding);
      EXPECT_LT(peer.lane(Lane::data).traffic.bytes_sent, value.size());
    }
  }
  EXPECT_GT(queued_max, 3u) << "the lane was not full";
  for (const NodeId to : {2, 3}) {
    for (const LaneView& lane : view_of(w, 1, to).lanes) EXPECT_EQ(lane.state.connections, 1u);
  }
  ASSERT_TRUE(w.run_until_ended(60s));
}

TEST(PeerLinks, APeerThatIsSilentOnControlLosesItsOtherLanesToo) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  w.process(2).pause();
  ASSERT_TRUE(w.world.run_until([&] { return !view_of(w, 1, 2).up; }, 1100ms));
  w.world.run_for(1ms);
  const PeerView lost = view_of(w, 1, 2);
  EXPECT_EQ(lost.why_down.code, ErrorCode::idle_timeout);
  EXPECT_NE(lost.lane(Lane::data).state.phase, ChannelState::Phase::connected);
  w.process(2).resume();
  ASSERT_TRUE(w.world.run_until([&] { return w.joined(); }, 10s));
}

// Node 2 is the one whose answer node 1 waits for, as long as its disk is no slower than others'.
TEST(PeerLinks, AWriteDoesNotWaitForASlowDiskWhereAnotherWillDo) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  const Ring& ring = w.process(1).node().store().ring();
  std::string key = "key";  // of which node 1 is the home
  while (ring.homes_of(ring.range_of(token_of("test", key)))[0] != 1) key += 'y';
  const auto time_of_put = [&, client = w.client_of(1)] {
    const MonotonicTime begun = w.world.now();
    Ended ended;
    w.put(*client, key, &ended);
    EXPECT_TRUE(w.run_until_ended());
    EXPECT_EQ(ended.code, ErrorCode::ok);
    return w.world.now() - begun;
  };
  for (int i = 0; i < 50; ++i) time_of_put();
  const Duration usual = time_of_put();
  w.process(2).disk().options().sync_latency_min = 30ms;
  w.process(2).disk().options().sync_latency_max = 30ms;
  EXPECT_GT(time_of_put(), usual + 1ms) << "it has been asked first";
  for (int i = 0; i < 50; ++i) EXPECT_LT(time_of_put(), usual + 1ms);
}

// Messages of one moment travel together, and one of them has to wait for its key to be read.
TEST(PeerLinks, AWriteIsNotHeldUpByAnotherWhoseKeyIsOnASlowDisk) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  Ended known;
  w.put(*client, "known", &known);
  ASSERT_TRUE(w.run_until_ended());
  w.process(3).kill();  // now node 2 is needed
  w.world.run_for(1s);
  w.process(2).disk().options().read_latency_min = 3s;
  w.process(2).disk().options().read_latency_max = 3s;
  Ended unknown;
  known = unknown = {.code = ErrorCode::bad_request};
  const MonotonicTime begun = w.world.now();
  w.put(*client, "unknown", &unknown, 10s);
  w.put(*client, "known", &known, 10s);
  ASSERT_TRUE(w.world.run_until([&] { return known.code == ErrorCode::ok; }, 10s));
  EXPECT_LT(w.world.now() - begun, 500ms);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(unknown.code, ErrorCode::ok);
  EXPECT_GE(w.world.now() - begun, 3s);
}

TEST(PeerLinks, AHomesNewPromiseDoesNotOvertakeItsWritesUnderTheOldOne) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  const StoreNode& store = w.process(1).node().store();
  const auto range_of = [&](int key) {
    return store.ring().range_of(token_of("test", std::to_string(key)));
  };
  int quiet = 0;
  while (store.ring().homes_of(range_of(quiet))[0] != 1) ++quiet;
  int raised = quiet + 1;
  while (range_of(raised) != range_of(quiet)) ++raised;
  const auto at_home = w.client_of(1);
  const auto elsewhere = w.client_of(2, 51);
  w.put(*at_home, std::to_string(quiet), nullptr);
  ASSERT_TRUE(w.run_until_ended());
  w.put(*elsewhere, std::to_string(raised), nullptr);
  w.world.run_for(2 * CoordinatorOptions().repromise_interval);

  w.put(*at_home, std::to_string(quiet), nullptr);
  w.put(*at_home, std::to_string(raised), nullptr);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(store.coordinator().counters().range_promises, 2u);
  EXPECT_EQ(store.coordinator().counters().fast_writes, 3u);
}

// ---- the breaker ------------------------------------------------------------------------------

bool is_closed(const PeerView& peer) { return peer.breaker == breaker::BreakerState::closed; }

// Slower than calls between nodes may take.
void slow_disk(NodeWorld& w, NodeId node, Duration latency) {
  w.process(node).disk().options().sync_latency_min = latency;
  w.process(node).disk().options().sync_latency_max = latency;
}

TEST(PeerBreaker, StopsAReplicaThatKeepsFailingWhileTheOthersGoOnAndClosesWhenItWorksAgain) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  slow_disk(w, 2, 6s);
  const auto is_refusing = [&] { return view_of(w, 1, 2).breaker_refused > 0; };
  EXPECT_EQ(put_until(w, is_refusing, 60s), 0);
  EXPECT_GE(view_of(w, 1, 2).breaker_opened, 1u);
  EXPECT_TRUE(view_of(w, 1, 2).up) << "it answers PINGs";
  EXPECT_TRUE(is_closed(view_of(w, 1, 3)));
  slow_disk(w, 2, 0s);
  EXPECT_EQ(put_until(w, [&] { return is_closed(view_of(w, 1, 2)); }, 60s), 0);
}

TEST(PeerBreaker, NeverStopsAReplicaThatAMajorityNeeds) {
  NodeWorld w;
  ASSERT_TRUE(w.start());
  for (const NodeId node : {2, 3}) slow_disk(w, node, 6s);
  const auto both_open = [&] {
    return !is_closed(view_of(w, 1, 2)) && !is_closed(view_of(w, 1, 3));
  };
  put_until(w, both_open, 60s);
  ASSERT_TRUE(both_open());
  // Both are refused what a majority does not need: nothing, while the other's is open, too.
  const auto refused = [&] {
    return view_of(w, 1, 2).breaker_refused + view_of(w, 1, 3).breaker_refused;
  };
  const auto sent = [&] {
    return view_of(w, 1, 2).lane(Lane::data).traffic.frames_sent +
           view_of(w, 1, 3).lane(Lane::data).traffic.frames_sent;
  };
  const std::uint64_t refused_before = refused();
  const std::uint64_t sent_before = sent();
  const auto client = w.client_of(1);
  for (int i = 0; i < 20; ++i) {
    Ended get;
    w.get(*client, "other" + std::to_string(i), &get);
    ASSERT_TRUE(both_open());
    ASSERT_TRUE(w.run_until_ended());
    EXPECT_EQ(get.code, ErrorCode::not_found);
    if (!both_open()) break;  // reads need no sync: their success closes it
  }
  EXPECT_EQ(refused(), refused_before);
  EXPECT_GT(sent(), sent_before);
}

}  // namespace
}  // namespace grey::cluster
