// Reads that need no waiting. They pass the gate by: nothing that they see is behind it.
#include <algorithm>

#include "base/prefetch.h"
#include "cluster/store/replica.h"

namespace grey::cluster {

std::optional<Replica::Sight> Replica::look(RangeToken range, ByteView key, bool wants_value) {
  Entry* const entry = failed_ ? nullptr : entries_.find(key);
  const auto* const held = range_states_.find(range);
  if (entry == nullptr || held == nullptr) return std::nullopt;
  const HeldRange& state = held->second;
  // Rules 16 and 17.
  const bool has_vote = entry->load_error == ErrorCode::ok && state.memory == RangeMemory::whole;
  const bool is_durable = std::max(entry->changed_in, state.changed_in) <= durable_number_;
  const bool is_there = entry->calls_open == 0 && !(wants_value && entry->value_left_out);
  if (!has_vote || !is_durable || !is_there) return std::nullopt;
  ++counters_.requests;
  ++counters_.cache_hits;
  touch(*entry);
  return Sight{entry->state, state};
}

void Replica::fetch(std::span<const ByteView> keys) const {
  for (const Entry* entry : entries_.fetch(keys)) {
    if (entry == nullptr) continue;
    const ByteView value = entry->state.accepted.value.view();
    __builtin_prefetch(entry->key.packed.view().data());
    __builtin_prefetch(value.data());
    __builtin_prefetch(value.data() + std::min(value.size(), cache_line_bytes));
    entry->state.accepted.value.fetch_owners();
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
