// Which ranges get so many writes of keys that are not in memory that it is cheaper to scan them
// than to read each key before it is written (ADR 0033). The read tells two things. That the key
// has promised nothing higher: a survey tells that for all keys at once. And what to take out of
// the sums for repair: those of a busy range are given up, and counted when it is busy no more.
//
// A range is busy only after a survey that has read all of it, with no interrupt() since that
// began. A pause for a comparison leaves the survey valid: to read a key is always right.
//
//   calm --survey--> paused --nobody has wanted its sums for a while--> busy
//                      ^------------they are wanted, and it is its turn---'
//   Both become calm when the writes have fallen to half, and by interrupt().
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "cluster/register/range_map.h"
#include "cluster/store/leaf_keeper.h"
#include "cluster/store/range_survey.h"

namespace grey::cluster {

struct BusyRangeOptions {
  /// A range becomes busy with one such write for every 16 of its keys in this time, and stays so
  /// with half as many. So what has to be counted follows what was written lately, not the data.
  Duration period = std::chrono::minutes(2);
  std::uint64_t writes_min = 32;  // however few keys it has
  /// Longer than it takes a comparison to come back for the sums.
  Duration pause = std::chrono::seconds(30);
};

class BusyRanges {
 public:
  /// Gets the ballots that a range has stored, before it becomes busy.
  using Surveyed = std::move_only_function<void(RangeToken, const BallotCeiling&)>;

  /// `ranges`: the arcs of all that are held; others are never busy. The references outlive it.
  BusyRanges(const std::vector<Arc>& ranges, const BusyRangeOptions& options, Surveyed surveyed,
             LeafKeeper& leaves, transport::Executor& executor, storage::Engine& engine);

  /// A write that would need no read if the range were busy. Returns whether it is.
  bool note_cold_write(RangeToken range, const Ballot& range_promise);
  /// Has the processor fetch what that looks at.
  [[gnu::always_inline]] void fetch(RangeToken range) const noexcept { ranges_.fetch(range); }
  /// The range may have become heavier (scan_weight_of).
  void note_growth(RangeToken range, std::uint64_t weight);
  /// It gets its sums, and keeps them for a while. Ranges are counted one after the other, and each
  /// stays busy until its turn: else all writes would read for as long as all counts take.
  void want_sums(RangeToken range);
  /// What is stored is in doubt: it is not busy from here on, for a while.
  void interrupt(RangeToken range);

  bool is_busy(RangeToken range) const noexcept;
  std::size_t count() const noexcept;
  void check_invariants() const;

 private:
  enum class State : std::uint8_t { calm, busy, paused };
  struct Range {
    State state = State::calm;
    std::uint64_t writes = 0;  // in this period
    std::uint64_t weight = 0;  // as last known; perhaps of a part only
    std::uint64_t growth = 0;  // since, at most
    MonotonicTime not_before{};
    std::shared_ptr<RangeSurvey> survey;  // waiting or under way
    Arc arc{};
  };
  struct Turn {
    Range* range;
    std::shared_ptr<RangeSurvey> survey;  // void if it is the range's no more
    std::uint64_t weight_max;             // beyond it the writes do not pay for it
  };

  bool wants_survey(Range& range) const;
  std::uint64_t writes_needed(const Range& range) const noexcept;
  void read_next_page();
  void on_page(bool was_read);
  void await_turn_to_count();
  void pause_next();
  void end_pause(Range& range);
  void calm(Range& range);
  void end_period_later();

  const BusyRangeOptions options_;
  Surveyed surveyed_;
  LeafKeeper& leaves_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  RangeMap<Range> ranges_;
  std::deque<Turn> turns_;       // the first one is being read
  std::set<RangeToken> wanted_;  // busy ones that wait for their count
  RangeToken next_wanted_ = 0;   // the search for the next of them begins here
  bool timer_set_ = false;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
