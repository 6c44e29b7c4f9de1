// The tombstones of a replica (rule 13 of docs/register.md): which of its ranges have some that
// wait for a purge, and the end of those that a purge has made superfluous. A tombstone has an
// entry of its own in the engine beside the record, so that it is found without reading what lives
// around it. The entry may outlive its tombstone; then it is removed when it is met.
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/task.h"
#include "cluster/register/messages.h"
#include "cluster/ring/ring.h"
#include "storage/engine.h"
#include "transport/executor.h"

namespace grey::cluster {

struct TombstoneCounters {
  std::uint64_t dropped = 0;
  std::uint64_t left = 0;  // looked at, and to be purged another time
};

class TombstoneKeeper {
 public:
  using Answered = std::move_only_function<void(const ReplicaReply&)>;
  /// Has the replica carry out DropRequest for a key, and answer.
  using Drop = std::move_only_function<void(RangeToken, const KeyName&, Answered)>;
  /// Runs a task once all changes made so far are durable; perhaps from inside the call.
  using WhenSettled = std::move_only_function<void(Task)>;

  /// `ranges`: the arcs of all ranges that are held.
  TombstoneKeeper(const std::vector<Arc>& ranges, Drop drop, WhenSettled when_settled,
                  transport::Executor& executor, storage::Engine& engine);

  /// The range has a tombstone above its floor.
  void note(RangeToken range);
  /// Drops what may go, of all tombstones that the range has: soon, and a few at a time.
  void clear_soon(RangeToken range);
  /// The same for all ranges: after a start nobody knows what there is.
  void clear_all_soon();

  /// Ranges with tombstones that wait for a purge, and since when at least one has.
  const std::map<RangeToken, MonotonicTime>& waiting() const noexcept { return waiting_; }
  /// The highest round that kept one of the range's tombstones from being dropped; 0 if none did.
  std::uint64_t round_in_the_way(RangeToken range) const noexcept;
  const TombstoneCounters& counters() const noexcept { return counters_; }

 private:
  struct Pass {
    RangeToken range = 0;
    std::vector<std::pair<Bytes, Bytes>> ahead;  // engine keys, the last first
    std::size_t unanswered = 0;
    MonotonicTime page_began{};
  };

  void next_pass();
  void next_page();
  void on_page(const storage::ScanPage& page);
  void on_answer(const ReplicaReply& reply);
  void end_page();

  std::map<RangeToken, Arc> ranges_;
  Drop drop_;
  WhenSettled when_settled_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  std::map<RangeToken, MonotonicTime> waiting_;
  std::map<RangeToken, std::uint64_t> rounds_in_the_way_;
  std::set<RangeToken> to_clear_;
  std::unique_ptr<Pass> pass_;  // the one under way
  TombstoneCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
