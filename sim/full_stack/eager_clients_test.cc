// Programs that begin more at once than nodes with slow disks let wait (ADR 0045).
#include <gtest/gtest.h>

#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

class EagerClients : public WithClients {
 protected:
  void SetUp() override {
    ASSERT_TRUE(w.start());
    set_sync_time(30ms);
  }

  void set_sync_time(Duration time) {
    for (const auto& process : w.processes) {
      storage::MemoryDiskOptions& disk = process->disk().options();
      disk.sync_latency_min = disk.sync_latency_max = time;
    }
  }
  std::uint64_t refused() {
    std::uint64_t all = 0;
    for (const auto& p : w.processes) all += p->node().admission().counters().refused();
    return all;
  }
};

TEST_F(EagerClients, ABurstThatThereIsTimeForSucceeds) {
  put(connect(), 6000, 10);
  EXPECT_EQ(ends(), (Ends{{"ok", 6000}}));
  EXPECT_GT(refused(), 200u) << "or the retry budget would have done";
}

TEST_F(EagerClients, SoDoThoseOfSeveral) {
  std::vector<OperationTable*> tables;
  while (tables.size() < 4) tables.push_back(&connect());
  for (OperationTable* table : tables) put(*table, 2000, 10);
  EXPECT_EQ(ends(), (Ends{{"ok", 8000}}));
  EXPECT_LT(refused(), 8000u);
}

TEST_F(EagerClients, AndOneThatMeetsAStall) {
  OperationTable& table = connect();
  set_sync_time(1ms);
  put(table, 4000, 10);  // opens its windows
  ASSERT_EQ(ends(), (Ends{{"ok", 4000}}));
  put(table, 4000, 10);
  set_sync_time(700ms);
  w.world.run_for(700ms);
  set_sync_time(5ms);
  EXPECT_EQ(ends(), (Ends{{"ok", 4000}}));
}

}  // namespace
}  // namespace grey::sim::full_stack
