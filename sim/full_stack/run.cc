#include "sim/full_stack/run.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/check.h"
#include "protocol/handshake.h"
#include "protocol/node_status.h"
#include "protocol/session_config.h"
#include "sim/disk_audit.h"
#include "sim/full_stack/client_process.h"
#include "sim/full_stack/lister.h"
#include "sim/full_stack/undone_repair.h"
#include "sim/linearizability.h"

namespace grey::sim::full_stack {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

namespace {

// The library's timers are exact; what is under way when one fires may take a moment to end.
constexpr Duration overrun_max = milliseconds(50);

// More events than ever happen at one instant, unless timers that are due make timers that are due.
constexpr std::uint64_t steps_at_once_max = 100'000;

class Run {
 public:
  Run(const FullRunOptions& options, FullProfile profile, Random random)
      : profile_(std::move(profile)),
        random_(random),
        world_(random_.next(), profile_.network),
        topology_(cluster::testing::simulated_topology(profile_.workload.nodes)),
        ring_(cluster::Ring::make(topology_).value()),
        nemesis_(world_, nodes_, ring_, profile_, random_.fork()) {
    report_.seed = options.seed;
    report_.profile = profile_.workload.kind;
    for (const cluster::TopologyNode& node : topology_.nodes) add_node(node.id);
    if (!profile_.workload.written_once) knowledge_.last_seen.resize(profile_.workload.keys);
    for (std::uint32_t i = 0; i < profile_.workload.clients; ++i) add_program(i);
    for (std::size_t i = 0; i < profile_.listers; ++i) {
      const auto number = static_cast<std::uint32_t>(clients_.size() + i);
      listers_.push_back(
          std::make_unique<Lister>(number, world_, topology_, profile_, records_, random_.fork()));
    }
  }

  FullRunReport run() {
    const MonotonicTime started = world_.now();
    for (auto& node : nodes_) node->boot();
    move_a_clock();
    nemesis_.start();
    for (auto& lister : listers_) lister->start();
    run_clients(profile_.workload.operations, profile_.callers);
    for (auto& lister : listers_) lister->stop();
    drive(minutes(1));
    check_during_faults();
    nemesis_.stop_and_heal();
    clocks_move_ = false;
    quieten_network();
    if (profile_.one_stays_away) check_repair_without_one();
    settle();
    check_repair();  // before all is read, which repairs, too
    if (profile_.busy_ranges) check_repair_beside_writes();
    check_nodes();
    check_clients_after_faults();
    check_listings();
    check_nothing_left_over();
    violated(audits_.now(nodes_));
    if (report_.violation.empty()) report_.violation = check_linearizability(report_.history);
    finish_report(started);
    return std::move(report_);
  }

 private:
  void add_node(NodeId id) {
    cluster::NodeConfig config = cluster::testing::simulated_config(id, topology_);
    const Duration age = profile_.workload.tombstone_age;
    config.tombstone_age = age > Duration(0) ? age : std::chrono::hours(24);
    config.scrub_interval = seconds(10);
    if (const auto limit = profile_.node_operations_max) config.overload_operations_max = *limit;
    config.hint_bytes_max = profile_.node_hint_bytes.value_or(config.hint_bytes_max);
    if (const auto bytes = profile_.node_memory_budget_bytes) {
      config.memory_budget_bytes = *bytes;
      config.connections_max = 64;  // that the smallest budget has room for
    }
    nodes_.push_back(
        std::make_unique<NodeProcess>(world_, std::move(config), random_.fork(), profile_.disk));
    if (profile_.shards_max > 1) nodes_.back()->vary_shards(profile_.shards_max);
    if (profile_.preferred_homes) nodes_.back()->vary_preferred_homes();
    if (!profile_.busy_ranges) return;
    nodes_.back()->adjust_replica([busy = *profile_.busy_ranges](cluster::ReplicaOptions& replica) {
      replica.cache_bytes_max = 600;
      replica.busy = busy;
    });
  }

  void add_program(std::uint32_t number) {
    processes_.push_back(std::make_unique<ClientProcess>(number, world_, topology_, profile_,
                                                         records_, random_.fork()));
    for (std::uint32_t i = 0; i < profile_.callers; ++i) {
      clients_.push_back(std::make_unique<Client>(
          number * profile_.callers + i, world_, profile_.workload, *processes_.back(), knowledge_,
          report_.history, report_.workload, random_.fork()));
    }
  }

  void violated(std::string what) {
    if (report_.violation.empty()) report_.violation = std::move(what);
  }

  /// By so many callers of each program.
  void run_clients(std::size_t operations, std::uint32_t callers) {
    std::size_t budget = operations;
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      if (i % profile_.callers < callers) clients_[i]->run(&budget);
    }
    drive(minutes(60));
  }

  bool clients_idle() const {
    for (const auto& client : clients_) {
      if (!client->idle()) return false;
    }
    return std::ranges::all_of(
        listers_, [](const auto& lister) { return lister->idle() || !lister->stopping(); });
  }

  void drive(Duration limit) {
    const MonotonicTime end = world_.now() + limit;
    std::uint64_t steps = 0;
    MonotonicTime then = world_.now();
    while (!clients_idle()) {
      if (world_.now() >= end || !world_.step()) return violated("an operation did not end");
      if (steps % steps_at_once_max == 0 && std::exchange(then, world_.now()) == world_.now() &&
          steps > 0) {
        return violated("time stands still");
      }
      if (++steps % 64 == 0) {
        for (const auto& node : nodes_) node->check_invariants();
        for (const auto& process : processes_) process->check_invariants();
      }
      if (std::string found = audits_.step(nodes_); !found.empty()) violated(std::move(found));
    }
  }

  /// Looks every now and then, since looking at a whole cluster costs more than most events.
  bool run_until(const auto& holds, Duration limit) {
    const MonotonicTime end = world_.now() + limit;
    while (!holds()) {
      if (world_.now() >= end) return false;
      world_.run_for(milliseconds(500));
    }
    return true;
  }

  // A node that is draining when the faults end still has to stop before it starts again.
  void settle() {
    const auto all_serve = [this] {
      return std::ranges::all_of(
          nodes_, [](const auto& node) { return node->serving() && !node->terminating(); });
    };
    if (!run_until(all_serve, seconds(30))) violated("a node does not come back");
    world_.run_for(seconds(5));  // breakers close, and whoever waits to connect tries again
    // A frame whose length was damaged keeps its connection waiting for the rest for so long.
    if (world_.faults().bit_flips > 0) world_.run_for(protocol::SessionConfig().frame_timeout);
    nemesis_.disks().replace_refused();
    std::string lacking;
    run_until([&] { return (lacking = nemesis_.disks().lacking()).empty(); }, minutes(2));
    if (!lacking.empty()) violated(lacking);
  }

  // Every node's wall clock is off, and by another amount every now and then.
  void move_a_clock() {
    const Duration error_max = profile_.workload.clock_skew_max;
    if (!clocks_move_ || error_max == Duration(0)) return;
    const NodeId node = nodes_[clock_random_.below(nodes_.size())]->id();
    const Duration error = clock_random_.between(Duration(0), 2 * error_max) - error_max;
    const double drift_max = profile_.workload.clock_drift_max;
    world_.set_unix_skew(node, error, drift_max * (2 * clock_random_.unit() - 1));
    const Duration wait =
        clock_random_.between(Duration(1), profile_.workload.clock_jump_interval_max);
    world_.schedule_at(world_.now() + wait, [this] { move_a_clock(); });
  }

  void quieten_network() {
    transport::sim::NetworkOptions quiet = profile_.network;
    quiet.bit_flip_chance = 0;
    quiet.reset_chance = 0;
    quiet.slow_chance = 0;
    quiet.loss_chance = 0;
    quiet.bandwidth_bytes_per_s = 0;
    world_.set_network_options(quiet);
  }

  void check_during_faults() {
    if (records_.latest > overrun_max) {
      violated("an operation ran " + std::to_string(records_.latest / milliseconds(1)) +
               " ms beyond its deadline");
    }
    if (profile_.must_carry_all && report_.workload.not_applied > 0) {
      violated("an operation failed that there was time for: " + records_.last_error);
    }
    if (profile_.single_fault == FullProfile::SingleFault::none) return;
    // Who writes what others write too may have to leave it unknown.
    const std::uint64_t unknown = profile_.workload.written_once ? report_.workload.unknown : 0;
    if (report_.workload.not_applied + unknown > 0) {
      violated("with one node away " + std::to_string(report_.workload.not_applied) +
               " operations failed and " + std::to_string(unknown) +
               " were left unknown; the last: " + records_.last_error);
    }
    check_throughput();
  }

  std::size_t completed_between(MonotonicTime from, MonotonicTime to) const {
    std::size_t count = 0;
    for (const HistoryEvent& event : report_.history) {
      if (event.returned >= from && event.returned < to) ++count;
    }
    return count;
  }

  // Back to half of what it was, within two seconds of the fault and for as long as it lasts.
  void check_throughput() {
    const MonotonicTime fault = nemesis_.struck_at();
    if (fault == never || fault + seconds(10) > world_.now()) {
      return violated("the run was over before the fault was");
    }
    const double before = static_cast<double>(completed_between(fault - seconds(2), fault)) / 2;
    for (int second = 2; second < 10; ++second) {
      const MonotonicTime from = fault + seconds(second);
      const std::size_t done = completed_between(from, from + seconds(1));
      if (static_cast<double>(done) < before / 2) {
        violated("throughput: " + std::to_string(done) + " operations in second " +
                 std::to_string(second) + " of the fault, " + std::to_string(before) +
                 " a second before it");
      }
    }
  }

  // Every key through every node, over a connection to that node alone.
  void check_nodes() {
    const std::size_t keys = knowledge_.last_seen.size();
    for (std::uint32_t key = 0; key < keys && report_.violation.empty(); ++key) {
      for (const auto& node : nodes_) {
        Client& reader = *clients_[node->id() % clients_.size()];
        reader.read_once(key, node->id(), seconds(20));
        const std::size_t event = report_.history.size() - 1;
        drive(minutes(1));
        if (report_.history[event].outcome == EventOutcome::applied) continue;
        return violated("key " + std::to_string(key) + " cannot be read through node " +
                        std::to_string(node->id()) +
                        " although all faults are over: " + records_.last_error);
      }
    }
    for (auto& process : processes_) process->close_direct_links();
  }

  void check_clients_after_faults() {
    // Competing writers may leave a write unknown even then; nothing else may go wrong.
    const std::uint64_t failed = report_.workload.not_applied;
    run_clients(4 * processes_.size(), 1);
    if (report_.workload.not_applied > failed) {
      violated("an operation failed although all faults are over: " + records_.last_error);
    }
    if (!records_.damage.empty()) violated(records_.damage);
  }

  static std::size_t connected_lanes(const cluster::PeerView& peer) {
    return static_cast<std::size_t>(
        std::ranges::count_if(peer.lanes, [](const cluster::LaneView& lane) {
          return lane.state.phase == rpc::ChannelState::Phase::connected;
        }));
  }

  static void for_shards(const NodeProcess& process, auto look) {
    for (std::size_t i = 0; i < process.shards().size(); ++i) look(process.shards().shard(i));
  }

  /// Connections that the other nodes hold to this one.
  std::size_t lanes_to(NodeId node) const {
    std::size_t lanes = 0;
    for (const auto& process : nodes_) {
      for_shards(*process, [&](const cluster::Node& shard) {
        for (const cluster::PeerView& peer : shard.peers().view()) {
          if (peer.node == node) lanes += connected_lanes(peer);
        }
      });
    }
    return lanes;
  }

  /// Connections that a node holds to the others.
  static std::size_t lanes_of(const NodeProcess& process) {
    std::size_t lanes = 0;
    for_shards(process, [&](const cluster::Node& shard) {
      for (const cluster::PeerView& peer : shard.peers().view()) lanes += connected_lanes(peer);
    });
    return lanes;
  }

  // Each lister lists everything once more, which cannot fail now; then all that listings showed is
  // held against the history.
  void check_listings() {
    for (auto& lister : listers_) {
      lister->list_once(seconds(20));
      drive(minutes(2));
      if (!lister->last_failure().empty()) {
        violated("a listing failed although all faults are over: " + lister->last_failure());
      }
      const std::string wrong = lister->append_to(report_.history, profile_.workload.keys);
      if (!wrong.empty()) violated(wrong);
      report_.listing.pages += lister->counters().pages;
      report_.listing.failed += lister->counters().failed;
      report_.listing.listings += lister->counters().listings;
      report_.listing.keys += lister->counters().keys;
    }
    for (const auto& node : nodes_) {
      for_shards(*node, [&](const cluster::Node& shard) {
        const cluster::ListingCounters& counters = shard.lists().counters();
        report_.listing.names += counters.names;
        report_.listing.undecided += counters.undecided;
        if (shard.lists().under_way() > 0) {
          violated("node " + std::to_string(node->id()) + " still has listings under way");
        }
      });
    }
  }

  // It goes before it can use its hints. It may be started again and again, to end before it has
  // compared anything.
  void check_repair_without_one() {
    NodeProcess& away = *nodes_[random_.below(nodes_.size())];
    away.kill(random_.chance(0.5) ? transport::sim::PeersSee::reset
                                  : transport::sim::PeersSee::silence);
    const cluster::SweepOptions sweeps;
    const MonotonicTime end = world_.now() + sweeps.away_time + sweeps.away_spread + minutes(2);
    const Duration down_time =
        random_.chance(0.5) ? random_.between(Duration(seconds(5)), sweeps.away_time) : hours(1);
    std::string undone;
    const auto are_alike = [&] {
      return (undone = undone_without(away.id(), nodes_, ring_)).empty();
    };
    while (!run_until(are_alike, std::min(down_time, end - world_.now())) && world_.now() < end) {
      if (!away.running()) away.boot();
      world_.run_for(sweeps.settle_time);
      away.kill();
    }
    violated(undone);
    if (!away.running()) away.boot();
  }

  void check_repair() {
    const bool purges = profile_.workload.tombstone_age > Duration(0);
    std::string undone;
    run_until([&] { return (undone = undone_by_repair(nodes_, ring_, purges)).empty(); },
              minutes(5));
    violated(undone);
  }

  // Writes keep ranges busy, which have sums only while comparisons ask for them: all replicas have
  // to have theirs at the same time. A new connection has the ranges compared.
  void check_repair_beside_writes() {
    const auto write_until = [this](const auto& holds, Duration limit) {
      const MonotonicTime end = world_.now() + limit;
      while (!holds() && world_.now() < end && report_.violation.empty()) {
        run_clients(4 * clients_.size(), 1);
      }
      return holds();
    };
    write_until([] { return false; }, 2 * profile_.busy_ranges->pause);
    const NodeId struck = nodes_[random_.below(nodes_.size())]->id();
    for (const auto& node : nodes_) {
      for_shards(*node, [this](const cluster::Node& shard) {
        report_.busy_ranges += shard.store().replica().busy_ranges();
      });
      if (node->id() != struck) world_.reset_connections(struck, node->id());
    }
    world_.run_for(milliseconds(100));  // until both ends know
    const auto are_in_sync = [this] {
      return std::ranges::all_of(nodes_, [](const auto& node) { return says_in_sync(*node); });
    };
    if (!write_until(are_in_sync, minutes(2))) violated("nodes do not get in sync beside writes");
    check_repair();
  }

  // Nobody asks for anything any more: what is still held somewhere after half a minute, in which
  // connections whose other end has vanished are noticed, will be held for ever.
  void check_nothing_left_over() {
    std::string left;
    run_until([&] { return (left = left_over()).empty(); }, seconds(30));
    if (!left.empty()) violated(left);
  }

  /// What one of the nodes still holds; empty if none holds anything.
  std::string left_over() const {
    for (const auto& process : nodes_) {
      const std::string what = left_over_at(*process);
      if (!what.empty()) return "node " + std::to_string(process->id()) + " " + what;
    }
    return {};
  }

  std::string left_over_at(const NodeProcess& process) const {
    bool is_busy = false;
    for_shards(process, [&](const cluster::Node& shard) {
      is_busy = is_busy || shard.store().coordinator().in_flight() > 0;
    });
    if (is_busy) return "still has operations under way";
    const protocol::NodeStatus status = process.status();
    const std::size_t programs = processes_.size() + listers_.size();
    const std::size_t expected = lanes_to(process.id()) + programs * process.shards().size();
    if (figure(status.counters, "connections") != expected) {
      return "has " + std::to_string(figure(status.counters, "connections")) +
             " connections instead of " + std::to_string(expected);
    }
    for (const protocol::PeerStatus& peer : status.peers) {
      if (peer.state != "up") return "does not reach its peer: " + peer.last_error;
      if (figure(peer.figures, "calls_outstanding") > 0) return "still waits for answers of a peer";
    }
    return memory_in_use(status, lanes_of(process));
  }

  // Every window is whole again but for what is granted anew by halves; no pool holds anything but
  // the windows of those who are connected.
  static std::string memory_in_use(const protocol::NodeStatus& status, std::size_t lanes_of_links) {
    for (const char* name : {"memory_messages_used", "memory_egress_used", "memory_state_used",
                             "credit_held_bytes", "reply_value_bytes"}) {
      const std::uint64_t left = figure(status.counters, name);
      if (left > 0) return std::string("has ") + name + " of " + std::to_string(left);
    }
    const std::uint64_t windows = figure(status.counters, "credit_window_bytes");
    if (figure(status.counters, "credit_withheld_bytes") > windows / 2) return "keeps credit back";
    // Each lane of a link to a peer has a window, too, of the smallest size.
    const std::uint64_t reserved = figure(status.counters, "memory_ingress_used");
    if (reserved == windows + lanes_of_links * protocol::window_bytes_min) return {};
    return "has reserved " + std::to_string(reserved) + " bytes for windows of " +
           std::to_string(windows);
  }

  static std::uint64_t figure(const protocol::NamedFigures& figures, std::string_view name) {
    for (const auto& [key, value] : figures) {
      if (key == name) return value;
    }
    GREY_CHECK(false);
  }

  void finish_report(MonotonicTime started) {
    report_.operations = report_.history.size();
    report_.slowest = records_.slowest;
    report_.codes = records_.codes;
    report_.nemesis = nemesis_.counters();
    report_.network = world_.faults();
    report_.events = world_.event_count();
    report_.simulated = world_.now() - started;
    report_.disk_faults = nemesis_.disks().counters();
    for (const auto& node : nodes_) report_.disks += node->disk().counters();
    for (const auto& node : nodes_) {
      for_shards(*node, [this](const cluster::Node& shard) {
        report_.handed_over += shard.router().handed_over();
      });
    }
    report_.event_hash = hash_of(report_.history, world_.hash());
  }

  FullProfile profile_;
  Random random_;
  Random clock_random_ = random_.fork();
  bool clocks_move_ = true;
  FullRunReport report_;
  SharedKnowledge knowledge_;
  ClientRecords records_;
  transport::sim::World world_;
  cluster::Topology topology_;
  cluster::Ring ring_;
  std::vector<std::unique_ptr<NodeProcess>> nodes_;
  std::vector<std::unique_ptr<ClientProcess>> processes_;
  std::vector<std::unique_ptr<Client>> clients_;
  std::vector<std::unique_ptr<Lister>> listers_;
  Nemesis nemesis_;
  DiskAudits audits_;
};

}  // namespace

Result<FullRunReport> run_full_stack(const FullRunOptions& options) {
  Random random(options.seed);
  auto profile = FullProfile::draw(options.profile, random);
  if (!profile) {
    return fail(
        ErrorCode::usage,
        "unknown profile '" + options.profile +
            "'; of the full stack there are calm, hostile, contention, "
            "wide, listing, shards, single, homes, ailing, detours, absence, sparse, busy, "
            "crowded, congested, and failover- with kill, vanish, freeze, drain, cut or isolate");
  }
  return Run(options, *std::move(profile), random).run();
}

}  // namespace grey::sim::full_stack
