// What one replica holds of one range, summed up: leaves of up to 64 records that cover the range's
// tokens, kept up to date with every change. Sums of larger parts are made of them when they are
// asked for.
//
// The invariant, of every leaf that is counted, whatever was divided, doubted or read meanwhile:
//
//   its sum and number are those of the records in its span, all changes told so far included.
//
// cluster/store/leaf_keeper.h tells how it holds on disk, too.
//
// Pure and single-threaded.
#pragma once
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/register/record.h"
#include "cluster/repair/leaf_codec.h"
#include "cluster/repair/leaf_list.h"
#include "cluster/repair/recount.h"
#include "cluster/repair/span.h"

namespace grey::cluster {

/// What is known of a span of tokens.
struct SpanSum {
  Digest sum;
  std::uint64_t keys = 0;
  bool uncounted = false;   // a part of it is not counted, or belongs to a leaf that goes beyond it
  bool unreadable = false;  // a record in it cannot be read
  bool known() const noexcept { return !uncounted && !unreadable; }
};

class LeafTree {
 public:
  /// `stored`: the leaves that begin in the arc, in order. What they leave out is to be counted.
  explicit LeafTree(const Arc& arc, const std::vector<StoredLeaf>& stored = {});

  /// A copy of the sums as they are now. Nothing in it waits to be counted.
  LeafTree snapshot() const { return {leaves_, arc_}; }

  RangeToken range() const noexcept { return arc_.end; }
  /// The range's tokens: one span, or two.
  const std::vector<Span>& spans() const noexcept { return spans_; }
  bool contains(Token token) const noexcept { return arc_.contains(token); }

  /// The record `name` of a token of the range has changed; no digest: there was or is none.
  /// Returns the leaf's first token if its stored form has to follow. O(log leaves).
  std::optional<Token> replace(Token token, ByteView name, const Digest& before, const Digest& now);
  /// Nobody knows what the leaf's records are any more (one could not be read, or was replaced
  /// without being read): it will be counted. Returns as replace().
  std::optional<Token> doubt(Token token);

  /// Gives up all sums, and counts nothing until resume(): meanwhile nobody has to know what a
  /// change replaces. Returns the first tokens of the leaves that must go from the disk.
  std::vector<Token> suspend();
  void resume() noexcept { suspended_ = false; }
  bool is_suspended() const noexcept { return suspended_; }

  const Leaf& leaf_at(Token token) const noexcept { return leaves_[leaves_.find(token)]; }
  const LeafList& leaves() const noexcept { return leaves_; }
  /// The span of the leaf that `token` is in.
  Span leaf_span(Token token) const noexcept { return span_of(leaves_.find(token)); }
  /// The leaf as it is to be stored; none if it is not counted and so must not be on disk.
  std::optional<StoredLeaf> stored_form(Token first) const;
  /// Looks at every leaf in `span`.
  SpanSum sum_of(const Span& span) const;
  /// Of the whole range.
  SpanSum sum() const;

  // ---- counting -----------------------------------------------------------------------------
  // One leaf at a time: begin_count(), then a page for each span that is asked for.

  bool wants_count() const noexcept { return has_gaps() || turns() > 0; }
  /// Gaps are what a start, resume() or the count of a large leaf has left without sums. They are
  /// counted first: while there is one, no comparison of the range can end. They run out, because
  /// neither a write nor a failure makes one.
  bool has_gaps() const noexcept { return may_count() && !gaps_.empty(); }
  /// Other leaves that wait: to be divided, because they were doubted, or for another try.
  std::size_t turns() const noexcept { return may_count() ? turns_.size() : 0; }
  /// The records to read first, as soon as all changes so far are where they are read from. None if
  /// there is nothing to count. Every change from now on has to come to replace().
  /// `records_enough` is as for Recount; each count waits for a commit, and seeks in every table.
  std::optional<RecordSpan> begin_count(std::size_t records_enough = 4096);
  /// The records to read next; none: this count is over, and `changed` has been given the first
  /// tokens of all leaves that it made.
  std::optional<RecordSpan> take_page(const RecordPage& page, std::vector<Token>& changed);
  /// The records could not be read: the leaf will have another turn.
  void give_up_count();
  /// Leaves whose sum was found to be another than it should have been.
  std::uint64_t wrong_sums() const noexcept { return wrong_sums_; }

  std::size_t leaf_count() const noexcept { return leaves_.size(); }
  std::size_t memory_bytes() const noexcept;
  void check_invariants() const;

 private:
  LeafTree(LeafList leaves, const Arc& arc)
      : arc_(arc), leaves_(std::move(leaves)), spans_(spans_of(arc)) {}
  void cover(std::span<const StoredLeaf> stored);
  void adopt(const Span& span, std::span<const StoredLeaf> stored);
  Span span_of(const LeafList::Place& at) const noexcept;
  bool wants_count(const LeafList::Place& at) const noexcept;
  bool may_count() const noexcept { return !suspended_ && recount_ == nullptr; }
  void line_up(const LeafList::Place& at);
  void line_up_new(const LeafList::Place& at);
  Token take_turn();

  // What every change looks at is together: each line of memory may be a cache miss.
  const Arc arc_;
  LeafList leaves_;
  std::unique_ptr<Recount> recount_;  // the one under way
  bool suspended_ = false;
  std::deque<Token> turns_;  // first tokens of leaves that are to be counted
  std::vector<Token> gaps_;  // the same, before all of those
  const std::vector<Span> spans_;
  bool recount_spoiled_ = false;  // what it has read is worth nothing
  std::uint64_t wrong_sums_ = 0;
};

}  // namespace grey::cluster
