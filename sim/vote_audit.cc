#include "sim/vote_audit.h"

#include <algorithm>

namespace grey::sim {

using cluster::Ballot;
using cluster::ReplicaReply;

VoteAudit::Judge VoteAudit::on_request(NodeId replica, const cluster::ReplicaRequest& request) {
  if (const auto* prepare = std::get_if<cluster::PrepareRangeRequest>(&request.body)) {
    return [&promised = range_promises_[{replica, request.range}],
            proposed = prepare->ballot](const ReplicaReply& reply) {
      if (reply.error == ErrorCode::ok && reply.granted) promised = std::max(promised, proposed);
    };
  }
  const auto* accept = std::get_if<cluster::AcceptRequest>(&request.body);
  const auto* prepare = std::get_if<cluster::PrepareRequest>(&request.body);
  if (!accept && !prepare && !std::holds_alternative<cluster::ReadRequest>(request.body)) {
    return [](const ReplicaReply&) {};
  }
  Key& key = keys_[Bytes(request.key.packed)];
  const Ballot proposed = accept ? accept->record.ballot : prepare ? prepare->ballot : Ballot();
  return [this, &key, replica, proposed, is_accept = accept != nullptr,
          before = key.bounds[replica],
          range_promise = range_promises_[{replica, request.range}]](const ReplicaReply& reply) {
    if (reply.error != ErrorCode::ok || !reply.granted) return;
    for (const Ballot& promise : {before.promised, range_promise}) {
      if (reply.highest_promise() < promise && is_alive_(promise)) {
        find(replica, "has forgotten its promise " + promise.to_string());
      }
    }
    if (is_accept) return note_accepted(key, replica, proposed);
    if (std::max(reply.record.ballot, reply.purge_floor) < before.chosen) {
      find(replica, "has forgotten its vote for the chosen record " + before.chosen.to_string());
    }
    // Votes for its own node's coordinator are no messages, and are seen only here.
    note_accepted(key, replica, reply.record.ballot);
    Ballot& promised = key.bounds[replica].promised;
    promised = std::max(promised, proposed);
  };
}

// In place: judges refer to the entries.
void VoteAudit::forget_answers() {
  for (auto& [name, key] : keys_) key = {};
  for (auto& [place, promised] : range_promises_) promised = {};
}

void VoteAudit::note_accepted(Key& key, NodeId replica, const Ballot& ballot) const {
  std::set<NodeId>& voters = key.voters[ballot];
  voters.insert(replica);
  if (voters.size() < majority_) return;
  for (const NodeId voter : voters) {
    Ballot& chosen = key.bounds[voter].chosen;
    chosen = std::max(chosen, ballot);
  }
}

void VoteAudit::find(NodeId replica, const std::string& what) {
  if (finding_.empty()) finding_ = "node " + std::to_string(replica) + " " + what;
}

}  // namespace grey::sim
