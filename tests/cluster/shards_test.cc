// Nodes with several event loops: real threads, real sockets, the data directory of one number
// opened with another.
#include <stdlib.h>

#include <map>

#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

std::uint64_t figure(const protocol::NodeStatus& status, const std::string& name) {
  const std::map<std::string, std::uint64_t> figures(status.counters.begin(),
                                                     status.counters.end());
  const auto found = figures.find(name);
  EXPECT_NE(found, figures.end()) << name;
  return found == figures.end() ? 0 : found->second;
}

class Shards : public ::testing::Test {
 protected:
  ~Shards() override { ::unsetenv("GREY_CORES"); }

  /// Starts all nodes with so many loops each.
  void start(int cores) {
    ::setenv("GREY_CORES", std::to_string(cores).c_str(), 1);
    scene_.start_all();
  }
  void stop() {
    for (const auto& node : scene_.cluster.nodes()) {
      ASSERT_TRUE(succeeded(scene_.cluster.terminate(node.id)));
    }
  }
  void expect_everything(int keys) const {
    SyncClient client(scene_.client_options());
    boost::system::error_code ec;
    for (int i = 0; i < keys; ++i) {
      const GetResult got = client.get("key" + std::to_string(i), ec);
      ASSERT_FALSE(ec) << i << ": " << ec.message() << ' ' << got.detail;
      ASSERT_EQ(got.value, "value " + std::to_string(i));
    }
  }

  Scene scene_;
};

TEST_F(Shards, TheDataOfTwoOpensWithOneAndWithFour) {
  constexpr int keys = 500;
  start(2);
  {
    SyncClient client(scene_.client_options());
    boost::system::error_code ec;
    for (int i = 0; i < keys; ++i) {
      client.put("key" + std::to_string(i), "value " + std::to_string(i), ec);
      ASSERT_FALSE(ec) << ec.message();
    }
  }
  for (const int cores : {1, 4}) {
    stop();
    start(cores);
    expect_everything(keys);
    SyncClient client(scene_.client_options());
    const auto status = scene_.status(client, 1);
    ASSERT_TRUE(status.has_value());
    EXPECT_EQ(figure(*status, "shards"), static_cast<std::uint64_t>(cores));
  }
}

// The client finds out how many shards there are and sends each operation to its own; the nodes
// do the same, so nothing has to be handed over.
TEST_F(Shards, ClientsAndPeersReachTheRightShard) {
  start(3);
  SyncClient client(scene_.client_options());
  boost::system::error_code ec;
  ASSERT_TRUE(eventually([&] {  // all of the client's connections are there
    const auto status = scene_.status(client, 1);
    return status && figure(*status, "connections_of_clients") == 3;
  }));
  const auto handed_over = [&] {
    std::uint64_t sum = 0;
    for (const std::uint32_t node : {1, 2, 3}) {
      const auto status = scene_.status(client, node);
      EXPECT_TRUE(status.has_value());
      if (status) sum += figure(*status, "handed_to_other_shards");
    }
    return sum;
  };
  for (const std::uint32_t node : {2, 3}) {
    ASSERT_TRUE(eventually([&] {
      const auto status = scene_.status(client, node);
      return status && figure(*status, "connections_of_clients") == 3;
    }));
  }
  const std::uint64_t before = handed_over();
  for (int i = 0; i < 300; ++i) {
    client.put("key" + std::to_string(i), "value", ec);
    ASSERT_FALSE(ec) << ec.message();
  }
  EXPECT_EQ(handed_over(), before);
}

TEST_F(Shards, ANodeOfSeveralIsKilledUnderLoadAndComesBack) {
  start(2);
  SyncClient client(scene_.client_options());
  load::PutLoad load(client, scene_.load_options("load/"));
  load.start();
  ASSERT_TRUE(load.wait_for_more(500, seconds(30)));
  ASSERT_TRUE(succeeded(scene_.cluster.kill(2)));
  ASSERT_TRUE(load.wait_for_more(500, seconds(30)));
  ASSERT_TRUE(succeeded(scene_.cluster.start(2)));
  ASSERT_TRUE(scene_.wait_until_whole());
  load.stop();
  EXPECT_THAT(load.failures(), testing::IsEmpty());
  EXPECT_THAT(load.verify(), testing::IsEmpty());
}

}  // namespace
}  // namespace grey::cluster_test
