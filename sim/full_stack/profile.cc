#include "sim/full_stack/profile.h"

#include <utility>

namespace grey::sim::full_stack {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

namespace {

void quiet_parts(FullProfile& p, Random& random) {
  p.network.latency_max = random.between(Duration(microseconds(100)), Duration(milliseconds(3)));
  p.disk.sync_latency_min = microseconds(50);
  p.disk.sync_latency_max = random.between(Duration(microseconds(100)), Duration(milliseconds(10)));
  p.disk.read_latency_min = microseconds(5);
  p.disk.read_latency_max = microseconds(200);
  p.disk.early_visibility_chance = 0.2;
  p.disk.cached_chance = 0.5;
  p.disk.is_device_bound = p.disk.sync_latency_max > milliseconds(7);  // the slowest of them
  p.values.medium_percent = random.chance(0.5) ? 5 : 0;
  p.values.large_percent = random.chance(0.15) ? 2 : 0;
}

void bad_network(FullProfile& p, Random& random) {
  auto& n = p.network;
  n.slow_chance = random.chance(0.5) ? random.unit() * 0.02 : 0;
  n.latency_slow_max = random.between(Duration(milliseconds(5)), Duration(milliseconds(500)));
  n.loss_chance = random.chance(0.5) ? random.unit() * 0.01 : 0;
  n.split_send_chance = random.chance(0.5) ? random.unit() * 0.5 : 0;
  n.split_receive_chance = random.chance(0.5) ? random.unit() * 0.5 : 0;
  n.short_send_chance = random.chance(0.5) ? random.unit() * 0.5 : 0;
  n.bit_flip_chance = random.chance(0.2) ? 0.0005 : 0;
  n.reset_chance = random.chance(0.3) ? 0.0005 : 0;
  n.window_bytes = random.chance(0.3) ? 16 * 1024 : 256 * 1024;
  n.unreachable_timeout = random.chance(0.3) ? seconds(3) : seconds(10);
}

void all_faults(FullProfile& p, Random& random) {
  p.fault_interval_max = random.between(Duration(milliseconds(100)), Duration(seconds(3)));
  p.fault_duration_max = random.chance(0.3)
                             ? Duration(seconds(10))
                             : random.between(Duration(milliseconds(100)), Duration(seconds(3)));
  for (double* weight :
       {&p.crash_weight, &p.machine_weight, &p.sync_crash_weight, &p.pause_weight, &p.drain_weight,
        &p.partition_weight, &p.one_way_weight, &p.reset_weight, &p.clog_weight,
        &p.slow_disk_weight, &p.sync_failure_weight, &p.disk_damage_weight, &p.crash_loop_weight}) {
    *weight = random.chance(0.7) ? random.unit() : 0;
  }
  p.disk.sync_stall_chance = random.chance(0.3) ? random.unit() * 0.05 : 0;
  p.disk.sync_stall_min = milliseconds(50);
  p.disk.sync_stall_max = milliseconds(1500);
}

void many_nodes(FullProfile& p, Random& random) {
  p.workload.nodes = random.between(5, 9);
  p.workload.keys = random.between(3, 8);
  p.workload.operations = 350;
  p.workload.clock_drift_max = 0.1;
  p.disk_error_chance = random.chance(0.7) ? 0.002 * random.unit() : 0;
}

// A restart or a new connection has all ranges compared, and would hide what a replica has missed.
// Many keys, since only those that are not in memory are read.
void ailing_disks(FullProfile& p, Random& random) {
  p.fault_interval_max = random.between(Duration(seconds(2)), Duration(seconds(20)));
  p.fault_duration_max = seconds(15);
  p.unreadable_disk_weight = 1;
  p.slow_disk_weight = random.chance(0.5) ? random.unit() : 0;
  p.workload.nodes = random.chance(0.3) ? 5 : 3;
  p.workload.keys = random.between(20, 100);
  p.workload.think_max = random.between(Duration(milliseconds(200)), Duration(seconds(2)));
}

// Few faults and many keys: the next write of a key would hide that a replica has missed one.
void detours(FullProfile& p, Random& random) {
  p.fault_interval_max = random.between(Duration(seconds(10)), Duration(seconds(40)));
  p.fault_duration_max = seconds(20);
  p.detour_weight = 1;
  p.workload.nodes = random.between(4, 7);
  p.workload.keys = random.between(20, 100);
  p.workload.think_max = random.between(Duration(milliseconds(500)), Duration(seconds(2)));
  p.shards_max = random.chance(0.3) ? 3 : 1;
  // Room for a name or two at most: the other writes are left to comparisons.
  if (random.chance(0.5)) p.node_hint_bytes = random.between(0, 400);
  p.detours_fail_reads = random.chance(0.5);
}

// Faults after which mostly one node alone knows who has missed a write. No lost disk: to bring
// that back takes all others.
void absence(FullProfile& p, Random& random) {
  p.fault_interval_max = random.between(Duration(seconds(5)), Duration(seconds(30)));
  p.fault_duration_max = seconds(30);
  p.one_way_weight = random.unit();
  p.clog_weight = random.unit();
  p.detour_weight = 1;
  p.workload.nodes = random.between(3, 5);
  p.workload.keys = random.between(20, 100);
  p.workload.think_max = random.between(Duration(milliseconds(100)), Duration(seconds(1)));
  p.shards_max = random.chance(0.3) ? 3 : 1;
  p.one_stays_away = true;
}

// Every kind of fault, but so seldom, and on so many keys, that the next fault or write does not
// mend what the last one has left.
void seldom_faults(FullProfile& p, Random& random) {
  if (random.chance(0.3)) bad_network(p, random);
  all_faults(p, random);
  p.unreadable_disk_weight = random.chance(0.5) ? random.unit() : 0;
  p.detour_weight = random.chance(0.5) ? random.unit() : 0;
  p.fault_interval_max = random.between(Duration(seconds(2)), Duration(seconds(20)));
  p.fault_duration_max = random.between(Duration(milliseconds(500)), Duration(seconds(20)));
  p.workload.nodes = random.between(3, 6);
  p.workload.keys = random.between(50, 150);
  p.workload.think_max = random.between(Duration(milliseconds(50)), Duration(seconds(1)));
  p.shards_max = random.chance(0.3) ? 3 : 1;
}

// Each fault has ranges compared, which takes them out of being busy for a pause: so faults are
// further apart than that. With few tombstones, which keep a range from being busy.
void soon_busy(FullProfile& p, Random& random) {
  seldom_faults(p, random);
  const Duration pause = random.between(Duration(seconds(10)), cluster::BusyRangeOptions().pause);
  p.busy_ranges = {.period = random.between(pause, 4 * pause), .writes_min = 1, .pause = pause};
  p.fault_interval_max = random.between(2 * pause, 5 * pause);
  if (random.chance(0.5)) p.disk_damage_weight = 4;  // what nobody reads, nobody finds damaged
  // Counts that take their time: ranges wait for their turns, and one replica for another.
  if (random.chance(0.5)) p.disk.read_latency_max = milliseconds(random.between(5, 100));
  p.workload.operations = 800;
  p.workload.think_max = random.between(Duration(seconds(1)), Duration(seconds(3)));
  p.workload.put_share = 0.6;
  p.workload.cas_share = 0.1 * random.unit();
  p.workload.remove_share = 0.01 * random.unit();
}

void crowds(FullProfile& p, Random& random) {
  p.workload.clients = random.between(1, 4);
  p.callers = static_cast<std::uint32_t>(random.between(40, 160) / p.workload.clients);
  // The checker's work grows exponentially with what overlaps on one key.
  p.workload.keys = random.between(30, 80);
  p.workload.operations = 600;
  p.values.medium_percent = 20;
  p.values.large_percent = static_cast<std::uint32_t>(random.between(0, 60));
  if (random.chance(0.7)) p.network.bandwidth_bytes_per_s = 100'000u << random.below(7);
  if (random.chance(0.5)) p.node_operations_max = 1u << random.below(6);
  if (random.chance(0.5)) p.node_memory_budget_bytes = 128u << 20;
}

using SingleFault = FullProfile::SingleFault;

constexpr std::pair<std::string_view, SingleFault> single_faults[] = {
    {"failover-kill", SingleFault::kill},     {"failover-vanish", SingleFault::vanish},
    {"failover-freeze", SingleFault::freeze}, {"failover-drain", SingleFault::drain},
    {"failover-cut", SingleFault::cut},       {"failover-isolate", SingleFault::isolate},
};

void one_node_goes(FullProfile& p, SingleFault fault, Random& random) {
  p.single_fault = fault;
  if (random.chance(0.5)) {
    p.network.split_send_chance = 0.3;
    p.network.split_receive_chance = 0.3;
    p.network.short_send_chance = 0.3;
  }
  // No operation may fail, nor say less than that it was applied.
  p.workload.async_share = 0;
  p.workload.ttl_share = 0;
  p.workload.written_once = random.chance(0.7);
  p.workload.put_share = 0.5;
  p.workload.keys = 20;
  p.workload.clients = 8;
  p.workload.operations = 2500;
  p.workload.think_max = milliseconds(150);
  p.workload.operation_timeout = seconds(10);
}

}  // namespace

std::optional<FullProfile> FullProfile::draw(std::string_view kind, Random& random) {
  FullProfile p;
  auto& w = p.workload;
  w.kind = kind;
  w.keys = random.between(1, 5);
  w.operations = 200;
  w.think_max = random.between(Duration(microseconds(10)), Duration(milliseconds(50)));
  w.operation_timeout = random.between(Duration(milliseconds(500)), Duration(seconds(10)));
  quiet_parts(p, random);
  w.draw_options(random);
  if (kind == "calm") return p;
  if (kind == "ailing") {
    ailing_disks(p, random);
    return p;
  }
  if (kind == "detours") {
    detours(p, random);
    return p;
  }
  if (kind == "absence") {
    absence(p, random);
    return p;
  }
  if (kind == "sparse") {
    seldom_faults(p, random);
    return p;
  }
  if (kind == "busy") {
    soon_busy(p, random);
    return p;
  }
  if (kind == "congested") {
    crowds(p, random);
    w.operation_timeout = seconds(10);
    p.must_carry_all = p.network.bandwidth_bytes_per_s == 0;
    return p;
  }
  if (kind == "hostile" || kind == "contention" || kind == "wide" || kind == "listing" ||
      kind == "shards" || kind == "single" || kind == "homes" || kind == "crowded") {
    bad_network(p, random);
    all_faults(p, random);
    if (kind == "single") {
      w.nodes = 1;
      p.disk_damage_weight = 0;  // nobody else has what would be lost
    }
    if (kind == "wide") many_nodes(p, random);
    if (kind == "crowded") crowds(p, random);
    if (kind == "shards") p.shards_max = 4;
    p.preferred_homes = kind == "homes";
    if (kind == "listing" || kind == "shards") {
      p.listers = 2;
      w.nodes = random.chance(0.3) ? 5 : 3;
      w.keys = random.between(5, 40);
      w.operations = 400;
      w.think_max = random.between(Duration(milliseconds(1)), Duration(milliseconds(30)));
      w.remove_share = 0.2;
    }
    if (kind == "contention") {
      w.keys = random.between(1, 2);
      w.put_share = 0.2 + 0.3 * random.unit();
      w.cas_share = 0.1 + 0.3 * random.unit();
      w.remove_share = 0.1 * random.unit();
      w.think_max = milliseconds(2);
    }
    return p;
  }
  for (const auto& [name, fault] : single_faults) {
    if (kind != name) continue;
    one_node_goes(p, fault, random);
    return p;
  }
  return std::nullopt;
}

}  // namespace grey::sim::full_stack
