#include "cluster/repair/recount.h"

#include <utility>

namespace grey::cluster {

void Recount::change(Token token, ByteView name, const Digest& before, const Digest& now) {
  if (ahead_ && ahead_->contains(token, name)) {
    changed_[{token, Bytes(name)}] = now;
    return;
  }
  Group& group = groups_[token];
  group.sum += now;
  group.sum -= before;
  if (now) ++group.keys;
  if (before) --group.keys;
}

void Recount::take(const RecordPage& page) {
  for (const ListedRecord& record : page.records) {
    if (changed_.contains(record.place)) continue;
    if (record.digest) {
      add(record.place.token, record.digest);
    } else {
      groups_[record.place.token].unreadable = true;
    }
  }
  ahead_ = page.stopped_at ? std::optional(ahead_->behind(*page.stopped_at)) : std::nullopt;
  while (!changed_.empty()) {
    const auto& [place, digest] = *changed_.begin();
    if (ahead_ && ahead_->contains(place.token, place.name)) break;
    if (digest) add(place.token, digest);
    changed_.erase(changed_.begin());
  }
}

void Recount::add(Token token, const Digest& digest) {
  Group& group = groups_[token];
  group.sum += digest;
  ++group.keys;
}

std::vector<Leaf> Recount::leaves() const {
  std::vector<Leaf> out;
  divide(span_, out);
  return out;
}

Leaf Recount::sum_of(const Span& span) const noexcept {
  Leaf leaf;
  leaf.first = span.first;
  leaf.state = LeafState::counted;
  const auto end = groups_.upper_bound(span.last);
  for (auto at = groups_.lower_bound(span.first); at != end; ++at) {
    leaf.sum += at->second.sum;
    leaf.keys += at->second.keys;
    if (at->second.unreadable) leaf.state = LeafState::unreadable;
  }
  return leaf;
}

// A token counts as read when all of its records are.
bool Recount::finished() const noexcept {
  if (!ahead_) return true;
  const Token unread = ahead_->tokens.first;
  return unread > span_.first && sum_of({span_.first, unread - 1}).keys >= records_enough_;
}

void Recount::divide(const Span& span, std::vector<Leaf>& out) const {
  Leaf leaf;
  leaf.first = span.first;
  if (!ahead_ || span.last < ahead_->tokens.first) {
    leaf = sum_of(span);
    if (leaf.keys <= leaf_keys_max || !span.divisible()) return out.push_back(leaf);
  } else if (span.first >= ahead_->tokens.first ||
             sum_of({span.first, ahead_->tokens.first - 1}).keys <= leaf_keys_max) {
    // Few of a leaf's records are read again, so that it is not cut where the reading ended.
    return out.push_back(leaf);
  }
  divide(span.lower(), out);
  divide(span.upper(), out);
}

}  // namespace grey::cluster
