#include "client/window_book.h"

#include <algorithm>

#include "cluster/ring/shard.h"

namespace grey::client {

static_assert(cluster::shards_max <= protocol::limit::told_shards);

std::size_t WindowBook::Process::shard_of(const Range& range) const noexcept {
  return cluster::shard_of(range.end, static_cast<std::uint16_t>(sequences.size()));
}

void WindowBook::reset(std::uint64_t epoch, std::span<const cluster::Token> range_ends) {
  if (epoch == epoch_ && std::ranges::equal(ranges_, range_ends, {}, &Range::end)) return;
  epoch_ = epoch;
  ranges_.clear();
  for (const cluster::Token end : range_ends) ranges_.push_back({end, {}});
  processes_.clear();
}

void WindowBook::note_round(std::uint64_t round) noexcept {
  constexpr std::uint64_t ceiling = protocol::limit::round_end - 1 - rounds_ahead;
  highest_round_ = std::max(highest_round_, std::min(round, ceiling));
}

void WindowBook::note_hint(std::size_t range, const protocol::WireHint& hint) {
  note_round(hint.round_seen);
  if (!hint.home || range >= ranges_.size() || hint.home->epoch != epoch_) return;
  note_home(ranges_[range], *hint.home);
  const auto found = processes_.find(hint.home->node);
  if (found == processes_.end() || found->second.incarnation != hint.home->incarnation) return;
  std::uint64_t& sequence = found->second.sequences[found->second.shard_of(ranges_[range])];
  sequence = std::max(sequence, hint.home->sequence);
}

void WindowBook::note_homes(const protocol::HomesReply& homes) {
  if (homes.epoch != epoch_) return;
  Process& process = processes_[homes.node] = {homes.incarnation, {}};
  for (const protocol::ShardHomes& shard : homes.shards) {
    process.sequences.push_back(shard.sequence);
    for (const protocol::HeldRange& held : shard.ranges) {
      const auto range = std::ranges::lower_bound(ranges_, held.end, {}, &Range::end);
      if (range == ranges_.end() || range->end != held.end) continue;
      note_home(*range, {epoch_, held.round, homes.node, homes.incarnation, shard.sequence});
    }
  }
}

// Only upwards: answers overtake one another.
void WindowBook::note_home(Range& range, const protocol::WireBallot& home) {
  note_round(home.round);
  range.home = std::max(range.home, home);
}

protocol::WireWindow WindowBook::window(std::size_t range) const {
  protocol::WireWindow window;
  window.epoch = epoch_;
  protocol::WireBallot& low = window.low;
  if (range < ranges_.size()) {
    low = ranges_[range].home;
    const auto found = processes_.find(low.node);
    if (found != processes_.end() && found->second.incarnation == low.incarnation) {
      const Process& process = found->second;
      low.sequence = std::max(low.sequence, process.sequences[process.shard_of(ranges_[range])]);
    }
  }
  window.round_high = std::max(highest_round_, low.round) + rounds_ahead;
  return window;
}

}  // namespace grey::client
