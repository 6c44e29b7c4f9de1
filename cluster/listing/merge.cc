#include "cluster/listing/merge.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/check.h"
#include "cluster/ring/token.h"

namespace grey::cluster {

ListMerge::ListMerge(const Ring& ring, const ReplicaSets& sets, Bytes tenant,
                     std::optional<Bytes> after)
    : ring_(ring), sets_(sets), tenant_(std::move(tenant)) {
  if (after) position_ = SeenTo::up_to(*std::move(after));
}

void ListMerge::add_node(NodeId node) { sources_[node].seen = position_; }

std::vector<NodeId> ListMerge::to_ask() const {
  std::vector<NodeId> out;
  for (const auto& [node, source] : sources_) {
    if (!source.lost && !source.awaited && source.seen <= position_ && !source.seen.is_end()) {
      out.push_back(node);
    }
  }
  return out;
}

std::optional<Bytes> ListMerge::ask(NodeId node) {
  Source& source = sources_.at(node);
  GREY_CHECK(!source.awaited && !source.lost && !source.seen.is_end() && !source.next());
  source.awaited = true;
  if (source.seen.where == SeenTo::Where::start) return std::nullopt;
  return source.seen.name;
}

void ListMerge::on_page(NodeId node, NamePage page) {
  const auto found = sources_.find(node);
  if (found == sources_.end() || !found->second.awaited) return;
  Source& source = found->second;
  source.awaited = false;
  SeenTo seen = page.seen_to ? SeenTo::up_to(*std::move(page.seen_to)) : SeenTo::everything();
  GREY_CHECK(seen > source.seen);  // whoever decodes a page sees to that
  // A majority may have gone ahead without this node: what is behind has been decided.
  source.seen = seen > position_ ? std::move(seen) : position_;
  source.page = std::move(page.entries);
  source.passed = 0;
  while (source.next() != nullptr && position_.covers(source.next()->key)) ++source.passed;
}

void ListMerge::on_lost(NodeId node) {
  const auto found = sources_.find(node);
  if (found == sources_.end()) return;
  found->second.awaited = false;
  found->second.lost = true;
}

std::vector<NodeId> ListMerge::awaited() const {
  std::vector<NodeId> out;
  for (const auto& [node, source] : sources_) {
    if (source.awaited) out.push_back(node);
  }
  return out;
}

// Of every set of replicas, how far a majority has been seen; of those, the least.
SeenTo ListMerge::frontier() const {
  SeenTo least = SeenTo::everything();
  std::vector<const SeenTo*> seen;
  for (const ReplicaSets::Set& set : sets_.sets()) {
    seen.clear();
    for (const NodeId node : set.nodes) {
      const auto found = sources_.find(node);
      if (found != sources_.end()) seen.push_back(&found->second.seen);
    }
    if (seen.size() < set.majority()) return position_;
    std::ranges::sort(seen, [](const SeenTo* a, const SeenTo* b) { return *a > *b; });
    least = std::min(least, *seen[set.majority() - 1]);
  }
  return std::max(least, position_);
}

SeenTo ListMerge::target() const {
  SeenTo least = frontier();
  for (const auto& [node, source] : sources_) {
    if (!source.lost && !source.awaited) least = std::min(least, source.seen);
  }
  return std::max(least, position_);
}

std::vector<Candidate> ListMerge::advance() {
  SeenTo reached = target();
  std::vector<Candidate> out;
  out.reserve(names_kept() / sets_.sets().front().majority());
  for (const NameEntry* name = least_name(); name != nullptr && reached.covers(name->key);
       name = least_name()) {
    if (auto candidate = take(name->key)) out.push_back(*std::move(candidate));
  }
  for (auto& [node, source] : sources_) {
    if (source.next() == nullptr) {
      source.page = {};
      source.passed = 0;
    }
    // One that was left behind goes on from where the others are.
    if (!source.awaited) source.seen = std::max(source.seen, reached);
  }
  position_ = std::move(reached);
  return out;
}

NameEntry* ListMerge::least_name() {
  NameEntry* least = nullptr;
  for (auto& [node, source] : sources_) {
    NameEntry* const next = source.next();
    if (next != nullptr && (least == nullptr || next->key < least->key)) least = next;
  }
  return least;
}

// Takes the least name from all who have it. A replica that has been seen beyond it and did not
// name it reports absence.
std::optional<Candidate> ListMerge::take(Bytes key) {
  const RangeId range = ring_.range_of(token_of(tenant_, key));
  std::size_t absent = 0;
  said_.clear();
  for (auto& [node, source] : sources_) {
    NameEntry* const next = source.next();
    const bool has_named = next != nullptr && next->key == key;
    if (has_named) ++source.passed;
    if (!ring_.is_replica(range, node)) continue;
    if (has_named) {
      said_.push_back(next);
    } else if (source.seen.covers(key)) {
      ++absent;
    }
  }
  return decide(std::move(key), absent, ring_.replicas_of(range).size() / 2 + 1);
}

// As a GET decides (rule 6): a majority that reports one ballot, or that has no record at all.
std::optional<Candidate> ListMerge::decide(Bytes key, std::size_t absent, std::size_t majority) {
  const auto votes_as = [](const NameEntry* vote) {
    return [vote](const NameEntry* other) {
      return other->kind != NameKind::faulty && other->kind == vote->kind &&
             other->ballot == vote->ballot;
    };
  };
  const auto agreed = std::ranges::find_if(said_, [&](const NameEntry* vote) {
    return std::cmp_greater_equal(std::ranges::count_if(said_, votes_as(vote)), majority);
  });
  const bool found = agreed != said_.end();
  ++counters_.names;
  ++(found || absent >= majority ? counters_.agreed : counters_.undecided);
  if (absent >= majority || (found && (*agreed)->kind == NameKind::tombstone)) return std::nullopt;
  Candidate candidate;
  candidate.key = std::move(key);
  if (!found) {
    for (const NameEntry* name : said_) {
      candidate.value_bytes = std::max(candidate.value_bytes, name->value_bytes);
    }
    return candidate;
  }
  candidate.agreed = true;
  candidate.version = (*agreed)->operation;
  candidate.value_bytes = (*agreed)->value_bytes;
  candidate.expires_at_ms = (*agreed)->expires_at_ms;
  for (NameEntry* name : said_) {
    if (name->value && votes_as(*agreed)(name)) candidate.value = std::move(name->value);
  }
  return candidate;
}

bool ListMerge::is_out(NodeId node) const {
  const auto found = sources_.find(node);
  return found == sources_.end() || (found->second.lost && !found->second.seen.is_end());
}

bool ListMerge::is_stuck() const {
  if (at_end()) return false;
  return std::ranges::any_of(sets_.sets(), [&](const ReplicaSets::Set& set) {
    const auto out = std::ranges::count_if(set.nodes, [&](NodeId node) { return is_out(node); });
    return set.nodes.size() - static_cast<std::size_t>(out) < set.majority();
  });
}

std::string ListMerge::what_is_missing() const {
  std::size_t ranges = 0;
  std::set<NodeId> missing;
  for (const ReplicaSets::Set& set : sets_.sets()) {
    std::vector<NodeId> out;
    std::ranges::copy_if(set.nodes, std::back_inserter(out),
                         [&](NodeId node) { return is_out(node); });
    if (set.nodes.size() - out.size() >= set.majority()) continue;
    ranges += set.ranges;
    missing.insert(out.begin(), out.end());
  }
  std::string text = std::to_string(ranges) + " of " + std::to_string(sets_.range_count()) +
                     " ranges have no majority without node";
  text += missing.size() == 1 ? " " : "s ";
  bool first = true;
  for (const NodeId node : missing) {
    text += (first ? "" : ", ") + std::to_string(node);
    first = false;
  }
  return text;
}

std::size_t ListMerge::names_kept() const noexcept {
  std::size_t count = 0;
  for (const auto& [node, source] : sources_) count += source.page.size() - source.passed;
  return count;
}

void ListMerge::check_invariants() const {
  GREY_CHECK(frontier() >= position_);
  for (const auto& [node, source] : sources_) {
    GREY_CHECK(!(source.awaited && source.lost));
    if (source.passed == source.page.size()) continue;
    GREY_CHECK(!source.awaited);
    GREY_CHECK(!position_.covers(source.page[source.passed].key));
    GREY_CHECK(source.seen.covers(source.page.back().key));
  }
}

}  // namespace grey::cluster
