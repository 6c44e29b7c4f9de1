#include "sim/full_stack/nemesis.h"

#include "sim/full_stack/client_process.h"
#include "sim/lot.h"

namespace grey::sim::full_stack {

using std::chrono::milliseconds;
using std::chrono::seconds;
using transport::sim::PeersSee;

namespace {
// How long the node of a single fault is gone.
constexpr Duration away = seconds(10);
}  // namespace

Nemesis::Nemesis(transport::sim::World& world, std::vector<std::unique_ptr<NodeProcess>>& nodes,
                 const cluster::Ring& ring, const FullProfile& profile, Random random)
    : world_(world),
      nodes_(nodes),
      profile_(profile),
      random_(random),
      disks_(nodes, ring, profile.workload.keys, random_.fork()) {}

void Nemesis::start() {
  active_ = true;
  for (const auto& node : nodes_) {
    storage::MemoryDiskOptions& disk = node->disk().options();
    disk.read_io_error_chance = profile_.disk_error_chance;
    disk.commit_io_error_chance = disk.commit_full_chance = profile_.disk_error_chance / 2;
    // greyd ends itself when an fsync fails; someone replaces the disk's cable and starts it again.
    node->on_failure([this, &process = *node](const Error&) {
      process.disk().options().sync_failure_chance = 0;
      boot_later(process, some_time());
    });
  }
  if (profile_.single_fault != FullProfile::SingleFault::none) {
    later(random_.between(Duration(seconds(3)), Duration(seconds(5))), [this] { strike_once(); });
  }
  if (profile_.fault_interval_max > Duration(0)) schedule_next();
}

void Nemesis::later(Duration delay, std::function<void()> what) {
  world_.schedule_at(world_.now() + delay, std::move(what));
}

void Nemesis::schedule_next() {
  later(random_.between(Duration(1), profile_.fault_interval_max), [this] {
    if (!active_) return;
    strike();
    schedule_next();
  });
}

void Nemesis::strike() {
  const Strike strikes[] = {{profile_.crash_weight, &Nemesis::kill},
                            {profile_.machine_weight, &Nemesis::lose_machine},
                            {profile_.sync_crash_weight, &Nemesis::kill_at_sync_point},
                            {profile_.pause_weight, &Nemesis::pause},
                            {profile_.drain_weight, &Nemesis::drain},
                            {profile_.partition_weight, &Nemesis::partition},
                            {profile_.one_way_weight, &Nemesis::cut_one_way},
                            {profile_.detour_weight, &Nemesis::divert_clients},
                            {profile_.reset_weight, &Nemesis::reset_connections},
                            {profile_.clog_weight, &Nemesis::clog},
                            {profile_.slow_disk_weight, &Nemesis::slow_disk},
                            {profile_.unreadable_disk_weight, &Nemesis::fail_reads},
                            {profile_.sync_failure_weight, &Nemesis::fail_sync},
                            {profile_.disk_damage_weight, &Nemesis::damage_disk},
                            {profile_.crash_loop_weight, &Nemesis::kill_again_and_again}};
  NodeProcess& node = *nodes_[random_.below(nodes_.size())];
  double total = 0;
  for (const Strike& strike : strikes) total += strike.weight;
  Lot lot(random_, total);
  for (const Strike& strike : strikes) {
    if (!lot.falls_on(strike.weight)) continue;
    if (node.running()) (this->*strike.run)(node);
    return;
  }
}

void Nemesis::strike_once() {
  NodeProcess& node = *nodes_[random_.below(nodes_.size())];
  struck_at_ = world_.now();
  switch (profile_.single_fault) {
    case FullProfile::SingleFault::none:
      break;
    case FullProfile::SingleFault::kill:
      ++counters_.kills;
      node.kill();
      boot_later(node, away);
      break;
    case FullProfile::SingleFault::vanish:
      ++counters_.machine_losses;
      node.kill(PeersSee::silence);
      boot_later(node, away);
      break;
    case FullProfile::SingleFault::freeze:
      freeze(node, away);
      break;
    case FullProfile::SingleFault::drain:
      ++counters_.drains;
      node.terminate(seconds(10), [this, &node] { boot_later(node, away); });
      break;
    case FullProfile::SingleFault::cut:
      cut_off(node, 1, away);
      break;
    case FullProfile::SingleFault::isolate:
      cut_off(node, 0, away);
      break;
  }
}

void Nemesis::kill(NodeProcess& node) {
  ++counters_.kills;
  node.kill(random_.chance(0.5) ? PeersSee::reset : PeersSee::end);
  if (random_.chance(0.6)) disks_.keep_copy(node);
  boot_later(node, some_time());
}

// It dies soon after its start, a few times over.
void Nemesis::kill_again_and_again(NodeProcess& node) {
  ++counters_.crash_loops;
  die_young(node, random_.between(2, 6));
}

void Nemesis::die_young(NodeProcess& node, std::uint64_t times) {
  node.kill();
  if (times == 0) return boot_later(node, some_time());
  constexpr Duration life_max = milliseconds(200);
  boot_later(node, milliseconds(1));
  later(random_.between(Duration(milliseconds(2)), life_max), [this, &node, times] {
    if (active_) die_young(node, times - 1);
  });
}

void Nemesis::lose_machine(NodeProcess& node) {
  ++counters_.machine_losses;
  node.kill(PeersSee::silence);
  boot_later(node, some_time());
}

void Nemesis::kill_at_sync_point(NodeProcess& node) {
  node.kill_at_sync_point(static_cast<std::uint32_t>(random_.between(1, 6)), [this, &node] {
    ++counters_.sync_point_kills;
    boot_later(node, some_time());
  });
}

void Nemesis::pause(NodeProcess& node) { freeze(node, some_time()); }

void Nemesis::freeze(NodeProcess& node, Duration duration) {
  ++counters_.pauses;
  node.pause();
  later(duration, [&node, incarnation = node.incarnation()] {
    if (node.running() && node.incarnation() == incarnation) node.resume();
  });
}

void Nemesis::drain(NodeProcess& node) {
  if (!node.serving()) return;
  ++counters_.drains;
  node.resume();
  node.terminate(seconds(10), [this, &node] { boot_later(node, some_time()); });
}

void Nemesis::partition(NodeProcess& node) { cut_off(node, 0.3, some_time()); }

// From the other nodes, and from each client with that probability.
void Nemesis::cut_off(NodeProcess& node, double client_chance, Duration duration) {
  ++counters_.partitions;
  std::vector<HostId> others;
  for (const auto& other : nodes_) {
    if (other->id() != node.id()) others.push_back(other->id());
  }
  for (std::uint32_t client = 0; client < profile_.workload.clients; ++client) {
    if (random_.chance(client_chance)) others.push_back(client_host(client));
  }
  separate(node.id(), others, duration);
}

void Nemesis::separate(HostId host, const std::vector<HostId>& others, Duration duration) {
  world_.partition({host}, others);
  later(duration, [this, host, others] {
    for (const HostId other : others) {
      world_.unblock(host, other);
      world_.unblock(other, host);
    }
  });
}

// Clients reach no other node, and it reaches all but one. So it coordinates keys of which it has
// no replica, and only it knows who misses them: until it is killed.
void Nemesis::divert_clients(NodeProcess& node) {
  ++counters_.detours;
  const Duration duration = some_time();
  std::vector<HostId> others;
  for (const auto& other : nodes_) {
    if (other->id() != node.id()) others.push_back(other->id());
  }
  for (std::uint32_t client = 0; client < profile_.workload.clients; ++client) {
    separate(client_host(client), others, duration);
  }
  const HostId unreached = others[random_.below(others.size())];
  separate(node.id(), {unreached}, duration);
  // No write gets there to be refused, so it learns of no miss; and the others' checks fail.
  if (profile_.detours_fail_reads) fail_reads_for(*nodes_[unreached - 1], duration);
  if (random_.chance(0.5)) return;
  later(random_.between(Duration(1), duration), [this, &node] {
    if (active_ && node.running()) kill(node);
  });
}

void Nemesis::cut_one_way(NodeProcess& node) {
  ++counters_.one_way_partitions;
  HostId from = node.id();
  HostId to = other_host(node);
  if (random_.chance(0.5)) std::swap(from, to);
  world_.block(from, to);
  later(some_time(), [this, from, to] { world_.unblock(from, to); });
}

void Nemesis::reset_connections(NodeProcess& node) {
  ++counters_.resets;
  world_.reset_connections(node.id(), other_host(node));
}

void Nemesis::clog(NodeProcess& node) {
  ++counters_.clogs;
  HostId from = node.id();
  HostId to = other_host(node);
  if (random_.chance(0.5)) std::swap(from, to);
  world_.clog(from, to, some_time());
}

void Nemesis::slow_disk(NodeProcess& node) {
  ++counters_.slow_disks;
  storage::MemoryDiskOptions& disk = node.disk().options();
  const Duration slow = random_.between(Duration(milliseconds(20)), Duration(seconds(2)));
  disk.sync_latency_max = slow;
  disk.read_latency_max = slow / 10;
  later(some_time(), [this, &disk] {
    disk.sync_latency_max = profile_.disk.sync_latency_max;
    disk.read_latency_max = profile_.disk.read_latency_max;
  });
}

void Nemesis::fail_reads(NodeProcess& node) { fail_reads_for(node, some_time()); }

void Nemesis::fail_reads_for(NodeProcess& node, Duration duration) {
  ++counters_.unreadable_disks;
  storage::MemoryDiskOptions& disk = node.disk().options();
  disk.read_io_error_chance = 1;
  later(duration,
        [this, &disk] { disk.read_io_error_chance = active_ ? profile_.disk_error_chance : 0; });
}

void Nemesis::fail_sync(NodeProcess& node) {
  ++counters_.sync_failures;
  node.disk().options().sync_failure_chance = 1;
}

void Nemesis::damage_disk(NodeProcess& node) {
  if (disks_.strike(node)) boot_later(node, some_time());
}

Nemesis::HostId Nemesis::other_host(const NodeProcess& node) {
  const std::uint64_t others = nodes_.size() - 1;
  const std::uint64_t lot = random_.below(others + profile_.workload.clients);
  if (lot >= others) return client_host(static_cast<std::uint32_t>(lot - others));
  return static_cast<HostId>((node.id() + lot) % nodes_.size() + 1);
}

void Nemesis::boot_later(NodeProcess& node, Duration delay) {
  later(active_ ? delay : Duration(0), [&node] {
    if (!node.running()) node.boot();
  });
}

void Nemesis::stop_and_heal() {
  active_ = false;
  world_.heal();
  for (const auto& node : nodes_) {
    node->kill_at_sync_point(0, nullptr);
    node->disk().options() = profile_.disk;
    node->disk().options().sync_stall_chance = 0;
    if (node->running()) {
      node->resume();
    } else {
      node->boot();
    }
  }
}

}  // namespace grey::sim::full_stack
