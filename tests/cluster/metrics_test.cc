// The metrics that only real processes move: those of the process, of its transport and of its
// storage engine. Every row of both catalogues is moved here or by the simulated nodes of
// cluster/node/metric_exercises_test.cc; a row that nobody moves fails one of the two.
//
// A new row of the process's catalogue fails this test until an exercise below moves it.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <set>
#include <sstream>
#include <thread>

#include "apps/admin/process_metrics.h"
#include "apps/load/put_load.h"
#include "cluster/node/node_metrics.h"
#include "cluster/node/testing/metric_exercises.h"
#include "metrics/reference.h"
#include "tests/cluster/admin_page.h"
#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

using boost::asio::ip::tcp;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::uint32_t logless = 3;  // the node whose log nobody reads

// ---- the document -----------------------------------------------------------------------------

std::vector<metrics::Description> process_catalogue() {
  std::vector<metrics::Description> out;
  for (const admin::ProcessMetric& row : admin::process_metrics()) out.push_back(row.about);
  return out;
}

TEST(ProcessMetrics, KeepToTheConventions) {
  std::vector<metrics::Description> all = process_catalogue();
  for (const cluster::NodeMetric& row : cluster::node_metrics()) all.push_back(row.about);
  EXPECT_THAT(metrics::faults_of(all), IsEmpty());
}

TEST(ProcessMetrics, AreDocumented) {
  std::ostringstream document;
  document << std::ifstream("docs/metrics.md").rdbuf();
  EXPECT_THAT(document.str(), HasSubstr(metrics::to_markdown(process_catalogue())))
      << "docs/metrics.md must contain this table, unchanged";
}

// ---- every row moves --------------------------------------------------------------------------

/// Scrapes all nodes all the time, from a thread of its own, and keeps what changed.
class Watcher {
 public:
  explicit Watcher(const Scene& scene) {
    for (const auto& node : scene.cluster.nodes()) ports_.push_back(node.admin_port);
    thread_ = std::thread([this] {
      while (!stopping_) scrape();
    });
  }
  ~Watcher() {
    stopping_ = true;
    thread_.join();
  }
  Watcher(const Watcher&) = delete;
  Watcher& operator=(const Watcher&) = delete;

  bool has_moved(std::string_view name) const {
    const std::lock_guard lock(mutex_);
    return moved_.contains(std::string(name));
  }
  /// What it said last, of node 1.
  std::string last(std::string_view name) const {
    const std::lock_guard lock(mutex_);
    const auto found = last_.find({ports_[0], std::string(name)});
    return found == last_.end() ? "" : found->second;
  }

 private:
  void scrape() {
    for (const std::uint16_t port : ports_) {
      const AdminPage page = fetch_page(port, "/metrics");
      const std::lock_guard lock(mutex_);
      for (const auto& [name, text] : families_of(page.body)) {
        const auto [entry, is_new] = last_.try_emplace({port, name}, text);
        if (!is_new && entry->second != text) moved_.insert(name);
        entry->second = text;
      }
    }
  }

  std::vector<std::uint16_t> ports_;
  mutable std::mutex mutex_;
  std::map<std::pair<std::uint16_t, std::string>, std::string> last_;
  std::set<std::string> moved_;
  std::atomic<bool> stopping_{false};
  std::thread thread_;
};

class MetricExercises : public ::testing::Test {
 protected:
  MetricExercises() {
    for (const std::string_view name : cluster::testing::moved_by_processes) {
      wanted_.insert(std::string(name));
    }
    for (const admin::ProcessMetric& row : admin::process_metrics()) {
      wanted_.insert(std::string(row.about.name));
    }
  }
  ~MetricExercises() override {
    std::filesystem::remove(log_);  // nobody would ever read what the scene looks for in it
    if (log_reader_ >= 0) ::close(log_reader_);
  }

  /// Goes on with `exercise` until all of these rows have moved.
  void move(std::vector<std::string> names, const std::function<void()>& exercise) {
    for (const std::string& name : names) wanted_.erase(name);
    const auto moved = [&] {
      std::erase_if(names, [&](const auto& name) { return watcher_->has_moved(name); });
      return names.empty();
    };
    EXPECT_TRUE(eventually(
        [&] {
          if (moved()) return true;
          exercise();
          return moved();
        },
        patience))
        << "stood still: " << testing::PrintToString(names);
  }
  /// A row that stands still, and whose value is as it should be.
  void hold(const std::string& name, const std::function<bool(double)>& is_right) {
    wanted_.erase(name);
    const std::string text = watcher_->last(name);
    EXPECT_TRUE(is_right(value_of(text, name))) << name << ": " << text;
  }

  std::vector<tcp::socket> connect(std::uint16_t port, std::size_t count) {
    std::vector<tcp::socket> out;
    boost::system::error_code ignored;
    for (std::size_t i = 0; i < count; ++i) {
      out.emplace_back(context_).connect({boost::asio::ip::address_v4::loopback(), port}, ignored);
    }
    return out;
  }
  const dev::DevCluster::Node& node(std::uint32_t id) { return scene_.cluster.nodes()[id - 1]; }

  boost::asio::io_context context_;
  std::string log_;
  int log_reader_ = -1;
  Scene scene_{chosen_transport(),
               "memory: {budget_bytes: 134217728}\nlimits: {connections: 100}\n",
               [this](const std::string& directory) {
                 // A pipe with a name in place of the log file.
                 log_ = directory + "/node" + std::to_string(logless) + ".log";
                 ASSERT_EQ(::mkfifo(log_.c_str(), 0600), 0);
                 log_reader_ = ::open(log_.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
                 ASSERT_GE(log_reader_, 0);
               }};
  std::unique_ptr<Watcher> watcher_;
  std::set<std::string> wanted_;  // rows that no exercise has moved yet
};

TEST_F(MetricExercises, EveryRowOfTheProcessMoves) {
  ASSERT_NO_FATAL_FAILURE(scene_.start_all());
  watcher_ = std::make_unique<Watcher>(scene_);
  SyncClient client(scene_.client_options());

  // The ring keeps the limit that it found when it began to accept: hence the restart. While the
  // node has nothing else to do: RocksDB takes the want of a descriptor amiss.
  rlimit limit{};
  ASSERT_EQ(::prlimit(node(1).pid, RLIMIT_NOFILE, nullptr, &limit), 0);
  const rlimit few{48, limit.rlim_max};
  move({"grey_transport_accept_pauses_total"}, [&] {
    ASSERT_TRUE(succeeded(scene_.cluster.terminate(1)));
    ASSERT_TRUE(succeeded(scene_.cluster.start(1)));
    // It raises the limit before it locks its directory, and then has its database to open.
    for (pid_t holder = 0; holder != node(1).pid; std::this_thread::sleep_for(milliseconds(1))) {
      ASSERT_TRUE(scene_.all_alive());
      std::ifstream(node(1).data_dir + "/lock") >> holder;
    }
    ASSERT_EQ(::prlimit(node(1).pid, RLIMIT_NOFILE, &few, nullptr), 0);
    ASSERT_TRUE(scene_.wait_until_whole());
    const auto crowd = connect(node(1).port, 100);
    std::this_thread::sleep_for(milliseconds(200));
    ASSERT_EQ(::prlimit(node(1).pid, RLIMIT_NOFILE, &limit, nullptr), 0);
  });
  ASSERT_TRUE(scene_.wait_until_whole());

  // A merge is due after eight flushes. Large values stay in the journal, and would take gigabytes
  // to bring those about; these fill memtables.
  load::PutLoadOptions middling = scene_.load_options("middling/");
  middling.value_bytes = 3u << 10;
  middling.outstanding = 64;
  load::PutLoad filling(client, middling);
  filling.start();
  move({"grey_storage_compaction_pending_bytes"}, [] {});
  filling.stop();

  constexpr int reads = 100;  // of large values
  load::PutLoadOptions large = scene_.load_options("large/");
  large.value_bytes = 256u << 10;
  load::PutLoad load(client, large);
  load.start();
  move({"grey_storage_commit_queue_bytes", "grey_storage_memtable_bytes",
        "grey_storage_table_bytes", "grey_storage_keys", "grey_peer_round_trip_seconds",
        "grey_transport_received_bytes_total", "grey_transport_sent_bytes_total",
        "grey_transport_receives_total", "grey_transport_sends_total",
        "grey_transport_accepts_total", "grey_process_cpu_seconds_total",
        "grey_process_resident_memory_bytes", "grey_process_virtual_memory_bytes",
        "grey_process_open_fds", "grey_data_directory_free_bytes", "grey_admin_answers_total"},
       [] {});
  EXPECT_TRUE(load.wait_for_more(reads, patience));
  load.stop();
  move({"grey_storage_reads_queued", "grey_storage_block_cache_bytes"}, [&] {
    std::atomic<int> outstanding{reads};
    for (int i = 0; i < reads; ++i) {
      client.async().async_get("large/" + std::to_string(i), {},
                               [&](boost::system::error_code, const GetResult&) { --outstanding; });
    }
    EXPECT_TRUE(eventually([&] { return outstanding == 0; }, patience));
  });

  move({"grey_admin_connections_refused_total"}, [&] {
    const auto crowd = connect(node(1).admin_port, 100);
    std::this_thread::sleep_for(milliseconds(200));
  });

  // A loop that does not run while all the world sends. Asio counts neither of the two.
  const bool is_uring = watcher_->last("grey_node_info").find("io_uring") != std::string::npos;
  if (is_uring) {
    move({"grey_transport_system_calls_total"}, [] {});
    move({"grey_transport_buffer_shortages_total"}, [&] {
      ASSERT_TRUE(succeeded(scene_.cluster.freeze(2)));
      auto crowd = connect(node(2).port, 300);
      const std::string noise(256u << 10, 'x');
      boost::system::error_code ignored;
      for (tcp::socket& socket : crowd) {
        socket.non_blocking(true, ignored);
        socket.write_some(boost::asio::buffer(noise), ignored);
      }
      ASSERT_TRUE(succeeded(scene_.cluster.thaw(2)));
      std::this_thread::sleep_for(milliseconds(300));
    });
  } else {
    wanted_.erase("grey_transport_system_calls_total");
    wanted_.erase("grey_transport_buffer_shortages_total");
  }

  // The log: repetitions, and a reader that goes.
  move({"grey_log_lines_total", "grey_log_lines_left_out_total"},
       [&] { ::kill(node(1).pid, SIGUSR2); });
  ::close(std::exchange(log_reader_, -1));
  move({"grey_log_lines_lost_total"}, [&] { ::kill(node(logless).pid, SIGUSR2); });

  // A loop that is stuck is the business of apps/admin/server_test.cc: here it always answers.
  hold("grey_loop_responsive", [](double value) { return value == 1; });
  // And slow_device_test.cc moves these two.
  hold("grey_storage_reader_threads", [](double value) { return value >= 2; });
  hold("grey_storage_device_bound", [](double value) { return value == 0 || value == 1; });
  hold("grey_process_threads", [](double value) { return value > 4 && value < 100; });
  hold("grey_data_directory_size_bytes", [](double value) { return value > 0; });
  hold("grey_process_start_time_seconds", [&](double value) {
    const double now = static_cast<double>(scene_.clock.unix_time_ns()) * 1e-9;
    return value > now - 600 && value <= now;
  });
  EXPECT_THAT(wanted_, IsEmpty()) << "no exercise moves these";
  watcher_.reset();
  EXPECT_TRUE(scene_.all_alive());
}

}  // namespace
}  // namespace grey::cluster_test
