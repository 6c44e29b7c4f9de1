// Nodes for the client's tests: real rpc servers on loopback in a thread of their own, and one map
// that they share instead of registers. What each node does with requests can be changed while it
// runs; every operation id that was submitted is remembered, so that a repeated one is noticed.
#pragma once
#include <atomic>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "protocol/data_messages.h"
#include "rpc/server.h"
#include "transport/asio/asio_transport.h"

namespace grey::client::testing {

enum class Behaviour {
  answer,         // as a node does
  see_no_quorum,  // nothing can be done here
  silent,         // takes requests, never answers
  apply_silently  // applies writes, never answers them
};

/// Shared by the nodes; guarded by its mutex.
struct FakeStore {
  std::mutex mutex;
  std::map<Bytes, std::pair<Bytes, OperationId>> values;
  std::set<OperationId> submitted;  // that some node has seen
  std::set<OperationId> applied;
  std::set<OperationId> refused;  // resolved as never: must not be applied later
  int repeated = 0;               // submissions seen twice
  int resolves = 0;
  int applied_after_refusal = 0;
  /// Submissions to be answered window_stale, with this round as the hint.
  int stale_left = 0;
  std::uint64_t round_seen = 7;
  std::uint64_t window_high_seen = 0;
  int overloaded_left = 0;
  std::vector<protocol::WriteTerms> terms;  // of the writes that were answered, in order
  std::vector<protocol::Level> levels;      // of the reads
  ErrorCode applied_code = ErrorCode::ok;   // what applied writes are answered with
  bool answers_early = false;               // as async writes are
  bool answers_garbled = false;             // those of applied writes
  int wrong_epoch_left = 0;                 // submissions to be answered so
  int topologies_told = 0;
  std::string server_version = "fake";
  std::uint64_t value_bytes_max = 1u << 20;
};

class FakeCluster {
 public:
  explicit FakeCluster(std::size_t nodes = 3);
  ~FakeCluster();
  FakeCluster(const FakeCluster&) = delete;
  FakeCluster& operator=(const FakeCluster&) = delete;

  std::vector<std::string> endpoints() const;
  /// What the topology calls the host of every node from now on; 127.0.0.1 until then.
  void set_host(const std::string& host);
  /// The same, in the topology that one node tells.
  void set_host(NodeId teller, const std::string& host);
  void set_behaviour(NodeId node, Behaviour behaviour);
  /// Closes the node's connections and its listener; a later start() listens on the same port.
  void stop(NodeId node);
  void start(NodeId node);
  /// The node's thread stops turning: connections stay, nothing is read (as after SIGSTOP).
  void freeze(NodeId node);
  void thaw(NodeId node);
  int requests_of(NodeId node) const;
  /// Clients' that are established.
  std::size_t connections_of(NodeId node) const;
  /// The node says that it has so many shards; one loop serves them all.
  void restart_with_shards(NodeId node, std::uint16_t count);
  /// The node that the ring prefers for a key.
  NodeId home_of(ByteView tenant, ByteView key) const;

  FakeStore store;

 private:
  class Node;
  protocol::ClusterInfo info(NodeId teller) const;
  mutable std::mutex host_mutex_;
  std::map<NodeId, std::string> hosts_;  // by teller
  std::vector<std::unique_ptr<Node>> nodes_;
};

}  // namespace grey::client::testing
