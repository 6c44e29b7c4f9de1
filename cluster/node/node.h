// A node at work, or one shard of it: the store, the links to its peers, the server that both peers
// and clients connect to, and its status. Everything runs on the loop of one transport; the same
// code runs on io_uring, on Asio and in the simulator. sharded_node.h makes one of several.
//
// Thread-safety: loop's thread only.
#pragma once
#include <memory>
#include <string>

#include "cluster/config/memory_plan.h"
#include "cluster/config/node_config.h"
#include "cluster/node/admission_gate.h"
#include "cluster/node/bulk_turns.h"
#include "cluster/node/client_service.h"
#include "cluster/node/explain_service.h"
#include "cluster/node/list_service.h"
#include "cluster/node/lone_reads.h"
#include "cluster/node/node_metrics.h"
#include "cluster/node/peer_links.h"
#include "cluster/node/range_purges.h"
#include "cluster/node/range_sweeps.h"
#include "cluster/node/recovery_calls.h"
#include "cluster/node/replica_service.h"
#include "cluster/node/shard_router.h"
#include "cluster/ring/ring.h"
#include "cluster/store/record_scrubber.h"
#include "cluster/store/recoveries.h"
#include "cluster/store/store_node.h"
#include "flowcontrol/memory_budget.h"
#include "rpc/server.h"

namespace spdlog {
class logger;
}

namespace grey::cluster {

struct NodeEnvironment {
  transport::Transport& transport;
  storage::Engine& engine;
  spdlog::logger& log;
  rpc::RandomBytes random_bytes;  // cryptographic
  std::uint64_t seed = 0;         // of everything else
  std::uint64_t incarnation = 0;
  /// What the engine holds may be older than what this node has said (`greyd init --replace`).
  bool memory_lost = false;
  /// The same for ranges with any of these tokens: a damaged file was taken out of the engine.
  std::vector<Span> tokens_lost = {};
  std::string transport_reason;
  std::string server_version;
  protocol::Secret peer_secret = {};  // both where encryption is not off
  protocol::Secret client_secret = {};
  /// For simulations, in which a hundred keys have to bring about what takes millions.
  std::function<void(ReplicaOptions&)> adjust_replica = {};
  // Filled in by ShardedNode.
  std::uint64_t process_nonce = 0;  // see protocol::Hello
  SipHash::Key hash_key = {};       // secret
  Shard shard = {};
  std::shared_ptr<ShardDirectory> shards = {};
};

/// Something that must hold for a node to do its work, and whether it does.
struct HealthCheck {
  std::string name;
  bool passed = false;
  std::string detail;  // for people
};

class Node final : private rpc::RequestHandler {
 public:
  using Done = std::move_only_function<void(Status)>;

  /// `environment`'s references outlive the node. `on_fatal` is called once if the node can not go
  /// on (its storage failed): the process must end.
  Node(NodeConfig config, Ring ring, NodeEnvironment environment,
       std::move_only_function<void(Error)> on_fatal);
  ~Node() override;

  /// Loads the store, then listens and connects to the peers; `done` when it serves, or cannot. One
  /// of several shards does not listen: connections are brought to it.
  void start(Done done);
  /// Takes a connection that was accepted elsewhere.
  void accept(std::unique_ptr<transport::Stream> stream) { server_->accept(std::move(stream)); }
  /// Takes no new work; `done` when what is under way has ended, by `deadline`.
  void drain(MonotonicTime deadline, Task done);
  /// Ends the links to the peers, and leaves the data so that the next start need not count them.
  /// After all shards have drained: until then their operations may need another round.
  void end(Task done);

  /// Of the one that listens, while it does.
  transport::Endpoint endpoint() const { return server_->local_endpoint(); }
  /// What this shard says of itself; how each range stands with its other replicas only if asked.
  protocol::NodeStatus status(bool with_ranges = false) const;
  /// Whether clients should be sent here: it serves, does not drain, has its data, and reaches a
  /// majority.
  std::vector<HealthCheck> readiness() const;
  /// Every row of the catalogue of metrics (node_metrics.h), as things are now.
  std::vector<metrics::Family> metrics() const;
  const StoreNode& store() const noexcept { return store_; }
  const ShardRouter& router() const noexcept { return router_; }
  const ListService& lists() const noexcept { return lists_; }
  PeerLinks& peers() noexcept { return *links_; }
  const PeerLinks& peers() const noexcept { return *links_; }
  const AdmissionGate& admission() const noexcept { return *admission_; }
  const BulkTurns& bulk() const noexcept { return bulk_; }
  const RangeSweeps& sweeps() const noexcept { return sweeps_; }
  const RangePurges& purges() const noexcept { return purges_; }
  /// For whoever finds that stored data are damaged.
  Recoveries& recoveries() noexcept { return recoveries_; }
  const Recoveries& recoveries() const noexcept { return recoveries_; }

 private:
  /// What was last logged of a peer.
  struct PeerSeen {
    bool up = false;
    ErrorCode why = ErrorCode::ok;
    PeerHealth health = PeerHealth::unknown;
    std::uint64_t connections = 0;  // of its data lane so far
    std::uint64_t incarnation = 0;  // when it was last up; as the next
    std::uint64_t missed = 0;       // requests that it or this node's replica has had to go without
  };

  void serve(Done done);
  Status authorise(const protocol::PeerInfo& peer);
  Status meet(const protocol::PeerInfo& peer);
  bool has_met(const protocol::Hello& hello) const;
  void judge_own_memory(const protocol::ProcessId& met, NodeId by);
  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder) override;
  void on_oneway(const rpc::IncomingOneway&) override {}
  void on_cancel(std::uint64_t, ErrorCode) override {}
  /// A client's request goes through the gate, if it is one of an operation.
  void admit(const rpc::IncomingRequest& request, rpc::Responder responder);
  /// A request whose turn has come.
  void carry_out(const rpc::IncomingRequest& request, rpc::Responder responder);
  template <typename Request>
  void on_comparison(const Result<Request>& request, rpc::Responder responder);
  template <typename Request>
  void on_copying(const Result<Request>& request, rpc::Responder responder);
  void watch_peers();
  bool were_writes_missed(const PeerView& peer, PeerSeen& seen) const;
  void report_ended();
  protocol::SessionConfig session_template() const;
  PeerLinkOptions link_options();
  rpc::ServerOptions server_options();

  NodeConfig config_;
  Ring ring_;
  NodeEnvironment environment_;
  MonotonicTime started_;
  std::string state_ = "starting";
  protocol::DataLimits limits_;
  MemoryPlan plan_;
  flowcontrol::MemoryBudget budget_;
  std::shared_ptr<AdmissionGate> admission_;
  BulkTurns bulk_;
  std::unique_ptr<PeerLinks> links_;
  StoreNode store_;
  ShardRouter router_;
  ReplicaService replicas_;
  ClientService clients_;
  LoneReads lone_reads_;
  ListService lists_;
  ExplainService explanations_;
  RangeComparer comparer_;
  RangeSweeps sweeps_;
  RangePurges purges_;
  RecoveryCalls recovery_calls_;
  Recoveries recoveries_;
  RecordScrubber scrubber_;
  std::unique_ptr<rpc::Server> server_;
  std::map<NodeId, PeerSeen> peers_seen_;
  bool is_memory_old_ = false;  // a peer has met a later life of this node
  transport::TimerId watch_timer_ = 0;
  MonotonicTime watch_due_{};
  transport::TimerId end_timer_ = 0;
  Task ended_;
  metrics::LatencyHistogram loop_delay_;
};

}  // namespace grey::cluster
