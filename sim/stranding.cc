#include "sim/stranding.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "sim/message_runner.h"

namespace grey::sim {

namespace {

void damage(SimulatedNode& node, std::size_t keys, Random& random) {
  switch (random.below(4)) {
    case 0:
      return node.lose_disk();
    case 1:
      if (node.roll_back_disk()) return;
      [[fallthrough]];
    case 2:
      return node.mistrust_disk();
    default:
      for (std::uint32_t key = 0; key < keys; ++key) node.damage().rot(key_name(key), random);
  }
}

}  // namespace

void strand(const std::vector<std::unique_ptr<SimulatedNode>>& nodes, std::size_t keys,
            Random& random) {
  const std::size_t first = random.below(nodes.size());
  const std::size_t count = random.chance(0.5) ? 2 : random.between(2, nodes.size());
  for (std::size_t i = 0; i < count; ++i) {
    SimulatedNode& node = *nodes[(first + i) % nodes.size()];
    if (node.running()) node.resume();
    node.crash();
    damage(node, keys, random);
    node.boot();
  }
}

History history_after_loss(const History& history, std::size_t before) {
  const std::span<const HistoryEvent> later = std::span(history).subspan(before);
  // A value that nobody meets any more is as good as any other such; one of each key is kept.
  std::set<ValueNumber> met;
  for (const HistoryEvent& event : later) met.insert({event.seen, event.expected});
  std::set<std::uint32_t> keys;
  std::set<std::uint32_t> keys_with_unmet;
  History out;
  const auto add = [&out](HistoryEvent write) {
    write.kind = write.written == 0 ? EventKind::remove : EventKind::put;
    write.expected = 0;
    write.invoked = {};
    if (write.outcome == EventOutcome::applied) write.returned = write.invoked + Duration(1);
    out.push_back(write);
  };
  for (const HistoryEvent& event : std::span(history).first(before)) {
    if (event.kind == EventKind::get) continue;
    if (keys.insert(event.key).second) {
      add({.client = event.client, .key = event.key, .outcome = EventOutcome::applied});
    }
    if (event.outcome == EventOutcome::unknown) {
      add(event);
    } else if (event.written != 0 && event.outcome == EventOutcome::applied) {
      if (met.contains(event.written) || keys_with_unmet.insert(event.key).second) add(event);
    }
  }
  out.insert(out.end(), later.begin(), later.end());
  return out;
}

}  // namespace grey::sim
