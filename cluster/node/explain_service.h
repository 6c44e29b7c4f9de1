// Answers EXPLAIN: asks every replica of a key what it holds, as a GET's first step does, and tells
// what they say. Changes nothing at any of them.
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "cluster/node/key_explanation.h"
#include "cluster/node/peer_links.h"
#include "cluster/node/shard_router.h"
#include "cluster/store/store_node.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

class ExplainService {
 public:
  /// All but the limits outlive the service; see shut_down() for `links`.
  ExplainService(ShardRouter& router, const StoreNode& store, PeerLinks& links,
                 transport::Executor& executor, const protocol::DataLimits& limits)
      : router_(router), store_(store), links_(links), executor_(executor), limits_(limits) {}
  ~ExplainService() { shut_down(); }
  ExplainService(const ExplainService&) = delete;
  ExplainService& operator=(const ExplainService&) = delete;

  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder);
  /// DESCRIBE, of a node that explains a key.
  void on_describe_request(const rpc::IncomingRequest& request, rpc::Responder responder);
  /// Drops what is under way; the links may go after this.
  void shut_down();

 private:
  struct Running {
    KeyExplanation explanation;
    rpc::Responder responder;
    transport::TimerId timer = 0;
  };

  using Described = std::move_only_function<void(Result<KeyDescription>)>;

  void describe_own(const ReplicaRequest& read, std::move_only_function<void(KeyDescription)> done);
  void ask(NodeId node, std::uint32_t method, const ReplicaRequest& read, MonotonicTime deadline,
           Described done);
  /// Answers once that was the last replica.
  void tell(std::uint64_t id, std::size_t replica, Result<KeyDescription> told);
  void answer(std::uint64_t id);

  ShardRouter& router_;
  const StoreNode& store_;  // of the same shard
  PeerLinks& links_;
  transport::Executor& executor_;
  const protocol::DataLimits limits_;
  std::uint64_t next_id_ = 1;
  std::map<std::uint64_t, Running> running_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
