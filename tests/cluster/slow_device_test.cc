// Nodes whose device takes long for each read (ADR 0056), with one event loop and with two.
#include <stdlib.h>

#include <algorithm>
#include <atomic>
#include <fstream>

#include "base/environment.h"
#include "tests/cluster/admin_page.h"
#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

class NodesOnASlowDevice : public ::testing::TestWithParam<int> {
 protected:
  static constexpr int keys = 600;

  NodesOnASlowDevice() {
    set("GREY_CORES", std::to_string(GetParam()));
    set("LD_PRELOAD", FAR_DEVICE);
    set("FAR_DEVICE_USERS", scene_.directory.path());
    set("FAR_DEVICE_LATENCY_US", "20000");
    // The sanitizer insists on being the first library, and can do without.
    set("ASAN_OPTIONS",
        environment_variable("ASAN_OPTIONS").value_or("") + ":verify_asan_link_order=0");
  }
  ~NodesOnASlowDevice() override {
    for (const auto& [name, value] : before_) {
      value ? ::setenv(name, value->c_str(), 1) : ::unsetenv(name);
    }
  }

  static std::string key(int i) { return "key" + std::to_string(i); }
  /// So large that it stays in the journal, where each is a read of its own.
  static std::string value(int i) { return key(i) + std::string(8000, 'v'); }

  /// Afterwards no node has a value in its memory.
  void fill_and_restart() {
    ASSERT_NO_FATAL_FAILURE(scene_.start_all());
    SyncClient client(scene_.client_options());
    for (int i = 0; i < keys; ++i) {
      boost::system::error_code ec;
      client.put(key(i), value(i), ec);
      ASSERT_FALSE(ec) << ec.message();
    }
    for (const auto& node : scene_.cluster.nodes()) {
      ASSERT_TRUE(succeeded(scene_.cluster.terminate(node.id)));
    }
    scene_.start_all();
  }
  /// Gets all keys at once; how many of them were as they had been put.
  int get_all() {
    std::atomic<int> ended = 0, right = 0;
    SyncClient client(scene_.client_options());
    for (int i = 0; i < keys; ++i) {
      client.async().async_get(key(i), {},
                               [&, i](boost::system::error_code ec, const GetResult& got) {
                                 EXPECT_FALSE(ec) << ec.message() << ' ' << got.detail;
                                 if (got.value == value(i)) ++right;
                                 ++ended;
                               });
    }
    EXPECT_TRUE(eventually([&] { return ended == keys; }, patience));
    return right;
  }
  static double metric(const dev::DevCluster::Node& node, const std::string& name) {
    return value_of(families_of(fetch_page(node.admin_port, "/metrics").body)[name], name);
  }

  Scene scene_;

 private:
  void set(const char* name, const std::string& value) {
    before_.emplace_back(name, environment_variable(name));
    ::setenv(name, value.c_str(), 1);
  }

  std::vector<std::pair<const char*, std::optional<std::string>>> before_;
};

TEST_P(NodesOnASlowDevice, NoticeItAndReadSideBySide) {
  ASSERT_NO_FATAL_FAILURE(fill_and_restart());
  const int usual_threads_max = 2 * GetParam() + 1;  // the last one waits for small jobs
  for (const auto& node : scene_.cluster.nodes()) {
    EXPECT_EQ(metric(node, "grey_storage_device_bound"), 0);
    EXPECT_LE(metric(node, "grey_storage_reader_threads"), usual_threads_max);
    std::ofstream(scene_.directory.path() + "/" + std::to_string(node.pid)).close();
  }
  // One at a time, until each node has had a read of its own.
  SyncClient client(scene_.client_options());
  const auto has_noticed = [](const auto& node) {
    return metric(node, "grey_storage_device_bound") == 1;
  };
  for (int i = 0; !std::ranges::all_of(scene_.cluster.nodes(), has_noticed); ++i) {
    ASSERT_LT(i, keys / 2);
    boost::system::error_code ec;
    EXPECT_EQ(client.get(key(i), ec).value, value(i)) << ec.message();
  }
  EXPECT_EQ(get_all(), keys);
  for (const auto& node : scene_.cluster.nodes()) {
    EXPECT_EQ(metric(node, "grey_storage_device_bound"), 1);
    EXPECT_GT(metric(node, "grey_storage_reader_threads"), usual_threads_max + 8);
  }
  EXPECT_TRUE(scene_.all_alive());
}

INSTANTIATE_TEST_SUITE_P(Loops, NodesOnASlowDevice, ::testing::Values(1, 2),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace grey::cluster_test
