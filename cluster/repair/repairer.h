// All repairs of a node's shard: takes hints of keys that a replica has missed, and brings each to
// its replicas once they can be reached (key_repair.h). Pure: messages, answers and times go
// through its environment, as with the coordinator.
//
// Bounded: so many keys at once (repair_window.h) and each of them once, so many hints for each
// node. What is dropped is counted, and found by the comparison of whole ranges.
//
// Not thread-safe. Environment methods must not call back into it.
#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/clock.h"
#include "cluster/register/coordinator.h"
#include "cluster/repair/key_repair.h"
#include "cluster/repair/lagging_keys.h"
#include "cluster/repair/repair_window.h"

namespace grey::cluster {

class RepairEnvironment {
 public:
  virtual ~RepairEnvironment() = default;
  virtual Placement placement_of(const KeyName& key) const = 0;
  /// As for a coordinator; the id has `for_repair` set.
  virtual void send(NodeId to, const RequestId& id, const ReplicaRequest& request) = 0;
  /// Runs a GET of the key, so that whatever is pending is finished; on_settled() tells the end.
  virtual void settle(std::uint64_t repair, const KeyName& key) = 0;
  virtual bool reachable(NodeId node) const = 0;
  /// As for a coordinator.
  virtual bool has_progressed(NodeId, MonotonicTime) const { return false; }
};

struct RepairOptions {
  std::uint64_t epoch = 1;
  NodeId self = 0;
  std::size_t hint_bytes_max = 1u << 20;  // for each node; 0: the comparison of ranges finds them
  /// Of records that are sent: the rest of the time belongs to clients.
  std::uint64_t bytes_per_s_max = 64u << 20;
  /// How long a hint waits at least: most of what looks missed is only on its way.
  Duration hint_delay = std::chrono::milliseconds(200);
  /// For a replica's answer, and again as long as that replica makes progress.
  Duration step_timeout = std::chrono::seconds(2);
  [[no_unique_address]] PlantedBugs bugs;
};

struct RepairCounters {
  std::uint64_t hints = 0;
  std::uint64_t hints_dropped = 0;  // no room
  std::uint64_t keys_checked = 0;
  std::uint64_t keys_healed = 0;
  std::uint64_t records_taught = 0;
  std::uint64_t bytes_taught = 0;   // of their values
  std::uint64_t keys_given_up = 0;  // contended, or a replica could not say what it has
};

class Repairer {
 public:
  Repairer(const RepairOptions& options, RepairEnvironment& environment)
      : options_(options), environment_(environment) {}

  /// `node` may have missed the newest record of the key; this node itself: nobody knows who.
  /// False if there is no room to remember it.
  bool note_lagging(const KeyName& key, NodeId node, MonotonicTime now);
  /// A key that most likely no replica lacks. It stays unchecked if it would be in the way of those
  /// that one does.
  void check(const KeyName& key, MonotonicTime now);
  /// A key of that range may be missed, and is not going to be checked.
  void leave_unchecked(RangeToken range) { unchecked_.insert(range); }
  void on_reply(NodeId from, const RequestId& id, const ReplicaReply& reply, MonotonicTime now);
  void on_no_reply(NodeId from, const RequestId& id, MonotonicTime now);
  void on_settled(std::uint64_t repair, bool ok, MonotonicTime now);
  void tick(MonotonicTime now);
  MonotonicTime next_deadline() const noexcept { return next_; }

  /// The ranges of the keys that were given up or left unchecked since the last call: only a
  /// comparison can say that their replicas are alike.
  std::set<RangeToken> take_unchecked() { return std::exchange(unchecked_, {}); }

  std::size_t hints_waiting() const noexcept;
  /// So many keys could begin and have not that whoever finds more should keep them for now. Those
  /// that wait for a node that is away do not count.
  bool has_backlog() const;
  std::uint64_t hints_dropped_for(NodeId node) const noexcept;
  const RepairCounters& counters() const noexcept { return counters_; }
  void check_invariants() const;

 private:
  struct Running {
    KeyName key;
    Placement placement;
    NodeId for_node;  // who was said to lag
    int tries;        // before this one
    KeyRepair repair;
    std::uint32_t step = 0;
    MonotonicTime due{};
    std::set<NodeId> hinted_meanwhile = {};
    std::size_t asked_for_value = RepairStep::nobody;  // by this step
    bool has_place = false;                            // in the window
    bool has_had_large_value = false;                  // which `repair` may still hold
  };
  struct Hints {
    LaggingKeys keys;
    MonotonicTime not_before{};
    std::uint64_t dropped = 0;
  };

  void on_late(std::uint64_t id, MonotonicTime now);
  void start_some(MonotonicTime now);
  Hints& hints_for(NodeId node);
  /// As note_lagging(), but that it is not counted as a miss.
  bool add(Hints& hints, const KeyName& key, MonotonicTime now);
  /// False if it was dropped.
  bool remember(Hints& hints, const KeyName& key, int tries);
  void try_again(const Running& failed, MonotonicTime now);
  void give_up(const Running& failed);
  void begin(const LaggingKey& lagging, NodeId for_node, MonotonicTime now);
  void execute(std::uint64_t id, Running& running, const RepairStep& step, MonotonicTime now);
  /// False if it has to wait for one.
  bool take_place(Running& running);
  void leave_place(Running& running, MonotonicTime now);
  /// The replica's index, if the message belongs to the step that is under way.
  std::optional<std::size_t> index_of(NodeId from, const RequestId& id) const;
  void finish(std::uint64_t id, RepairOutcome outcome, MonotonicTime now);
  void spend(std::uint64_t bytes, MonotonicTime now);
  void wake_at(MonotonicTime at) noexcept { next_ = std::min(next_, at); }

  RepairOptions options_;
  RepairEnvironment& environment_;
  std::map<NodeId, Hints> hints_;
  std::map<std::uint64_t, Running> running_;
  std::set<RangeToken> unchecked_;
  RepairWindow window_;
  std::deque<std::pair<std::uint64_t, RepairStep>> without_place_;  // they go before new keys
  std::uint64_t next_id_ = 1;
  MonotonicTime next_ = never;
  MonotonicTime spent_until_{};  // what was sent takes until then at bytes_per_s_max
  RepairCounters counters_;
};

}  // namespace grey::cluster
