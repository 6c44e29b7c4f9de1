// The client's connections: to the seeds until one of them has told the topology, then one data
// lane to each node, kept up by its channel. Once that is up and has told of several shards, there
// is one to each of these; the first remains the one that says whether the node is up. While no
// node can be reached for some time the seeds are asked again: the cluster may have moved.
//
// Only for the loop's thread.
#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/cluster_map.h"
#include "client/config.h"
#include "client/window_book.h"
#include "rpc/channel.h"
#include "transport/stream.h"

namespace grey::client {

class LinkEvents {
 public:
  virtual ~LinkEvents() = default;
  /// A topology was learnt, the first or a newer one.
  virtual void on_topology() = 0;
  /// A node has come up, has told of its homes, or was expected in vain.
  virtual void on_node_news() = 0;
};

class Links {
 public:
  /// All outlive the links.
  Links(transport::Transport& transport, const Config& config, ClusterMap& map, WindowBook& book,
        LinkEvents& events);
  ~Links();
  Links(const Links&) = delete;
  Links& operator=(const Links&) = delete;

  void start();
  /// Closes everything; completes the calls on all channels from inside.
  void stop();
  /// Asks all connected nodes for the topology.
  void refresh();
  /// The first connection to a node; null if the topology has no such node.
  rpc::Channel* channel_of(NodeId node);
  /// The best one for the range that ends there: to the shard that works on it, if that is up. 0 if
  /// the topology has no such node.
  std::uint64_t link_to(NodeId node, cluster::Token range_end) const;
  /// What link_to() returned; null once it is gone.
  rpc::Channel* channel(std::uint64_t link);
  /// Why nothing is connected, as far as is known.
  Error why_unreachable() const;
  /// What CLUSTER_INFO said last; meaningful once the map is known.
  const protocol::ClusterInfo& info() const noexcept { return info_; }

 private:
  struct Link;
  using LinkMap = std::map<std::uint64_t, std::unique_ptr<Link>>;
  struct NodeLinks {
    std::uint64_t first = 0;              // to whichever shard took it
    std::vector<std::uint64_t> by_shard;  // the first among them; empty: there is one shard
  };

  /// `shard` of `shard_count`; any, if that is 1.
  std::uint64_t add(NodeId node, const transport::Endpoint& endpoint, std::uint16_t shard,
                    std::uint16_t shard_count);
  void drop(std::uint64_t id);
  void add_node(NodeId node, const transport::Endpoint& endpoint);
  void remove_node(NodeId node);
  void reach_shards(const Link& first);
  void leave_shards(NodeId node);
  void start_seeds();
  void on_state(Link& link, const rpc::ChannelState& state);
  void call(Link& link, std::uint32_t method, std::uint32_t reply_bytes_max,
            void (Links::*on_answer)(Link&, const rpc::Reply&));
  void ask(Link& link);
  void on_info(Link& link, const rpc::Reply& reply);
  void ask_for_homes(Link& link, bool is_first_connection);
  void on_homes(Link& link, const rpc::Reply& reply);
  void adopt(protocol::ClusterInfo info);
  void reconcile();
  void drop_seeds();
  void watch();

  transport::Transport& transport_;
  const Config& config_;
  ClusterMap& map_;
  WindowBook& book_;
  LinkEvents& events_;
  protocol::ClusterInfo info_;
  Bytes cluster_id_;  // once known, no other cluster is talked to
  Random random_;
  std::uint64_t next_id_ = 1;
  LinkMap links_;
  std::map<NodeId, NodeLinks> by_node_;  // of the topology
  Error last_error_;
  MonotonicTime last_up_{};
  bool has_lost_a_node_ = false;  // since the last watch; its link may be at a former address
  transport::TimerId watch_ = 0;
};

}  // namespace grey::client
