#include "cluster/node/key_explanation.h"

#include <gtest/gtest.h>

#include "cluster/ring/token.h"

namespace grey::cluster {
namespace {

constexpr std::uint64_t epoch = 3;

Ballot ballot(std::uint64_t round, NodeId node = 2) { return {epoch, round, node, 1, 7}; }

Record record_of(RecordKind kind, std::uint64_t round, ByteView value = {}) {
  Record record;
  record.kind = kind;
  record.ballot = kind == RecordKind::absent ? Ballot{} : ballot(round);
  record.operation = {{1, 2}, round};
  record.value = SharedBytes::copy_of(value);
  return record;
}

class KeyExplanationTest : public ::testing::Test {
 protected:
  static Ring make_ring() {
    Topology topology;
    topology.epoch = epoch;
    topology.cluster_id = "test";
    topology.replication_factor = 3;
    for (NodeId id = 1; id <= 3; ++id) {
      topology.nodes.push_back(
          {.id = id, .endpoint = "n" + std::to_string(id) + ":1", .rack = {}, .zone = {}});
    }
    return *Ring::make(std::move(topology));
  }
  static ReplicaSet replicas() {
    ReplicaSet set;
    set.nodes = {3, 1, 2};
    set.count = 3;
    return set;
  }

  void holds(std::size_t replica, Record record, const Ballot& range_promise = {}) {
    ReplicaReply reply;
    reply.epoch = epoch;
    reply.granted = true;
    reply.record = std::move(record);
    reply.key_promise = reply.record.ballot;
    reply.range_promise = range_promise;
    told_.on_reply(replica, description_of(std::move(reply)));
  }
  void all_hold(const Record& record) {
    for (std::size_t i = 0; i < 3; ++i) holds(i, record);
  }
  protocol::ExplainReply encoded(std::uint64_t now_ms = 0) {
    body_.clear();
    told_.encode(now_ms, 9, body_);
    protocol::ExplainReply reply;
    EXPECT_EQ(protocol::decode(body_, reply), ErrorCode::ok);
    return reply;
  }

  const Ring ring_ = make_ring();
  const KeyName key_ = KeyName::make("t", "k", token_of("t", "k"));
  KeyExplanation told_{ring_, key_, replicas()};
  Bytes body_;
};

TEST_F(KeyExplanationTest, AValueAtAMajority) {
  holds(0, record_of(RecordKind::value, 4, "v"));
  holds(1, record_of(RecordKind::value, 5, "newer"));
  EXPECT_FALSE(told_.is_complete());
  holds(2, record_of(RecordKind::value, 4, "v"));
  EXPECT_TRUE(told_.is_complete());
  EXPECT_EQ(told_.sentence(0),
            "a read would succeed because 2 of 3 replicas report ballot 3.4.n2.1.7");
  const protocol::ExplainReply reply = encoded();
  EXPECT_EQ(reply.outlook, protocol::WireOutlook::value);
  EXPECT_EQ(reply.token, key_.token);
  EXPECT_TRUE((Arc{reply.range_begin, reply.range_end}).contains(key_.token));
  ASSERT_EQ(reply.replicas.size(), 3u);
  EXPECT_EQ(reply.replicas[0].node, 3u);
  EXPECT_EQ(reply.replicas[1].value_bytes, 5u);
  EXPECT_EQ(reply.replicas[1].value_hash, xxh3_128("newer"));
  EXPECT_EQ(reply.replicas[0].value_hash, reply.replicas[2].value_hash);
  EXPECT_EQ(reply.replicas[0].version, (OperationId{{1, 2}, 4}));
}

TEST_F(KeyExplanationTest, NothingThere) {
  all_hold(record_of(RecordKind::absent, 0));
  EXPECT_EQ(told_.sentence(0),
            "a read would find no value because 3 of 3 replicas have no record of the key");
  EXPECT_EQ(encoded().outlook, protocol::WireOutlook::not_found);
  EXPECT_EQ(encoded().replicas[0].state, protocol::HeldState::absent);
}

TEST_F(KeyExplanationTest, ARemoval) {
  all_hold(record_of(RecordKind::tombstone, 6));
  EXPECT_EQ(told_.sentence(0),
            "a read would find no value because 3 of 3 replicas report its removal at ballot "
            "3.6.n2.1.7");
  EXPECT_EQ(encoded().replicas[0].state, protocol::HeldState::removed);
}

TEST_F(KeyExplanationTest, AnExpiredValue) {
  Record brief = record_of(RecordKind::value, 6, "v");
  brief.expires_at_ms = 1000;
  all_hold(brief);
  EXPECT_EQ(encoded(999).outlook, protocol::WireOutlook::value);
  EXPECT_EQ(told_.sentence(1000),
            "a read would first have to remove a value that has expired: 3 of 3 replicas report it "
            "at ballot 3.6.n2.1.7");
  const protocol::ExplainReply reply = encoded(1000);
  EXPECT_EQ(reply.outlook, protocol::WireOutlook::ends_expired);
  EXPECT_EQ(reply.replicas[0].state, protocol::HeldState::expired);
  EXPECT_EQ(reply.replicas[0].expires_at_ms, 1000u);
}

TEST_F(KeyExplanationTest, AWriteThatOnlyOneReplicaHas) {
  holds(0, record_of(RecordKind::value, 4, "old"));
  holds(1, record_of(RecordKind::value, 5, "new"));
  told_.on_reply(2, fail(ErrorCode::connection_refused, "n2:1"));
  EXPECT_EQ(told_.sentence(0),
            "a read would first have to finish a pending write: 2 of 3 replicas can tell, and no 2 "
            "of them report the same ballot; the newest is ballot 3.5.n2.1.7");
  const protocol::ExplainReply reply = encoded();
  EXPECT_EQ(reply.outlook, protocol::WireOutlook::finishes_write);
  EXPECT_EQ(reply.replicas[2].state, protocol::HeldState::silent);
  EXPECT_EQ(reply.replicas[2].error, ErrorCode::connection_refused);
  EXPECT_EQ(reply.replicas[2].detail, "n2:1");
}

TEST_F(KeyExplanationTest, WithoutAMajority) {
  holds(0, record_of(RecordKind::value, 4, "v"));
  ReplicaReply damaged;
  damaged.error = ErrorCode::storage_corrupt;
  told_.on_reply(1, description_of(damaged));
  EXPECT_FALSE(told_.is_complete());  // and never will be: the third says nothing
  EXPECT_EQ(told_.sentence(0),
            "a read would fail because only 1 of 3 replicas can tell, and it takes 2");
  const protocol::ExplainReply reply = encoded();
  EXPECT_EQ(reply.outlook, protocol::WireOutlook::no_quorum);
  EXPECT_EQ(reply.replicas[1].state, protocol::HeldState::faulty);
  EXPECT_EQ(reply.replicas[2].state, protocol::HeldState::silent);
  EXPECT_EQ(reply.replicas[2].error, ErrorCode::deadline_exceeded);
}

TEST_F(KeyExplanationTest, AnAnswerOfAnotherTopologyIsNoVote) {
  ReplicaReply other;
  other.epoch = epoch + 1;
  other.granted = true;
  for (std::size_t i = 0; i < 3; ++i) told_.on_reply(i, description_of(other));
  EXPECT_EQ(encoded().outlook, protocol::WireOutlook::no_quorum);
  EXPECT_EQ(encoded().replicas[0].error, ErrorCode::wrong_epoch);
}

TEST_F(KeyExplanationTest, TheHomeHasThePromiseOfAMajority) {
  const Record record = record_of(RecordKind::value, 4, "v");
  EXPECT_EQ(told_.home(), 0u);
  holds(0, record, ballot(9, 1));
  holds(1, record, ballot(8, 3));
  EXPECT_EQ(told_.home(), 0u);
  holds(2, record, ballot(9, 1));
  EXPECT_EQ(told_.home(), 1u);
  EXPECT_EQ(encoded().home, 1u);
  EXPECT_EQ(encoded().replicas[0].promised.round, 9u);
}

}  // namespace
}  // namespace grey::cluster
