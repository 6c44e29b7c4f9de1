// Programs that begin hundreds of operations with large values at once, on nodes whose links carry
// 20 MB a second (ADR 0042).
#include <gtest/gtest.h>

#include <map>

#include "cluster/node/testing/node_world.h"
#include "sim/full_stack/client_process.h"

namespace grey::sim::full_stack {
namespace {

using namespace std::chrono_literals;
using client::OperationTable;
using client::OperationType;
using Ends = std::map<std::string_view, int>;  // by the names of their codes

constexpr std::size_t megabyte = 1'000'000;

class LargeValues : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const NodeId from : {1, 2, 3}) {
      for (const NodeId to : {1, 2, 3}) {
        w.world.set_link_options(from, to, {.bandwidth_bytes_per_s = 20 * megabyte});
      }
    }
    ASSERT_TRUE(w.start());
  }
  OperationTable& connect() {
    const auto number = static_cast<std::uint32_t>(clients_.size());
    OperationTable& table = *clients_.emplace_back(std::make_unique<OperationTable>(
        w.world.transport(100 + number), simulated_client_config(number, w.topology, w.random)));
    table.begin();
    w.world.run_for(50ms);
    return table;
  }
  /// Each to a key of its own: the operation's id.
  void put(OperationTable& table, int count, std::size_t bytes, Duration timeout = 10s) {
    const SharedBytes value(Bytes(bytes, 'v'));
    for (int i = 0; i < count; ++i) start(table, OperationType::put, last_id + 1, value, timeout);
  }
  void get(OperationTable& table, int count, std::uint64_t key) {
    for (int i = 0; i < count; ++i) start(table, OperationType::get, key, {}, 10s);
  }
  Ends ends() {
    EXPECT_TRUE(w.world.run_until([this] { return open == 0; }, 60s));
    return std::exchange(ends_, {});
  }
  std::uint64_t admitted() {
    std::uint64_t all = 0;
    for (const auto& p : w.processes) all += p->node().admission().counters().started;
    return all;
  }
  std::uint64_t one_round_writes() {
    std::uint64_t all = 0;
    for (const auto& p : w.processes) all += p->node().store().coordinator().counters().fast_writes;
    return all;
  }

  cluster::testing::NodeWorld w;
  std::uint64_t last_id = 0;
  int open = 0;
  std::vector<std::uint64_t> ended;  // ids

 private:
  void start(OperationTable& table, OperationType type, std::uint64_t key, const SharedBytes& value,
             Duration timeout) {
    ++open;
    auto request = client::make_request(
        type, std::to_string(key),
        [this, id = ++last_id](const client::FlowResult& result, const Bytes&) {
          --open;
          ++ends_[error_name(result.code)];
          ended.push_back(id);
        });
    request->value = value;
    table.start(last_id, std::move(request), w.world.now(), w.world.now() + timeout);
  }

  Ends ends_;
  std::vector<std::unique_ptr<OperationTable>> clients_;
};

TEST_F(LargeValues, TwoHundredPutsOfOneClientAreEachSentOnce) {
  put(connect(), 200, megabyte);
  EXPECT_EQ(ends(), (Ends{{"ok", 200}}));
  EXPECT_EQ(admitted(), 200u);
}

TEST_F(LargeValues, PutsOfManyClientsEachTakeOneRound) {
  std::vector<OperationTable*> tables;
  while (tables.size() < 30) tables.push_back(&connect());
  for (OperationTable* table : tables) put(*table, 4, megabyte);
  EXPECT_EQ(ends(), (Ends{{"ok", 120}}));
  EXPECT_EQ(one_round_writes(), 120u);
}

TEST_F(LargeValues, WhatThereIsNoTimeForIsRefusedAndNotInDoubt) {
  put(connect(), 200, megabyte, 2s);
  Ends all = ends();
  EXPECT_GE(all["ok"], 80) << "of 120 that the links carry in that time";
  EXPECT_EQ(all["ok"] + all["overloaded"], 200);
}

TEST_F(LargeValues, SmallOperationsPassThem) {
  OperationTable& table = connect();
  put(table, 50, megabyte);
  put(table, 1, 100);
  get(table, 1, 0);
  w.world.run_until([&] { return ended.size() >= 2; }, 10s);
  std::ranges::sort(ended);
  EXPECT_EQ(ended, (std::vector<std::uint64_t>{51, 52}));
}

TEST_F(LargeValues, ThoseThatWaitForANodeThatDiesGoToAnother) {
  put(connect(), 90, megabyte);
  w.world.run_for(100ms);
  w.process(1).kill();
  EXPECT_EQ(ends(), (Ends{{"ok", 90}}));
}

TEST_F(LargeValues, ThoseThatWaitCanBeCancelled) {
  OperationTable& table = connect();
  put(table, 60, megabyte);
  for (std::uint64_t id = 41; id <= 50; ++id) EXPECT_TRUE(table.cancel(id));
  EXPECT_EQ(ends(), (Ends{{"cancelled", 10}, {"ok", 50}}));
  put(table, 60, megabyte);
  table.shut_down();
  EXPECT_EQ(ends(), (Ends{{"cancelled", 60}}));
}

TEST_F(LargeValues, GetsThatBeginBeforeTheirSizeIsKnownAllSucceed) {
  for (const std::size_t bytes : {megabyte / 5, megabyte}) {
    put(connect(), 1, bytes);
    ASSERT_EQ(ends(), (Ends{{"ok", 1}}));
    get(connect(), 300, last_id);
    EXPECT_EQ(ends(), (Ends{{"ok", 300}})) << bytes;
  }
}

TEST_F(LargeValues, OnlyTheFirstFewAreReadTwice) {
  OperationTable& table = connect();
  put(table, 1, megabyte);
  ends();
  for (int i = 0; i < 20; ++i) {
    get(table, 1, 1);
    ASSERT_EQ(ends(), (Ends{{"ok", 1}}));
  }
  EXPECT_LE(admitted(), 1u + 20 + 3);
}

}  // namespace
}  // namespace grey::sim::full_stack
