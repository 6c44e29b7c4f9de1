// The way between the shards of one node. Each shard is an event loop with ranges, a store,
// connections and links of its own. Whatever reaches one and concerns a range of another is handed
// over here, and its answer comes back the same way; so clients and peers may connect to any shard,
// and connecting to the right one only saves the way.
//
// Requests and results travel; callbacks and what they hold never leave their loop.
//
// Thread-safety: a router is for its loop's thread, the directory for all of them once it is whole.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "cluster/ring/shard.h"
#include "cluster/store/store_node.h"
#include "protocol/homes_messages.h"
#include "protocol/messages.h"
#include "protocol/node_status.h"
#include "transport/executor.h"

namespace grey::cluster {

class ShardRouter;

/// Where the shards of a node are.
class ShardDirectory {
 public:
  explicit ShardDirectory(std::uint16_t count) : seats_(count) {}

  /// Each shard once, before any of their loops runs.
  void join(std::uint16_t shard, transport::Executor& loop, std::weak_ptr<ShardRouter*> router) {
    seats_[shard] = {&loop, std::move(router)};
  }
  /// Runs `visit` on that shard's loop, or drops it if the shard has ended. Any thread's.
  void post(std::uint16_t shard, std::move_only_function<void(ShardRouter&)> visit) const;

 private:
  struct Seat {
    transport::Executor* loop = nullptr;  // outlives all shards
    std::weak_ptr<ShardRouter*> router;
  };
  std::vector<Seat> seats_;
};

class ShardRouter {
 public:
  using StatusSource = std::function<protocol::NodeStatus(bool with_ranges)>;
  /// Is told which process of this node the node `by` has met last.
  using MemoryJudge = std::function<void(const protocol::ProcessId& met, NodeId by)>;

  /// `store` is that of this shard, `own_status` what this shard says of itself; all outlive the
  /// router.
  ShardRouter(Shard shard, StoreNode& store, transport::Executor& loop, StatusSource own_status,
              MemoryJudge judge, std::shared_ptr<ShardDirectory> directory);
  ShardRouter(const ShardRouter&) = delete;
  ShardRouter& operator=(const ShardRouter&) = delete;

  /// As StoreNode::submit(), for any key.
  void submit(OperationRequest&& request, MonotonicTime deadline, StoreNode::ResultCallback&& done);
  /// As StoreNode::read_alone(); none for a key of another shard.
  std::optional<LoneRead> read_alone(const KeyName& key, bool wants_value) {
    return store_.read_alone(key, wants_value);
  }
  /// As StoreNode::fetch(); of use for the ranges of this shard.
  void fetch(std::span<const ReplicaRequest> requests) const { store_.fetch(requests); }
  /// As StoreNode::on_peer_request(), for any range.
  void on_peer_request(const ReplicaRequest& request, Replica::ReplyCallback&& reply);
  /// As StoreNode::scan_names(): a scan sees the names of all shards, and is answered once what it
  /// has seen is durable in each.
  void scan_names(ScanRequest request, NameScanner::Done done);
  /// As ComparisonAnswers::answer(), for any range.
  template <typename Request>
  void compare(const Request& request, ComparisonAnswers::Done done);
  /// As CopyAnswers::on_round() and on_copy(), for any range.
  void copy(const RoundRequest& request, ComparisonAnswers::Done done);
  void copy(const CopyRequest& request, ComparisonAnswers::Done done);
  /// Has every shard judge its memory, before it gets anything that is handed over later.
  void judge_memory(const protocol::ProcessId& met, NodeId by);
  /// The status of the whole node; perhaps from inside the call.
  void status(bool with_ranges, std::move_only_function<void(protocol::NodeStatus)> done);
  /// The promises that the shards hold, in their order; perhaps from inside the call.
  void homes(std::move_only_function<void(std::vector<protocol::ShardHomes>)> done);

  Shard shard() const noexcept { return shard_; }
  /// Requests that this shard has handed to others.
  std::uint64_t handed_over() const noexcept { return handed_over_; }

 private:
  /// The answer to: is everything written so far? And whether the shard has lost none of its
  /// ranges.
  struct Durable {
    bool is_whole = true;
  };
  template <typename Answer>
  using Waiting = std::unordered_map<std::uint64_t, std::move_only_function<void(Answer)>>;

  template <typename Answer, typename Question>
  void ask(std::uint16_t shard, std::move_only_function<void(Answer)> done, Question question);
  template <typename Answer, typename Look>
  void gather(Look look, std::move_only_function<void(std::vector<Answer>)> done);
  template <typename Answer>
  void take_answer(std::uint64_t id, Answer answer);

  const Shard shard_;
  StoreNode& store_;
  const StatusSource own_status_;
  const MemoryJudge judge_;
  const std::shared_ptr<ShardDirectory> directory_;
  std::uint64_t next_id_ = 1;
  std::uint64_t handed_over_ = 0;
  std::tuple<Waiting<OperationResult>, Waiting<ReplicaReply>, Waiting<protocol::NodeStatus>,
             Waiting<protocol::ShardHomes>, Waiting<Durable>, Waiting<Result<Bytes>>>
      waiting_;
  const std::shared_ptr<ShardRouter*> here_ = std::make_shared<ShardRouter*>(this);
};

}  // namespace grey::cluster
