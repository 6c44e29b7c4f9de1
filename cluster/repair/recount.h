// Counts the records of one leaf anew while they go on being written, and divides it where it has
// too many. Dividing a leaf, making leaves for data that has none, and mending a wrong sum are the
// same act.
//
// The records come in pages, in stored order, read from the engine some time ago. Whoever reads
// them promises: a page shows every change that was made before the recount began. A later change
// may or may not show, so it is told here (change()): where the pages have been already it is added
// to what they said; ahead of them it is remembered, and wins over what the page will say. What
// comes out is therefore exact at every moment: the sums over the records as they are now, with all
// changes told so far.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cluster/repair/leaf.h"
#include "cluster/repair/span.h"

namespace grey::cluster {

class Recount {
 public:
  /// It ends with the page that brings `records_enough`; what lies behind them becomes leaves that
  /// are to be counted in turn. So a recount is over soon, and what it remembers is little.
  Recount(const Span& span, std::size_t records_enough)
      : span_(span), records_enough_(records_enough), ahead_(RecordSpan{span, {}, {}}) {}

  const Span& span() const noexcept { return span_; }
  /// What the next page is to be of.
  const RecordSpan& ahead() const noexcept { return *ahead_; }
  bool finished() const noexcept;

  /// A record of the span has changed from `before` to `now`.
  void change(Token token, ByteView name, const Digest& before, const Digest& now);
  /// `page` begins where ahead() does and does not go beyond it.
  void take(const RecordPage& page);

  /// What is to stand in the leaf's place once finished(): leaves that cover its span.
  std::vector<Leaf> leaves() const;

 private:
  struct Group {  // the records of one token
    Digest sum;
    std::uint32_t keys = 0;
    bool unreadable = false;
  };
  void add(Token token, const Digest& digest);
  /// What has been read of `span`, as if it were a leaf.
  Leaf sum_of(const Span& span) const noexcept;
  void divide(const Span& span, std::vector<Leaf>& out) const;

  const Span span_;
  const std::size_t records_enough_;
  std::optional<RecordSpan> ahead_;  // not read yet
  std::map<Token, Group> groups_;
  std::map<RecordPlace, Digest> changed_;  // ahead of the pages: the newest state
};

}  // namespace grey::cluster
