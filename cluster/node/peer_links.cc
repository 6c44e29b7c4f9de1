#include "cluster/node/peer_links.h"

#include <utility>

#include "base/check.h"
#include "cluster/node/peer_messages.h"
#include "cluster/repair/tree_messages.h"

namespace grey::cluster {

namespace {

using protocol::Lane;

// A lane that carries work may be silent for as long as it takes to get through what is queued; the
// control lane notices a peer that is gone. This is for a connection that a router has forgotten.
constexpr Duration working_lane_ping_interval = std::chrono::seconds(1);
constexpr Duration working_lane_liveness_timeout = std::chrono::seconds(15);
// Not longer: a peer whose disk hangs answers some messages, and would hold up all repairs.
constexpr Duration repair_timeout_with_progress = std::chrono::minutes(2);

}  // namespace

PeerLinks::Peer::Peer(transport::Transport& transport_of_links, const PeerLinkOptions& options,
                      const TopologyNode& node)
    : breaker(options.breaker),
      detector(options.failure, options.ping_interval),
      authorise(options.authorise) {
  const auto endpoint = transport::Endpoint::parse(node.endpoint_for_peers());
  GREY_CHECK(endpoint.has_value());  // the configuration was checked
  for (const Lane lane : {Lane::control, Lane::data, Lane::bulk}) {
    rpc::ChannelOptions channel = options.channel;
    channel.endpoint = *endpoint;
    channel.session.expected_node = node.id;
    channel.session.lane = lane;
    if (options.last_process_of) {
      channel.target_process = [last = options.last_process_of, id = node.id] { return last(id); };
    }
    channel.seed += node.id * protocol::lane_count + static_cast<std::uint64_t>(lane);
    const bool control = lane == Lane::control;
    const LaneRoom& room = options.room[static_cast<std::size_t>(lane)];
    channel.session.queue_bytes_max = room.queue_bytes;
    channel.session.stream_bytes_max = room.stream_bytes;
    channel.connection.ping_interval = control ? options.ping_interval : working_lane_ping_interval;
    channel.connection.liveness_timeout =
        control ? options.liveness_timeout : working_lane_liveness_timeout;
    LaneObserver& observer = observers[static_cast<std::size_t>(lane)];
    observer.peer = this;
    observer.lane = lane;
    lanes[static_cast<std::size_t>(lane)] = std::make_unique<rpc::Channel>(
        transport_of_links, std::move(channel), &breaker, nullptr, &observer);
  }
}

void PeerLinks::Peer::on_lane_state(Lane changed, const rpc::ChannelState& state) {
  if (state.phase == rpc::ChannelState::Phase::connected && authorise) {
    if (const Status wanted = authorise(channel(changed).peer()); !wanted) {
      return channel(changed).disconnect(wanted.error());
    }
  }
  if (changed != Lane::control) return;
  const bool silent = state.phase == rpc::ChannelState::Phase::backing_off &&
                      state.last_error.code == ErrorCode::idle_timeout;
  for (const Lane lane : {Lane::data, Lane::bulk}) {
    rpc::Channel& other = channel(lane);
    if (state.phase == rpc::ChannelState::Phase::connected) other.connect_now();
    if (silent && other.is_connected()) other.disconnect(state.last_error);
  }
}

bool PeerLinks::Peer::is_up() const {
  return channel(Lane::control).is_connected() && channel(Lane::data).is_connected();
}

PeerLinks::PeerLinks(transport::Transport& transport, const PeerLinkOptions& options,
                     const Ring& ring)
    : transport_(transport), options_(options), ring_(ring), groups_(transport, *this) {
  for (const TopologyNode& node : ring_.topology().nodes) {
    if (node.id == options_.self) continue;
    peers_.emplace(node.id, std::make_unique<Peer>(transport_, options_, node));
  }
}

PeerLinks::~PeerLinks() {
  // What is outstanding is completed from inside the channels' destructors: nobody listens any
  // more.
  node_ = nullptr;
  peers_.clear();
}

void PeerLinks::start(StoreNode& node) {
  node_ = &node;
  for (auto& [id, peer] : peers_) {
    for (const auto& channel : peer->lanes) channel->start();
  }
}

void PeerLinks::drain(MonotonicTime deadline) {
  groups_.send_all();
  for (auto& [id, peer] : peers_) {
    for (const auto& channel : peer->lanes) channel->drain(deadline);
  }
}

void PeerLinks::nudge(NodeId node) {
  const auto found = peers_.find(node);
  if (found == peers_.end()) return;
  for (const auto& channel : found->second->lanes) channel->connect_now();
}

PeerLinks::Peer& PeerLinks::peer(NodeId node) {
  const auto found = peers_.find(node);
  GREY_CHECK(found != peers_.end());
  return *found->second;
}

rpc::CallId PeerLinks::call(NodeId to, Lane lane, const rpc::CallOptions& options,
                            const protocol::Body& body, rpc::CallFunction done) {
  rpc::Channel& channel = peer(to).channel(lane);
  rpc::CallOptions sent = options;
  if (lane == Lane::control) sent.bypass_breaker = true;
  return channel.call(sent, body, std::move(done));
}

void PeerLinks::send(NodeId to, const RequestId& id, const ReplicaRequest& request) {
  if (RequestGroups::takes(id, request)) {
    return groups_.add(to, id, request, is_needed(to, request.range));
  }
  // A range's new promise must not overtake writes under the old one: they would be refused.
  if (id.for_range) groups_.send_all();
  Peer& destination = peer(to);
  std::uint32_t slot = free_head_;
  if (slot == no_slot) {
    slot = static_cast<std::uint32_t>(pending_.size());
    pending_.emplace_back();
  } else {
    free_head_ = pending_[slot].next_free;
  }
  pending_[slot] = {to, id, no_slot};

  head_.clear();
  protocol::Body body;
  body.value = encode_peer_request(request, head_);
  body.head = head_;
  rpc::CallOptions options;
  options.method = method_of(request);
  options.deadline = transport_.now() + options_.call_timeout + time_for_value(body.value.size());
  options.reply_bytes_max = reply_bytes_for(request);
  options.bypass_breaker = is_needed(to, request.range);
  const auto* const read = std::get_if<ReadRequest>(&request.body);
  options.priority = read != nullptr && read->may_overtake;
  // A fence holds up writes; everything else of repair can wait.
  const bool is_repair = id.for_repair && !id.for_range;
  if (is_repair) note_repair(options, body.size());
  const bool bulk = is_repair || body.value.size() >= options_.bulk_value_bytes_min;
  destination.channel(bulk ? Lane::bulk : Lane::data).call(options, body, *this, slot);
}

void PeerLinks::send_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request) {
  if (!RequestGroups::takes(id, request)) return send(to, id, request);
  groups_.add_unhurried(to, id, request, is_needed(to, request.range));
}

void PeerLinks::send_group(NodeId to, Lane lane, const rpc::CallOptions& options, ByteView body,
                           rpc::CallSink& sink, std::uint64_t cookie) {
  rpc::CallOptions sent = options;
  sent.deadline = transport_.now() + options_.call_timeout;
  if (lane == Lane::bulk) note_repair(sent, body.size());
  peer(to).channel(lane).call(sent, {body, {}}, sink, cookie);
}

void PeerLinks::note_repair(rpc::CallOptions& options, std::size_t body_bytes) {
  *repair_bytes_ += body_bytes;
  options.deadline_with_progress = transport_.now() + repair_timeout_with_progress;
}

void PeerLinks::ask(NodeId to, std::uint32_t method, Bytes body, Answered done) {
  constexpr Duration answer_timeout = std::chrono::seconds(10);
  constexpr std::uint32_t reply_overhead_bytes = 1024;
  rpc::CallOptions options;
  options.method = method;
  options.deadline = transport_.now() + answer_timeout;
  options.reply_bytes_max = repair_limit::message_bytes + reply_overhead_bytes;
  *repair_bytes_ += body.size();
  call(to, Lane::bulk, options, {body, {}},
       [done = std::move(done), bytes = repair_bytes_](const rpc::Reply& reply) mutable {
         if (!reply.ok()) return done(fail(reply.code));
         *bytes += reply.body.size();
         done(reply.body);
       });
}

// Whether the others that would let a message of this range pass are too few for a majority.
bool PeerLinks::is_needed(NodeId to, RangeToken range) const {
  const MonotonicTime now = transport_.now();
  const auto is_closed = [now](const Peer& peer) {
    return peer.breaker.state(now) == breaker::BreakerState::closed;
  };
  if (is_closed(*peers_.at(to))) return false;  // nothing is in its way
  const auto found = ring_.range_ending_at(range);
  if (!found) return true;
  const auto replicas = ring_.replicas_of(*found);
  std::size_t others = 0;
  for (const NodeId node : replicas) {
    if (node == to) continue;
    const auto other = peers_.find(node);
    others += other == peers_.end() || (other->second->is_up() && is_closed(*other->second));
  }
  return others < replicas.size() / 2 + 1;
}

std::uint32_t PeerLinks::reply_bytes_for(const ReplicaRequest& request) const {
  constexpr std::uint32_t without_value = 1024;
  return without_value +
         (wants_value(request) ? static_cast<std::uint32_t>(options_.value_bytes_max) : 0);
}

void PeerLinks::note_unsent(NodeId to, const rpc::Reply& reply, std::size_t count) {
  if (reply.code == ErrorCode::overloaded && !reply.sent) peer(to).not_sent += count;
  const bool is_for_load =
      reply.code == ErrorCode::overloaded || reply.code == ErrorCode::deadline_exceeded;
  if (is_for_load || (!reply.ok() && !reply.answered)) peer(to).unserved += count;
  if (reply.code == ErrorCode::breaker_open && !reply.answered) peer(to).refused += count;
}

void PeerLinks::on_group_over(NodeId to, Lane lane, const rpc::Reply& reply, std::size_t count) {
  if (node_ == nullptr) return;
  note_unsent(to, reply, count);
  if (lane == Lane::bulk && reply.ok()) *repair_bytes_ += reply.body.size();
}

void PeerLinks::on_answer(NodeId from, const RequestId& id, const ReplicaReply* reply) {
  if (node_ == nullptr) return;
  const bool is_heard = reply != nullptr && (reply->error == ErrorCode::ok ||
                                             reply->error == ErrorCode::replica_recovering);
  if (!is_heard) return node_->on_peer_silence(from, id);
  node_->on_peer_reply(from, id, *reply);
}

void PeerLinks::on_reply(std::uint64_t cookie, const rpc::Reply& reply) {
  const auto slot = static_cast<std::uint32_t>(cookie);
  const Pending pending = pending_[slot];
  pending_[slot].next_free = free_head_;
  free_head_ = slot;
  if (node_ == nullptr) return;
  note_unsent(pending.to, reply, 1);
  if (!reply.ok()) {
    ReplicaReply refusal;
    refusal.error = reply.code;
    return on_answer(pending.to, pending.id, reply.answered ? &refusal : nullptr);
  }
  if (pending.id.for_repair && !pending.id.for_range) *repair_bytes_ += reply.body.size();
  const auto decoded = decode_peer_reply(reply.body, reply.owner());
  on_answer(pending.to, pending.id, decoded ? &*decoded : nullptr);
}

void PeerLinks::judge_peers(Duration late) {
  const MonotonicTime now = transport_.now();
  for (auto& [id, peer] : peers_) {
    const MonotonicTime last_heard = peer->channel(Lane::control).state().last_heard;
    if (last_heard != MonotonicTime{}) peer->detector.on_heartbeat(last_heard);
    peer->detector.judge(now, late);
  }
}

bool PeerLinks::is_connected(NodeId node) const {
  const auto found = peers_.find(node);
  return found != peers_.end() && found->second->is_up();
}

bool PeerLinks::has_progressed(NodeId node, MonotonicTime since) const {
  if (!is_connected(node)) return false;
  const Peer& other = *peers_.at(node);
  return other.channel(Lane::data).last_progress() > since ||
         other.channel(Lane::bulk).last_progress() > since;
}

bool PeerLinks::reachable(NodeId node) const {
  return is_connected(node) && peers_.at(node)->detector.verdict().health < PeerHealth::suspect;
}

std::vector<PeerView> PeerLinks::view() const {
  std::vector<PeerView> out;
  for (const auto& [id, peer] : peers_) {
    PeerView view;
    view.node = id;
    view.up = peer->is_up();
    for (std::size_t lane = 0; lane < protocol::lane_count; ++lane) {
      const rpc::Channel& channel = *peer->lanes[lane];
      view.lanes[lane] = {channel.state(), channel.calls_outstanding(), channel.traffic()};
    }
    if (!view.up) {
      const Lane broken = peer->channel(Lane::control).is_connected() ? Lane::data : Lane::control;
      view.why_down = view.lane(broken).state.last_error;
    }
    view.verdict = peer->detector.verdict();
    view.breaker = peer->breaker.state(transport_.now());
    view.breaker_opened = peer->breaker.times_opened();
    view.breaker_refused = peer->refused;
    view.not_sent = peer->not_sent;
    view.unserved = peer->unserved;
    out.push_back(std::move(view));
  }
  return out;
}

}  // namespace grey::cluster
