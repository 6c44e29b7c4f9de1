// What a run of the whole stack looks like, drawn from its seed within the bounds of its kind.
#pragma once
#include <optional>
#include <string_view>

#include "base/random.h"
#include "cluster/store/busy_ranges.h"
#include "sim/full_stack/values.h"
#include "sim/profile.h"
#include "storage/memory/memory_disk.h"
#include "transport/sim/options.h"

namespace grey::sim::full_stack {

struct FullProfile {
  /// Clients and what they do; its messages, disks, home and fault weights play no part here.
  Profile workload;
  transport::sim::NetworkOptions network;
  storage::MemoryDiskOptions disk;  // as long as it makes no errors
  double disk_error_chance = 0;     // of each read and each commit, until the faults are over
  ValueSizes values;
  /// Of each of the workload's clients: they share its library, and do one operation at a time
  /// each.
  std::uint32_t callers = 1;
  std::optional<std::uint32_t> node_operations_max;       // overload.operations_max
  std::optional<std::uint64_t> node_memory_budget_bytes;  // memory.budget_bytes
  std::optional<std::uint64_t> node_hint_bytes;           // repair.hint_bytes
  /// Replicas have these, and next to no cache. None: the product's, which no run makes busy.
  std::optional<cluster::BusyRangeOptions> busy_ranges;
  bool must_carry_all = false;   // whatever nodes refuse, no operation may fail for it
  std::size_t listers = 0;       // programs that list all keys, again and again
  std::uint16_t shards_max = 1;  // every start of a node draws how many it has
  bool preferred_homes = false;  // every start of a node draws whom it prefers

  /// Time between two faults; zero: none of those below.
  Duration fault_interval_max{};
  Duration fault_duration_max{};
  double crash_weight = 0;       // the process is killed
  double machine_weight = 0;     // the machine vanishes: no reset tells anyone
  double sync_crash_weight = 0;  // killed exactly at a sync point
  double pause_weight = 0;       // frozen: the kernel answers, the process does nothing
  double drain_weight = 0;       // stopped in good order, started again later
  double partition_weight = 0;   // a node from the others, with or without the clients
  double one_way_weight = 0;     // between two hosts, one direction
  double detour_weight = 0;      // clients reach one node only, and it not all others
  double reset_weight = 0;       // every connection between two hosts
  double clog_weight = 0;        // packets from one host to another are held
  double slow_disk_weight = 0;
  double unreadable_disk_weight = 0;  // all of its reads fail for a while
  double sync_failure_weight = 0;     // an fsync fails: the node must end itself
  double disk_damage_weight = 0;      // what it has stored is lost, old or damaged (DiskFaults)
  double crash_loop_weight = 0;       // killed soon after its start, a few times over

  /// During a detour the node that is not reached cannot read its disk either.
  bool detours_fail_reads = false;
  /// When the faults are over one node goes, until the others are alike without it.
  bool one_stays_away = false;

  /// One node goes for ten seconds, and no operation may fail.
  enum class SingleFault {
    none,
    kill,    // the process
    vanish,  // the machine: nobody is told
    freeze,  // the process; its kernel goes on answering
    drain,   // stopped in good order
    cut,     // from everyone, both ways
    isolate  // from the other nodes; clients reach it
  };
  SingleFault single_fault = SingleFault::none;

  /// "calm": no faults; "hostile": everything; "contention": everything, few keys, many writers;
  /// "wide": everything, five to nine nodes, and disks that make errors;
  /// "listing": everything, many keys, and listings of them all; "shards": the same, of nodes with
  /// several shards, another number after every start;
  /// "single": everything but lost disks, one node that has the only replica of each key;
  /// "homes": everything, and nodes disagree about who is to be home;
  /// "ailing": disks are slow or unreadable for a while, and nobody restarts;
  /// "detours": clients write through nodes that have no replica of their keys;
  /// "absence": nodes are cut from each other, and then one goes with what it knows of that;
  /// "sparse": everything, but seldom, and many keys;
  /// "busy": the same, and replicas accept without reading between their comparisons;
  /// "crowded": everything, and programs ask more at once than links carry or nodes admit;
  /// "congested": the same without faults;
  /// "failover-kill", "-vanish", "-freeze", "-drain", "-cut", "-isolate": the single faults above;
  /// in most of these runs every key is written once. Empty for an unknown kind.
  static std::optional<FullProfile> draw(std::string_view kind, Random& random);
};

}  // namespace grey::sim::full_stack
