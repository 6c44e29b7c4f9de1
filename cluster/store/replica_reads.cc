// Reads that need no waiting. They pass the gate by: nothing that they answer is behind it.
#include <algorithm>
#include <array>

#include "base/prefetch.h"
#include "cluster/store/replica.h"

namespace grey::cluster {

Replica::Entry* Replica::entry_at_hand(const RangeState& range, ByteView key,
                                       bool wants_value) const {
  Entry* const entry = failed_ ? nullptr : entries_.find(key);
  if (entry == nullptr) return nullptr;
  // Rules 16 and 17.
  const bool has_vote = entry->load_error == ErrorCode::ok && range.memory == RangeMemory::whole;
  const bool is_there =
      entry->calls_open == 0 && (!wants_value || entry->value_left_out == LeftOut::no);
  return has_vote && is_there ? entry : nullptr;
}

const Record* Replica::accepted(RangeToken range, ByteView key, bool wants_value) const {
  const auto* const held = range_states_.find(range);
  if (held == nullptr) return nullptr;
  const Entry* const entry = entry_at_hand(held->second, key, wants_value);
  return entry == nullptr ? nullptr : &entry->state.accepted;
}

std::optional<Replica::Sight> Replica::look(RangeToken range, ByteView key, bool wants_value) {
  const auto* const held = range_states_.find(range);
  if (held == nullptr) return std::nullopt;
  const HeldRange& state = held->second;
  Entry* const entry = entry_at_hand(state, key, wants_value);
  if (entry == nullptr || std::max(entry->changed_in, state.changed_in) > durable_number_) {
    return std::nullopt;
  }
  ++counters_.requests;
  ++counters_.cache_hits;
  touch(*entry);
  return Sight{entry->state, state};
}

void Replica::fetch(std::span<const ByteView> keys) const {
  for (const Entry* entry : entries_.fetch(keys)) {
    if (entry != nullptr) entry->fetch_parts();
  }
}

void Replica::fetch(std::span<const ReplicaRequest> requests) const {
  std::array<ByteView, fetched_together_max> keys;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    keys.at(i) = requests[i].key.packed;
    range_states_.fetch(requests[i].range);
  }
  const auto entries = entries_.fetch({keys.data(), requests.size()});
  leaves_.fetch(requests);  // while those come
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (entries[i] != nullptr) {
      entries[i]->fetch_parts();
    } else if (record_of(requests[i]) != nullptr) {
      busy_.fetch(requests[i].range);
    }
  }
}

std::optional<ReplicaReply> Replica::read_at_once(const ReplicaRequest& request) {
  const auto* const read = std::get_if<ReadRequest>(&request.body);
  if (read == nullptr || request.epoch != options_.epoch) return std::nullopt;
  const auto seen = look(request.range, request.key.packed, read->want_value);
  if (!seen) return std::nullopt;
  return acceptor_.answer_read(*read, seen->range, seen->key);
}

}  // namespace grey::cluster
