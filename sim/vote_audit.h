// The votes that replicas send, held against those that they have sent before. A forgotten vote
// shows in a history only if several other things go wrong at the same time; here it shows at once.
// Both rules hold through crashes, damage and the loss of a disk (docs/register.md, "Why a replica
// may vote again"):
//
//   - Who has helped to choose a record says nothing older of its key, unless it has been purged.
//   - Who has promised a ballot, for the key or its range, tells of no lower promise while its
//     proposer's process lives.
//
// Not thread-safe.
#pragma once
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "cluster/register/messages.h"

namespace grey::sim {

class VoteAudit {
 public:
  /// Whether the process that has made the ballot is still its node's latest.
  using IsAlive = std::function<bool(const cluster::Ballot&)>;
  /// To be called with the replica's answer, when it gives it. The audit outlives it.
  using Judge = std::function<void(const cluster::ReplicaReply&)>;

  VoteAudit(std::size_t majority, IsAlive is_alive)
      : majority_(majority), is_alive_(std::move(is_alive)) {}

  /// `replica` gets `request` now, and is bound by the answers that it has given so far.
  Judge on_request(NodeId replica, const cluster::ReplicaRequest& request);
  /// A loss will be accepted: no answer so far binds anybody.
  void forget_answers();
  /// The first rule that was broken, for people; empty if none.
  const std::string& finding() const noexcept { return finding_; }

 private:
  struct Bounds {
    cluster::Ballot chosen;
    cluster::Ballot promised;
  };
  struct Key {
    std::map<NodeId, Bounds> bounds;
    std::map<cluster::Ballot, std::set<NodeId>> voters;
  };
  void note_accepted(Key& key, NodeId replica, const cluster::Ballot& ballot) const;
  void find(NodeId replica, const std::string& what);

  const std::size_t majority_;
  const IsAlive is_alive_;
  std::map<Bytes, Key> keys_;  // by packed name
  std::map<std::pair<NodeId, cluster::RangeToken>, cluster::Ballot> range_promises_;
  std::string finding_;
};

}  // namespace grey::sim
