// Gets of a node that holds the only replica, and has the key in its memory: they are answered with
// a look, past the gate and without an operation, since to keep account of them would cost as much.
//
// Most of such a look is waiting: for the key's place in the table, for the key, for its value,
// each of which the processor has to fetch from memory after the other. So those that a turn of the
// event loop has brought are looked up together, and what they need is fetched at the same time.
//
// Loop's thread only.
#pragma once
#include <array>
#include <functional>
#include <memory>

#include "cluster/node/operation_figures.h"
#include "cluster/node/shard_router.h"
#include "cluster/store/store_node.h"
#include "protocol/data_messages.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

class LoneReads {
 public:
  /// What becomes of a request that takes more than a look.
  using Otherwise = std::function<void(const rpc::IncomingRequest&, rpc::Responder)>;

  /// All but the limits outlive the reads.
  LoneReads(ShardRouter& router, const StoreNode& store, transport::Executor& executor,
            const protocol::DataLimits& limits, OperationFigures& figures, Otherwise otherwise)
      : router_(router),
        store_(store),
        executor_(executor),
        limits_(limits),
        figures_(figures),
        otherwise_(std::move(otherwise)) {}

  /// Whether the request may be one of these. Then it is answered, or handed on, before this turn
  /// of the loop is over; else nothing has happened.
  bool take(const rpc::IncomingRequest& request, rpc::Responder& responder);

 private:
  struct Asked {
    rpc::Responder responder;
    KeyName key;
    std::uint32_t method = 0;
    std::uint32_t reply_bytes_max = 0;
    MonotonicTime deadline{};
    const protocol::PeerInfo* peer = nullptr;
  };

  void answer_all();
  bool decode(const rpc::IncomingRequest& request, Asked& asked) const;
  void hand_on(Asked& asked);
  bool answer(Asked& asked);

  ShardRouter& router_;
  const StoreNode& store_;
  transport::Executor& executor_;
  const protocol::DataLimits limits_;
  OperationFigures& figures_;
  Otherwise otherwise_;
  std::array<Asked, fetched_together_max> asked_;
  std::size_t count_ = 0;
  bool is_posted_ = false;
  bool is_answering_ = false;
  Bytes head_;  // only memory to be used again
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
