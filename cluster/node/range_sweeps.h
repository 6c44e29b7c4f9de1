// Compares the ranges of this shard with their other replicas, all the time: at once when a peer is
// back, every few hours otherwise. What differs is brought to all replicas key by key (Repairer),
// and then compared again, until no difference lasts (lasting_differences.h): only that says that
// two replicas are in sync. A comparison costs one small message if there is nothing to do.
//
// Of two replicas the first in ring order compares. What only the other one has a record of, it
// tells back (missed_keys.h). A node that knows of writes that were missed compares, whichever of
// the two it is; so does one with a key that it could not check (StoreNode::take_unchecked), and
// one whose peer stays away: only that peer knows who has missed what it sent.
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "cluster/node/range_comparison.h"
#include "cluster/repair/lasting_differences.h"
#include "cluster/repair/missed_keys.h"
#include "cluster/store/store_node.h"
#include "transport/executor.h"

namespace grey::cluster {

struct SweepOptions {
  Duration interval_max = std::chrono::hours(6);
  /// After a peer is back: what it was sent meanwhile has arrived by then.
  Duration settle_time = std::chrono::milliseconds(500);
  /// Who was away differs from all others alike. They look one after the other, so that the next
  /// one finds repaired what the first has found.
  Duration turn_time = std::chrono::milliseconds(700);
  /// How long repairs get before their range is compared again. Twice as long each time that this
  /// has not brought the two closer: keys that cannot be read, for one.
  Duration again_delay = std::chrono::milliseconds(500);
  Duration again_delay_max = std::chrono::minutes(1);
  /// After writes were missed: for so long none, or repair would add to the overload. But no longer
  /// than the second after the first one.
  Duration calm_time = std::chrono::seconds(5);
  Duration calm_wait_max = std::chrono::minutes(10);
  /// From a key that stays unchecked to the comparison of its range.
  Duration unchecked_delay = std::chrono::minutes(1);
  /// Between comparisons while more of them come: all replicas of a busy range count it for each.
  Duration unchecked_interval = std::chrono::minutes(4);
  /// From the loss of a peer until its ranges are compared without it. Longer than a restart takes:
  /// the others would count their busy ranges while each write needs both.
  Duration away_time = std::chrono::minutes(5);
  /// From the first of those ranges to the last. All at once would leave none of them busy.
  Duration away_spread = std::chrono::minutes(5);
  std::size_t at_once_max = 4;
};

struct SweepCounters {
  std::uint64_t ranges_compared = 0;
  std::uint64_t ranges_different = 0;
  std::uint64_t leaves_different = 0;
  std::uint64_t keys_different = 0;
  std::uint64_t bytes = 0;  // of messages, both ways
};

/// How this replica of a range stands with another one.
struct RangeSync {
  RangeToken range = 0;
  NodeId peer = 0;
  /// None: the last look found more than writes under way, or nobody has looked since the peer came
  /// up, or since the loss of another replica that is still away.
  std::optional<MonotonicTime> in_sync_since{};
  std::uint64_t leaves_different = 0;  // when last compared, unless in sync
  std::uint64_t keys_different = 0;
};

class RangeSweeps {
 public:
  /// For people: when all ranges that are compared with a peer are in sync again.
  using Say = std::function<void(const std::string&)>;

  /// All outlive the sweeps, but for `peers`: see shut_down().
  RangeSweeps(StoreNode& store, PeerCalls& peers, RangeComparer& comparer,
              transport::Executor& executor, Random random, Say say,
              const SweepOptions& options = {});
  ~RangeSweeps() { shut_down(); }
  RangeSweeps(const RangeSweeps&) = delete;
  RangeSweeps& operator=(const RangeSweeps&) = delete;

  /// The peer can be reached (again): its ranges are next, first those that were written lately.
  void on_peer_up(NodeId peer);
  /// Nobody knows from here on what it holds. If it is away after `away_time`, its ranges count as
  /// unchecked. That time begins anew only if it has been up for as long in between: a node in a
  /// crash loop may never last until it is compared with.
  void on_peer_down(NodeId peer);
  /// Every now and then, of a peer that is up: whether it or this node may have missed a write
  /// since the last call, which no hint remembers.
  void on_peer_watched(NodeId peer, bool writes_were_missed);
  /// Every now and then: StoreNode::take_unchecked(). Pairs stay in sync until their comparison,
  /// since hardly any such key differs.
  void on_unchecked(const std::set<RangeToken>& ranges);
  /// Drops what is under way; the links to the peers may go after this.
  void shut_down();

  /// Every range and peer that this shard compares.
  std::vector<RangeSync> ranges() const;
  /// Of these, those that are in sync.
  std::size_t in_sync() const noexcept;
  std::size_t pairs() const noexcept { return own_pairs_; }
  const SweepCounters& counters() const noexcept { return counters_; }

 private:
  /// A range and one of its other replicas.
  struct Pair {
    RangeSync state;
    int turn = 0;  // among the pairs of the range
    MonotonicTime due{};
    MonotonicTime began{};     // the last comparison
    MonotonicTime alike_at{};  // when the last one began that found them in sync
    bool is_own = true;        // else it is the peer's to compare and to tell of, as a rule
    bool under_way = false;
    bool is_outdated = false;  // what is under way began before writes may have been missed
    Duration again_delay{};    // the last one; zero: nothing differed
    std::optional<MonotonicTime> uncounted_since = {};  // every look has found one side counting
    LastingDifferences differences = {};
  };
  /// What differed, while it is handed over for repair.
  struct Sweep {
    std::size_t pair;
    ComparedRange found;
    std::vector<MissedRequest> missed;
    Duration wait;  // from its end until the next comparison
    std::size_t handed_over = 0;
    std::size_t told = 0;  // of `missed`
  };
  /// Since a peer is up.
  struct Catching {
    MonotonicTime since{};
    std::size_t open = 0;  // pairs that are not in sync yet
    std::uint64_t keys = 0;
  };

  struct Missed {
    MonotonicTime first, last;
  };
  /// Of a peer that was lost, until its ranges are compared without it.
  struct Awaited {
    MonotonicTime until;
    std::optional<MonotonicTime> back_since{};
  };
  /// Of a range that has unchecked keys, or had until lately.
  struct Unchecked {
    MonotonicTime due;
    bool has_keys = false;  // since the last comparison for that reason
  };

  /// In sync when last compared, but a replica that has gone since may have written to one of them.
  bool is_in_doubt(const Pair& pair) const noexcept;
  void compare_all_with(NodeId peer, bool only_own);
  void note_unchecked(RangeToken range, MonotonicTime due);
  void note_ranges_of_those_away();
  /// False if a comparison of it is under way, which may have begun too early.
  bool compare_range(RangeToken range);
  void forget_sync_with(NodeId peer);
  static void forget_what_was_seen(Pair& pair);
  void arm();
  void run_due();
  void begin(std::size_t pair);
  void set_due(std::size_t pair, MonotonicTime at);
  void on_compared(std::size_t pair, Result<ComparedRange> found);
  void note(Pair& pair, const ComparedRange& found, bool is_in_sync);
  Duration wait_after(Pair& pair, const ComparedRange& found, bool is_in_sync);
  void note_in_sync(Pair& pair);
  void hand_over(const std::shared_ptr<Sweep>& sweep);
  void tell_missed(const std::shared_ptr<Sweep>& sweep);
  void finish(std::size_t pair, Duration wait);

  StoreNode& store_;
  PeerCalls& peers_;
  RangeComparer& comparer_;
  transport::Executor& executor_;
  Random random_;
  const Say say_;
  const SweepOptions options_;
  std::vector<Pair> pairs_;                                // by range
  std::set<std::pair<MonotonicTime, std::size_t>> order_;  // of those not under way, by due time
  std::map<NodeId, Catching> catching_up_;
  std::map<NodeId, Missed> missed_;  // not compared since
  std::map<NodeId, Awaited> awaited_;
  std::map<NodeId, MonotonicTime> away_since_;
  std::map<RangeToken, Unchecked> unchecked_;
  std::size_t own_pairs_ = 0;
  std::size_t running_ = 0;
  transport::TimerId timer_ = 0;
  SweepCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
