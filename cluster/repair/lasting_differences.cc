#include "cluster/repair/lasting_differences.h"

#include <algorithm>
#include <span>
#include <utility>

namespace grey::cluster {

static bool share_a_state(std::span<const std::uint64_t> before,
                          std::span<const std::uint64_t> now) {
  return std::ranges::any_of(
      now, [before](std::uint64_t state) { return std::ranges::binary_search(before, state); });
}

LastingDifferences::Seen LastingDifferences::seen_in(const ComparedRange& found) {
  Seen seen;
  if (found.keys.size() > remembered_max) return seen;
  const auto leaves =
      std::span(found.different).first(std::min(found.different.size(), remembered_max));
  for (const Span& leaf : leaves) {
    const bool has_key = std::ranges::any_of(
        found.keys, [&leaf](const KeyDifference& one) { return leaf.overlaps(one.tokens); });
    (has_key ? seen.explained : seen.unexplained).push_back(leaf);
  }
  seen.is_whole = found.uncounted.empty() && leaves.size() == found.different.size();
  // A record's word depends on its name, so it stands for both. The key's own stands for none.
  for (const KeyDifference& one : found.keys) {
    seen.own.push_back(one.own ? one.own_record : one.key);
    seen.theirs.push_back(one.theirs ? one.their_record : one.key);
  }
  std::ranges::sort(seen.own);
  std::ranges::sort(seen.theirs);
  return seen;
}

LastingDifferences::Verdict LastingDifferences::judge(const ComparedRange& found) {
  Seen now = seen_in(found);
  const Seen before = std::exchange(last_, {});
  Verdict verdict;
  bool may_last = !before.is_whole || share_a_state(before.own, now.own) ||
                  share_a_state(before.theirs, now.theirs);
  for (const Span& leaf : now.unexplained) {
    const auto meets_it = [&leaf](const Span& other) { return leaf.overlaps(other); };
    const bool is_second = std::ranges::any_of(before.unexplained, meets_it);
    if (is_second) verdict.doubtful.push_back(leaf);
    may_last = may_last || is_second || std::ranges::any_of(before.explained, meets_it);
  }
  verdict.is_in_sync = now.is_whole && (found.different.empty() || !may_last);
  if (!verdict.is_in_sync) last_ = std::move(now);
  return verdict;
}

}  // namespace grey::cluster
