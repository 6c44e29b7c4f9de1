// A key that is written without a pause stays with its home, whoever looks at it (ADR 0047).
#include <gtest/gtest.h>

#include <deque>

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
      start(table, request(OperationType::put, "hot"));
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
    std::deque<cluster::testing::Ended> gets;
    const Ends of_puts = put_beside([&](OperationTable&) {
      for (const auto& reader : readers) w.get(*reader, "hot", &gets.emplace_back());
    });
    EXPECT_EQ(of_puts, (Ends{{"ok", puts}}));
    ASSERT_TRUE(w.run_until_ended());
    ASSERT_EQ(gets.size(), others * nodes.size());
    for (const auto& get : gets) ASSERT_TRUE(get.answered && get.code == ErrorCode::ok);
  }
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
