// One node's share of the store: its replica of the registers, the coordinator for the operations
// that clients bring to it, and the loop-back between them. What it says to other nodes goes
// through PeerSender: the simulator brings a network of messages, the daemon one of connections.
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/random.h"
#include "cluster/register/coordinator.h"
#include "cluster/repair/outside_writes.h"
#include "cluster/repair/range_fence.h"
#include "cluster/repair/repairer.h"
#include "cluster/ring/ring.h"
#include "cluster/ring/shard.h"
#include "cluster/store/comparison_answers.h"
#include "cluster/store/copy_answers.h"
#include "cluster/store/name_scanner.h"
#include "cluster/store/replica.h"
#include "storage/engine.h"
#include "transport/executor.h"

namespace grey::cluster {

class PeerSender {
 public:
  virtual ~PeerSender() = default;
  /// Sends to another node. The answer goes to StoreNode::on_peer_reply(), or on_peer_silence() if
  /// none will come; never from inside this call. Request ids repeat after a restart, so an answer
  /// to an earlier life of this node must not reach it.
  virtual void send(NodeId to, const RequestId& id, const ReplicaRequest& request) = 0;
  /// As CoordinatorEnvironment has them.
  virtual void send_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request) {
    send(to, id, request);
  }
  virtual void hurry(NodeId) {}
  /// Whether the node seems to be up.
  virtual bool reachable(NodeId node) const = 0;
  /// Whether messages can be sent to it at all.
  virtual bool is_connected(NodeId node) const { return reachable(node); }
  /// As a coordinator's environment tells it.
  virtual bool has_progressed(NodeId, MonotonicTime) const { return false; }
};

struct StoreNodeOptions {
  Shard shard = {};                // whose ranges it works on
  CoordinatorOptions coordinator;  // epoch, self, incarnation included
  ReplicaOptions replica;
  RepairOptions repair;  // epoch and self are the coordinator's
};

class StoreNode final : private CoordinatorEnvironment,
                        private RepairEnvironment,
                        private FenceEnvironment {
 public:
  using ResultCallback = std::move_only_function<void(const OperationResult&)>;

  /// `ring`, `engine`, `executor` and `peers` outlive the node.
  StoreNode(const StoreNodeOptions& options, const Ring& ring, transport::Executor& executor,
            storage::Engine& engine, PeerSender& peers, Random random,
            Replica::FatalCallback on_fatal);
  ~StoreNode() override;

  /// Loads what the replica needs; nothing else may be called before `done`.
  void open(std::move_only_function<void(Status)> done);

  /// Where a key lives.
  Placement placement_of(const KeyName& key) const override;
  /// Runs an operation on a key of this shard; `done` is called exactly once, by `deadline`,
  /// perhaps from inside the call. The request's placement is filled in here.
  void submit(OperationRequest&& request, MonotonicTime deadline, ResultCallback&& done);

  /// What a get of level majority finds, if this node's replica is the key's only one and has
  /// all that it takes in memory. Else nothing has happened, and submit() is the way.
  std::optional<LoneRead> read_alone(const KeyName& key, bool wants_value);

  /// Soon compares the key's replicas, and brings to all what is chosen (rule 5).
  void repair(const KeyName& key);
  /// Grows whenever this node's replica goes without a write that no hint is sure to bring it: it
  /// was overloaded, its disk failed, or the hints were full. Only a comparison finds those.
  std::uint64_t own_misses() const noexcept;
  /// To be called once a second or more often: checks keys that a coordinator without a replica
  /// has written (outside_writes.h).
  void check_outside_writes();
  /// The ranges that have to be compared for a key, since the last call: it was written from
  /// outside and cannot be checked, or its repair was given up.
  std::set<RangeToken> take_unchecked() { return repairer_.take_unchecked(); }

  /// Has the range's replicas promise a new ballot of this node, above all that it knows and above
  /// `round_above`. `done` gets it once all but the excepted ones have: none of them
  /// accepts anything older any more. Fails with no_quorum if one did not answer.
  void fence(RangeToken range, std::uint64_t round_above, const std::vector<NodeId>& excepted,
             std::move_only_function<void(Result<Ballot>)> done);

  /// Has all of the range's replicas raise their purge floor to a fence's ballot (rule 13). `done`
  /// gets the ballot once all have, or an error as above.
  void raise_floor(RangeToken range, const Ballot& floor,
                   std::move_only_function<void(Result<Ballot>)> done);
  const TombstoneKeeper& tombstones() const noexcept { return replica_.tombstones(); }

  /// The sums of these tokens may say what their records do not: they will be counted.
  void doubt_sums(RangeToken range, const Span& tokens) { replica_.doubt(range, tokens); }
  /// As Replica::want_sums().
  void want_sums(RangeToken range) { replica_.want_sums(range); }

  /// A request of another node's coordinator, for a range of this shard.
  void on_peer_request(const ReplicaRequest& request, Replica::ReplyCallback&& reply);
  /// Has the processor fetch what coordinator and replica keep of a range, both at once.
  [[gnu::always_inline]] void fetch(RangeToken range) const noexcept {
    coordinator_.fetch(range);
    replica_.fetch(range);
  }
  /// Has the processor fetch what these requests, fetched_together_max at most, are going to need.
  /// One by one each would wait for memory half a dozen times. Changes nothing, and checks nothing.
  void fetch(std::span<const ReplicaRequest> requests) const;
  /// The same for operations that are about to be submitted.
  void fetch(std::span<const OperationRequest> requests) const;
  void on_peer_reply(NodeId from, const RequestId& id, const ReplicaReply& reply);
  void on_peer_silence(NodeId from, const RequestId& id);

  /// Which names this node's replica has records for, for a listing of this node or of another.
  void scan_names(ScanRequest request, NameScanner::Done done) {
    scanner_.scan(std::move(request), std::move(done));
  }

  /// Runs `task` once all that this shard has written so far is durable.
  void when_durable(Task task) { replica_.when_durable(std::move(task)); }
  /// Runs `task` once all that this shard's replica has accepted so far is durable.
  void when_at_rest(Task task) { replica_.when_at_rest(std::move(task)); }
  /// This node's wall clock.
  std::uint64_t unix_time_ms() const override;

  NodeId self() const noexcept { return self_; }
  const Ring& ring() const noexcept { return ring_; }
  const Coordinator& coordinator() const noexcept { return coordinator_; }
  const Replica& replica() const noexcept { return replica_; }
  /// To bring back what it has lost (recoveries.h).
  Replica& replica() noexcept { return replica_; }
  const Repairer& repairer() const noexcept { return repairer_; }
  /// For other replicas that compare a range of this shard with theirs.
  ComparisonAnswers& comparisons() noexcept { return comparisons_; }
  /// For other replicas that have lost their memory of a range of this shard.
  CopyAnswers& copies() noexcept { return copies_; }
  const Shard& shard() const noexcept { return shard_; }
  const NameScanner& scanner() const noexcept { return scanner_; }
  void check_invariants() const;

 private:
  struct LocalRequests {
    std::vector<RequestId> ids;
    std::vector<ReplicaRequest> requests;  // one for each
  };

  /// Operations whose callbacks are yet to run, all in one task; also if the node is gone by then.
  struct Finished {
    std::vector<std::pair<ResultCallback, OperationResult>> waiting, told;
  };

  void send(NodeId to, const RequestId& id, const ReplicaRequest& request) override;
  void send_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request) override;
  void hurry(NodeId node) override { peers_.hurry(node); }
  void finish(OperationHandle handle, OperationResult&& result) override;
  std::optional<ReplicaReply> read_own(const ReplicaRequest& request) override {
    return replica_.read_at_once(request);
  }
  const Record* own_record(RangeToken range, ByteView key, bool wants_value) const override {
    return replica_.accepted(range, key, wants_value);
  }
  bool is_device_bound() const override { return replica_.is_device_bound(); }
  bool reachable(NodeId node) const override;
  bool is_connected(NodeId node) const override;
  bool has_progressed(NodeId node, MonotonicTime since) const override {
    return peers_.has_progressed(node, since);
  }
  bool has_vote(RangeToken range) const override {
    return replica_.memory_of(range) == RangeMemory::whole;
  }
  void note_lagging(const KeyName& key, NodeId node) override;
  void settle(std::uint64_t repair, const KeyName& key) override;
  Ballot mint_above(RangeToken range, std::uint64_t round) override;
  void fenced(std::uint64_t fence, Result<Ballot> result) override;
  Placement placement_in(RangeToken range) const;
  void accept_from_outside(const ReplicaRequest& request, Replica::ReplyCallback&& reply);
  void run_local();
  void serve_local(const RequestId& id, const ReplicaRequest& request);
  void arm();

  const Ring& ring_;
  transport::Executor& executor_;
  PeerSender& peers_;
  const Shard shard_;
  NodeId self_;
  Replica replica_;
  NameScanner scanner_;
  ComparisonAnswers comparisons_;
  Coordinator coordinator_;
  CopyAnswers copies_;
  Repairer repairer_;
  std::uint64_t own_hints_dropped_ = 0;
  OutsideWrites outside_;
  RangeFences fences_;
  std::unordered_map<std::uint64_t, std::move_only_function<void(Result<Ballot>)>> fence_callbacks_;
  OperationHandle next_handle_ = 1;
  HandleTable<ResultCallback> callbacks_;
  const std::shared_ptr<Finished> finished_ = std::make_shared<Finished>();
  LocalRequests local_;
  LocalRequests local_served_;  // by run_local(); else only memory to be used again
  bool local_posted_ = false;
  transport::TimerId timer_ = 0;
  MonotonicTime timer_at_ = never;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
