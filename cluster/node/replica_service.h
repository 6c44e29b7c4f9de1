// The register's messages of other nodes: decoded, given to the replica that they are for,
// answered.
//
// Loop's thread only.
#pragma once
#include <array>
#include <vector>

#include "cluster/node/shard_router.h"
#include "protocol/data_messages.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

class ReplicaService {
 public:
  /// `router` outlives the service, `executor` all answers, too.
  ReplicaService(ShardRouter& router, transport::Executor& executor,
                 const protocol::DataLimits& limits)
      : router_(router), executor_(executor), limits_(limits) {}

  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder);

 private:
  void on_group(const rpc::IncomingRequest& request, rpc::Responder responder);

  ShardRouter& router_;
  transport::Executor& executor_;
  const protocol::DataLimits limits_;
  // Of a group: decoded, and to be served together.
  std::vector<ReplicaRequest> requests_;
  std::array<std::uint32_t, fetched_together_max> numbers_{};
};

}  // namespace grey::cluster
