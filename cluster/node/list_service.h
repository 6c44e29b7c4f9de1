// Answers LIST: runs the listings that clients ask for, over this node's store and its links, and
// turns what becomes of them into replies. Few run at once; others wait for a moment, and their
// clients take turns.
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <map>
#include <memory>

#include "cluster/node/listing.h"
#include "cluster/node/operation_figures.h"
#include "cluster/node/peer_links.h"
#include "cluster/node/shard_router.h"
#include "cluster/store/store_node.h"
#include "flowcontrol/fair_queue.h"
#include "flowcontrol/memory_budget.h"
#include "protocol/data_messages.h"
#include "rpc/request_handler.h"
#include "transport/executor.h"

namespace grey::cluster {

class ListService final : private ListingEnvironment {
 public:
  /// All but the limits outlive the service; see shut_down() for `links`. Each listing reserves
  /// what it may hold from the budget's state.
  ListService(ShardRouter& router, const StoreNode& store, PeerLinks& links,
              transport::Executor& executor, flowcontrol::MemoryBudget& budget,
              const protocol::DataLimits& data_limits, OperationFigures& figures);
  ~ListService() override;
  ListService(const ListService&) = delete;
  ListService& operator=(const ListService&) = delete;

  /// A LIST request of a client.
  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder);
  /// A SCAN request of another node.
  void on_scan_request(const rpc::IncomingRequest& request, rpc::Responder responder);
  /// Drops what is under way; the links may go after this.
  void shut_down();

  const ListingCounters& counters() const noexcept { return counters_; }
  std::size_t under_way() const noexcept { return running_.size() - waiting_.size(); }
  std::size_t waiting() const noexcept { return waiting_.size(); }
  void check_invariants() const;

 private:
  struct Running {
    flowcontrol::Reservation memory;
    std::unique_ptr<Listing> listing;
    rpc::Responder responder;
    flowcontrol::FlowId flow = 0;
    transport::TimerId timer = 0;
    MonotonicTime began{};
  };

  // ListingEnvironment
  MonotonicTime now() const override { return executor_.now(); }
  std::uint64_t unix_time_ms() const override { return store_.unix_time_ms(); }
  std::vector<NodeId> nodes_up() const override;
  void scan(std::uint64_t listing, NodeId node, const ScanRequest& request,
            MonotonicTime deadline) override;
  void read(std::uint64_t listing, std::uint64_t row, ByteView tenant, ByteView key,
            MonotonicTime deadline) override;
  void wake_at(std::uint64_t listing, MonotonicTime at) override;

  void refuse(rpc::Responder& responder);
  void start_waiting();
  void turn_away(std::uint64_t listing);
  template <typename Event>
  void pass_on(std::uint64_t listing, Event event);
  template <typename Event>
  void tell(std::uint64_t listing, Event event);
  void on_scan_answer(std::uint64_t listing, NodeId node, const ScanRequest& request,
                      Result<ByteView> answer);
  void finish(std::uint64_t listing);
  void answer(const ListingResult& result, rpc::Responder& responder) const;

  ShardRouter& router_;
  const StoreNode& store_;  // of the same shard
  PeerLinks& links_;
  transport::Executor& executor_;
  flowcontrol::MemoryBudget& budget_;
  OperationFigures& figures_;
  const protocol::DataLimits data_limits_;
  const ListingLimits limits_;
  const ReplicaSets sets_;
  std::uint64_t next_id_ = 1;
  std::map<std::uint64_t, Running> running_;
  flowcontrol::FairQueue waiting_;  // of those: not started yet
  ListingCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
