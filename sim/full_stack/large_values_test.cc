// Programs that begin hundreds of operations with large values at once, on nodes whose links carry
// 20 MB a second (ADR 0042).
#include <gtest/gtest.h>

#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

class LargeValues : public WithClients {
 protected:
  void SetUp() override {
    for (const NodeId from : {1, 2, 3}) {
      for (const NodeId to : {1, 2, 3}) {
        w.world.set_link_options(from, to, {.bandwidth_bytes_per_s = 20 * megabyte});
      }
    }
    ASSERT_TRUE(w.start());
  }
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

TEST_F(LargeValues, OneThatTravelsForLongerThanASmallOneMayTakeIsSentOnce) {
  write_attempt_timeout = 20ms;  // a megabyte takes 50
  put(connect(), 1, megabyte);
  EXPECT_EQ(ends(), (Ends{{"ok", 1}}));
  EXPECT_EQ(admitted(), 1u);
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
