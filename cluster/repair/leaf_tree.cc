#include "cluster/repair/leaf_tree.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace grey::cluster {

LeafTree::LeafTree(const Arc& arc, const std::vector<StoredLeaf>& stored)
    : arc_(arc), spans_(spans_of(arc)) {
  cover(stored);
}

void LeafTree::cover(std::span<const StoredLeaf> stored) {
  for (const Span& span : spans_) adopt(span, stored);
  for (LeafList::Place at; !leaves_.is_end(at); at = leaves_.next(at)) line_up_new(at);
}

// Leaves of another cut of the ring, or left over from one, do not fit and are passed over.
void LeafTree::adopt(const Span& span, std::span<const StoredLeaf> stored) {
  const auto begins = [](const StoredLeaf& leaf, Token token) { return leaf.span.first < token; };
  const auto from = std::lower_bound(stored.begin(), stored.end(), span.first, begins);
  const auto to =
      std::upper_bound(from, stored.end(), span.last,
                       [](Token token, const StoredLeaf& leaf) { return token < leaf.span.first; });
  Leaf leaf;
  leaf.first = span.first;
  if (from != to && from->span == span) {
    leaf.state = LeafState::counted;
    leaf.keys = from->keys;
    leaf.sum = from->sum;
  } else if (std::any_of(from, to, [&](const StoredLeaf& s) { return span.contains(s.span); })) {
    adopt(span.lower(), {from, to});
    adopt(span.upper(), {from, to});
    return;
  }
  leaves_.append(leaf);
}

Span LeafTree::span_of(const LeafList::Place& at) const noexcept {
  const Token first = leaves_[at].first;
  const Span& whole = spans_.front().contains(first) ? spans_.front() : spans_.back();
  const LeafList::Place next = leaves_.next(at);
  if (leaves_.is_end(next) || leaves_[next].first > whole.last) return {first, whole.last};
  return {first, leaves_[next].first - 1};
}

// ---- changes ----------------------------------------------------------------------------------

std::optional<Token> LeafTree::replace(Token token, ByteView name, const Digest& before,
                                       const Digest& now) {
  GREY_CHECK(contains(token));
  if (recount_ && recount_->span().contains(token)) recount_->change(token, name, before, now);
  const LeafList::Place at = leaves_.find(token);
  Leaf& leaf = leaves_[at];
  if (leaf.state == LeafState::uncounted) return std::nullopt;
  if (leaf.state == LeafState::unreadable) {
    leaf.state = LeafState::uncounted;  // it may be mended now
    line_up(at);
    return std::nullopt;
  }
  leaf.sum += now;
  leaf.sum -= before;
  if (now) ++leaf.keys;
  if (before) --leaf.keys;
  if (leaf.keys > leaf_keys_max) line_up(at);
  return leaf.first;
}

std::optional<Token> LeafTree::doubt(Token token) {
  GREY_CHECK(contains(token));
  if (recount_ && recount_->span().contains(token)) recount_spoiled_ = true;
  const LeafList::Place at = leaves_.find(token);
  const bool was_stored = leaves_[at].state == LeafState::counted;
  leaves_[at].state = LeafState::uncounted;
  line_up(at);
  return was_stored ? std::optional(leaves_[at].first) : std::nullopt;
}

std::vector<Token> LeafTree::suspend() {
  std::vector<Token> stored;
  for (LeafList::Place at; !leaves_.is_end(at); at = leaves_.next(at)) {
    if (leaves_[at].state == LeafState::counted) stored.push_back(leaves_[at].first);
  }
  suspended_ = recount_spoiled_ = true;
  leaves_ = {};
  turns_.clear();
  gaps_.clear();
  cover({});
  return stored;
}

// ---- sums -------------------------------------------------------------------------------------

std::optional<StoredLeaf> LeafTree::stored_form(Token first) const {
  const LeafList::Place at = leaves_.find(first);
  const Leaf& leaf = leaves_[at];
  if (leaf.first != first || leaf.state != LeafState::counted) return std::nullopt;
  return StoredLeaf{span_of(at), leaf.keys, leaf.sum};
}

SpanSum LeafTree::sum_of(const Span& span) const {
  SpanSum sum;
  for (auto at = leaves_.find(span.first); !leaves_.is_end(at) && leaves_[at].first <= span.last;
       at = leaves_.next(at)) {
    const Leaf& leaf = leaves_[at];
    sum.sum += leaf.sum;
    sum.keys += leaf.keys;
    sum.uncounted = sum.uncounted || leaf.state == LeafState::uncounted;
    sum.unreadable = sum.unreadable || leaf.state == LeafState::unreadable;
  }
  // Only the outermost leaves can go beyond it.
  if (!span.contains(leaf_span(span.first)) || !span.contains(leaf_span(span.last))) {
    sum.uncounted = true;
  }
  return sum;
}

SpanSum LeafTree::sum() const {
  SpanSum sum;
  for (const Span& span : spans_) {
    const SpanSum part = sum_of(span);
    sum.sum += part.sum;
    sum.keys += part.keys;
    sum.uncounted = sum.uncounted || part.uncounted;
    sum.unreadable = sum.unreadable || part.unreadable;
  }
  return sum;
}

// ---- counting ---------------------------------------------------------------------------------

bool LeafTree::wants_count(const LeafList::Place& at) const noexcept {
  const Leaf& leaf = leaves_[at];
  if (leaf.state == LeafState::uncounted) return true;
  return leaf.state == LeafState::counted && leaf.keys > leaf_keys_max && span_of(at).divisible();
}

void LeafTree::line_up(const LeafList::Place& at) {
  if (leaves_[at].in_turn || !wants_count(at)) return;
  leaves_[at].in_turn = true;
  turns_.push_back(leaves_[at].first);
}

void LeafTree::line_up_new(const LeafList::Place& at) {
  if (leaves_[at].state != LeafState::uncounted) return line_up(at);
  leaves_[at].in_turn = true;
  gaps_.push_back(leaves_[at].first);
}

Token LeafTree::take_turn() {
  const Token first = gaps_.empty() ? turns_.front() : gaps_.back();
  if (gaps_.empty()) {
    turns_.pop_front();
  } else {
    gaps_.pop_back();
  }
  return first;
}

std::optional<RecordSpan> LeafTree::begin_count(std::size_t records_enough) {
  GREY_CHECK(recount_ == nullptr);
  while (wants_count()) {
    const LeafList::Place at = leaves_.find(take_turn());
    if (!wants_count(at)) {  // it has become smaller
      leaves_[at].in_turn = false;
      continue;
    }
    recount_ = std::make_unique<Recount>(span_of(at), records_enough);
    recount_spoiled_ = false;
    return recount_->ahead();
  }
  return std::nullopt;
}

std::optional<RecordSpan> LeafTree::take_page(const RecordPage& page, std::vector<Token>& changed) {
  GREY_CHECK(recount_ != nullptr);
  if (recount_spoiled_) {
    give_up_count();
    return std::nullopt;
  }
  recount_->take(page);
  if (!recount_->finished()) return recount_->ahead();

  const auto recount = std::exchange(recount_, nullptr);
  const LeafList::Place at = leaves_.find(recount->span().first);
  GREY_CHECK(span_of(at) == recount->span());
  const Leaf before = leaves_[at];
  const std::vector<Leaf> leaves = recount->leaves();
  leaves_.replace(at, leaves);
  Leaf total;
  bool all_counted = true;
  for (const Leaf& leaf : leaves) {
    total.sum += leaf.sum;
    total.keys += leaf.keys;
    all_counted = all_counted && leaf.state == LeafState::counted;
    changed.push_back(leaf.first);
    line_up_new(leaves_.find(leaf.first));
  }
  if (before.state == LeafState::counted && all_counted &&
      (before.sum != total.sum || before.keys != total.keys)) {
    ++wrong_sums_;
  }
  return std::nullopt;
}

void LeafTree::give_up_count() {
  GREY_CHECK(recount_ != nullptr);
  const LeafList::Place at = leaves_.find(recount_->span().first);
  recount_ = nullptr;
  leaves_[at].in_turn = false;
  line_up(at);
}

std::size_t LeafTree::memory_bytes() const noexcept {
  return sizeof(*this) + spans_.capacity() * sizeof(Span) + leaves_.memory_bytes() +
         (turns_.size() + gaps_.capacity()) * sizeof(Token);
}

void LeafTree::check_invariants() const {
  // The leaves cover the range, in order and without gaps; whatever is to be counted has its turn.
  std::size_t leaves = 0;
  for (const Span& whole : spans_) {
    Token next = whole.first;
    for (auto at = leaves_.find(whole.first);; at = leaves_.next(at)) {
      const Span span = span_of(at);
      GREY_CHECK(span.first == next && span.last <= whole.last);
      GREY_CHECK(leaves_[at].in_turn || !wants_count(at));
      GREY_CHECK(!suspended_ || leaves_[at].state == LeafState::uncounted);
      ++leaves;
      if (span.last == whole.last) break;
      next = span.last + 1;
    }
  }
  GREY_CHECK(leaves == leaves_.size());
}

}  // namespace grey::cluster
