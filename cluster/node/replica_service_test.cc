// What nodes ask of one another's replicas, over connections in simulated time.
#include "cluster/node/replica_service.h"

#include <gtest/gtest.h>

#include <map>

#include "cluster/node/group_answers.h"
#include "cluster/node/message_group.h"
#include "cluster/node/peer_messages.h"
#include "cluster/node/testing/node_world.h"
#include "cluster/ring/token.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::NodeWorld;

class ReplicaServiceTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(w_.start()); }
  /// What node 2 says to a GROUP of node 1.
  ErrorCode ask(ByteView group, protocol::Lane lane = protocol::Lane::data) {
    ErrorCode code = ErrorCode::ok;
    bool ended = false;
    answers_.clear();
    w_.process(1).node().peers().call(
        2, lane,
        {.method = peer_method::group, .deadline = w_.world.now() + 5s, .reply_bytes_max = 4096},
        {group, {}}, [&](const rpc::Reply& reply) {
          code = reply.code;
          ended = true;
          GroupReader answers(reply.body);
          while (const auto next = answers.next()) {
            const auto answer = decode_peer_reply(next->message);
            ASSERT_TRUE(answer.has_value());
            EXPECT_TRUE(answers_.emplace(next->number, answer->error).second);
          }
        });
    EXPECT_TRUE(w_.world.run_until([&] { return ended; }, 10s));
    return code;
  }
  void add(const ReplicaRequest& request) {
    Bytes head;
    const SharedBytes value = encode_peer_request(request, head);
    group_.add(method_of(request), head, value.view());
  }
  /// A read that is answered at once, and a promise that waits for node 2's disk.
  void add_a_straggler() {
    add(read(false));
    ASSERT_EQ(ask(group_.body()), ErrorCode::ok);  // the key is in memory from here on
    storage::MemoryDiskOptions& disk = w_.process(2).disk().options();
    disk.sync_latency_min = disk.sync_latency_max = 2s;
    ReplicaRequest promise = read(false);
    promise.body = PrepareRequest{{w_.topology.epoch, 1000, 1, 1, 1}, false};
    add(promise);
  }
  ReplicaRequest read(bool want_value) {
    const Ring& ring = w_.process(1).node().store().ring();
    const KeyName key = KeyName::make("test", "key", token_of("test", "key"));
    return {w_.topology.epoch, ring.end_of(ring.range_of(key.token)), key, ReadRequest{want_value}};
  }

  NodeWorld w_;
  GroupWriter group_;
  std::map<std::uint32_t, ErrorCode> answers_;  // by place
};

TEST_F(ReplicaServiceTest, EachMessageOfAGroupIsAnsweredForItself) {
  add(read(false));
  add(read(true));                     // its answer may have no room
  group_.add(peer_method::scan, "x");  // no message of the register
  group_.add(peer_method::accept, "no message");
  add(read(false));
  EXPECT_EQ(ask(group_.body()), ErrorCode::ok);
  EXPECT_EQ(answers_, (std::map<std::uint32_t, ErrorCode>{{0, ErrorCode::ok},
                                                          {1, ErrorCode::bad_request},
                                                          {2, ErrorCode::unknown_method},
                                                          {3, ErrorCode::bad_request},
                                                          {4, ErrorCode::ok}}));
}

TEST_F(ReplicaServiceTest, AMalformedGroupIsRefusedAsAWhole) {
  add(read(false));
  const Bytes number_alone("\x91\x40", 2);
  EXPECT_EQ(ask(number_alone), ErrorCode::bad_request);
  EXPECT_EQ(ask(Bytes("\x92\x40\x01", 3)), ErrorCode::bad_request);  // not a message
  EXPECT_EQ(ask(group_.body()), ErrorCode::ok);
}

TEST_F(ReplicaServiceTest, AGroupIsAnsweredWithoutAMessageThatTakesTooLong) {
  add_a_straggler();
  const MonotonicTime began = w_.world.now();
  EXPECT_EQ(ask(group_.body()), ErrorCode::ok);
  EXPECT_EQ(answers_, (std::map<std::uint32_t, ErrorCode>{{0, ErrorCode::ok}}));
  EXPECT_GE(w_.world.now() - began, GroupAnswers::straggler_patience);
  w_.world.run_for(3s);  // the promise comes through, and its answer goes nowhere
  group_.clear();
  add(read(false));
  EXPECT_EQ(ask(group_.body()), ErrorCode::ok);
}

TEST_F(ReplicaServiceTest, AGroupOnTheBulkLaneIsAnsweredWhole) {
  add_a_straggler();
  EXPECT_EQ(ask(group_.body(), protocol::Lane::bulk), ErrorCode::ok);
  EXPECT_EQ(answers_, (std::map<std::uint32_t, ErrorCode>{{0, ErrorCode::ok}, {1, ErrorCode::ok}}));
}

}  // namespace
}  // namespace grey::cluster
