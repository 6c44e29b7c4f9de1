#include "cluster/node/node.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "cluster/node/encoded_answer.h"
#include "cluster/node/peer_messages.h"
#include "cluster/node/peer_refusal.h"
#include "cluster/node/security_options.h"
#include "cluster/node/slow_operation.h"
#include "protocol/handshake.h"
#include "protocol/list_messages.h"

namespace grey::cluster {

namespace {

// Of the accepting side: only to find out who has vanished without a word. Long enough for a client
// that was frozen for ten seconds.
constexpr Duration vanished_ping_interval = std::chrono::seconds(5);
constexpr Duration vanished_timeout = std::chrono::seconds(15);
constexpr std::uint32_t slow_lines_per_second = 10;
constexpr Duration watch_interval = std::chrono::milliseconds(200);
// A node whose disk is slower than that at its end has to count at its next start.
constexpr Duration settle_time_max = std::chrono::seconds(5);

MemoryPlan plan_of(const NodeConfig& config) {
  const auto plan = plan_memory(config);
  GREY_CHECK(plan.has_value());  // the configuration was checked
  return *plan;
}

StoreNodeOptions store_options(const NodeConfig& config, const MemoryPlan& plan,
                               const NodeEnvironment& environment) {
  StoreNodeOptions options;
  options.shard = environment.shard;
  options.coordinator.sequence_first = environment.shard.index + 1u;
  options.coordinator.sequence_step = environment.shard.count;
  options.coordinator.epoch = config.topology.epoch;
  options.coordinator.self = config.node;
  options.coordinator.incarnation = environment.incarnation;
  if (config.slow_operation_ms > 0) {
    options.coordinator.slow_after = std::chrono::milliseconds(config.slow_operation_ms);
  }
  // The gate's target is for the quickest of a moment, and this one for all.
  options.coordinator.cold_target = 2 * config.overload_target;
  options.replica.epoch = config.topology.epoch;
  options.replica.self = config.node;
  options.replica.process = {environment.incarnation, environment.process_nonce};
  options.replica.cache_bytes_max = plan.replica_cache_bytes;
  options.replica.written_names = {plan.written_names_bytes, environment.hash_key};
  options.coordinator.reply_values_bytes_max = plan.reply_values_bytes;
  options.coordinator.marks_bytes_max = plan.marks_bytes;
  options.coordinator.operations_max = plan.operations_max;
  options.coordinator.operation_bytes_max = plan.operation_bytes;
  options.coordinator.large_value_bytes_min = plan.large_value_bytes_min;
  options.coordinator.small_values_bytes_max =
      std::min(options.coordinator.small_values_bytes_max, plan.small_values_bytes);
  options.coordinator.large_values_bytes_max =
      std::min(options.coordinator.large_values_bytes_max, plan.large_values_bytes);
  options.replica.uncommitted_bytes_max = plan.uncommitted_bytes;
  options.replica.memory_lost = environment.memory_lost;
  // Each shard has its part of what the node may do.
  options.repair.bytes_per_s_max = config.repair_bytes_per_s / environment.shard.count;
  options.repair.hint_bytes_max = config.hint_bytes_max / environment.shard.count;
  options.replica.tokens_lost = environment.tokens_lost;
  if (environment.adjust_replica) environment.adjust_replica(options.replica);
  return options;
}

breaker::AdmissionOptions admission_options(const NodeConfig& config) {
  breaker::AdmissionOptions options;
  options.limit.target = config.overload_target;
  options.limit.max = config.overload_operations_max;
  options.limit.min = std::min(options.limit.min, options.limit.max);
  options.in_service_max = std::max<std::size_t>(options.in_service_max, options.limit.max);
  return options;
}

PurgeOptions purge_options(const NodeConfig& config) {
  PurgeOptions options;
  options.tombstone_age = config.tombstone_age;
  return options;
}

RecordScrubOptions scrub_options(const NodeConfig& config) {
  RecordScrubOptions options;
  options.interval = config.scrub_interval;
  options.first_after = std::min<Duration>(options.first_after, config.scrub_interval / 4);
  return options;
}

/// Operations pass the gate; what only asks about the node does not.
std::optional<breaker::WorkKind> work_kind(std::uint32_t which) {
  namespace method = protocol::method;
  switch (which) {
    case method::cluster_info:
    case method::status:
    case method::homes:
      return std::nullopt;
    case method::put:
    case method::remove:
    case method::cas:
      return breaker::WorkKind::write;
    case method::resolve:
      return breaker::WorkKind::settle;
    case method::list:
      return breaker::WorkKind::listing;
    default:
      return breaker::WorkKind::read;
  }
}

// Answers may outlive the node, so it is no member; what it refers to outlives both.
ClientService::SlowSink slow_sink(const NodeEnvironment& environment) {
  return [&log = environment.log, &clock = environment.transport,
          budget = LineBudget(slow_lines_per_second)](OperationKind kind, ErrorCode outcome,
                                                      const EndedStages& stages) mutable {
    if (budget.take(clock.now())) log.warn("{}", describe_slow(kind, outcome, stages));
  };
}

}  // namespace

Node::Node(NodeConfig config, Ring ring, NodeEnvironment environment,
           std::move_only_function<void(Error)> on_fatal)
    : config_(std::move(config)),
      ring_(std::move(ring)),
      environment_(std::move(environment)),
      started_(environment_.transport.now()),
      limits_{protocol::limit::key_bytes, config_.value_bytes_max},
      plan_(plan_of(config_)),
      budget_(plan_.pools),
      admission_(AdmissionGate::make(
          environment_.transport, admission_options(config_), Random(environment_.seed).fork(),
          [this](const rpc::IncomingRequest& request, rpc::Responder responder) {
            carry_out(request, std::move(responder));
          },
          [this](bool exactly) {
            if (exactly) clients_.run_arrived();
            const Coordinator& coordinator = store_.coordinator();
            return coordinator.waiting_for_turn() + coordinator.waiting_for_device() +
                   lists_.waiting();
          })),
      bulk_(environment_.transport,
            [this](const rpc::IncomingRequest& request, rpc::Responder responder) {
              carry_out(request, std::move(responder));
            }),
      links_(std::make_unique<PeerLinks>(environment_.transport, link_options(), ring_)),
      store_(store_options(config_, plan_, environment_), ring_, environment_.transport,
             environment_.engine, *links_, Random(environment_.seed), std::move(on_fatal)),
      router_(
          environment_.shard, store_, environment_.transport,
          [this](bool with_ranges) { return status(with_ranges); },
          [this](const protocol::ProcessId& met, NodeId by) { judge_own_memory(met, by); },
          environment_.shards),
      replicas_(router_, environment_.transport, limits_),
      clients_(router_, store_, environment_.transport, limits_, environment_.server_version,
               slow_sink(environment_)),
      lone_reads_(router_, store_, environment_.transport, limits_, clients_.figures(),
                  std::bind_front(&Node::admit, this)),
      lists_(router_, store_, *links_, environment_.transport, budget_, limits_,
             clients_.figures()),
      explanations_(router_, store_, *links_, environment_.transport, limits_),
      comparer_(store_, *links_, environment_.engine),
      sweeps_(store_, *links_, comparer_, environment_.transport,
              Random(environment_.seed ^ config_.node),
              [this](const std::string& line) { environment_.log.info("{}", line); }),
      purges_(
          store_, *links_, comparer_, environment_.transport,
          Random(environment_.seed ^ config_.node).fork(),
          [this](const std::string& line) { environment_.log.info("{}", line); },
          purge_options(config_)),
      recovery_calls_(*links_, environment_.transport, config_.value_bytes_max),
      recoveries_(store_, recovery_calls_, environment_.transport, environment_.engine,
                  [&log = environment_.log](const std::string& line) { log.warn("{}", line); }),
      scrubber_(
          store_, environment_.transport, environment_.engine,
          [&log = environment_.log](const std::string& line) { log.warn("{}", line); },
          scrub_options(config_)),
      server_(std::make_unique<rpc::Server>(environment_.transport, server_options(),
                                            static_cast<rpc::RequestHandler&>(*this))) {}

Node::~Node() {
  if (watch_timer_ != 0) environment_.transport.cancel(watch_timer_);
  if (end_timer_ != 0) environment_.transport.cancel(end_timer_);
  // Connections complete what is outstanding as they go; the store must still be there.
  lists_.shut_down();
  explanations_.shut_down();
  sweeps_.shut_down();
  purges_.shut_down();
  scrubber_.shut_down();
  recoveries_.shut_down();
  comparer_.shut_down();
  server_.reset();
  admission_->close();
  links_.reset();
}

void Node::start(Done done) {
  store_.open([this, done = std::move(done)](Status opened) mutable {
    if (!opened) return done(std::move(opened));
    serve(std::move(done));
  });
}

void Node::serve(Done done) {
  if (environment_.shard.count == 1) {
    const auto listen = transport::Endpoint::parse(config_.listen);
    if (!listen) return done(std::unexpected(listen.error()));
    if (Status listening = server_->listen(*listen); !listening) return done(std::move(listening));
  }
  links_->start(store_);
  recoveries_.start();
  scrubber_.start();
  state_ = "serving";
  watch_due_ = environment_.transport.now();
  watch_peers();
  purges_.start();
  done({});
}

void Node::drain(MonotonicTime deadline, Task done) {
  state_ = "stopping";
  server_->drain(deadline, std::move(done));
}

void Node::end(Task done) {
  // It closes the links itself: that its peers fall silent is no news.
  if (watch_timer_ != 0) environment_.transport.cancel(std::exchange(watch_timer_, 0));
  links_->drain(environment_.transport.now());
  ended_ = std::move(done);
  end_timer_ = environment_.transport.schedule_after(settle_time_max, [this] {
    end_timer_ = 0;
    report_ended();
  });
  store_.replica().settle_to_end([this] { report_ended(); });
}

void Node::report_ended() {
  if (ended_) std::exchange(ended_, {})();
}

// ---- requests ---------------------------------------------------------------------------------

Status Node::authorise(const protocol::PeerInfo& peer) {
  if (peer.hello.role == protocol::PeerRole::client) return {};
  const NodeId node = peer.hello.node_id;
  if (node == config_.node || ring_.topology().find(node) == nullptr) {
    return fail(ErrorCode::wrong_identity,
                "node " + std::to_string(node) + " is not a peer in this topology");
  }
  const protocol::Hello& hello = peer.hello;
  if (hello.incarnation != 0) {  // else it only asks whether it would be let in
    const Status known =
        store_.replica().lives().check({node, hello.incarnation}, hello.process_nonce);
    if (!known) return known;
  }
  router_.judge_memory(hello.target_process, node);
  links_->nudge(node);
  return {};
}

// Before the first request of a node that has met a life of this one that these data know nothing
// of: from here on no range has a vote. All of it is lost at once, so once is enough.
void Node::judge_own_memory(const protocol::ProcessId& met, NodeId by) {
  if (is_memory_old_ || store_.replica().lives().have_been({met.incarnation, met.nonce})) return;
  is_memory_old_ = true;
  recoveries_.recover_all("node " + std::to_string(by) + " has met incarnation " +
                          std::to_string(met.incarnation) +
                          " of this one, which these data know nothing of: they are old");
}

// The other side of a link. It has been told which of its processes was met before it, and this one
// takes that one's place only now: a process with an old copy of its data would never learn of it
// otherwise. So whoever connects to this node is heard only when a link to it has been there, too.
Status Node::meet(const protocol::PeerInfo& peer) {
  const protocol::Hello& hello = peer.hello;
  const Status known =
      store_.replica().meet({hello.node_id, hello.incarnation}, hello.process_nonce);
  return known ? Status() : fail(ErrorCode::peer_rolled_back, known.error().detail);
}

bool Node::has_met(const protocol::Hello& hello) const {
  const KnownLives& lives = store_.replica().lives();
  return hello.incarnation != 0 && lives.last_of(hello.node_id).incarnation == hello.incarnation &&
         lives.check({hello.node_id, hello.incarnation}, hello.process_nonce).has_value();
}

void Node::on_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  if (request.method >= peer_method::read) {
    if (request.peer->hello.role != protocol::PeerRole::node) {
      (void)responder.refuse(ErrorCode::unauthorised, "only nodes may call this");
      return;
    }
    if (!has_met(request.peer->hello)) {
      (void)responder.refuse(ErrorCode::overloaded, "this node has yet to connect to that one");
      return;
    }
    const bool bulk = request.peer->lane == protocol::Lane::bulk;
    return bulk ? bulk_.on_request(request, std::move(responder))
                : carry_out(request, std::move(responder));
  }
  if (!lone_reads_.take(request, responder)) admit(request, std::move(responder));
}

void Node::admit(const rpc::IncomingRequest& request, rpc::Responder responder) {
  if (const auto kind = work_kind(request.method)) {
    return admission_->on_request(*kind, request, std::move(responder));
  }
  carry_out(request, std::move(responder));
}

void Node::carry_out(const rpc::IncomingRequest& request, rpc::Responder responder) {
  if (request.method == peer_method::scan) {
    return lists_.on_scan_request(request, std::move(responder));
  }
  if (request.method == peer_method::tree) {
    return on_comparison(decode_tree_request(request.body), std::move(responder));
  }
  if (request.method == peer_method::keys) {
    return on_comparison(decode_keys_request(request.body), std::move(responder));
  }
  if (request.method == peer_method::states) {
    return on_comparison(decode_states_request(request.body), std::move(responder));
  }
  if (request.method == peer_method::missed) {
    return on_comparison(decode_missed_request(request.body), std::move(responder));
  }
  if (request.method == peer_method::round) {
    return on_copying(decode_round_request(request.body), std::move(responder));
  }
  if (request.method == peer_method::copy) {
    return on_copying(decode_copy_request(request.body), std::move(responder));
  }
  if (request.method == peer_method::describe) {
    return explanations_.on_describe_request(request, std::move(responder));
  }
  if (request.method >= peer_method::read) {
    return replicas_.on_request(request, std::move(responder));
  }
  if (request.method == protocol::method::list) {
    return lists_.on_request(request, std::move(responder));
  }
  if (request.method == protocol::method::explain) {
    return explanations_.on_request(request, std::move(responder));
  }
  clients_.on_request(request, std::move(responder));
}

template <typename Request>
void Node::on_comparison(const Result<Request>& request, rpc::Responder responder) {
  if (request) return router_.compare(*request, answer_to(std::move(responder)));
  (void)responder.refuse(request.error().code, request.error().detail);
}

template <typename Request>
void Node::on_copying(const Result<Request>& request, rpc::Responder responder) {
  if (request) return router_.copy(*request, answer_to(std::move(responder)));
  (void)responder.refuse(request.error().code, request.error().detail);
}

// ---- status -----------------------------------------------------------------------------------

// Each change is told once: up, down, and down for another reason than before; and what the failure
// detector makes of it.
void Node::watch_peers() {
  const MonotonicTime now = environment_.transport.now();
  loop_delay_.observe(now - watch_due_);
  links_->judge_peers(now - watch_due_);
  for (const PeerView& peer : links_->view()) {
    PeerSeen& seen = peers_seen_[peer.node];
    // Who has gone and come back between two looks may have missed something, too.
    const std::uint64_t connections = peer.lane(protocol::Lane::data).state.connections;
    if (peer.up && (!seen.up || connections != seen.connections)) {
      environment_.log.info("peer {}: connected", peer.node);
      sweeps_.on_peer_up(peer.node);
    }
    if (peer.up) sweeps_.on_peer_watched(peer.node, were_writes_missed(peer, seen));
    if (!peer.up && peer.why_down.code == ErrorCode::disk_rolled_back &&
        seen.why != ErrorCode::disk_rolled_back) {
      recoveries_.recover_all("its data are older than what node " + std::to_string(peer.node) +
                              " remembers of this one");
    }
    if (!peer.up && seen.up) sweeps_.on_peer_down(peer.node);
    if (!peer.up && (seen.up || peer.why_down.code != seen.why)) {
      const bool refused = is_refusal(peer.why_down.code);
      environment_.log.log(refused ? spdlog::level::err : spdlog::level::warn, "peer {}: {}: {}",
                           peer.node,
                           refused   ? "refused"
                           : seen.up ? "lost"
                                     : "not reachable",
                           explain_refusal(peer.why_down));
    }
    if (peer.verdict.health != seen.health) {
      const bool dead = peer.verdict.health == PeerHealth::presumed_dead;
      environment_.log.log(
          dead ? spdlog::level::warn : spdlog::level::info, "peer {}: health {} -> {}, phi {:.1f}",
          peer.node, health_name(seen.health), health_name(peer.verdict.health), peer.verdict.phi);
    }
    seen.up = peer.up;
    seen.why = peer.why_down.code;
    seen.health = peer.verdict.health;
    seen.connections = connections;
  }
  store_.check_outside_writes();
  sweeps_.on_unchecked(store_.take_unchecked());
  watch_due_ = now + watch_interval;
  watch_timer_ = environment_.transport.schedule_at(watch_due_, [this] { watch_peers(); });
}

// Since the peer was last seen up. The last replica's answer mostly comes when its write is over,
// so one that fails leaves no hint. A new life of the peer compares its share of the ranges by
// itself; the same one may never have noticed that a connection of this node broke.
bool Node::were_writes_missed(const PeerView& peer, PeerSeen& seen) const {
  const std::uint64_t life = store_.replica().lives().last_of(peer.node).incarnation;
  const std::uint64_t missed =
      store_.own_misses() + peer.unserved + store_.repairer().hints_dropped_for(peer.node);
  const bool is_same_life = std::exchange(seen.incarnation, life) == life;
  return std::exchange(seen.missed, missed) != missed && is_same_life;
}

std::vector<HealthCheck> Node::readiness() const {
  const std::vector<PeerView> peers = links_->view();
  const auto reached = static_cast<std::size_t>(std::ranges::count_if(peers, &PeerView::up));
  const std::size_t needed = (peers.size() + 1) / 2;  // with this node: a majority
  return {{"serving", state_ == "serving", state_},
          {"draining", state_ != "stopping", state_ == "stopping" ? "yes" : "no"},
          {"store", state_ != "starting",
           state_ == "starting" ? "still loading" : std::string(environment_.engine.name())},
          {"peers", reached >= needed,
           std::to_string(reached) + " of " + std::to_string(peers.size()) + " reachable, " +
               std::to_string(needed) + " needed"}};
}

std::vector<metrics::Family> Node::metrics() const {
  return read_node_metrics({.node = config_.node,
                            .cluster_id = config_.topology.cluster_id,
                            .server_version = environment_.server_version,
                            .transport_name = std::string(environment_.transport.name()),
                            .storage_name = std::string(environment_.engine.name()),
                            .state = state_,
                            .incarnation = environment_.incarnation,
                            .epoch = config_.topology.epoch,
                            .topology_nodes = ring_.topology().nodes.size(),
                            .uptime = environment_.transport.now() - started_,
                            .loop_delay = loop_delay_,
                            .operations = clients_.figures(),
                            .listing = lists_.counters(),
                            .admission = *admission_,
                            .bulk = bulk_,
                            .sweeps = sweeps_,
                            .purges = purges_,
                            .scrub = scrubber_.counters(),
                            .store = store_,
                            .handed_over = router_.handed_over(),
                            .budget = budget_,
                            .connections = server_->connection_count(),
                            .server = server_->stats(),
                            .sessions = server_->connection_stats(),
                            .peers = links_->view(),
                            .transport = environment_.transport.totals(),
                            .engine = environment_.engine.counters()});
}

// ---- options ----------------------------------------------------------------------------------

protocol::SessionConfig Node::session_template() const {
  protocol::SessionConfig session;
  session.cluster_id = config_.topology.cluster_id;
  session.self = protocol::PeerRole::node;
  session.node_id = config_.node;
  session.incarnation = environment_.incarnation;
  session.topology_hash = ring_.topology_hash();
  session.process_nonce = environment_.process_nonce;
  session.features |= plain_votes_feature;
  session.shard = environment_.shard.index;
  session.shard_count = environment_.shard.count;
  session.encryption = encryption_mode(config_.encryption);
  session.node_secret = environment_.peer_secret;
  session.client_secret = environment_.client_secret;
  // Prepares ask for a whole value in each answer, which few of them have: what comes is bounded
  // where it is kept, by the budget and by the coordinator.
  session.reply_bytes_outstanding_max = 4ull << 30;
  for (protocol::LaneLimits& lane : session.lanes) lane.message_bytes_max = plan_.message_bytes_max;
  const auto window_of = [&session](protocol::Lane lane) -> std::uint64_t& {
    return session.lanes[static_cast<std::size_t>(lane)].credit_bytes;
  };
  if (plan_.node_window_bytes != 0) {
    window_of(protocol::Lane::control) = plan_.node_control_window_bytes;
    window_of(protocol::Lane::data) = plan_.node_window_bytes;
    window_of(protocol::Lane::bulk) = plan_.node_window_bytes;
  }
  return session;
}

PeerLinkOptions Node::link_options() {
  PeerLinkOptions options;
  options.self = config_.node;
  options.value_bytes_max = config_.value_bytes_max;
  options.failure = config_.failure;
  options.channel.session = session_template();
  options.channel.session.client_secret = {};  // this side speaks to nodes only
  options.authorise = [this](const protocol::PeerInfo& peer) { return meet(peer); };
  options.last_process_of = [this](NodeId node) {
    const Process last = store_.replica().lives().last_of(node);
    return protocol::ProcessId{last.incarnation, last.nonce};
  };
  // Nobody sends requests to the side that connected.
  for (protocol::LaneLimits& lane : options.channel.session.lanes) {
    lane.credit_bytes = protocol::window_bytes_min;
    lane.credit_messages = 1;
  }
  const auto room_of = [&options](protocol::Lane lane) -> LaneRoom& {
    return options.room[static_cast<std::size_t>(lane)];
  };
  room_of(protocol::Lane::control) = {plan_.peer_other_bytes, plan_.peer_other_bytes};
  room_of(protocol::Lane::data) = {plan_.peer_queue_bytes, plan_.peer_data_stream_bytes};
  room_of(protocol::Lane::bulk) = {plan_.peer_other_bytes, plan_.peer_stream_bytes};
  options.bulk_value_bytes_min = plan_.large_value_bytes_min;
  options.channel.connection.budget = &budget_;
  options.channel.backoff.cap = std::chrono::milliseconds(500);
  options.channel.random = environment_.random_bytes;
  options.channel.seed = environment_.seed;
  return options;
}

rpc::ServerOptions Node::server_options() {
  rpc::ServerOptions options;
  options.session = session_template();
  options.connection.ping_interval = vanished_ping_interval;
  options.connection.liveness_timeout = vanished_timeout;
  options.connection.budget = &budget_;
  options.connection.client_spare = {.ingress_bytes = plan_.node_windows_bytes,
                                     .messages_bytes = plan_.messages_spare_bytes,
                                     .egress_bytes = plan_.answers_spare_bytes,
                                     .state_bytes = plan_.work_spare_bytes};
  options.connection.output_bytes_high = plan_.output_bytes_high;
  options.connection.output_bytes_max = plan_.output_bytes_max;
  options.connection.answer_reserve_bytes = plan_.answer_reserve_bytes;
  options.connection.request_reserve_bytes = plan_.request_reserve_bytes;
  options.client_windows.bytes_min = plan_.client_window_bytes_min;
  options.client_windows.bytes_max = plan_.client_window_bytes_max;
  // The configured limit is that of clients, who spread over the shards. Nodes come with up to
  // three lanes for each shard of theirs, and some room is for those that have not said yet who
  // they are.
  const std::uint32_t shards = environment_.shard.count;
  options.connections_for_nodes =
      static_cast<std::uint32_t>(protocol::lane_count * ring_.topology().nodes.size()) *
          ((shards_max + shards - 1) / shards) +
      options.handshakes_max;
  options.connections_max =
      (config_.connections_max + shards - 1) / shards + options.connections_for_nodes;
  options.random = environment_.random_bytes;
  options.authorise = [this](const protocol::PeerInfo& peer) { return authorise(peer); };
  return options;
}

}  // namespace grey::cluster
