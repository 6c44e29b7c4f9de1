// The records of one replica of a range as a plain map, for tests: what leaves have to agree with.
#pragma once
#include <gtest/gtest.h>

#include <map>
#include <vector>

#include "base/random.h"
#include "cluster/repair/leaf_tree.h"

namespace grey::cluster::testing {

inline constexpr Token highest = ~Token{0};

inline Digest digest_of(Random& random) { return {random.next() | 1, random.next()}; }

struct ModelRange {
  std::map<RecordPlace, Digest> records;

  /// The first records of `span`, as an engine lists them.
  RecordPage page(const RecordSpan& span, std::size_t records_max) const {
    RecordPage page;
    for (auto at = records.lower_bound({span.tokens.first, span.after});
         at != records.end() && at->first.token <= span.tokens.last; ++at) {
      if (!span.contains(at->first.token, at->first.name)) continue;
      page.records.push_back({at->first, at->second});
      if (page.records.size() < records_max) continue;
      page.stopped_at = at->first;
      break;
    }
    return page;
  }

  SpanSum sum_of(const Span& span) const {
    SpanSum sum;
    for (auto at = records.lower_bound({span.first, {}});
         at != records.end() && at->first.token <= span.last; ++at) {
      sum.sum += at->second;
      ++sum.keys;
    }
    return sum;
  }

  /// Counts everything that wants it; nothing changes meanwhile.
  void count(LeafTree& tree) const {
    std::vector<Token> changed;
    while (tree.wants_count()) {
      auto ahead = tree.begin_count(512);  // so that few records take several counts
      while (ahead) ahead = tree.take_page(page(*ahead, 100), changed);
    }
  }
};

/// Every leaf that is counted says what the model holds.
inline ::testing::AssertionResult agree(const LeafTree& tree, const ModelRange& model) {
  tree.check_invariants();
  for (const Span& whole : tree.spans()) {
    for (Span leaf = tree.leaf_span(whole.first);; leaf = tree.leaf_span(leaf.last + 1)) {
      const Leaf& is = tree.leaf_at(leaf.first);
      const SpanSum expected = model.sum_of(leaf);
      if (is.state == LeafState::counted && (is.sum != expected.sum || is.keys != expected.keys)) {
        return ::testing::AssertionFailure()
               << "leaf " << leaf.first << " to " << leaf.last << " has " << is.keys
               << " keys instead of " << expected.keys << ", or another sum";
      }
      if (leaf.last == whole.last) break;
    }
  }
  return ::testing::AssertionSuccess();
}

}  // namespace grey::cluster::testing
