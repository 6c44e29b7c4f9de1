// A simulated greyd: a Node, its engine, and the host and disk that outlive both. Every life is a
// new incarnation, as greyd makes one durable at every start; the process ends by being killed, by
// draining, or by itself when its storage fails.
//
// Its host in the world has the number of its node. May be killed from any callback of the world's,
// the disk's or the transport's, but not from inside one of the node's own.
#pragma once
#include <functional>
#include <memory>
#include <optional>

#include "base/random.h"
#include "cluster/node/sharded_node.h"
#include "cluster/ring/topology.h"
#include "storage/memory/memory_disk.h"
#include "storage/memory/memory_engine.h"
#include "transport/sim/world.h"

namespace grey::cluster::testing {

inline constexpr std::uint16_t node_port = 7400;

/// `nodes` nodes on hosts 1, 2, 3, ...
Topology simulated_topology(std::size_t nodes, std::string cluster_id = "simulated");
/// The configuration of one of them, with small limits that suit a simulation.
NodeConfig simulated_config(NodeId node, Topology topology);

class NodeProcess {
 public:
  NodeProcess(transport::sim::World& world, NodeConfig config, Random random,
              storage::MemoryDiskOptions disk = {});
  ~NodeProcess();
  NodeProcess(const NodeProcess&) = delete;
  NodeProcess& operator=(const NodeProcess&) = delete;

  /// With as many shards as the configuration says, all on the host's one loop; every connection
  /// goes to any of them.
  void boot();
  /// greyd's --cores, from the next boot on.
  void set_shards(std::uint16_t shards) { config_.cores = shards; }
  /// The only ones that are preferred as homes, as this node has it from its next boot on.
  void set_preferred_homes(const std::set<NodeId>& homes) {
    for (TopologyNode& node : config_.topology.nodes) {
      node.preferred_home = homes.contains(node.id);
    }
  }
  /// Every later boot draws whom this node prefers as homes, so that nodes disagree.
  void vary_preferred_homes() { draws_preferred_homes_ = true; }
  /// Every later boot has another number of shards, up to this one.
  void vary_shards(std::uint16_t shards_max) { shards_drawn_max_ = shards_max; }
  /// NodeEnvironment::adjust_replica, from the next boot on.
  void adjust_replica(std::function<void(ReplicaOptions&)> adjust) {
    adjust_replica_ = std::move(adjust);
  }
  /// SIGKILL: what is not synced may be lost; the connections end as `peers_see` says.
  void kill(transport::sim::PeersSee peers_see = transport::sim::PeersSee::reset);
  /// Killed at the n-th sync point from here (0: not at all any more); then calls `then`.
  void kill_at_sync_point(std::uint32_t countdown, std::function<void()> then);
  /// SIGTERM while it serves: drains for at most `grace`, then the process ends in good order and
  /// `then` is called.
  void terminate(Duration grace, std::function<void()> then = {});
  /// Killed, and its disk is an empty one, or an old copy: the next start is that of `greyd init
  /// --replace`.
  void lose_disk(storage::VersionedMap remains = {});
  /// Of one that is down: its disk is as it was when its incarnation was that, and nobody knows.
  void go_back(const storage::VersionedMap& disk, std::uint64_t incarnation);
  /// It has lost nothing, or has it all back.
  bool has_whole_memory() const;
  void pause() { world_.pause(id()); }
  void resume() { world_.resume(id()); }
  /// Called when the process has ended because of an error of its own.
  void on_failure(std::function<void(const Error&)> report) { on_failure_ = std::move(report); }

  NodeId id() const noexcept { return config_.node; }
  bool running() const noexcept { return node_ != nullptr; }
  bool terminating() const noexcept { return terminating_; }
  /// Loaded and listening.
  bool serving() const noexcept { return running() && serving_; }
  std::uint64_t incarnation() const noexcept { return incarnation_; }
  /// Of the first shard. Valid while running, as the next.
  Node& node(std::size_t shard = 0) { return node_->shard(shard); }
  const Node& node() const { return node_->shard(0); }
  const ShardedNode& shards() const { return *node_; }
  /// Of all shards together.
  protocol::NodeStatus status() const;
  storage::MemoryDisk& disk() noexcept { return disk_; }
  const storage::Engine& engine() const { return *engine_; }  ///< While running.
  const storage::MemoryDisk& disk() const noexcept { return disk_; }
  spdlog::logger& log() noexcept { return *log_; }  ///< Off, until a test listens.
  void check_invariants() const;

 private:
  Status listen(transport::Transport& transport);
  void fail_soon(Error error);
  void end_in_good_order();

  transport::sim::World& world_;
  NodeConfig config_;
  Random random_;
  storage::MemoryDisk disk_;
  std::unique_ptr<spdlog::logger> log_;
  std::unique_ptr<storage::MemoryEngine> engine_;
  std::unique_ptr<ShardedNode> node_;
  std::unique_ptr<transport::Listener> listener_;  // with several shards
  std::uint16_t shards_drawn_max_ = 0;             // 0: as configured
  std::uint64_t incarnation_ = 0;
  std::uint64_t incarnation_max_ = 0;  // that it ever had
  bool draws_preferred_homes_ = false;
  bool memory_lost_ = false;  // and it has not noted that
  bool serving_ = false;
  bool terminating_ = false;
  std::uint32_t sync_countdown_ = 0;
  std::function<void(ReplicaOptions&)> adjust_replica_;
  std::function<void()> after_sync_kill_;
  std::function<void(const Error&)> on_failure_;
};

}  // namespace grey::cluster::testing
