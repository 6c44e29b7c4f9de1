// What strikes a simulated cluster: crashes (at random moments and exactly at sync points), pauses
// and partitions, drawn from the run's seed.
#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "base/random.h"
#include "sim/profile.h"
#include "sim/simulated_node.h"
#include "transport/sim/world.h"

namespace grey::sim {

struct NemesisCounters {
  std::uint64_t crashes = 0;
  std::uint64_t sync_point_crashes = 0;
  std::uint64_t pauses = 0;
  std::uint64_t partitions = 0;
  std::uint64_t one_way_partitions = 0;
  std::uint64_t clock_jumps = 0;
  std::uint64_t crash_loops = 0;
  std::uint64_t disks_lost = 0;
  std::uint64_t disks_rolled_back = 0;
  std::uint64_t records_rotten = 0;
  std::uint64_t writes_misdirected = 0;
};

class Nemesis {
 public:
  Nemesis(transport::sim::World& world, std::vector<std::unique_ptr<SimulatedNode>>& nodes,
          const Profile& profile, Random random)
      : world_(world), nodes_(nodes), profile_(profile), random_(random) {}

  void start();
  /// No more faults; everything that is broken is mended at once, but for passing damage.
  void stop_and_heal();
  const NemesisCounters& counters() const noexcept { return counters_; }

 private:
  void strike();
  void schedule_next();
  void schedule_clock_jump();
  void schedule_rot();
  void schedule_passing_damage();
  /// It goes on when the faults have ended.
  void schedule_operator();
  void restart_later(SimulatedNode& node);
  /// So many more times it dies soon after its start.
  void crash_again_and_again(SimulatedNode& node, std::uint64_t times);
  /// Of a node that is down. A majority of every range's replicas keeps its memory: with three
  /// nodes, all others.
  void damage_disk(SimulatedNode& node);
  Duration some_time() { return random_.between(Duration(1), profile_.fault_duration_max); }

  transport::sim::World& world_;
  std::vector<std::unique_ptr<SimulatedNode>>& nodes_;
  const Profile& profile_;
  Random random_;
  bool active_ = false;
  NemesisCounters counters_;
};

}  // namespace grey::sim
