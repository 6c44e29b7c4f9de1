#include "sim/full_stack/undone_repair.h"

#include <map>

#include "cluster/register/record_codec.h"
#include "sim/disk_audit.h"

namespace grey::sim::full_stack {

namespace {

using cluster::testing::NodeProcess;

std::string undone_at(const NodeProcess& node, const DiskAudit& audit, const cluster::Ring& ring,
                      bool purges) {
  if (!node.serving()) return "does not serve";
  if (!says_in_sync(node)) return "does not get in sync";
  for (std::size_t i = 0; i < node.shards().size(); ++i) {
    const cluster::Node& shard = node.shards().shard(i);
    for (const cluster::RangeId range : ring.ranges_held_by(node.id())) {
      const auto* const tree = shard.store().replica().leaves().tree_of(ring.end_of(range));
      const std::string found = tree == nullptr ? "" : audit.finding_in(*tree);
      if (!found.empty()) return "knows wrongly: " + found;
    }
  }
  const auto [first, last] = cluster::tombstone_storage_bounds(0, ~cluster::Token{0});
  const bool has_tombstones = !node.disk().scan_durable(first, last, 0).entries.empty();
  return purges && has_tombstones ? "keeps tombstones" : "";
}

/// The first one between replicas that have an audit; empty if there is none.
std::string difference(const std::map<NodeId, DiskAudit>& audits, const cluster::Ring& ring) {
  for (cluster::RangeId range = 0; range < ring.range_count(); ++range) {
    std::vector<NodeId> replicas;
    for (const NodeId replica : ring.replicas_of(range)) {
      if (audits.contains(replica)) replicas.push_back(replica);
    }
    for (const cluster::Span& span : spans_of(ring.arc_of(range))) {
      for (const NodeId other : replicas) {
        if (audits.at(other).count(span) == audits.at(replicas.front()).count(span)) continue;
        return "nodes " + std::to_string(replicas.front()) + " and " + std::to_string(other) +
               " differ in range " + std::to_string(ring.end_of(range));
      }
    }
  }
  return {};
}

}  // namespace

bool says_in_sync(const NodeProcess& node) {
  for (std::size_t i = 0; i < node.shards().size(); ++i) {
    const cluster::RangeSweeps& sweeps = node.shards().shard(i).sweeps();
    if (sweeps.in_sync() < sweeps.pairs()) return false;
  }
  return true;
}

std::string undone_by_repair(const std::vector<std::unique_ptr<NodeProcess>>& nodes,
                             const cluster::Ring& ring, bool purges) {
  std::map<NodeId, DiskAudit> audits;
  for (const auto& node : nodes) {
    const DiskAudit& audit = audits.try_emplace(node->id(), node->disk()).first->second;
    const std::string undone = undone_at(*node, audit, ring, purges);
    if (!undone.empty()) return "node " + std::to_string(node->id()) + " " + undone;
  }
  const std::string found = difference(audits, ring);
  return found.empty() ? "" : found + " and are said to be in sync";
}

std::string undone_without(NodeId away, const std::vector<std::unique_ptr<NodeProcess>>& nodes,
                           const cluster::Ring& ring) {
  std::map<NodeId, DiskAudit> audits;
  for (const auto& node : nodes) {
    if (node->id() != away) audits.try_emplace(node->id(), node->disk());
  }
  const std::string found = difference(audits, ring);
  return found.empty() ? "" : found + " while node " + std::to_string(away) + " is away";
}

}  // namespace grey::sim::full_stack
