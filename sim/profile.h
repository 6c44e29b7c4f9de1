// What one simulated run looks like: sizes, the network's and the disks' manners, how often faults
// strike. A profile is drawn from the seed within the bounds of its kind, so that thousands of
// seeds cover thousands of different clusters.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/random.h"

namespace grey::sim {

/// How messages between hosts fare. Probabilities are per message.
struct MessageManners {
  Duration latency_min{};
  Duration latency_max{};
  double slow_chance = 0;  // such a message takes up to latency_slow_max
  Duration latency_slow_max{};
  double loss_chance = 0;
  double duplicate_chance = 0;
};

struct Profile {
  std::string kind;
  std::size_t nodes = 3;
  std::uint32_t virtual_nodes = 8;  // every range behaves alike; few make home changes frequent
  std::size_t clients = 5;
  std::size_t keys = 3;
  std::size_t operations = 300;  // in all
  bool written_once = false;     // every put goes to a key of its own; `keys` is ignored

  MessageManners messages;
  Duration sync_min{};
  Duration sync_max{};
  double sync_stall_chance = 0;

  /// Chances of each operation kind; the rest are gets.
  double put_share = 0.3;
  double remove_share = 0.1;
  double cas_share = 0.3;
  /// How often a client goes to the first replica instead of any node.
  double home_affinity = 0.5;
  /// How often a client settles an unknown outcome by RESOLVE at another node.
  double resolve_chance = 0.7;
  /// How often the next CAS ignores what a get has seen. A fifth as often it expects what a write
  /// of unknown outcome would have left.
  double guess_chance = 0;
  Duration think_max{};
  Duration operation_timeout{};
  Duration step_timeout = std::chrono::milliseconds(200);  // the coordinators'
  bool use_home = true;
  /// Coordinators ask a majority first; false: everybody at once, and so they see more.
  bool is_patient = true;
  /// Coordinators have room for one value at a time, as if all were large, and for one cold key.
  bool is_cramped = false;
  /// Replicas refuse when a few requests wait for their disks, those of their own node included.
  bool is_swamped = false;
  /// A home has room for the marks of three keys at most, or for none.
  bool is_forgetful = false;

  /// Time between two faults; zero: none.
  Duration fault_interval_max{};
  double crash_weight = 1;
  double sync_crash_weight = 1;  // a crash exactly at a sync point
  double pause_weight = 1;
  double partition_weight = 1;
  double one_way_weight = 1;
  double crash_loop_weight = 0;  // a node that dies again and again, soon after it has begun
  Duration fault_duration_max{};
  /// Of crashes, those after which the node's disk is an empty one, an older state of it, or has a
  /// flipped bit somewhere.
  double disk_fault_share = 0;
  /// Time between two bits that flip on the first node's disk, also while it runs; zero: none. No
  /// other disk may be damaged then.
  Duration rot_interval_max{};
  /// Time between two records, of any node, that cannot be read for a while; zero: none.
  Duration passing_damage_interval_max{};
  /// Of crashes, those after which the node is told that its disk is old, though it is not. Any
  /// number of nodes may be, also while one has lost its disk; no record rots then.
  double mistrust_share = 0;
  /// Halfway through the run several nodes lose what they have (stranding.h).
  bool is_stranded = false;
  /// An operator accepts what is held up, at any node and any time.
  bool has_operator() const { return mistrust_share > 0 || is_stranded; }
  std::size_t cache_bytes_max = 64u << 20;
  bool is_evicting = false;   // the cache keeps states without their values, however small
  bool is_soon_busy = false;  // one write makes a range so (cluster/store/busy_ranges.h)
  /// Until leaves go back to the disk; zero: as in the product, which is longer than most runs.
  Duration leaf_rest_period{};
  /// Of each read and each commit: an error, a bit that is another one this time, a full device. Of
  /// each sync: it fails, and the node must end itself.
  double disk_error_chance = 0;

  /// Of written values, those with a time to live: some live for moments, some for up to two hours,
  /// so that one node's clock has ended them and another's has not.
  double ttl_share = 0;
  double async_share = 0;   // of writes
  double level_share = 0;   // of operations: of level all, or (gets) stale reads
  double exists_share = 0;  // of gets
  /// Time between two repairs of a key that nobody has asked for; zero: none.
  Duration repair_interval_max{};
  /// When nodes purge a range of its tombstones; zero: never.
  Duration tombstone_age{};
  /// Each node's wall clock is off by up to this, and jumps to another error now and then.
  Duration clock_skew_max{};
  Duration clock_jump_interval_max{};
  double clock_drift_max = 0;  // faster or slower than time, as a share of it
  /// Draws the eight figures above.
  void draw_options(Random& random);

  /// "calm": no faults; "hostile": everything; "contention": one key, many writers, impatient ones;
  /// "expiry": nearly every value has a time to live; "repair": one key, repaired all the time;
  /// "purge": one or two keys, removed, purged and written again all the time; "memory": nodes lose
  /// what is on their disks, again and again; "home": homes that lose their
  /// promises; "wide": five to nine nodes and every kind of fault; "busy": replicas accept without
  /// reading; "cramped": operations wait for room; "swamped": replicas refuse; "forgetful": homes
  /// drop their marks; "evicting": replicas keep states without values; "leaves": those go to the
  /// disk and off it all the time, and may have many keys; "rotting": one node's records are
  /// damaged while it uses and mends them; "twofold": records cannot be read for a while, at any
  /// node, while another has lost its disk; "mistrusted": several replicas give up their votes, and
  /// have lost nothing; "stranded": they have. Empty for an unknown kind.
  static std::optional<Profile> draw(std::string_view kind, Random& random);
};

}  // namespace grey::sim
