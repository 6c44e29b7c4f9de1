// Answers what clients ask: turns data methods into operations of the store and their outcomes into
// replies, and says where everything is (CLUSTER_INFO, HOMES).
//
// Operations begin some at a time, in the order in which they came and before the turn of the event
// loop is over: what they need is fetched from memory at once, where each would wait for its own.
//
// Thread-safety: loop's thread only.
#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "cluster/node/operation_figures.h"
#include "cluster/node/shard_router.h"
#include "cluster/register/handle_table.h"
#include "protocol/data_messages.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

class ClientService {
 public:
  /// Told of an operation that has told its stages (CoordinatorOptions::slow_after).
  using SlowSink = std::function<void(OperationKind, ErrorCode, const EndedStages&)>;

  /// All but the limits and the version outlive the service; `store` is that of the same shard.
  ClientService(ShardRouter& router, const StoreNode& store, transport::Executor& executor,
                const protocol::DataLimits& limits, std::string server_version, SlowSink slow)
      : router_(router),
        store_(store),
        executor_(executor),
        limits_(limits),
        server_version_(std::move(server_version)),
        shared_(std::make_shared<Shared>(executor, std::move(slow))) {}

  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder);
  /// The operations that have come begin now. Nobody is answered from inside.
  void run_arrived();

  /// Listings are noted here, too.
  OperationFigures& figures() const noexcept { return shared_->figures; }

 private:
  struct Asker {
    rpc::Responder responder;
    OperationKind kind;
    bool wants_value;
    std::uint32_t reply_bytes_max;
    MonotonicTime arrived;
    MonotonicTime deadline;
  };
  struct Shared {
    Shared(transport::Executor& loop, SlowSink sink) : clock(loop), slow(std::move(sink)) {}
    void answer(std::uint64_t number, const OperationResult& result);

    transport::Executor& clock;
    OperationFigures figures;
    SlowSink slow;
    HandleTable<Asker> askers;  // here, so that a callback is small enough to need no heap
    Bytes head;                 // of the answer being given; only memory to be used again
  };

  void run_soon();
  void answer_cluster_info(rpc::Responder& responder) const;
  void answer_homes(rpc::Responder responder);
  void answer_status(bool with_ranges, rpc::Responder responder);

  ShardRouter& router_;
  const StoreNode& store_;
  transport::Executor& executor_;
  protocol::DataLimits limits_;
  std::string server_version_;
  // Shared with answers under way, which may outlive the service.
  std::shared_ptr<Shared> shared_;
  std::vector<OperationRequest> arrived_;  // and not begun yet
  std::uint64_t begun_ = 0;  // so many; askers have their numbers in the order of arrival
  bool is_posted_ = false;
  const std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
