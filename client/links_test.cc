// When a client asks for the topology.
#include <grey/sync_client.h>
#include <gtest/gtest.h>

#include "client/testing/fake_cluster.h"

namespace grey::client {
namespace {

TEST(ClientLinks, ANodeThatNamesAnotherEpochIsAskedWhatItKnows) {
  testing::FakeCluster cluster(1);
  SyncClient client({.seeds = cluster.endpoints(), .tenant = "tests"});
  boost::system::error_code ec;
  client.put("key", "value", ec);
  ASSERT_EQ(client.cluster(ec).server_version, "fake");
  {
    const std::lock_guard lock(cluster.store.mutex);
    cluster.store.server_version = "newer";
    cluster.store.wrong_epoch_left = 1;
  }
  client.put("key", "value", ec);  // tried again behind the question, on the one connection
  ASSERT_FALSE(ec) << ec.message();
  EXPECT_EQ(client.cluster(ec).server_version, "newer");
}

}  // namespace
}  // namespace grey::client
