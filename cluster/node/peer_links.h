// The connections to the other nodes: three lanes to each peer, every lane a connection of its own.
//
//   control  nothing but PINGs and calls that must never wait go over it,
//            so it alone tells a dead peer from a busy one: a peer that is silent here is gone, and
//            its other lanes are given up with it. However full these are, it stays reachable.
//   data     the register's messages (PeerSender), small writes in groups.
//   bulk     what is large or can wait: the register's messages with a large value, scans, all that
//            repair says. Nothing that a client waits for ever stands behind it.
//
// All are opened at once.
//
// One breaker for each peer is shared by its lanes. It never stands in the way of a replica that a
// majority needs, nor of the control lane.
//
// The answers to the control lane's PINGs are also the heartbeats by which a failure detector
// judges each peer. Who is suspect is not chosen where another would do; it is sent all that it was
// sent before.
//
// Thread-safety: loop's thread only.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "breaker/circuit_breaker.h"
#include "cluster/failure/failure_detector.h"
#include "cluster/node/peer_calls.h"
#include "cluster/node/request_groups.h"
#include "cluster/ring/ring.h"
#include "cluster/store/store_node.h"
#include "rpc/channel.h"
#include "transport/stream.h"

namespace grey::cluster {

/// For messages that wait for credit: of one frame, and larger ones.
struct LaneRoom {
  std::uint64_t queue_bytes = 1u << 20;
  std::uint64_t stream_bytes = 1u << 20;
};

struct PeerLinkOptions {
  NodeId self = 0;
  rpc::ChannelOptions channel;  // template: endpoint, lane and expected node are filled in
  /// Looks at a peer that has answered; an error ends the connection. Empty: any will do.
  std::function<Status(const protocol::PeerInfo&)> authorise = {};
  /// What a node was when it was last met, to be told to it. Empty: it is not told.
  std::function<protocol::ProcessId(NodeId)> last_process_of = {};
  /// Of the control lane; the others only look for a connection that has died by itself.
  Duration ping_interval = std::chrono::milliseconds(250);
  Duration liveness_timeout = std::chrono::milliseconds(750);
  FailureOptions failure;
  breaker::BreakerOptions breaker;
  Duration call_timeout = std::chrono::seconds(5);
  std::size_t value_bytes_max = 1u << 20;             // the largest answer to make room for
  std::size_t bulk_value_bytes_min = 1u << 18;        // values from here on take the bulk lane
  std::array<LaneRoom, protocol::lane_count> room{};  // by protocol::Lane
};

struct LaneView {
  rpc::ChannelState state;
  std::size_t calls_outstanding = 0;
  rpc::ChannelTraffic traffic;
};

struct PeerView {
  NodeId node = 0;
  bool up = false;                                   // see PeerLinks::is_connected()
  Error why_down;                                    // ok while up
  Verdict verdict;                                   // of the failure detector
  std::array<LaneView, protocol::lane_count> lanes;  // by protocol::Lane
  breaker::BreakerState breaker = breaker::BreakerState::closed;
  std::uint64_t breaker_opened = 0;   // how often
  std::uint64_t breaker_refused = 0;  // messages of the register not sent because of it
  std::uint64_t not_sent = 0;         // messages that found no room in the queues to it
  std::uint64_t unserved = 0;         // messages that got no answer, or were turned away for load

  const LaneView& lane(protocol::Lane which) const {
    return lanes[static_cast<std::size_t>(which)];
  }
};

class PeerLinks final : public PeerSender,
                        public PeerCalls,
                        private rpc::CallSink,
                        private GroupCarrier {
 public:
  /// `transport` and `ring` outlive the links.
  PeerLinks(transport::Transport& transport, const PeerLinkOptions& options, const Ring& ring);
  ~PeerLinks() override;

  /// Begins to connect; answers go to `node`, which outlives the links' last callback.
  void start(StoreNode& node);
  void drain(MonotonicTime deadline);
  /// A peer has shown that it is up (it connected to us): do not wait for the back-off.
  void nudge(NodeId node);
  std::vector<PeerView> view() const;
  /// Judges every peer by when it was last heard; to be called regularly, `late` as
  /// FailureDetector::judge() has it.
  void judge_peers(Duration late);
  /// Its control lane answers and its data lane is connected.
  bool is_connected(NodeId node) const override;
  /// On its data lane or its bulk lane.
  bool has_progressed(NodeId node, MonotonicTime since) const override;

  /// Calls a method of another node on the lane that is chosen; `done` as for rpc::Channel::call().
  /// For everything but the register's messages. `to` is in the topology and not this node.
  rpc::CallId call(NodeId to, protocol::Lane lane, const rpc::CallOptions& options,
                   const protocol::Body& body, rpc::CallFunction done);

  void send(NodeId to, const RequestId& id, const ReplicaRequest& request) override;
  void send_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request) override;
  void hurry(NodeId node) override { groups_.hurry(node); }
  void ask(NodeId to, std::uint32_t method, Bytes body, Answered done) override;
  /// Connected, and not suspect.
  bool reachable(NodeId node) const override;
  /// The bodies of all that repair has asked and was answered.
  std::uint64_t repair_bytes() const noexcept { return *repair_bytes_; }

 private:
  struct Peer;
  struct LaneObserver final : rpc::ChannelObserver {
    void on_channel_state(const rpc::ChannelState& state) override {
      peer->on_lane_state(lane, state);
    }
    Peer* peer = nullptr;
    protocol::Lane lane{};
  };
  struct Peer {
    Peer(transport::Transport& transport_of_links, const PeerLinkOptions& options,
         const TopologyNode& node);
    Peer(const Peer&) = delete;
    Peer& operator=(const Peer&) = delete;
    void on_lane_state(protocol::Lane lane, const rpc::ChannelState& state);
    bool is_up() const;
    rpc::Channel& channel(protocol::Lane lane) { return *lanes[static_cast<std::size_t>(lane)]; }
    const rpc::Channel& channel(protocol::Lane lane) const {
      return *lanes[static_cast<std::size_t>(lane)];
    }

    breaker::CircuitBreaker breaker;
    FailureDetector detector;
    std::uint64_t refused = 0;   // by the breaker
    std::uint64_t not_sent = 0;  // for want of room in the queues
    std::uint64_t unserved = 0;  // messages that got no answer, or were turned away for load
    std::function<Status(const protocol::PeerInfo&)> authorise;
    std::array<LaneObserver, protocol::lane_count> observers;
    std::array<std::unique_ptr<rpc::Channel>, protocol::lane_count> lanes;
  };
  struct Pending {
    NodeId to = 0;
    RequestId id;
    std::uint32_t next_free = 0;
  };

  Peer& peer(NodeId node);
  bool is_needed(NodeId to, RangeToken range) const;
  void send_group(NodeId to, protocol::Lane lane, const rpc::CallOptions& options, ByteView body,
                  rpc::CallSink& sink, std::uint64_t cookie) override;
  void on_group_over(NodeId to, protocol::Lane lane, const rpc::Reply& reply,
                     std::size_t count) override;
  void on_answer(NodeId from, const RequestId& id, const ReplicaReply* reply) override;
  void on_reply(std::uint64_t cookie, const rpc::Reply& reply) override;
  void note_repair(rpc::CallOptions& options, std::size_t body_bytes);
  void note_unsent(NodeId to, const rpc::Reply& reply, std::size_t count);
  std::uint32_t reply_bytes_for(const ReplicaRequest& request) const;

  transport::Transport& transport_;
  PeerLinkOptions options_;
  const Ring& ring_;
  StoreNode* node_ = nullptr;
  std::map<NodeId, std::unique_ptr<Peer>> peers_;
  RequestGroups groups_;
  std::vector<Pending> pending_;  // by cookie
  std::uint32_t free_head_ = no_slot;
  static constexpr std::uint32_t no_slot = ~0u;
  const std::shared_ptr<std::uint64_t> repair_bytes_ = std::make_shared<std::uint64_t>(0);
  Bytes head_;  // scratch
};

}  // namespace grey::cluster
