// A key that is written without a pause stays with its home, whoever looks at it (ADR 0047).
#include <gtest/gtest.h>

#include <algorithm>
#include <span>

#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

class HotKey : public WithClients {
 protected:
  static constexpr int puts = 4000, others = 390;

  void SetUp() override {
    tenant = "test";  // the world's
    ASSERT_TRUE(w.start());
  }

  /// For two seconds, and something else beside every tenth.
  Ends put_beside(const std::function<void(OperationTable&)>& other) {
    OperationTable& table = connect();
    w.world.run_for(1s);  // it has given up on a node that is silent
    for (int i = 0; i < puts; ++i) {
      auto write = request(OperationType::put, "hot");
      write->value = SharedBytes(std::to_string(last_id));
      ended_before[last_id] = ended.size();
      start(table, std::move(write));
      w.world.run_for(500us);
      if (i >= puts - 10 * others && i % 10 == 0) other(table);
    }
    return ends();
  }
  void get_of_all(OperationTable& table) {
    auto get = request(OperationType::get, "hot");
    get->level = protocol::Level::all;
    start(table, std::move(get));
  }
  void put_beside_gets_at(const std::vector<NodeId>& nodes) {
    std::vector<std::unique_ptr<rpc::Channel>> readers;
    for (const NodeId node : nodes) readers.push_back(w.client_of(node));
    const Ends of_puts = put_beside([&](OperationTable&) {
      for (const auto& reader : readers) get_fresh(*reader);
    });
    EXPECT_EQ(of_puts, (Ends{{"ok", puts}}));
    EXPECT_TRUE(w.world.run_until([&] { return fresh_gets == others * nodes.size(); }, 10s));
  }
  /// Not the value of a put that another one has followed from begin to end.
  void get_fresh(rpc::Channel& reader) {
    const std::size_t overwritten = ended.empty() ? 0 : ended_before.at(ended.back());
    Bytes head;
    protocol::encode_head(protocol::GetRequest{.key = "hot"}, head);
    reader.call(
        {.method = protocol::method::get, .deadline = w.world.now() + 5s, .tenant = *tenant},
        {.head = head}, [this, overwritten](const rpc::Reply& reply) {
          ASSERT_EQ(reply.code, ErrorCode::ok);
          protocol::GetReply got;
          ASSERT_EQ(protocol::decode(reply.body, {}, got), ErrorCode::ok);
          const std::uint64_t id = std::stoull(Bytes(got.value));
          ASSERT_EQ(std::ranges::count(std::span(ended).first(overwritten), id), 0);
          fresh_gets += ended_before.count(id);
        });
  }

  std::map<std::uint64_t, std::size_t> ended_before;  // of each put's id: how many, when it began
  std::size_t fresh_gets = 0;
};

TEST_F(HotKey, ThoughSwapsFail) {
  const Ends all = put_beside(
      [this](OperationTable& table) { start(table, request(OperationType::cas, "hot")); });
  EXPECT_EQ(all, (Ends{{"ok", puts}, {"precondition_failed", others}}));
  EXPECT_EQ(prepares(), 0u);
}

TEST_F(HotKey, ThoughItIsReadAtEveryNode) {
  put_beside_gets_at({1, 2, 3});
  EXPECT_EQ(prepares(), 0u);
}

TEST_F(HotKey, ThoughAllReplicasHaveToAgree) {
  const Ends all = put_beside([this](OperationTable& table) { get_of_all(table); });
  EXPECT_EQ(all, (Ends{{"ok", puts + others}}));
  EXPECT_EQ(prepares(), 0u);
}

TEST_F(HotKey, AllReplicasAgreeRightAfterAWrite) {
  OperationTable& table = connect();
  for (int i = 0; i < 20; ++i) {
    auto write = request(OperationType::put, "hot");
    write->value = SharedBytes(std::to_string(i));
    start(table, std::move(write));
    ASSERT_EQ(ends(), (Ends{{"ok", 1}}));
    get_of_all(table);
    ASSERT_EQ(ends(), (Ends{{"ok", 1}}));
    EXPECT_EQ(last_got, std::to_string(i));
  }
  EXPECT_EQ(prepares(), 0u);
}

class HotKeyBesideFrozenNode : public HotKey, public ::testing::WithParamInterface<NodeId> {};

TEST_P(HotKeyBesideFrozenNode, ThoughItIsReadAtBothOthers) {
  std::vector<NodeId> nodes{1, 2, 3};
  std::erase(nodes, GetParam());
  w.process(GetParam()).pause();
  w.world.run_for(2s);
  put_beside_gets_at(nodes);
  EXPECT_EQ(prepares(), 0u);
}
INSTANTIATE_TEST_SUITE_P(Each, HotKeyBesideFrozenNode, ::testing::Values(1, 2, 3));

}  // namespace
}  // namespace grey::sim::full_stack
