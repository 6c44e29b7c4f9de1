// The leaves of all ranges that a replica holds (cluster/repair), kept on disk beside the records.
// What is on disk is right after any crash, or missing: the batch with the first change of a leaf's
// records takes the leaf off the disk, and the leaf goes back there once they have been left alone
// for a while. So most changes cost nothing but an addition in memory (a leaf in each batch took a
// fifth of all puts), and after a crash only what was written lately is counted again, from the
// records, in the background.
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <boost/container/flat_set.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "base/task.h"
#include "cluster/register/messages.h"
#include "cluster/register/range_map.h"
#include "cluster/register/record.h"
#include "cluster/repair/leaf_tree.h"
#include "storage/engine.h"
#include "transport/executor.h"

namespace grey::cluster {

struct LeafCounters {
  std::uint64_t pages = 0;         // of records, read to count them
  std::uint64_t pages_failed = 0;  // and tried again
};

class LeafKeeper {
 public:
  /// What the keeper of the batches does for it.
  struct Batches {
    /// Runs a task once all changes made so far are durable; perhaps from inside the call.
    std::move_only_function<void(Task)> when_settled;
    /// Ends the open batch soon, and asks for write_to() before.
    std::move_only_function<void()> end_soon;
  };

  /// `ranges`: the arcs of all ranges that are held. Changes of others are not followed.
  /// A leaf goes back to the disk after one to two of `rest_period` without a change.
  LeafKeeper(std::vector<Arc> ranges, Duration rest_period, Batches batches,
             transport::Executor& executor, storage::Engine& engine);

  /// Reads the leaves back. Fails as the engine's reads do, not for damaged leaves.
  void open(std::move_only_function<void(Status)> done);

  /// Has the processor fetch what change() needs for the records that these requests bring,
  /// fetched_together_max at most.
  void fetch(std::span<const ReplicaRequest> requests) const;
  /// A record goes from `before` to `now` in the batch that is open.
  void change(RangeToken range, const KeyName& key, const Digest& before, const Digest& now);
  /// A record will change outside of all batches. True if the open batch has to be durable first:
  /// it takes the leaf off the disk.
  bool begin_large(RangeToken range, const KeyName& key, const Digest& before);
  void end_large(const KeyName& key, const Digest& now);
  /// The range's leaves with any of these tokens may be wrong: they will be counted.
  void doubt(RangeToken range, const Span& tokens);
  void doubt(RangeToken range, Token token) { doubt(range, Span{token, token}); }
  /// The leaves of a range that is held go from the disk with the open batch; until resume() it has
  /// no sums, and any `before` will do.
  void suspend(RangeToken range);
  void resume(RangeToken range);
  /// Runs `task`, later, when the count of a range that it resumes would begin at once. It takes
  /// the place of one that still waits.
  void when_gaps_are_counted(Task task);

  /// Before an orderly end: all leaves go back to the disk with the next batch, so that the next
  /// start has none to count but suspended ones. Does nothing if they are there.
  void put_back_all();

  /// Adds what becomes of leaves on disk.
  void write_to(storage::WriteBatch& batch);

  /// Null if the range is not held.
  const LeafTree* tree_of(RangeToken range) const noexcept;
  /// Ranges with changes in the last few minutes.
  std::set<RangeToken> ranges_changed_lately() const;
  const LeafCounters& counters() const noexcept { return counters_; }
  void check_invariants() const;

 private:
  struct Touched {
    Token first;  // of a leaf
    const LeafTree* tree;
  };
  /// A leaf that changes, and is on no disk meanwhile.
  struct Restless {
    const LeafTree* tree;
    std::uint64_t period;  // of its last change
  };
  struct LargeWrite {
    RangeToken range;
    Token token;
    Digest before;
  };
  using Trees = RangeMap<LeafTree>;

  LeafTree* find(RangeToken range) noexcept;
  void touch(const LeafTree& tree, std::optional<Token> first);
  void put_back(Token first, storage::WriteBatch& batch);
  void rest_later();
  void put_back_rested(std::uint64_t periods);
  bool has_large_write(const LeafTree& tree, const Span& span) const noexcept;
  void count_soon(const LeafTree& tree);
  void post_count();
  std::optional<RangeToken> first_with_gaps();
  std::optional<RangeToken> next_to_count();
  void count_next();
  void read_page(const RecordSpan& span);

  const std::vector<Arc> ranges_;
  const Duration rest_period_;
  Batches batches_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  Trees trees_;
  std::vector<Touched> touched_;  // not written since
  boost::unordered_flat_map<Token, Restless> restless_;
  std::vector<Token> rested_;  // to be put back with the next batch
  std::uint64_t period_ = 0;
  bool rest_timer_set_ = false;
  std::map<Bytes, LargeWrite> large_writes_;  // under way, by packed name
  /// All ranges that want a count, and some that did. A look at each of hundreds of trees, for
  /// every leaf that is divided, held the loop up for a quarter of a millisecond.
  boost::container::flat_set<RangeToken> wanting_;
  LeafTree* counting_ = nullptr;  // one at a time
  RangeToken visited_ = 0;        // the range whose leaves have their turns
  std::size_t turns_left_ = 0;    // of that visit
  bool count_posted_ = false;
  Task on_gaps_counted_;
  LeafCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
