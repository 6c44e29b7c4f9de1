// Since when nodes have been found without a connection, and from that, since when too few replicas
// of a range have one.
#pragma once
#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "cluster/register/record.h"

namespace grey::cluster {

/// Knows only what it was told: a node that came back and left again unseen has been absent all the
/// time.
class Absences {
 public:
  bool empty() const noexcept { return nodes_.empty(); }

  void note(NodeId node, bool is_connected, MonotonicTime now) {
    if (is_connected) {
      std::erase_if(nodes_, [&](const auto& absent) { return absent.first == node; });
    } else if (since(node) == never) {
      nodes_.emplace_back(node, now);
    }
  }

  /// When the replica left without which the others are no majority; `never` if they are one.
  MonotonicTime majority_lost_at(const ReplicaSet& replicas) const noexcept {
    std::array<MonotonicTime, ReplicaSet::capacity> times{};
    for (std::size_t i = 0; i < replicas.count; ++i) times[i] = since(replicas.nodes[i]);
    const auto decisive = times.begin() + (replicas.count - replicas.majority());
    std::nth_element(times.begin(), decisive, times.begin() + replicas.count);
    return *decisive;
  }

 private:
  MonotonicTime since(NodeId node) const noexcept {
    const auto found = std::ranges::find(nodes_, node, &std::pair<NodeId, MonotonicTime>::first);
    return found == nodes_.end() ? never : found->second;
  }

  std::vector<std::pair<NodeId, MonotonicTime>> nodes_;  // each once
};

}  // namespace grey::cluster
