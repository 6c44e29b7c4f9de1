// A whole node: one Node for each of its shards, every one on an event loop of its own. They share
// the storage, the configuration and the node's name; each has its own ranges, connections and
// links to the peers, and its part of the memory budget.
//
// With one shard the node listens by itself. With several, whoever made it accepts the connections
// and hands each to a shard: the one that it asks for (docs/protocol.md, "Shards") or any.
//
// Thread-safety: made and destroyed while no loop runs; accept() is for the loop of the shard that
// it names, all else for that of the first.
#pragma once
#include <memory>
#include <vector>

#include "cluster/node/node.h"

namespace grey::cluster {

class ShardedNode {
 public:
  /// What a shard runs on. Engines are ports of the same database; both outlive the node.
  struct Place {
    transport::Transport& transport;
    storage::Engine& engine;
  };

  /// `common` says what all shards share; its transport and engine are those of the first shard,
  /// `others` has those of the rest. `on_fatal` is called on the first loop, once or more, when a
  /// shard cannot go on: the process must end.
  ShardedNode(const NodeConfig& config, const Ring& ring, const NodeEnvironment& common,
              const std::vector<Place>& others, std::move_only_function<void(Error)> on_fatal);
  ShardedNode(const ShardedNode&) = delete;
  ShardedNode& operator=(const ShardedNode&) = delete;

  /// Starts all; `done` when every one serves, or with the first error.
  void start(Node::Done done);
  /// Stops all in good order, once start() is done; nothing may be accepted any more.
  void stop(MonotonicTime deadline, Task done);
  /// Recoveries::accept_loss() of all shards; perhaps `done` is called from inside the call.
  void accept_loss(std::function<void(AcceptedLoss)> done);
  void accept(std::size_t shard, std::unique_ptr<transport::Stream> stream) {
    shards_[shard]->accept(std::move(stream));
  }

  std::size_t size() const noexcept { return shards_.size(); }
  /// Each is for the thread of its loop.
  Node& shard(std::size_t index) { return *shards_[index]; }
  const Node& shard(std::size_t index) const { return *shards_[index]; }

 private:
  void end();
  /// Runs `work` on a shard's loop: at once if it is the first one's, where this is called.
  void on_loop(std::size_t shard, std::move_only_function<void(Node&)> work);
  /// Runs `task` on the first loop, from that of `shard`.
  void come_back(std::size_t shard, Task task);

  std::move_only_function<void(Error)> on_fatal_;
  std::vector<transport::Transport*> loops_;
  std::vector<std::unique_ptr<Node>> shards_;
  Node::Done started_;
  Task stopped_;
  std::size_t awaited_ = 0;  // shards that have not started, or stopped, yet
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
