// Gets of a node that holds the only replica.
#include <gtest/gtest.h>

#include "cluster/node/testing/node_world.h"

namespace grey::cluster {
namespace {

using testing::Ended;
using testing::NodeWorld;

TEST(LoneReads, WhatIsInMemoryNeedsNoPlaceAtTheGate) {
  NodeWorld w(1, {}, {}, 1);
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  const auto get = [&](const char* key) {
    Ended ended;
    w.get(*client, key, &ended);
    EXPECT_TRUE(w.run_until_ended());
    return ended.code;
  };
  Ended put;
  w.put(*client, "key", &put);
  ASSERT_TRUE(w.run_until_ended());
  ASSERT_EQ(put.code, ErrorCode::ok);

  const Node& node = w.process(1).node();
  const std::uint64_t started = node.admission().counters().started;
  EXPECT_EQ(get("key"), ErrorCode::ok);
  EXPECT_EQ(node.admission().counters().started, started);
  EXPECT_EQ(get("other"), ErrorCode::not_found);
  EXPECT_EQ(node.admission().counters().started, started + 1) << "the engine had to be asked";

  Ended removed;
  w.remove(*client, "key", &removed);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(get("key"), ErrorCode::not_found);
  EXPECT_EQ(node.store().coordinator().in_flight(), 0u);
}

// As the client library sends them.
TEST(LoneReads, NorDoThoseWithPriority) {
  NodeWorld w(1, {}, {}, 1);
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  w.put(*client, "key", nullptr);
  ASSERT_TRUE(w.run_until_ended());
  const breaker::AdmissionCounters& gate = w.process(1).node().admission().counters();
  const std::uint64_t started = gate.started;
  Bytes head, answer;
  protocol::encode_head(protocol::GetRequest{.key = "key"}, head);
  client->call({.method = protocol::method::get,
                .deadline = w.world.now() + std::chrono::seconds(5),
                .tenant = "test",
                .priority = true},
               {.head = head, .value = {}},
               [&](const rpc::Reply& reply) { answer = Bytes(reply.body); });
  w.world.run_for(std::chrono::seconds(1));
  EXPECT_TRUE(answer.ends_with("value of key"));
  EXPECT_EQ(gate.started, started);
}

TEST(LoneReads, ManyAtOnceAreAnsweredEachWithItsOwn) {
  NodeWorld w(1, {}, {}, 1);
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  constexpr std::size_t keys = 50;  // more than are looked up together
  const auto name = [](std::size_t i) { return "key" + std::to_string(i); };
  for (std::size_t i = 0; i < keys; i += 2) w.put(*client, name(i), nullptr);
  ASSERT_TRUE(w.run_until_ended());

  std::vector<Bytes> answers(keys);
  for (std::size_t i = 0; i < keys; ++i) {
    Bytes head;
    protocol::encode_head(protocol::GetRequest{.key = name(i)}, head);
    client->call({.method = protocol::method::get,
                  .deadline = w.world.now() + std::chrono::seconds(5),
                  .tenant = "test",
                  .trace = {},
                  .idempotency = {}},
                 {.head = head, .value = {}}, [&answer = answers[i]](const rpc::Reply& reply) {
                   answer = reply.ok() ? Bytes(reply.body) : Bytes(error_name(reply.code));
                 });
  }
  w.world.run_for(std::chrono::seconds(1));
  for (std::size_t i = 0; i < keys; ++i) {
    EXPECT_TRUE(answers[i].ends_with(i % 2 == 0 ? "value of " + name(i) : "not_found")) << i;
  }
}

TEST(LoneReads, OfAConnectionThatHasGoneDoNoHarm) {
  NodeWorld w(1, {}, {}, 1);
  ASSERT_TRUE(w.start());
  auto client = w.client_of(1);
  for (int i = 0; i < 20; ++i) w.get(*client, "nobody has it", nullptr);
  w.world.run_for(std::chrono::microseconds(100));
  client.reset();
  w.world.run_for(std::chrono::seconds(1));
  EXPECT_EQ(w.process(1).node().store().coordinator().in_flight(), 0u);
  const auto another = w.client_of(1);
  Ended get;
  w.get(*another, "nobody has it", &get);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(get.code, ErrorCode::not_found);
}

TEST(LoneReads, WaitForAPutThatIsOnItsWayToTheDisk) {
  storage::MemoryDiskOptions disk;
  disk.sync_latency_min = disk.sync_latency_max = std::chrono::milliseconds(20);
  NodeWorld w(1, disk, {}, 1);
  ASSERT_TRUE(w.start());
  const auto client = w.client_of(1);
  Ended put, get;
  w.put(*client, "key", &put);
  ASSERT_TRUE(w.run_until_ended());
  w.put(*client, "key", &put);
  w.world.run_for(std::chrono::milliseconds(1));
  w.get(*client, "key", &get);
  w.world.run_for(std::chrono::milliseconds(5));
  EXPECT_EQ(w.calls_out, 2);
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(get.code, ErrorCode::ok);
}

}  // namespace
}  // namespace grey::cluster
