// EXPLAIN over whole nodes in simulated time.
#include "cluster/node/explain_service.h"

#include <gtest/gtest.h>

#include "cluster/node/encoded_answer.h"
#include "cluster/node/peer_messages.h"
#include "cluster/node/testing/node_world.h"
#include "rpc/server.h"

namespace grey::cluster::testing {
namespace {

using protocol::HeldState;
using protocol::WireOutlook;

struct Explained {
  ErrorCode code = ErrorCode::ok;
  Bytes body;  // what `reply` refers to
  protocol::ExplainReply reply;

  std::size_t count(HeldState state) const {
    return static_cast<std::size_t>(
        std::ranges::count(reply.replicas, state, &protocol::ExplainedReplica::state));
  }
};

struct ExplainWorld : NodeWorld {
  using NodeWorld::NodeWorld;

  Explained explain(rpc::Channel& channel, const std::string& key, const char* tenant = "test") {
    Explained out;
    Bytes head;
    protocol::encode_head(protocol::ExplainRequest{key}, head);
    ++calls_out;
    channel.call({.method = protocol::method::explain,
                  .deadline = world.now() + 5s,
                  .tenant = tenant,
                  .trace = {},
                  .idempotency = {}},
                 {.head = head, .value = {}}, [&](const rpc::Reply& reply) {
                   --calls_out;
                   out.code = reply.code;
                   out.body = Bytes(reply.body);
                 });
    EXPECT_TRUE(run_until_ended());
    if (out.code == ErrorCode::ok) {
      EXPECT_EQ(protocol::decode(out.body, out.reply), ErrorCode::ok);
    }
    return out;
  }
  void put_and_settle(rpc::Channel& channel, const std::string& key) {
    Ended ended;
    put(channel, key, &ended);
    ASSERT_TRUE(run_until_ended());
    ASSERT_EQ(ended.code, ErrorCode::ok);
    world.run_for(1s);
  }
  /// One that node 1 is the home of: it writes it in one round, and its own replica has it for
  /// certain.
  std::string key_of_node_1(rpc::Channel& channel) {
    for (int i = 0;; ++i) {
      std::string key = "key" + std::to_string(i);
      if (explain(channel, key).reply.replicas.at(0).node == 1) return key;
    }
  }
  /// What has been written or promised anywhere.
  std::uint64_t changes() {
    std::uint64_t sum = 0;
    for (const auto& p : processes) {
      if (p->running()) sum += p->node().store().replica().counters().changes;
    }
    return sum;
  }
};

TEST(ExplainService, TellsWhatEveryReplicaHoldsAndChangesNothing) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  const std::string key = w.key_of_node_1(*client);
  w.put_and_settle(*client, key);
  const std::uint64_t changes = w.changes();
  for (NodeId asked = 1; asked <= 3; ++asked) {
    auto other = w.client_of(asked, 50 + asked);
    const Explained told = w.explain(*other, key);
    ASSERT_EQ(told.code, ErrorCode::ok);
    EXPECT_EQ(told.reply.outlook, WireOutlook::value);
    EXPECT_EQ(told.count(HeldState::value), 3u);
    EXPECT_EQ(told.reply.home, 1u);
    for (const protocol::ExplainedReplica& replica : told.reply.replicas) {
      EXPECT_EQ(replica.accepted, told.reply.replicas[0].accepted);
      EXPECT_GE(replica.promised, replica.accepted);
      EXPECT_EQ(replica.value_hash, xxh3_128("value of " + key));
      EXPECT_EQ(replica.value_bytes, 9 + key.size());
    }
    EXPECT_EQ(w.explain(*other, "none").reply.outlook, WireOutlook::not_found);
    EXPECT_EQ(w.explain(*other, key, "another").count(HeldState::absent), 3u);
  }
  EXPECT_EQ(w.changes(), changes);
}

TEST(ExplainService, ValuesNeedNotTravel) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  const SharedBytes value(Bytes(1'000'000, 'v'));
  w.put(*client, "key", value, nullptr);
  w.world.run_for(1s);
  for (const NodeId node : {2, 3}) {
    w.world.set_link_options(node, 1, {.bandwidth_bytes_per_s = 100'000});
  }
  const Explained told = w.explain(*client, "key");
  ASSERT_EQ(told.count(HeldState::value), 3u) << told.reply.sentence;
  for (const protocol::ExplainedReplica& replica : told.reply.replicas) {
    EXPECT_EQ(replica.value_bytes, value.size());
    EXPECT_EQ(replica.value_hash, xxh3_128(value.view()));
  }
}

struct KnowsOnlyRead final : rpc::RequestHandler {
  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder) override {
    if (request.method != peer_method::read) {
      return answer_encoded(fail(ErrorCode::unknown_method), responder);
    }
    Bytes head;
    const SharedBytes value = encode_peer_reply(reply, head);
    (void)responder.answer({head, value});
  }
  void on_oneway(const rpc::IncomingOneway&) override {}
  void on_cancel(std::uint64_t, ErrorCode) override {}

  ReplicaReply reply;
};

TEST(ExplainService, AnEarlierProgramIsAskedForTheValue) {
  ExplainWorld w;
  KnowsOnlyRead earlier;
  earlier.reply.epoch = w.topology.epoch;
  earlier.reply.record.kind = RecordKind::value;
  earlier.reply.record.value = SharedBytes(Bytes(100'000, 'v'));
  rpc::ServerOptions options;
  options.session = w.node_session(2, 1);
  options.random = [] { return std::array<char, 32>{}; };
  rpc::Server server(w.world.transport(2), options, earlier);
  ASSERT_TRUE(server.listen({"0.0.0.0", node_port}));
  w.process(1).boot();
  w.world.run_for(1s);
  const Explained told = w.explain(*w.client_of(1), "key");
  const auto second = std::ranges::find(told.reply.replicas, 2u, &protocol::ExplainedReplica::node);
  ASSERT_NE(second, told.reply.replicas.end());
  EXPECT_EQ(second->value_hash, xxh3_128(earlier.reply.record.value.view())) << second->detail;
}

TEST(ExplainService, ANodeThatIsGoneIsToldWithItsReason) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.put_and_settle(*client, "key");
  w.process(3).kill();
  w.world.run_for(2s);
  Explained told = w.explain(*client, "key");
  ASSERT_EQ(told.code, ErrorCode::ok);
  EXPECT_EQ(told.reply.outlook, WireOutlook::value);
  EXPECT_EQ(told.count(HeldState::value), 2u);
  for (const protocol::ExplainedReplica& replica : told.reply.replicas) {
    EXPECT_EQ(replica.state == HeldState::silent, replica.node == 3);
    EXPECT_EQ(replica.error != ErrorCode::ok, replica.node == 3);
  }
  w.process(2).kill();
  w.world.run_for(2s);
  told = w.explain(*client, "key");
  ASSERT_EQ(told.code, ErrorCode::ok);  // no majority is needed to say so
  EXPECT_EQ(told.reply.outlook, WireOutlook::no_quorum);
  EXPECT_EQ(told.count(HeldState::silent), 2u);
}

TEST(ExplainService, FrozenNodesAreNotWaitedForUntilTheDeadline) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.put_and_settle(*client, "key");
  w.process(2).pause();
  const Explained told = w.explain(*client, "key");
  ASSERT_EQ(told.code, ErrorCode::ok);
  EXPECT_EQ(told.count(HeldState::silent), 1u);
  EXPECT_EQ(told.reply.outlook, WireOutlook::value);
}

// What one replica alone has is finished by a read, and by nothing else.
TEST(ExplainService, AWriteThatIsHalfWayStaysThere) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  const std::string key = w.key_of_node_1(*client);
  w.put_and_settle(*client, key);
  w.world.partition({1, 50}, {2, 3});
  Ended ended;
  w.put(*client, key, &ended, 1s);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(ended.code, ErrorCode::outcome_unknown);
  // What is still on its way is lost with its connection.
  for (const transport::sim::HostId other : {2u, 3u}) w.world.reset_connections(1, other);
  w.world.heal();
  w.process(3).kill();
  ASSERT_TRUE(w.world.run_until(
      [&] {
        for (const protocol::PeerStatus& peer : w.process(1).node().status().peers) {
          if (peer.node == 2) return peer.state == "up";
        }
        return false;
      },
      20s));
  for (int i = 0; i < 2; ++i) {
    const Explained told = w.explain(*client, key);
    ASSERT_EQ(told.code, ErrorCode::ok);
    EXPECT_EQ(told.reply.outlook, WireOutlook::finishes_write) << told.reply.sentence;
  }
  Ended read;
  w.get(*client, key, &read);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(read.code, ErrorCode::ok);
  EXPECT_EQ(w.explain(*client, key).reply.outlook, WireOutlook::value);
}

TEST(ExplainService, WhatIsNoQuestionIsRefused) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  EXPECT_EQ(w.explain(*client, "").code, ErrorCode::bad_request);
  EXPECT_EQ(w.explain(*client, std::string(5000, 'k')).code, ErrorCode::key_too_large);
  EXPECT_EQ(w.explain(*client, "key", "").code, ErrorCode::tenant_invalid);
}

TEST(ExplainService, APeersMalformedQuestionIsRefused) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  w.process(2).kill();
  const auto peer = w.connect(50, 1, w.node_session(2, 1));
  w.world.run_for(100ms);
  const auto describe = [&](const Bytes& body) {
    Ended ended;
    w.call(*peer, peer_method::describe, body, {}, &ended);
    EXPECT_TRUE(w.run_until_ended() && ended.answered);
    return ended.code;
  };
  const auto about = [&](ByteView key) {
    Bytes body;
    const KeyName name = KeyName::make("test", key, token_of("test", key));
    const RangeToken range = w.process(1).node().store().placement_of(name).range;
    encode_peer_request({w.topology.epoch, range, name, ReadRequest{}}, body);
    return body;
  };
  EXPECT_EQ(describe("\x90"), ErrorCode::bad_request) << "[]";
  EXPECT_EQ(describe("\x91\x94\x01\x02\x03\x04"), ErrorCode::bad_request) << "[[1, 2, 3, 4]]";
  EXPECT_EQ(describe(about(Bytes(5000, 'k'))), ErrorCode::bad_request);
  EXPECT_EQ(describe(about("key")), ErrorCode::ok);
}

TEST(ExplainService, ANodeMayGoWhileItIsAsked) {
  ExplainWorld w;
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  w.process(2).pause();
  Bytes head;
  protocol::encode_head(protocol::ExplainRequest{"key"}, head);
  Ended ended;
  w.call(*client, protocol::method::explain, head, {}, &ended);
  w.world.run_for(20ms);
  w.process(1).kill();
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_NE(ended.code, ErrorCode::ok);
  w.world.run_for(5s);
}

}  // namespace
}  // namespace grey::cluster::testing
