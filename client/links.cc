#include "client/links.h"

#include <algorithm>
#include <utility>

#include "cluster/ring/shard.h"

namespace grey::client {
namespace {

constexpr Duration watch_interval = std::chrono::milliseconds(500);
/// After this long without any node the seeds are tried again.
constexpr Duration seeds_again_after = std::chrono::seconds(2);
/// How long writes wait for the first connection to their home, and then for its answer to HOMES.
constexpr Duration first_connection_wait = std::chrono::milliseconds(100);
constexpr Duration info_timeout = std::chrono::seconds(2);
constexpr std::uint32_t info_bytes_max = 1u << 20;

}  // namespace

struct Links::Link final : rpc::ChannelObserver {
  Link(Links& links, std::uint64_t number, NodeId node_id, transport::Endpoint where, bool extra)
      : owner(links), id(number), node(node_id), endpoint(std::move(where)), is_extra(extra) {}
  void on_channel_state(const rpc::ChannelState& state) override { owner.on_state(*this, state); }

  Links& owner;
  std::uint64_t id;
  NodeId node;  // 0: a seed
  transport::Endpoint endpoint;
  const bool is_extra;  // to a further shard of the node
  bool asking = false;
  bool up = false;
  bool is_expected = node != 0 && !is_extra;  // until its first attempt has ended
  std::unique_ptr<rpc::Channel> channel;
};

Links::Links(transport::Transport& transport, const Config& config, ClusterMap& map,
             WindowBook& book, LinkEvents& events)
    : transport_(transport),
      config_(config),
      map_(map),
      book_(book),
      events_(events),
      cluster_id_(config.channel.session.cluster_id),
      random_(config.seed) {}

Links::~Links() { stop(); }

void Links::stop() {
  transport_.cancel(watch_);
  by_node_.clear();
  // Channels complete their calls from inside; those find no link any more.
  LinkMap dying;
  dying.swap(links_);
}

void Links::start() {
  last_up_ = transport_.now();
  start_seeds();
  watch();
}

void Links::start_seeds() {
  for (const transport::Endpoint& seed : config_.seeds) {
    const bool there = std::any_of(links_.begin(), links_.end(), [&](const auto& entry) {
      return entry.second->node == 0 && entry.second->endpoint == seed;
    });
    if (!there) add(0, seed, 0, 1);
  }
}

std::uint64_t Links::add(NodeId node, const transport::Endpoint& endpoint, std::uint16_t shard,
                         std::uint16_t shard_count) {
  const std::uint64_t id = next_id_++;
  auto link = std::make_unique<Link>(*this, id, node, endpoint, shard_count > 1);
  rpc::ChannelOptions options = config_.channel;
  options.endpoint = endpoint;
  options.session.cluster_id = cluster_id_;
  options.session.expected_node = node;
  options.session.shard = shard;
  options.session.shard_count = shard_count;
  options.seed = random_.next();
  link->channel =
      std::make_unique<rpc::Channel>(transport_, std::move(options), nullptr, nullptr, link.get());
  Link& started = *link;
  links_.emplace(id, std::move(link));
  started.channel->start();
  return id;
}

void Links::add_node(NodeId node, const transport::Endpoint& endpoint) {
  map_.set_expected(node, transport_.now() + first_connection_wait);
  by_node_[node].first = add(node, endpoint, 0, 1);
}

void Links::remove_node(NodeId node) {
  leave_shards(node);
  const std::uint64_t first = by_node_.at(node).first;
  by_node_.erase(node);
  map_.set_up(node, false);
  drop(first);
}

// Its calls complete from inside, and find no such link any more.
void Links::drop(std::uint64_t id) { const auto dying = links_.extract(id); }

// The node has told how many shards it has, and which of them answered.
void Links::reach_shards(const Link& first) {
  const protocol::Hello& hello = first.channel->peer().hello;
  // No node has more: one that says so gets a single connection, not thousands.
  const std::uint16_t count = hello.shard_count > cluster::shards_max ? 1 : hello.shard_count;
  const std::vector<std::uint64_t>& known = by_node_.at(first.node).by_shard;
  if (count == 1 ? known.empty() : known.size() == count && known[hello.shard] == first.id) return;
  leave_shards(first.node);  // another number, or another of them has answered this time
  std::vector<std::uint64_t> by_shard;
  for (std::uint16_t shard = 0; count > 1 && shard < count; ++shard) {
    by_shard.push_back(shard == hello.shard ? first.id
                                            : add(first.node, first.endpoint, shard, count));
  }
  by_node_.at(first.node).by_shard = std::move(by_shard);
}

void Links::leave_shards(NodeId node) {
  NodeLinks& links = by_node_.at(node);
  const std::uint64_t first = links.first;
  for (const std::uint64_t id : std::exchange(links.by_shard, {})) {
    if (id != first) drop(id);
  }
}

rpc::Channel* Links::channel_of(NodeId node) {
  const auto found = by_node_.find(node);
  return found == by_node_.end() ? nullptr : channel(found->second.first);
}

std::uint64_t Links::link_to(NodeId node, cluster::Token range_end) const {
  const auto found = by_node_.find(node);
  if (found == by_node_.end()) return 0;
  const NodeLinks& links = found->second;
  if (links.by_shard.empty()) return links.first;
  const auto count = static_cast<std::uint16_t>(links.by_shard.size());
  const std::uint64_t best = links.by_shard[cluster::shard_of(range_end, count)];
  return links_.at(best)->up ? best : links.first;
}

rpc::Channel* Links::channel(std::uint64_t link) {
  const auto found = links_.find(link);
  return found == links_.end() ? nullptr : found->second->channel.get();
}

void Links::on_state(Link& link, const rpc::ChannelState& state) {
  if (state.last_error && state.phase != rpc::ChannelState::Phase::connected) {
    last_error_ = {state.last_error.code,
                   link.endpoint.to_string() + ": " + state.last_error.message()};
  }
  const bool up = state.phase == rpc::ChannelState::Phase::connected;
  const bool is_first = up && std::exchange(link.is_expected, false);
  if (state.last_error && std::exchange(link.is_expected, false)) {
    map_.set_up(link.node, false);
    return events_.on_node_news();
  }
  if (up == link.up) return;
  link.up = up;
  if (link.is_extra) return;
  if (link.node != 0) map_.set_up(link.node, up);
  last_up_ = transport_.now();
  if (!up) {
    has_lost_a_node_ = true;
    return;
  }
  ask(link);
  if (link.node == 0) return;
  ask_for_homes(link, is_first);
  reach_shards(link);
  events_.on_node_news();
}

void Links::refresh() {
  for (const auto& [id, link] : links_) {
    if (link->up && !link->is_extra) ask(*link);
  }
}

// `on_answer` is not called if the link has gone meanwhile.
void Links::call(Link& link, std::uint32_t method, std::uint32_t reply_bytes_max,
                 void (Links::*on_answer)(Link&, const rpc::Reply&)) {
  link.channel->call({.method = method,
                      .deadline = transport_.now() + info_timeout,
                      .reply_bytes_max = reply_bytes_max,
                      .tenant = config_.tenant,
                      .trace = {},
                      .idempotency = {}},
                     {}, [this, id = link.id, on_answer](const rpc::Reply& reply) {
                       const auto found = links_.find(id);
                       if (found != links_.end()) (this->*on_answer)(*found->second, reply);
                     });
}

void Links::ask(Link& link) {
  if (std::exchange(link.asking, true)) return;
  call(link, protocol::method::cluster_info, info_bytes_max, &Links::on_info);
}

// A node that falls silent before it has answered would leave a new client's writes unknown.
void Links::ask_for_homes(Link& link, bool is_first_connection) {
  if (is_first_connection) {
    map_.set_expected(link.node, transport_.now() + first_connection_wait);
    map_.set_suspect(link.node, transport_.now() + info_timeout);
  }
  call(link, protocol::method::homes, protocol::limit::homes_bytes, &Links::on_homes);
}

// Without the answer, which older nodes do not give, windows only begin lower.
void Links::on_homes(Link& link, const rpc::Reply& reply) {
  protocol::HomesReply homes;
  if (reply.ok() && protocol::decode(reply.body, homes) == ErrorCode::ok) book_.note_homes(homes);
  map_.clear_expected(link.node);
  if (reply.answered) map_.clear_suspect(link.node);
  events_.on_node_news();
}

void Links::on_info(Link& link, const rpc::Reply& reply) {
  link.asking = false;
  Result<protocol::ClusterInfo> info = std::unexpected(reply.error());
  if (reply.ok()) info = protocol::decode_cluster_info(reply.body);
  if (info && !cluster_id_.empty() && info->cluster_id != cluster_id_) {
    info = fail(ErrorCode::wrong_cluster, "'" + info->cluster_id + "'");
  }
  if (info) return adopt(std::move(*info));
  last_error_ = {info.error().code, link.endpoint.to_string() + ": " + info.error().message()};
}

// A newer topology replaces the old one; the same one again tells of rounds, and of what a node
// may have been restarted with.
void Links::adopt(protocol::ClusterInfo info) {
  book_.note_round(info.round_seen);
  const bool changed = !map_.known() || info.epoch > info_.epoch ||
                       (info.epoch == info_.epoch && info.nodes != info_.nodes);
  if (changed) {
    if (const Status adopted = map_.adopt(info); !adopted) {
      last_error_ = adopted.error();
      return;
    }
    book_.reset(info.epoch, map_.range_ends());
    cluster_id_ = info.cluster_id;
    info_ = std::move(info);
  } else if (info.epoch == info_.epoch) {
    info_.value_bytes_max = info.value_bytes_max;
    info_.server_version = std::move(info.server_version);
  }
  reconcile();
  drop_seeds();
  if (changed) events_.on_topology();
}

// Makes the links those of the topology. One that is up stays where it is: while addresses are
// changed node by node each tells others, and every new connection would end all the rest.
void Links::reconcile() {
  std::map<NodeId, transport::Endpoint> wanted;
  for (const protocol::WireNode& node : info_.nodes) {
    if (const auto endpoint = transport::Endpoint::parse(node.endpoint)) {
      wanted.emplace(node.id, *endpoint);
    } else {
      last_error_ = endpoint.error();
    }
  }
  std::vector<NodeId> gone;
  for (const auto& [node, links] : by_node_) {
    const auto target = wanted.find(node);
    if (target == wanted.end()) {
      gone.push_back(node);
    } else if (const Link& link = *links_.at(links.first);
               link.up || link.endpoint == target->second) {
      wanted.erase(target);
    }
  }
  for (const auto& [node, endpoint] : wanted) {
    if (by_node_.contains(node)) remove_node(node);
    add_node(node, endpoint);
  }
  for (const NodeId node : gone) remove_node(node);
}

void Links::drop_seeds() {
  std::vector<std::uint64_t> seeds;
  for (const auto& [id, link] : links_) {
    if (link->node == 0) seeds.push_back(id);
  }
  for (const std::uint64_t id : seeds) drop(id);
}

void Links::watch() {
  watch_ = transport_.schedule_after(watch_interval, [this] {
    const MonotonicTime now = transport_.now();
    if (map_.any_up()) {
      last_up_ = now;
    } else if (now - last_up_ >= seeds_again_after) {
      start_seeds();
    }
    if (std::exchange(has_lost_a_node_, false)) reconcile();
    // A seed that answered something else is asked again.
    for (const auto& [id, link] : links_) {
      if (link->node == 0 && link->up) ask(*link);
    }
    watch();
  });
}

Error Links::why_unreachable() const { return last_error_; }

}  // namespace grey::client
