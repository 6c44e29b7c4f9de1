// What a node says of itself: Node::status(), and what it is made of.
#include <algorithm>
#include <numeric>

#include "cluster/node/node.h"
#include "cluster/node/peer_refusal.h"

namespace grey::cluster {

namespace {

using protocol::NamedFigures;

NamedFigures peer_figures(const PeerView& peer) {
  using protocol::Lane;
  const rpc::ChannelState& control = peer.lane(Lane::control).state;
  std::size_t outstanding = 0;
  for (const LaneView& lane : peer.lanes) outstanding += lane.calls_outstanding;
  NamedFigures figures = {{"calls_outstanding", outstanding},
                          {"connections", peer.lane(Lane::data).state.connections},
                          {"round_trip_us", static_cast<std::uint64_t>(
                                                control.round_trip / std::chrono::microseconds(1))},
                          {"suspect", peer.verdict.health == PeerHealth::suspect},
                          {"presumed_dead", peer.verdict.health == PeerHealth::presumed_dead},
                          {"phi_hundredths", static_cast<std::uint64_t>(100 * peer.verdict.phi)},
                          {"messages_not_sent", peer.not_sent},
                          {"breaker_open", peer.breaker != breaker::BreakerState::closed},
                          {"breaker_opened", peer.breaker_opened},
                          {"breaker_refused", peer.breaker_refused}};
  for (const Lane lane : {Lane::control, Lane::data, Lane::bulk}) {
    const std::string name(protocol::lane_name(lane));
    const rpc::ChannelTraffic& traffic = peer.lane(lane).traffic;
    figures.emplace_back(name + "_frames_sent", traffic.frames_sent);
    figures.emplace_back(name + "_bytes_sent", traffic.bytes_sent);
    figures.emplace_back(name + "_bytes_received", traffic.bytes_received);
  }
  return figures;
}

void add_recovery(const Recoveries& recoveries, NamedFigures& out) {
  const RecoveryProgress recovery = recoveries.progress();
  const RecoveryCounters& recovered = recoveries.counters();
  out.insert(out.end(), {{"recovery_ranges_lost", recovery.ranges_lost},
                         {"recovery_ranges_left", recovery.ranges_left},
                         {"recovery_ranges_held_up", recovery.ranges_held_up},
                         {"recovery_parts_lost", recovery.parts_lost},
                         {"recovery_parts_left", recovery.parts_left},
                         {"recovery_keys_left", recovery.keys_left},
                         {"recovery_keys_held_up", recovery.keys_held_up},
                         {"recovery_losses_accepted", recovered.losses_accepted},
                         {"recovered_ranges", recovered.ranges},
                         {"recovered_keys", recovered.keys},
                         {"recovered_records", recovered.records},
                         {"recovered_bytes", recovered.bytes}});
  for (const auto& [node, count] : recovery.waits_for) {
    out.emplace_back("recovery_waits_for_node_" + std::to_string(node), count);
  }
}

void add_scrub(const RecordScrubCounters& scrub, NamedFigures& out) {
  const std::uint64_t findings =
      std::accumulate(scrub.findings.begin(), scrub.findings.end(), std::uint64_t{0});
  out.insert(
      out.end(),
      {{"scrub_passes", scrub.passes}, {"scrub_bytes", scrub.bytes}, {"scrub_findings", findings}});
}

// What those who connected may send, what they have sent that is not done with, and what is done
// with and not granted anew.
void add_credit(const std::vector<protocol::SessionStats>& connections, NamedFigures& out) {
  std::uint64_t windows = 0;
  std::uint64_t held = 0;
  std::uint64_t withheld = 0;
  for (const protocol::SessionStats& connection : connections) {
    windows += connection.window_bytes;
    held += connection.credit_bytes_held;
    withheld += connection.credit_bytes_withheld;
  }
  out.insert(out.end(), {{"credit_window_bytes", windows},
                         {"credit_held_bytes", held},
                         {"credit_withheld_bytes", withheld}});
}

void add_memory(const flowcontrol::MemoryBudget& budget, NamedFigures& out) {
  for (std::size_t i = 0; i < flowcontrol::pool_count; ++i) {
    const auto pool = static_cast<flowcontrol::Pool>(i);
    if (pool == flowcontrol::Pool::engine) continue;  // bounded by the engine itself
    const std::string name = "memory_" + std::string(pool_name(pool));
    out.emplace_back(name + "_limit", budget.limit(pool));
    out.emplace_back(name + "_used", budget.used(pool));
    out.emplace_back(name + "_used_max", budget.used_max(pool));
    out.emplace_back(name + "_refusals", budget.refusals(pool));
  }
}

void add_admission(const AdmissionGate& gate, NamedFigures& out) {
  const auto add = [&out](const char* name, std::uint64_t value) { out.emplace_back(name, value); };
  const breaker::AdmissionCounters& admission = gate.counters();
  add("admitted", admission.started);
  add("admitted_after_waiting", admission.waited);
  add("admission_wait_us",
      static_cast<std::uint64_t>(admission.wait_total / std::chrono::microseconds(1)));
  add("admission_waiting", gate.waiting());
  add("admission_in_service", gate.in_service());
  add("admission_limit", gate.limit());
  add("refused_full", admission.refused_full);
  add("refused_delay", admission.refused_delay);
  add("refused_deadline", admission.refused_deadline);
  add("expired_waiting", admission.expired);
}

protocol::RangeStatus status_of(const RangeSync& range, bool reachable, MonotonicTime now) {
  protocol::RangeStatus out{.range = range.range,
                            .peer = range.peer,
                            .state = "unknown",
                            .leaves_different = range.leaves_different,
                            .keys_left = range.keys_different};
  if (!reachable) {
    out.state = "peer_down";
  } else if (range.in_sync_since) {
    out.state = "in_sync";
    out.in_sync_ms =
        static_cast<std::uint64_t>((now - *range.in_sync_since) / std::chrono::milliseconds(1));
  } else if (range.leaves_different > 0) {
    out.state = "differs";
  }
  return out;
}

}  // namespace

protocol::NodeStatus Node::status(bool with_ranges) const {
  protocol::NodeStatus out;
  out.node = config_.node;
  out.incarnation = environment_.incarnation;
  out.state = state_;
  out.server_version = environment_.server_version;
  out.cluster_id = config_.topology.cluster_id;
  out.epoch = config_.topology.epoch;
  out.topology_hash = ring_.topology_hash();
  const Duration uptime = environment_.transport.now() - started_;
  out.uptime_ms = static_cast<std::uint64_t>(uptime / std::chrono::milliseconds(1));
  out.transport = environment_.transport.name();
  out.transport_reason = environment_.transport_reason;
  out.storage = environment_.engine.name();
  const ReplicaCounters& replica = store_.replica().counters();
  out.storage_figures = {{"replica_requests", replica.requests},
                         {"replica_changes", replica.changes},
                         {"commits", replica.commits},
                         {"cache_hits", replica.cache_hits},
                         {"cache_misses", replica.cache_misses},
                         {"cached_bytes", store_.replica().cached_bytes()},
                         {"requests_waiting", store_.replica().waiting()},
                         {"requests_refused", replica.overloaded},
                         {"faulty_records", replica.faulty_records}};
  const CoordinatorCounters& coordinator = store_.coordinator().counters();
  out.counters = {{"shards", 1},  // the figures of all shards add up
                  {"handed_to_other_shards", router_.handed_over()},
                  {"operations", coordinator.started},
                  {"operations_in_flight", store_.coordinator().in_flight()},
                  {"one_round_writes", coordinator.fast_writes},
                  {"prepares", coordinator.prepares},
                  {"read_rounds", coordinator.read_rounds},
                  {"wider_reads", coordinator.wider_reads},
                  {"wider_writes", coordinator.wider_writes},
                  {"shared_writes", coordinator.shared_writes},
                  {"outcomes_unknown", coordinator.unknown},
                  {"home_ranges", store_.coordinator().homes_held()},
                  {"range_promises", coordinator.range_promises},
                  {"range_promises_lost", coordinator.range_promises_lost},
                  {"reply_value_bytes", store_.coordinator().reply_value_bytes()},
                  {"replies_dropped", coordinator.replies_dropped},
                  {"operation_bytes", store_.coordinator().operation_bytes()},
                  {"operations_refused", coordinator.refused},
                  {"listings", lists_.counters().listings},
                  {"listing_reads", lists_.counters().reads},
                  {"scans", store_.scanner().counters().scans},
                  {"repair_hints", store_.repairer().counters().hints},
                  {"repair_hints_dropped", store_.repairer().counters().hints_dropped},
                  {"repair_hints_waiting", store_.repairer().hints_waiting()},
                  {"repair_keys_checked", store_.repairer().counters().keys_checked},
                  {"repair_keys_healed", store_.repairer().counters().keys_healed},
                  {"repair_keys_given_up", store_.repairer().counters().keys_given_up},
                  {"repair_ranges_compared", sweeps_.counters().ranges_compared},
                  {"repair_ranges_different", sweeps_.counters().ranges_different},
                  {"repair_leaves_different", sweeps_.counters().leaves_different},
                  {"repair_ranges_watched", sweeps_.pairs()},  // each with one of its replicas
                  {"repair_ranges_in_sync", sweeps_.in_sync()},
                  {"repair_records_taught", store_.repairer().counters().records_taught},
                  {"repair_value_bytes_taught", store_.repairer().counters().bytes_taught},
                  {"repair_bytes", links_->repair_bytes()},  // all that it said, both ways
                  {"tombstones_dropped", store_.tombstones().counters().dropped},
                  {"ranges_with_tombstones", store_.tombstones().waiting().size()},
                  {"connections", server_->connection_count()},
                  {"connections_of_clients", server_->client_count()},
                  {"connections_of_nodes", server_->node_connection_count()}};
  add_recovery(recoveries_, out.counters);
  add_scrub(scrubber_.counters(), out.counters);
  add_credit(server_->connection_stats(), out.counters);
  add_memory(budget_, out.counters);
  add_admission(*admission_, out.counters);
  out.counters.insert(out.counters.end(),
                      {{"bulk_done", bulk_.counters().done}, {"bulk_waiting", bulk_.waiting()}});
  for (const PeerView& peer : links_->view()) {
    protocol::PeerStatus status;
    status.node = peer.node;
    status.endpoint = ring_.topology().find(peer.node)->endpoint;
    status.state = peer.up ? "up" : "down";
    if (!peer.up) status.last_error = explain_refusal(peer.why_down);
    status.figures = peer_figures(peer);
    out.peers.push_back(std::move(status));
  }
  if (!with_ranges) return out;
  for (const RangeSync& range : sweeps_.ranges()) {
    out.ranges.push_back(
        status_of(range, links_->is_connected(range.peer), environment_.transport.now()));
  }
  return out;
}

}  // namespace grey::cluster
