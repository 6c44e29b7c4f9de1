// Nodes with several shards in simulated time: nobody has to know which shard they reach, and the
// data does not know how many there were.
#include "cluster/node/sharded_node.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "cluster/node/testing/node_world.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;
using testing::NodeWorld;

std::uint64_t counter_in(const protocol::NodeStatus& status, std::string_view name) {
  const auto found =
      std::ranges::find(status.counters, name, &protocol::NamedFigures::value_type::first);
  EXPECT_NE(found, status.counters.end()) << name;
  return found == status.counters.end() ? 0 : found->second;
}

bool start_with(NodeWorld& w, std::initializer_list<std::uint16_t> shards) {
  NodeId id = 1;
  for (const std::uint16_t count : shards) {
    w.process(id).set_shards(count);
    w.process(id++).boot();
  }
  return w.world.run_until(
      [&w] {
        return std::ranges::all_of(w.processes, [](const auto& process) {
          if (!process->serving()) return false;
          const protocol::NodeStatus status = process->status();
          return std::ranges::all_of(status.peers,
                                     [](const auto& peer) { return peer.state == "up"; });
        });
      },
      10s);
}

using Operation = void (NodeWorld::*)(rpc::Channel&, const std::string& key, Ended*, Duration);

/// The operation on each of so many keys, through one node; all succeed.
void on_all(NodeWorld& w, Operation operation, NodeId through, std::size_t keys) {
  const auto client = w.client_of(through);
  std::vector<Ended> ends(keys);
  for (std::size_t i = 0; i < keys; ++i) {
    (w.*operation)(*client, "key" + std::to_string(i), &ends[i], 5s);
  }
  ASSERT_TRUE(w.run_until_ended());
  for (const Ended& end : ends) EXPECT_EQ(end.code, ErrorCode::ok);
}

TEST(ShardedNode, AnyShardServesEveryKeyAndPeersMayHaveOtherNumbers) {
  NodeWorld w;
  ASSERT_TRUE(start_with(w, {1, 2, 5}));
  on_all(w, &NodeWorld::put, 3, 100);
  for (const NodeId node : {1, 2, 3}) on_all(w, &NodeWorld::get, node, 100);
  EXPECT_EQ(counter_in(w.process(1).status(), "handed_to_other_shards"), 0u);
  EXPECT_GT(counter_in(w.process(3).status(), "handed_to_other_shards"), 0u);
  EXPECT_EQ(counter_in(w.process(3).status(), "shards"), 5u);
  for (const auto& process : w.processes) process->check_invariants();
}

TEST(ShardedNode, AnotherNumberAfterAStartLosesNothing) {
  NodeWorld w;
  ASSERT_TRUE(start_with(w, {2, 2, 2}));
  on_all(w, &NodeWorld::put, 1, 200);
  for (const auto& [first, second, third] : {std::tuple{1, 1, 1}, {4, 4, 4}, {3, 1, 2}}) {
    for (const auto& process : w.processes) process->kill();
    ASSERT_TRUE(
        start_with(w, {static_cast<std::uint16_t>(first), static_cast<std::uint16_t>(second),
                       static_cast<std::uint16_t>(third)}));
    on_all(w, &NodeWorld::get, 2, 200);
  }
}

TEST(ShardedNode, TheStatusIsThatOfAllShards) {
  NodeWorld w;
  ASSERT_TRUE(start_with(w, {4, 1, 1}));
  const auto client = w.client_of(1);
  std::optional<protocol::NodeStatus> told;
  client->call({.method = protocol::method::status,
                .deadline = w.world.now() + 5s,
                .reply_bytes_max = 1u << 20,
                .tenant = "test",
                .trace = {},
                .idempotency = {}},
               {}, [&told](const rpc::Reply& reply) {
                 if (auto status = protocol::decode_status(reply.body)) told = *std::move(status);
               });
  ASSERT_TRUE(w.world.run_until([&told] { return told.has_value(); }, 5s));
  EXPECT_EQ(counter_in(*told, "shards"), 4u);
  EXPECT_EQ(counter_in(*told, "connections_of_clients"), 1u);
  ASSERT_EQ(told->peers.size(), 2u);
  EXPECT_EQ(told->peers[0].state, "up");
}

// Operations of one shard need the links of another until the last of them has ended.
TEST(ShardedNode, DrainsWithoutFailingWhatIsUnderWay) {
  storage::MemoryDiskOptions disk;
  disk.sync_latency_min = disk.sync_latency_max = 50ms;
  NodeWorld w(1, disk);
  ASSERT_TRUE(start_with(w, {4, 2, 1}));
  const auto client = w.client_of(1);
  std::vector<Ended> ends(100);
  for (std::size_t i = 0; i < ends.size(); ++i) {
    w.put(*client, "key" + std::to_string(i), &ends[i]);
  }
  w.world.run_for(10ms);
  bool ended = false;
  w.process(1).terminate(10s, [&ended] { ended = true; });
  ASSERT_TRUE(w.run_until_ended());
  ASSERT_TRUE(w.world.run_until([&ended] { return ended; }, 10s));
  for (const Ended& end : ends) EXPECT_EQ(end.code, ErrorCode::ok);
}

}  // namespace
}  // namespace grey::cluster
