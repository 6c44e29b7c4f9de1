// Operations that begin before their client is connected, as those of short programs all do.
#include <gtest/gtest.h>

#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

class NewClient : public WithClients {
 protected:
  void SetUp() override { ASSERT_TRUE(w.start()); }
  /// In simulated time.
  Duration time_until(const Ends& expected) {
    const MonotonicTime begun = w.world.now();
    EXPECT_EQ(ends(), expected);
    return w.world.now() - begun;
  }
};

TEST_F(NewClient, WritesGoToTheirHomesAndNotToWhoeverIsConnectedFirst) {
  w.world.clog(first_client_host, 2, 20ms);
  put(new_client(), 30, 100);
  EXPECT_LT(time_until({{"ok", 30}}), 50ms);
  EXPECT_EQ(one_round_writes(), 30u);
}

TEST_F(NewClient, AHomeThatRefusesTheConnectionIsNotWaitedFor) {
  w.process(2).kill();
  w.world.run_for(1s);
  w.world.clog(first_client_host, 2, 20ms);  // it says so when the others have long answered
  put(new_client(), 30, 100);
  EXPECT_LT(time_until({{"ok", 30}}), 50ms);
}

TEST_F(NewClient, ASilentHomeIsWaitedForShortlyAndOnce) {
  w.world.block(first_client_host, 2);
  OperationTable& table = new_client();
  put(table, 30, 100);
  EXPECT_LT(time_until({{"ok", 30}}), 150ms);
  put(table, 30, 100);
  EXPECT_LT(time_until({{"ok", 30}}), 50ms);
}

TEST_F(NewClient, AWriteWithLittleTimeKeepsMostOfItForAnotherNode) {
  w.world.block(first_client_host, 2);
  put(new_client(), 30, 100, 60ms);
  EXPECT_EQ(ends(), (Ends{{"ok", 30}}));
}

TEST_F(NewClient, ReadsDoNotWait) {
  w.world.block(first_client_host, 2);
  OperationTable& table = new_client();
  for (std::uint64_t key = 0; key < 30; ++key) get(table, 1, key);
  EXPECT_LT(time_until({{"not_found", 30}}), 50ms);
}

}  // namespace
}  // namespace grey::sim::full_stack
