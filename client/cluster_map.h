// The client's picture of the cluster: where keys live and which nodes are worth asking. A node is
// up while its channel is; one that left a request unanswered is suspect for a while and asked
// last, until its channel is found dead or it answers again.
//
// Only for its owner's thread.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "base/clock.h"
#include "cluster/ring/ring.h"
#include "protocol/data_messages.h"

namespace grey::client {

class ClusterMap {
 public:
  /// Takes over a topology. Fails with bad_envelope if it is not a valid one; the old one stays.
  Status adopt(const protocol::ClusterInfo& info);
  bool known() const noexcept { return ring_.has_value(); }
  /// Valid once known().
  const cluster::Topology& topology() const noexcept { return ring_->topology(); }
  std::span<const cluster::Token> range_ends() const noexcept { return ring_->ends(); }
  cluster::RangeId range_of(cluster::Token token) const noexcept { return ring_->range_of(token); }
  /// The token that names a range.
  cluster::Token end_of(cluster::RangeId range) const { return ring_->end_of(range); }

  /// A first connection to the node is under way, or the first question on it; that is worth
  /// waiting for until then, or until the node is set down.
  void set_expected(NodeId node, MonotonicTime until);
  void clear_expected(NodeId node) { set_expected(node, {}); }
  void set_up(NodeId node, bool up);
  void set_suspect(NodeId node, MonotonicTime until);
  void clear_suspect(NodeId node);
  bool any_up() const noexcept;

  /// The nodes that are up, best first: the range's replicas, the preferred home first,
  /// then replicas that are suspect, then the others.
  void candidates(cluster::RangeId range, MonotonicTime now, std::vector<NodeId>& out) const;
  /// Until when the best home for a key that is not down is expected; `now` if it is there.
  MonotonicTime home_expected_until(cluster::Token token, MonotonicTime now) const;

 private:
  struct State {
    bool up = false;
    MonotonicTime suspect_until{};
    MonotonicTime expected_until{};
  };
  std::optional<cluster::Ring> ring_;
  std::map<NodeId, State> nodes_;  // of the topology
  MonotonicTime any_expected_until_{};
};

}  // namespace grey::client
