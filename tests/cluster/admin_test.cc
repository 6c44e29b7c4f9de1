// What monitoring, a service manager and an operator see of real nodes.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "tests/cluster/admin_page.h"
#include "tests/cluster/program.h"
#include "tests/cluster/scene.h"

namespace grey::cluster_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using Json = nlohmann::json;

std::uint16_t admin_port(const Scene& scene, std::uint32_t node) {
  return scene.cluster.nodes()[node - 1].admin_port;
}

bool page_has(const Scene& scene, std::uint32_t node, const std::string& target, int status,
              const std::string& text) {
  const AdminPage page = fetch_page(admin_port(scene, node), target);
  return page.status == status && page.body.find(text) != std::string::npos;
}

std::string log_of(const Scene& scene, std::uint32_t node) {
  std::ostringstream out;
  out << std::ifstream(scene.cluster.nodes()[node - 1].log_file).rdbuf();
  return out.str();
}

TEST(Admin, AHealthyNodeIsAliveReadyAndTellsItsStatus) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  for (const std::uint32_t node : {1, 2, 3}) {
    EXPECT_TRUE(page_has(scene, node, "/livez", 200, "ok\n"));
    EXPECT_TRUE(page_has(scene, node, "/readyz", 200, "ready\n"));
    const AdminPage verbose = fetch_page(admin_port(scene, node), "/readyz?verbose");
    for (const char* check : {"loop", "serving", "draining", "store", "peers", "disk_space"}) {
      EXPECT_THAT(verbose.body, HasSubstr("[+] " + std::string(check) + ": "));
    }
  }
  // The document is the one that the client's STATUS gets.
  SyncClient client(scene.client_options());
  const auto told = scene.status(client, 2);
  ASSERT_TRUE(told.has_value());
  const Json page = Json::parse(fetch_page(admin_port(scene, 2), "/status.json").body);
  const Json& status = page["shards"][0]["status"];
  EXPECT_EQ(status["node"], 2);
  EXPECT_EQ(status["state"], told->state);
  EXPECT_EQ(status["cluster_id"], "test");
  EXPECT_EQ(status["incarnation"], told->incarnation);
  EXPECT_EQ(status["peers"].size(), told->peers.size());
  EXPECT_EQ(status["counters"].size(), told->counters.size());
}

TEST(Admin, PromtoolFindsNothingWrong) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  SyncClient client(scene.client_options());
  boost::system::error_code ec;
  client.put("key", "value", ec);
  ASSERT_FALSE(ec) << ec.message();
  const std::string path = scene.directory.path() + "/metrics.txt";
  std::ofstream(path) << fetch_page(admin_port(scene, 1), "/metrics").body;
  const ProgramEnd checked = run_program({"/bin/sh", "-c", "exec promtool check metrics < " + path},
                                         scene.directory.path());
  EXPECT_EQ(checked.exit_status, 0) << checked.output;
  EXPECT_EQ(checked.output, "");
}

TEST(Admin, WithoutAMajorityANodeIsAliveAndNotReady) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  ASSERT_TRUE(succeeded(scene.cluster.kill(2)));
  EXPECT_TRUE(eventually(
      [&] { return page_has(scene, 1, "/readyz?verbose", 200, "[+] peers: 1 of 2"); }, patience));
  ASSERT_TRUE(succeeded(scene.cluster.kill(3)));
  EXPECT_TRUE(eventually([&] { return page_has(scene, 1, "/readyz", 503, "[-] peers: 0 of 2"); },
                         patience));
  EXPECT_TRUE(page_has(scene, 1, "/livez", 200, "ok\n"));
}

// The drain has a request to wait for: the other nodes are frozen until it was seen.
TEST(Admin, ADrainingNodeIsNotReadyFromTheStartAndLosesNothing) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  Options options = scene.client_options();
  options.seeds = {"127.0.0.1:" + std::to_string(scene.cluster.nodes()[0].port)};
  SyncClient client(options);
  boost::system::error_code ec;
  client.put("key", "before", ec);
  ASSERT_FALSE(ec) << ec.message();
  ASSERT_TRUE(succeeded(scene.cluster.freeze(2)));
  ASSERT_TRUE(succeeded(scene.cluster.freeze(3)));
  std::atomic<int> outcome{-1};
  client.async().async_put("key", "after", {}, [&](boost::system::error_code error, WriteResult) {
    outcome = error.value();
  });
  const auto unanswered = [&] {
    return value_of(fetch_page(admin_port(scene, 1), "/metrics").body, "grey_requests_unanswered");
  };
  ASSERT_TRUE(eventually([&] { return unanswered() >= 1; }, patience));
  ASSERT_EQ(::kill(scene.cluster.nodes()[0].pid, SIGTERM), 0);
  EXPECT_TRUE(eventually([&] { return page_has(scene, 1, "/readyz", 503, "[-] draining: yes"); },
                         seconds(9)));
  ASSERT_TRUE(succeeded(scene.cluster.thaw(2)));
  ASSERT_TRUE(succeeded(scene.cluster.thaw(3)));
  EXPECT_TRUE(eventually([&] { return outcome >= 0; }, patience));
  EXPECT_EQ(outcome, 0);
  EXPECT_TRUE(
      eventually([&] { return log_of(scene, 1).find("drained") != std::string::npos; }, patience));
}

TEST(Admin, ANodeThatHasDrainedReplaysNothingAndOneThatWasKilledDoes) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  ASSERT_TRUE(succeeded(scene.cluster.terminate(3)));  // so node 1 is in every majority
  SyncClient client(scene.client_options());
  const auto has_replayed = [&] { return log_of(scene, 1).contains("were replayed"); };
  const auto write_and = [&](const std::function<Status()>& end) {
    load::PutLoad load(client, scene.load_options("key/"));
    load.start();
    ASSERT_TRUE(load.wait_for_more(20, patience));
    load.stop();
    ASSERT_TRUE(succeeded(end()));
    ASSERT_TRUE(succeeded(scene.cluster.start(1)));
    EXPECT_THAT(load.verify(), testing::IsEmpty());
  };
  write_and([&] { return scene.cluster.terminate(1); });
  EXPECT_THAT(log_of(scene, 1), testing::HasSubstr("the database is closed"));
  EXPECT_FALSE(has_replayed());
  write_and([&] { return scene.cluster.kill(1); });
  EXPECT_TRUE(eventually(has_replayed, patience));
}

TEST(Admin, ANodeThatCannotWriteItsLastTablesEndsAsFailedAndLosesNothing) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  ASSERT_TRUE(succeeded(scene.cluster.terminate(3)));  // so node 1 is in every majority
  SyncClient client(scene.client_options());
  boost::system::error_code error;
  client.put("key", "value", error);
  ASSERT_FALSE(error) << error.message();

  // Open files go on as before, and no new one can be made.
  const dev::DevCluster::Node& node = scene.cluster.nodes()[0];
  std::filesystem::rename(node.data_dir, scene.directory / "away");
  ASSERT_EQ(::kill(node.pid, SIGTERM), 0);
  ASSERT_TRUE(eventually([&] { return !scene.cluster.reap().empty(); }, patience));
  EXPECT_THAT(node.last_end, HasSubstr("status 9"));
  EXPECT_THAT(scene.cluster.log_tail(1, 1), HasSubstr("the next start replays the journal"));

  std::filesystem::rename(scene.directory / "away", node.data_dir);
  ASSERT_TRUE(succeeded(scene.cluster.kill(2)));  // nobody else has the value
  ASSERT_TRUE(succeeded(scene.cluster.start(1)));
  ASSERT_TRUE(succeeded(scene.cluster.start(3)));
  EXPECT_TRUE(eventually([&] { return client.get("key", error).value == "value"; }, patience));
}

TEST(Admin, ASecondSignalEndsANodeWhoseLastTablesHangAndLosesNothing) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  ASSERT_TRUE(succeeded(scene.cluster.terminate(3)));  // so node 1 is in every majority
  SyncClient client(scene.client_options());
  boost::system::error_code error;
  client.put("key", "value", error);
  ASSERT_FALSE(error) << error.message();

  // Whatever number the next table gets, its name is a pipe that nobody reads.
  const dev::DevCluster::Node& node = scene.cluster.nodes()[0];
  std::vector<std::string> pipes;
  for (int number = 1; number < 200; ++number) {
    const std::string digits = std::to_string(1'000'000 + number).substr(1);
    const std::string path = node.data_dir + "/engine/" + digits + ".sst";
    if (::mkfifo(path.c_str(), 0600) == 0) pipes.push_back(path);
  }
  ASSERT_EQ(::kill(node.pid, SIGTERM), 0);
  ASSERT_TRUE(eventually([&] { return log_of(scene, 1).contains("drained"); }, patience));
  ASSERT_EQ(::kill(node.pid, SIGTERM), 0);
  ASSERT_TRUE(eventually([&] { return !scene.cluster.reap().empty(); }, patience));
  EXPECT_THAT(node.last_end, HasSubstr("status 0"));
  EXPECT_THAT(log_of(scene, 1), Not(HasSubstr("the database is closed")));

  for (const std::string& pipe : pipes) std::filesystem::remove(pipe);
  ASSERT_TRUE(succeeded(scene.cluster.kill(2)));  // nobody else has the value
  ASSERT_TRUE(succeeded(scene.cluster.start(1)));
  ASSERT_TRUE(succeeded(scene.cluster.start(3)));
  EXPECT_TRUE(eventually([&] { return client.get("key", error).value == "value"; }, patience));
}

// The signal waits while the database is opened, and then mostly finds the shards loading.
TEST(Admin, ANodeThatIsToldToEndWhileItStartsEnds) {
  Scene scene(chosen_transport(), "cores: 2\n");
  const dev::DevCluster::Node& node = scene.cluster.nodes()[0];
  for (int life = 0; life < 10; ++life) {
    const std::size_t before = log_of(scene, 1).size();
    const auto said = [&] { return log_of(scene, 1).substr(before); };
    ASSERT_TRUE(succeeded(scene.cluster.start(1)));
    for (const auto end = std::chrono::steady_clock::now() + patience; said().empty();) {
      ASSERT_LT(std::chrono::steady_clock::now(), end);
    }
    ASSERT_EQ(::kill(node.pid, SIGTERM), 0);
    ASSERT_TRUE(eventually([&] { return !scene.cluster.reap().empty(); }, patience)) << said();
    EXPECT_THAT(node.last_end, HasSubstr("status 0"));
    const std::string log = said();
    ASSERT_TRUE(!log.contains("draining") || log.find("serving on") < log.find("draining")) << log;
  }
}

// ---- the log ----------------------------------------------------------------------------------

TEST(NodeLog, IsJsonIfAskedAndItsLevelChangesWhileItRuns) {
  Scene scene(chosen_transport(), "log: {format: json}\n");
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  const auto mentions = [&](const std::string& text) {
    return log_of(scene, 1).find(text) != std::string::npos;
  };
  ASSERT_EQ(::kill(scene.cluster.nodes()[0].pid, SIGUSR1), 0);  // as rotators of logs do
  ASSERT_EQ(::kill(scene.cluster.nodes()[0].pid, SIGUSR2), 0);
  EXPECT_TRUE(eventually([&] { return mentions("level is debug now"); }, patience));
  ASSERT_EQ(::kill(scene.cluster.nodes()[0].pid, SIGUSR2), 0);
  EXPECT_TRUE(eventually([&] { return mentions("level is info now"); }, patience));
  std::istringstream lines(log_of(scene, 1));
  for (std::string line; std::getline(lines, line);) {
    const Json json = Json::parse(line, nullptr, false);
    ASSERT_TRUE(json.is_object()) << line;
    EXPECT_EQ(json["node"], 1) << line;
    EXPECT_TRUE(json["time"].is_string() && json["level"].is_string() &&
                json["message"].is_string())
        << line;
  }
}

TEST(NodeLog, TellsTheStagesOfASlowOperation) {
  Scene scene(chosen_transport(), "log: {slow_operation_ms: 100}\n");
  ASSERT_NO_FATAL_FAILURE(scene.start_all());
  SyncClient client(scene.client_options());
  boost::system::error_code ec;
  client.put("slow", "value", ec);
  ASSERT_FALSE(ec) << ec.message();
  // Whoever coordinates it waits for two that say nothing, until one of them does.
  ASSERT_TRUE(succeeded(scene.cluster.freeze(2)));
  ASSERT_TRUE(succeeded(scene.cluster.freeze(3)));
  constexpr int puts = 20;  // of some of them the node that is awake is the home
  std::atomic<int> outstanding{puts};
  for (int i = 0; i < puts; ++i) {
    client.async().async_put("slow \"key\"\n" + std::to_string(i), "value", {},
                             [&](boost::system::error_code, const WriteResult&) { --outstanding; });
  }
  std::this_thread::sleep_for(milliseconds(300));
  ASSERT_TRUE(succeeded(scene.cluster.thaw(2)));
  ASSERT_TRUE(succeeded(scene.cluster.thaw(3)));
  EXPECT_TRUE(eventually([&] { return outstanding == 0; }, patience));
  EXPECT_TRUE(eventually(
      [&] {
        for (const std::uint32_t node : {1, 2, 3}) {
          const std::string log = log_of(scene, node);
          const std::size_t at = log.find(R"(key="slow \"key\"\x0a)");
          if (at == std::string::npos) continue;
          const std::size_t begin = log.rfind('\n', at) + 1;
          const std::string line = log.substr(begin, log.find('\n', at) - begin);
          return line.find("slow operation kind=put tenant=\"test\"") != std::string::npos &&
                 line.find(" total_ms=") != std::string::npos &&
                 line.find(" rounds=") != std::string::npos;
        }
        return false;
      },
      patience));
}

// ---- the service manager ----------------------------------------------------------------------

/// What systemd would be: a socket in the file system that greyd tells its state to.
class Manager {
 public:
  explicit Manager(const std::string& path) : path_(path) {
    descriptor_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    EXPECT_LT(path.size(), sizeof address.sun_path);
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    EXPECT_EQ(::bind(descriptor_, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    ::setenv("NOTIFY_SOCKET", path_.c_str(), 1);
    ::setenv("WATCHDOG_USEC", "100000", 1);
  }
  ~Manager() {
    ::unsetenv("NOTIFY_SOCKET");
    ::unsetenv("WATCHDOG_USEC");
    ::close(descriptor_);
  }
  Manager(const Manager&) = delete;
  Manager& operator=(const Manager&) = delete;

  /// What was said since the last call, one message on each line.
  std::string heard() {
    std::string out;
    char buffer[1024];
    for (ssize_t size = 0; (size = ::recv(descriptor_, buffer, sizeof buffer, 0)) > 0;) {
      out.append(buffer, static_cast<std::size_t>(size)).append("\n");
    }
    return out;
  }

 private:
  std::string path_;
  int descriptor_ = -1;
};

TEST(ServiceManager, HearsOfReadinessLifeAndTheEnd) {
  Scene scene;
  Manager manager(scene.directory.path() + "/notify");
  std::string heard;
  const auto hears = [&](const std::string& text) {
    return eventually(
        [&] {
          heard += manager.heard();
          return heard.find(text) != std::string::npos;
        },
        patience);
  };
  ASSERT_TRUE(succeeded(scene.cluster.start(1)));
  ASSERT_TRUE(hears("READY=1\nSTATUS=serving on 127.0.0.1:"));
  EXPECT_LT(heard.find("READY=1"), heard.find("WATCHDOG")) << "alive before it was ready";
  for (int i = 0; i < 3; ++i) {
    heard.clear();
    EXPECT_TRUE(hears("WATCHDOG=1\n"));
  }
  // A loop that does not run says nothing.
  ASSERT_TRUE(succeeded(scene.cluster.freeze(1)));
  manager.heard();
  std::this_thread::sleep_for(milliseconds(300));
  EXPECT_EQ(manager.heard(), "");
  ASSERT_TRUE(succeeded(scene.cluster.thaw(1)));
  heard.clear();
  EXPECT_TRUE(hears("WATCHDOG=1\n"));
  ASSERT_TRUE(succeeded(scene.cluster.terminate(1)));
  EXPECT_TRUE(hears("STOPPING=1\nSTATUS=draining"));
}

TEST(ServiceManager, AUnitOfThePackageIsSoundAndTight) {
  std::ostringstream unit;
  unit << std::ifstream("packaging/systemd/greyd@.service").rdbuf();
  std::string text = unit.str();
  ASSERT_THAT(text, HasSubstr("/usr/bin/greyd"));
  for (std::size_t at = 0; (at = text.find("/usr/bin/greyd")) != std::string::npos;) {
    text.replace(at, std::string("/usr/bin/greyd").size(), GREYD_PROGRAM);
  }
  const storage::TemporaryDirectory directory;
  const std::string path = directory.path() + "/greyd@1.service";
  std::ofstream(path) << text;
  const ProgramEnd verified =
      run_program({"/usr/bin/systemd-analyze", "verify", "--man=no", path}, directory.path());
  EXPECT_EQ(verified.exit_status, 0) << verified.output;
  EXPECT_THAT(verified.output, Not(HasSubstr("greyd")));
  const ProgramEnd rated = run_program({"/usr/bin/systemd-analyze", "security", "--offline=true",
                                        "--threshold=20", "--no-pager", path},
                                       directory.path());
  EXPECT_EQ(rated.exit_status, 0) << rated.output;
  EXPECT_THAT(rated.output, HasSubstr("@resources is included")) << "or no thread can give way";
}

}  // namespace
}  // namespace grey::cluster_test
