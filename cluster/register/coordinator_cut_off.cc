// What a node does that is connected to no majority. It cannot tell whether it is the one that is
// cut off; its clients can, by asking another node. So it keeps none of them waiting for long.
#include <algorithm>
#include <utility>

#include "cluster/register/coordinator.h"

namespace grey::cluster {

// Not by who is suspect: on an overloaded machine all are at times, and more rounds would not help.
bool Coordinator::is_majority_connected(const ReplicaSet& replicas) const {
  std::size_t connected = 0;
  for (std::size_t i = 0; i < replicas.count && connected < replicas.majority(); ++i) {
    connected += is_connected(replicas.nodes[i]) ? 1 : 0;
  }
  return connected >= replicas.majority();
}

// A connection that has only just gone may be back in a moment, so an operation gets its patience.
// But patience is with the outage: once that has lasted so long, nobody new waits at all.
MonotonicTime Coordinator::cut_off_at(const Running& running, MonotonicTime now) {
  const OperationRequest& request = running.operation.request();
  const ReplicaSet& replicas = request.placement.replicas;
  if (absences_.empty() && is_majority_connected(replicas)) return never;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    absences_.note(replicas.nodes[i], is_connected(replicas.nodes[i]), now);
  }
  const MonotonicTime lost = absences_.majority_lost_at(replicas);
  // A stale read needs no majority, and nobody waits for a write that was answered early.
  if (lost == never || request.level == Level::stale_one || running.answered) return never;
  const MonotonicTime begun = running.stages.rounds > 0 ? running.stages.begun : now;
  return std::min(lost, begun) + options_.quorum_patience;
}

// A write that was proposed is in doubt, as at its deadline: its client resolves it elsewhere.
void Coordinator::end_cut_off(OperationHandle handle, const Running& running, MonotonicTime now) {
  OperationResult result = running.operation.expire();
  if (result.error == ErrorCode::deadline_exceeded) result.error = ErrorCode::no_quorum;
  end(handle, std::move(result), now);
}

}  // namespace grey::cluster
