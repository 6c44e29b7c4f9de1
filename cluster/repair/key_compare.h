// Finds the keys in which two replicas differ, within spans that differ (TreeComparison): both list
// what they have, 16 bytes a key, and the asking side merges. It lists its own keys first and asks
// for exactly as much, so that no list is long, whatever the two sides hold.
//
// Pure and single-threaded.
#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "cluster/repair/span.h"
#include "cluster/repair/tree_messages.h"

namespace grey::cluster {

/// The other side's part: what it says of a page of its records.
KeyList key_list_of(const RecordPage& page);

/// A key that only one side has, or that has different records. One that cannot be read on a side
/// counts as not there.
struct KeyDifference {
  std::uint64_t key = 0;                           // key_word() of its name
  Span tokens;                                     // where it is
  std::optional<RecordPlace> own;                  // its name, if this side has it
  bool theirs = false;                             // the other side has it
  std::uint64_t own_record = 0, their_record = 0;  // sum_word() of each, where there is one
};

class KeyComparison {
 public:
  KeyComparison(const std::vector<Span>& spans, std::uint64_t epoch, RangeToken range);

  /// One round: list own records of wanted(), ask() with that, take() the answer. Over when there
  /// is nothing wanted.
  std::vector<RecordSpan> wanted() const;
  /// `own`: pages of the first spans wanted, at least one; repair_limit::keys records in all.
  KeysRequest ask(std::vector<RecordPage> own);
  /// Fails with bad_envelope if `reply` cannot be the answer; the round may be repeated.
  Status take(const KeysReply& reply);

  /// In no particular order.
  const std::vector<KeyDifference>& differences() const noexcept { return differences_; }

 private:
  struct Asked {
    RecordSpan span;
    std::vector<ListedRecord> own;
  };
  void compare(const Asked& asked, const KeyList& theirs);

  const std::uint64_t epoch_;
  const RangeToken range_;
  std::deque<RecordSpan> spans_;  // not compared yet
  std::vector<Asked> asked_;
  std::vector<KeyDifference> differences_;
};

}  // namespace grey::cluster
