// How a replica that recovers asks other nodes (cluster/store/range_recovery.h): its questions as
// calls on the bulk lane of the links.
//
// Thread-safety: loop's thread only.
#pragma once
#include "cluster/node/peer_links.h"
#include "cluster/store/range_recovery.h"

namespace grey::cluster {

class RecoveryCalls final : public RecoveryPeers {
 public:
  /// `links` outlives it, and drops what is under way when it goes.
  RecoveryCalls(PeerLinks& links, transport::Executor& executor, std::size_t value_bytes_max)
      : links_(links), executor_(executor), value_bytes_max_(value_bytes_max) {}

  void ask(NodeId to, const RoundRequest& request, Answered<RoundReply> done) override;
  void ask(NodeId to, const CopyRequest& request, Answered<SharedBytes> done) override;

 private:
  void call(NodeId to, std::uint32_t method, const Bytes& body, std::size_t reply_bytes_max,
            Answered<SharedBytes> done);

  PeerLinks& links_;
  transport::Executor& executor_;
  const std::size_t value_bytes_max_;
};

}  // namespace grey::cluster
