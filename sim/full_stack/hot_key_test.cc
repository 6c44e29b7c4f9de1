// A key that is written without a pause stays with its home, whoever looks at it (ADR 0047).
#include <gtest/gtest.h>

#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

class HotKey : public WithClients {
 protected:
  void SetUp() override { ASSERT_TRUE(w.start()); }

  /// For two seconds, and something else beside every tenth.
  void put_beside(const std::function<void(OperationTable&)>& other) {
    OperationTable& table = connect();
    for (int i = 0; i < 4000; ++i) {
      start(table, request(OperationType::put, "hot"));
      w.world.run_for(500us);
      if (i >= 100 && i % 10 == 0) other(table);
    }
    EXPECT_EQ(ends()["ok"], 4000);
  }
};

TEST_F(HotKey, ThoughSwapsFail) {
  put_beside([this](OperationTable& table) { start(table, request(OperationType::cas, "hot")); });
  EXPECT_EQ(prepares(), 0u);
}

TEST_F(HotKey, ThoughItIsReadAtEveryNode) {
  tenant = "test";  // the world's
  const std::array readers{w.client_of(1), w.client_of(2), w.client_of(3)};
  put_beside([&](OperationTable&) {
    for (const auto& reader : readers) w.get(*reader, "hot", nullptr);
  });
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(prepares(), 0u);
}

}  // namespace
}  // namespace grey::sim::full_stack
