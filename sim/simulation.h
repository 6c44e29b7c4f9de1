// One simulated run from its seed: a cluster, its clients, its faults, and the verdict on what the
// clients saw. The same seed and profile give the same run, event for event.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.h"
#include "cluster/register/planted_bug.h"
#include "sim/history.h"
#include "sim/lincheck/checker.h"
#include "sim/message_network.h"
#include "sim/nemesis.h"
#include "sim/reduction.h"
#include "sim/workload.h"
#include "storage/memory/memory_disk.h"

namespace grey::sim {

struct RunOptions {
  std::uint64_t seed = 0;
  std::string profile = "hostile";
  lincheck::Limits checker = {};
  Reduction reduction = {};
  bool trace = false;  // fills in RunReport::trace
  [[no_unique_address]] cluster::PlantedBugs bugs;
};

struct RunReport {
  std::uint64_t seed = 0;
  std::string profile;
  std::uint64_t event_hash = 0;  // of every event of the world and of the history
  std::uint64_t events = 0;
  Duration simulated{};
  std::size_t operations = 0;
  WorkloadCounters workload;
  NemesisCounters nemesis;
  MessageCounters messages;
  std::uint64_t sync_points = 0;
  storage::MemoryDiskCounters disks;     // of all nodes
  std::uint64_t expiry_writes = 0;       // of the nodes' last lives
  std::uint64_t tombstones_dropped = 0;  // the same
  std::uint64_t paced_writes = 0;        // of all lives
  std::uint64_t paced_cold = 0;          // the same
  std::uint64_t ranges_recovered = 0;
  std::uint64_t keys_recovered = 0;
  std::uint64_t keys_left_faulty = 0;  // by recoveries of ranges
  std::uint64_t losses_accepted = 0;   // ranges and keys
  std::uint64_t leaves_audited = 0;    // on disks, each time anew
  /// Empty if all is well; else what was violated, for people.
  std::string violation;
  std::string trace;  // of every message, a line each (trace.h)
  History history;
};

/// Fails with usage for an unknown profile.
Result<RunReport> run_simulation(const RunOptions& options);

/// The smallest run that has a violation as this one has; `options` has one.
Reduction shrink(const RunOptions& options);

}  // namespace grey::sim
