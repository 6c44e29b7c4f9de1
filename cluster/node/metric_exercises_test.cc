// Every row of the catalogue of metrics is seen moving, or has the constant value that it should
// have. Each scenario drives three simulated nodes, and looks at all of their metrics again and
// again: what changed has moved.
//
// A new row fails this test until a scenario moves it: add to one of those below, or add one. What
// no simulated node can move goes into testing/metric_exercises.h and tests/cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <set>

#include "cluster/node/testing/metric_exercises.h"
#include "cluster/node/testing/node_world.h"
#include "metrics/exposition.h"
#include "protocol/list_messages.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using ::testing::IsEmpty;
using testing::NodeProcess;
using testing::NodeWorld;

/// What is seen over all scenarios.
class Watcher {
 public:
  /// Looks at every node that runs.
  void look(NodeWorld& w) {
    for (const auto& process : w.processes) {
      if (!process->running()) {
        last_.erase(process->id());
        continue;
      }
      for (const metrics::Family& family : process->node().metrics()) {
        const std::string_view name = family.about.name;
        if (moved_.contains(name)) continue;
        const auto [entry, is_first] = last_[process->id()].try_emplace(name, family.samples);
        if (!is_first && std::ranges::equal(entry->second, family.samples, is_same)) continue;
        if (!is_first || has_counted(family)) moved_.insert(name);
        const std::string text = metrics::to_text({&family, 1});
        values_[name].insert(text.substr(text.find('\n', text.find("# TYPE")) + 1));
      }
    }
  }
  /// Lets time pass in the world, looking after each event.
  void run(NodeWorld& w, Duration duration) {
    (void)w.world.run_until(
        [&] {
          look(w);
          return false;
        },
        duration);
    look(w);
  }
  /// The same, looking now and then: enough for what does not go back by itself.
  void pass(NodeWorld& w, Duration duration) {
    for (Duration passed{0}; passed < duration; passed += 20ms) {
      w.world.run_for(20ms);
      look(w);
    }
  }
  void forget() { last_.clear(); }

  bool has_moved(std::string_view name) const { return moved_.contains(name); }
  std::set<std::string> values(std::string_view name) const {
    const auto found = values_.find(name);
    return found == values_.end() ? std::set<std::string>() : found->second;
  }

 private:
  static double number_of(const metrics::Sample& sample) {
    const auto* histogram = std::get_if<metrics::LatencyHistogram>(&sample.value);
    return histogram != nullptr ? static_cast<double>(histogram->count())
                                : std::get<double>(sample.value);
  }
  static bool is_same(const metrics::Sample& a, const metrics::Sample& b) {
    return a.labels == b.labels && number_of(a) == number_of(b);
  }
  // A counter that is not 0 has moved, though perhaps before the first look.
  static bool has_counted(const metrics::Family& family) {
    return family.about.kind == metrics::Kind::counter &&
           std::ranges::any_of(family.samples, [](const metrics::Sample& sample) {
             return std::get<double>(sample.value) > 0;
           });
  }

  std::map<NodeId, std::map<std::string_view, std::vector<metrics::Sample>>> last_;
  std::set<std::string_view> moved_;
  std::map<std::string_view, std::set<std::string>> values_;
};

void boot_all(NodeWorld& w, Watcher& watcher) {
  for (const auto& process : w.processes) {
    process->boot();
    watcher.look(w);
  }
  watcher.pass(w, 1s);
  ASSERT_TRUE(w.joined());
}

// Clients come, write, read, say nonsense, and go.
void clients_at_work(Watcher& watcher) {
  storage::MemoryDiskOptions disk;
  disk.sync_latency_min = disk.sync_latency_max = 1ms;
  NodeWorld w(1, disk);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  watcher.run(w, 100ms);
  w.get(*client, "key1", nullptr);
  w.get(*client, "nothing", nullptr);
  w.call(*client, protocol::method::put, "\xc0", {}, nullptr);  // nil
  watcher.pass(w, 1s);
}

// A node with several shards: most requests reach one that they are not for.
void shards_share_a_node(Watcher& watcher) {
  NodeWorld w(11);
  for (const auto& process : w.processes) process->set_shards(3);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  watcher.pass(w, 1s);
}

void values_are_large(Watcher& watcher) {
  NodeWorld w;
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  const SharedBytes value(Bytes(1u << 20, 'v'));
  for (int i = 0; i < 12; ++i) w.put(*client, "key" + std::to_string(i), value, nullptr);
  watcher.pass(w, 1s);
}

/// The first node with the smallest budget that there is.
void devices_are_the_limit(Watcher& watcher) {
  NodeWorld w(1, {.read_interval = 2ms, .is_device_bound = true});
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  for (int i = 0; i < 600; ++i) w.get(*client, "cold" + std::to_string(i), nullptr);
  ASSERT_TRUE(w.run_until_ended());
  watcher.look(w);
}

void make_small(NodeWorld& w) {
  NodeConfig small = testing::simulated_config(1, w.topology);
  small.memory_budget_bytes = 128u << 20;
  small.connections_max = 100;  // it has no room for the windows of more
  w.processes[0] = std::make_unique<NodeProcess>(w.world, small, w.random.fork());
}

// And keys come again, more of them than the first node keeps in memory.
void ranges_get_busy(Watcher& watcher) {
  NodeWorld w;
  make_small(w);
  boot_all(w, watcher);
  w.put_until_busy();
  const auto client = w.client_of(1);
  const SharedBytes value(Bytes(500, 'v'));
  for (int i = 0; i < 10'000; ++i) {
    w.put(*client, "key" + std::to_string(i % 9'000), value, nullptr);
    if (i % 100 < 99) continue;
    ASSERT_TRUE(w.run_until_ended());
  }
  watcher.look(w);
}

struct PutTerms {
  std::string key;
  protocol::WriteTerms terms = {};
  SharedBytes value = SharedBytes(Bytes("value"));
  Duration timeout = 5s;
};

void ask_put(NodeWorld& w, rpc::Channel& client, const PutTerms& what) {
  Bytes head;
  protocol::PutRequest request;
  request.key = what.key;
  request.operation = {{7, 7}, ++w.sequence};
  request.window = {w.topology.epoch, {}, 1u << 20};
  request.value = what.value.view();
  request.terms = what.terms;
  protocol::encode_head(request, head);
  w.call(client, protocol::method::put, head, what.value, nullptr, what.timeout);
}

// What clients may ask beside the usual: levels, durability, time to live.
void clients_are_particular(Watcher& watcher) {
  NodeWorld w(8);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  const auto key = [](int i) { return "key" + std::to_string(i); };
  const protocol::WriteTerms async{.durability = protocol::Durability::async};
  for (int i = 0; i < 20; ++i) {
    ask_put(w, *client, {key(i), async});
    ask_put(w, *client, {"brief" + key(i), {.ttl_ms = 100}});
  }
  watcher.pass(w, 1s);
  for (int i = 0; i < 20; ++i) {
    w.get(*client, "brief" + key(i), nullptr);
    Bytes head;
    const std::string name = key(i);
    protocol::encode_head(protocol::GetRequest{.key = name, .level = protocol::Level::stale_one},
                          head);
    w.call(*client, protocol::method::get, head, {}, nullptr);
  }
  watcher.pass(w, 1s);
  w.world.partition({1, 2, 50}, {3});
  ask_put(w, *client, {key(0), {.level = protocol::Level::all}, SharedBytes(Bytes("all")), 1s});
  watcher.pass(w, 2s);
  w.world.partition({1, 50}, {2, 3});
  for (int i = 0; i < 20; ++i) ask_put(w, *client, {key(i), async, SharedBytes(Bytes("lost")), 1s});
  watcher.pass(w, 3s);
}

void ask_list(NodeWorld& w, rpc::Channel& client, Duration timeout = 2s) {
  Bytes head;
  protocol::encode_head(protocol::ListRequest{.prefix = "key", .after = {}}, head);
  ++w.calls_out;
  client.call({.method = protocol::method::list,
               .deadline = w.world.now() + timeout,
               .reply_bytes_max = 1u << 20,
               .tenant = "test",
               .trace = {},
               .idempotency = {}},
              {.head = head, .value = {}}, [&w](const rpc::Reply&) { --w.calls_out; });
}

// Listings: too many at once, of names that replicas disagree on, of disks and nodes that fail.
void clients_list(Watcher& watcher) {
  NodeWorld w(10);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  const auto put_all = [&](const std::string& prefix) {
    for (int i = 0; i < 20; ++i) w.put(*client, prefix + std::to_string(i), nullptr);
    watcher.pass(w, 1s);
  };
  put_all("key");
  for (int i = 0; i < 100; ++i) ask_list(w, *client, 4ms);
  watcher.pass(w, 1s);
  ask_list(w, *client);
  watcher.pass(w, 3s);
  w.process(3).kill();
  put_all("key of two ");
  w.process(1).kill();  // it would tell node 3 what that has missed
  w.process(2).kill();
  w.process(3).boot();
  w.process(1).boot();
  const auto sees_another = [&] { return w.process(3).node().peers().reachable(1); };
  EXPECT_TRUE(w.world.run_until(sees_another, 10s));
  const auto other = w.client_of(1, 51);
  for (int i = 0; i < 5; ++i) ask_list(w, *other);
  watcher.pass(w, 3s);
  w.process(2).boot();
  watcher.pass(w, 2s);
  w.process(1).disk().options().read_io_error_chance = 1;
  ask_list(w, *other);
  watcher.pass(w, 2s);
  w.process(1).disk().options().read_io_error_chance = 0;
  w.process(2).pause();
  w.process(3).pause();
  ask_list(w, *other, 500ms);
  watcher.pass(w, 2s);
}

// One node after the other goes and comes back: promises of ranges move, connections end.
void nodes_come_and_go(Watcher& watcher) {
  NodeWorld w(2);
  boot_all(w, watcher);
  const auto write = [&](NodeId through, transport::sim::HostId host) {
    const auto client = w.client_of(through, host);
    for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
    watcher.pass(w, 1s);
  };
  write(1, 50);
  w.process(1).kill();
  watcher.pass(w, 2s);
  write(2, 51);
  w.process(1).boot();
  watcher.pass(w, 2s);
  write(3, 52);
  write(1, 53);
  bool ended = false;
  w.process(1).terminate(10s, [&] { ended = true; });
  watcher.look(w);
  watcher.pass(w, 2s);
  EXPECT_TRUE(ended);
}

// A node is alone with its vote when the deadline comes.
void an_outcome_stays_unknown(Watcher& watcher) {
  NodeWorld w(3);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  // Of some of these keys the node is the home: it sends their values at once.
  const auto put_all = [&] {
    for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr, 1500ms);
  };
  put_all();
  watcher.run(w, 100ms);
  w.world.partition({1, 50}, {2, 3});
  put_all();
  watcher.pass(w, 4s);
}

// More clients than are allowed.
void too_many_clients(Watcher& watcher) {
  NodeWorld w(4);
  NodeConfig small = testing::simulated_config(1, w.topology);
  small.connections_max = 1;
  w.processes[0] = std::make_unique<NodeProcess>(w.world, small, w.random.fork());
  boot_all(w, watcher);
  const auto first = w.connect(50, 1, w.client_session());
  const auto second = w.connect(51, 1, w.client_session());
  watcher.pass(w, 1s);
}

// What a node has missed, and nobody remembers.
void replicas_differ(Watcher& watcher) {
  NodeWorld w(12);
  boot_all(w, watcher);
  w.process(3).kill();
  const auto client = w.client_of(1);
  for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  watcher.pass(w, 1s);
  for (const NodeId id : {1, 2}) w.process(id).kill();
  for (const NodeId id : {1, 2, 3}) w.process(id).boot();
  watcher.pass(w, 5s);
}

// Keys are removed, while a node is away and after that.
void keys_are_removed(Watcher& watcher) {
  NodeWorld w(13);
  for (const NodeId id : {1, 2, 3}) {
    NodeConfig config = testing::simulated_config(id, w.topology);
    config.tombstone_age = 1s;
    w.processes[id - 1] = std::make_unique<NodeProcess>(w.world, config, w.random.fork());
  }
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  w.process(3).kill();
  for (int i = 0; i < 20; ++i) w.remove(*client, "key" + std::to_string(i), nullptr);
  w.world.run_for(5s);
  watcher.look(w);
  w.process(3).boot();
  w.world.run_for(20s);
  watcher.look(w);
}

// All that is stored is read and checked, and some of it is rotten.
void everything_is_scrubbed(Watcher& watcher) {
  NodeWorld w(14);
  for (const NodeId id : {1, 2, 3}) {
    NodeConfig config = testing::simulated_config(id, w.topology);
    config.scrub_interval = 1s;
    w.processes[id - 1] = std::make_unique<NodeProcess>(w.world, config, w.random.fork());
  }
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  watcher.pass(w, 3s);
  w.process(2).disk().options().bit_rot_chance = 0.1;
  watcher.pass(w, 3s);
}

// Disks that rot and fill up.
void disks_fail(Watcher& watcher) {
  NodeWorld w(5);
  NodeConfig small = testing::simulated_config(1, w.topology);
  w.processes[0] = std::make_unique<NodeProcess>(w.world, small, w.random.fork());
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  w.put(*client, "key", nullptr);
  watcher.run(w, 100ms);
  w.process(2).kill();
  w.process(2).disk().options().bit_rot_chance = 0;
  w.process(2).boot();
  watcher.pass(w, 1s);
  w.process(2).disk().options().bit_rot_chance = 1;
  w.get(*client, "key", nullptr);
  watcher.pass(w, 1s);
  w.process(3).disk().options().commit_full_chance = 1;
  w.put(*client, "key", nullptr);
  watcher.run(w, 1s);
  EXPECT_FALSE(w.process(3).running());
}

// A disk slower than calls between nodes may take: the peer's breaker opens.
void a_peer_keeps_failing(Watcher& watcher) {
  NodeWorld w(6);
  boot_all(w, watcher);
  w.process(2).disk().options().sync_latency_min = 6s;
  w.process(2).disk().options().sync_latency_max = 6s;
  const auto client = w.client_of(1);
  for (int i = 0; i < 1000 && !watcher.has_moved("grey_peer_breaker_refused_total"); ++i) {
    w.put(*client, "key" + std::to_string(i), nullptr);
    w.world.run_for(20ms);
    watcher.look(w);
  }
}

void a_majority_is_slow(Watcher& watcher) {
  NodeWorld w(6);
  boot_all(w, watcher);
  for (const NodeId id : {2, 3}) {
    storage::MemoryDiskOptions& disk = w.process(id).disk().options();
    disk.sync_latency_min = disk.sync_latency_max = 1500ms;
  }
  const auto client = w.client_of(1);
  w.put(*client, "key", nullptr);
  watcher.pass(w, 6s);
}

void a_key_is_hot(Watcher& watcher) {
  storage::MemoryDiskOptions disk;
  disk.sync_latency_min = disk.sync_latency_max = 20ms;
  NodeWorld w(6, disk);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  for (int i = 0; i < 10; ++i) w.put(*client, "key", nullptr);
  watcher.pass(w, 1s);
}

// More than the queue to a peer holds, over a link too slow for it. Only one is: writes go at the
// pace of the majority.
void the_queues_are_full(Watcher& watcher) {
  NodeWorld w(7);
  make_small(w);
  boot_all(w, watcher);
  transport::sim::NetworkOptions narrow;
  narrow.bandwidth_bytes_per_s = 1'000'000;
  w.world.set_link_options(1, 3, narrow);
  const auto client = w.client_of(1);
  const SharedBytes value(Bytes(1'000'000, 'v'));
  for (int i = 0; i < 60 && !(watcher.has_moved("grey_peer_messages_not_sent_total") &&
                              watcher.has_moved("grey_memory_refusals_total"));
       ++i) {
    ask_put(w, *client, {"large" + std::to_string(i), {}, value, 30s});
    w.world.run_for(100ms);
    watcher.look(w);
  }
}

// More operations than a node carries, over bulk lanes too.
void more_than_fits(Watcher& watcher) {
  storage::MemoryDiskOptions disk;
  disk.sync_latency_min = disk.sync_latency_max = 20ms;
  NodeWorld w(8, disk);
  NodeConfig small = testing::simulated_config(1, w.topology);
  small.overload_operations_max = 64;
  small.overload_target = 10ms;
  w.processes[0] = std::make_unique<NodeProcess>(w.world, small, w.random.fork(), disk);
  boot_all(w, watcher);
  const auto client = w.client_of(1);
  for (const Duration stay : {1ms, 3ms, 10ms}) {
    auto leaving = w.client_of(1, 51);
    for (int i = 0; i < 400; ++i) w.put(*client, "key" + std::to_string(i), nullptr, 10s);
    for (int i = 0; i < 10; ++i) w.put(*client, "late" + std::to_string(i), nullptr, 60ms);
    // More than are in service at once, so that some still wait when it leaves.
    for (int i = 0; i < 100; ++i) w.put(*leaving, "left" + std::to_string(i), nullptr, 10s);
    watcher.run(w, stay);
    leaving.reset();
    watcher.pass(w, 2s);
  }
  for (int i = 0; i < 100; ++i) {
    w.process(2).node().peers().call(1, protocol::Lane::bulk,
                                     {.method = 99, .deadline = w.world.now() + 5s}, {},
                                     [](const rpc::Reply&) {});
  }
  watcher.run(w, 1s);
}

// Values arrive faster than the disk takes them.
void a_disk_stands_still(Watcher& watcher) {
  NodeWorld w(9);
  make_small(w);
  boot_all(w, watcher);
  w.process(1).disk().options().sync_latency_min = 10s;
  w.process(1).disk().options().sync_latency_max = 10s;
  const auto client = w.client_of(2);
  const SharedBytes value(Bytes(1'000'000, 'v'));
  for (int i = 0; i < 100 && !watcher.has_moved("grey_replica_requests_refused_total"); ++i) {
    ask_put(w, *client, {"large" + std::to_string(i), {}, value, 3s});
    w.world.run_for(20ms);
    watcher.look(w);
  }
}

/// Rows whose bounds are too wide to be reached by a node in a test, and the test of the part that
/// reaches them and looks at the counter.
const std::map<std::string_view, std::string_view> moved_by_units = {
    {"grey_operations_refused_total", "cluster/register/coordinator_test.cc"},
    {"grey_replies_dropped_total", "cluster/register/coordinator_test.cc"},
};

/// Rows whose value never changes while a node runs, and what it must be: of nodes 1 to 3 of the
/// scenarios above.
const std::map<std::string_view, std::set<std::string>> constants = {
    {"grey_node_info",
     {"grey_node_info{node=\"1\",cluster=\"simulated\",version=\"simulated\",transport=\"sim\","
      "storage=\"memory\"} 1\n",
      "grey_node_info{node=\"2\",cluster=\"simulated\",version=\"simulated\",transport=\"sim\","
      "storage=\"memory\"} 1\n",
      "grey_node_info{node=\"3\",cluster=\"simulated\",version=\"simulated\",transport=\"sim\","
      "storage=\"memory\"} 1\n"}},
    {"grey_node_incarnation", {"grey_node_incarnation 1\n", "grey_node_incarnation 2\n"}},
    {"grey_topology_epoch", {"grey_topology_epoch 1\n"}},
    {"grey_topology_nodes", {"grey_topology_nodes 3\n"}},
};

TEST(MetricExercises, EveryRowMoves) {
  Watcher watcher;
  for (const auto& scenario : {clients_at_work,
                               nodes_come_and_go,
                               an_outcome_stays_unknown,
                               too_many_clients,
                               disks_fail,
                               a_peer_keeps_failing,
                               a_majority_is_slow,
                               the_queues_are_full,
                               more_than_fits,
                               a_disk_stands_still,
                               clients_are_particular,
                               clients_list,
                               shards_share_a_node,
                               replicas_differ,
                               keys_are_removed,
                               everything_is_scrubbed,
                               ranges_get_busy,
                               a_key_is_hot,
                               values_are_large,
                               devices_are_the_limit}) {
    scenario(watcher);
    watcher.forget();
  }
  std::vector<std::string_view> unmoved;
  for (const NodeMetric& row : node_metrics()) {
    const std::string_view name = row.about.name;
    if (const auto constant = constants.find(name); constant != constants.end()) {
      EXPECT_EQ(watcher.values(name), constant->second) << name;
    } else if (name == "grey_memory_limit_bytes") {
      EXPECT_EQ(watcher.values(name).size(), 3u) << "two budgets, and a shard's part of one";
    } else if (std::ranges::find(testing::moved_by_processes, name) ==
                   testing::moved_by_processes.end() &&
               !moved_by_units.contains(name) && !watcher.has_moved(name)) {
      unmoved.push_back(name);
    }
  }
  EXPECT_THAT(unmoved, IsEmpty()) << "no scenario of this file moves these";
}

TEST(MetricExercises, NoRowIsLeftToProcessesThatDoesNotExist) {
  for (const std::string_view name : testing::moved_by_processes) {
    EXPECT_TRUE(std::ranges::any_of(node_metrics(), [&](const NodeMetric& row) {
      return row.about.name == name;
    })) << name;
  }
}

}  // namespace
}  // namespace grey::cluster
