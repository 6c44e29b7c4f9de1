// What the nodes have to bring about by themselves once faults and writes are over.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "cluster/node/testing/node_process.h"
#include "cluster/ring/ring.h"

namespace grey::sim::full_stack {

/// Of one that runs: with all replicas that it has to compare with.
bool says_in_sync(const cluster::testing::NodeProcess& node);

/// The first of these that does not hold yet, for people; empty if all do.
///
///   - Every pair of replicas is said to be in sync: who restarts one node after the other waits
///     for that.
///   - It is true: their disks hold the same values.
///   - The sums in memory are those of the disk.
///   - With `purges`, no tombstone is left.
std::string undone_by_repair(
    const std::vector<std::unique_ptr<cluster::testing::NodeProcess>>& nodes,
    const cluster::Ring& ring, bool purges);

/// The same while one node does not come back: the others' disks hold the same values.
std::string undone_without(NodeId away,
                           const std::vector<std::unique_ptr<cluster::testing::NodeProcess>>& nodes,
                           const cluster::Ring& ring);

}  // namespace grey::sim::full_stack
