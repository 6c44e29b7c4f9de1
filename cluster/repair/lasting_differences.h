// Tells what a replica has missed from what is only on its way there (ADR 0049). Two replicas are
// never read at the same instant, so under steady writes each comparison finds something.
//
// The invariant: the two are called in sync only if, since forget(), each key
//   - has been seen alike on both, or
//   - has been seen to change on both. Then it was written meanwhile, and a replica that misses
//     such a write gets a hint or another comparison (ADR 0020).
//
// Pure and single-threaded.
#pragma once
#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/repair/compared_range.h"

namespace grey::cluster {

/// Of one range and one other replica.
class LastingDifferences {
 public:
  /// More keys than these are not taken for writes under way, nor remembered; the same for leaves.
  /// That bounds its memory to about 10 KiB.
  static constexpr std::size_t remembered_max = 256;

  struct Verdict {
    bool is_in_sync = false;
    /// Leaves that have differed twice although none of their keys did: a sum may be wrong.
    std::vector<Span> doubtful = {};
  };
  /// Takes the next comparison, which has begun after the last one's end and after forget().
  Verdict judge(const ComparedRange& found);
  /// Writes may have been missed since the last comparison, without a hint.
  void forget() noexcept { last_ = {}; }

 private:
  struct Seen {
    std::vector<Span> explained, unexplained;  // leaves that differed; by a key that did
    std::vector<std::uint64_t> own, theirs;    // states of the keys that differed, sorted
    bool is_whole = false;                     // all other keys were alike
  };
  static Seen seen_in(const ComparedRange& found);

  Seen last_;
};

}  // namespace grey::cluster
