#include "cluster/node/client_service.h"

#include <utility>

#include "cluster/node/client_answers.h"
#include "cluster/node/client_flow.h"
#include "cluster/node/encoded_answer.h"
#include "cluster/ring/token.h"

namespace grey::cluster {

namespace {

namespace method = protocol::method;

Ballot from_wire(const protocol::WireBallot& b) {
  return {b.epoch, b.round, b.node, b.incarnation, b.sequence};
}

BallotWindow from_wire(const protocol::WireWindow& window) {
  return {window.epoch, from_wire(window.low), window.round_high};
}

Level from_wire(protocol::Level level) noexcept {
  switch (level) {
    case protocol::Level::majority:
      break;
    case protocol::Level::all:
      return Level::all;
    case protocol::Level::stale_one:
      return Level::stale_one;
  }
  return Level::majority;
}

void take_terms(const protocol::WriteTerms& terms, OperationRequest& out) noexcept {
  out.level = from_wire(terms.level);
  const bool async = terms.durability == protocol::Durability::async;
  out.durability = async ? Durability::async : Durability::synced;
  out.ttl_ms = terms.ttl_ms;
}

Expectation expectation_of(const protocol::CasRequest& cas, const SharedBytes& chunked) {
  Expectation expected;
  switch (cas.expect) {
    case protocol::CasRequest::Expect::absent:
      break;
    case protocol::CasRequest::Expect::value:
      expected.kind = Expectation::Kind::value;
      expected.value = SharedBytes::keep(cas.expected_value, chunked);
      break;
    case protocol::CasRequest::Expect::version:
      expected.kind = Expectation::Kind::version;
      expected.version = cas.expected_version;
      break;
  }
  return expected;
}

/// Decodes a data method's body; `key` is a view into it.
ErrorCode decode_operation(const rpc::IncomingRequest& request, const protocol::DataLimits& limits,
                           ByteView& key, OperationRequest& out) {
  const std::uint32_t which = request.method;
  const ByteView body = request.body;
  ErrorCode error = ErrorCode::unknown_method;
  if (which == method::get || which == method::exists) {
    protocol::GetRequest get;
    error = protocol::decode(body, limits, get);
    key = get.key;
    out.kind = OperationKind::get;
    out.level = from_wire(get.level);
    out.wants_value = which == method::get;
  } else if (which == method::put) {
    protocol::PutRequest put;
    error = protocol::decode(body, limits, put);
    key = put.key;
    out.kind = OperationKind::put;
    out.id = put.operation;
    out.window = from_wire(put.window);
    out.value = SharedBytes::keep(put.value, request.chunked);
    take_terms(put.terms, out);
  } else if (which == method::remove || which == method::resolve) {
    protocol::RemoveRequest remove;
    error = protocol::decode(body, limits, remove);
    key = remove.key;
    out.kind = which == method::remove ? OperationKind::remove : OperationKind::resolve;
    out.id = remove.operation;
    out.window = from_wire(remove.window);
    if (which == method::remove) take_terms(remove.terms, out);
  } else if (which == method::cas) {
    protocol::CasRequest cas;
    error = protocol::decode(body, limits, cas);
    key = cas.key;
    out.kind = OperationKind::cas;
    out.id = cas.operation;
    out.window = from_wire(cas.window);
    out.expected = expectation_of(cas, request.chunked);
    out.cas_removes = cas.removes;
    if (!cas.removes) out.value = SharedBytes::keep(cas.value, request.chunked);
    take_terms(cas.terms, out);
  }
  return error;
}

}  // namespace

void ClientService::on_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  if (request.method == method::cluster_info) return answer_cluster_info(responder);
  if (request.method == method::homes) return answer_homes(std::move(responder));
  if (request.method == method::status) {
    return answer_status(protocol::asks_for_ranges(request.body), std::move(responder));
  }
  OperationRequest& operation = arrived_.emplace_back();
  ByteView key;
  ErrorCode error = decode_operation(request, limits_, key, operation);
  if (error == ErrorCode::ok &&
      (request.tenant.empty() || request.tenant.size() > protocol::limit::tenant_bytes)) {
    error = ErrorCode::tenant_invalid;
  }
  if (error != ErrorCode::ok) {
    arrived_.pop_back();
    shared_->figures.note_bad_request();
    (void)responder.refuse(error);
    return;
  }
  operation.flow = flow_of(request);
  operation.key.assign(request.tenant, key, token_of(request.tenant, key));
  shared_->askers.emplace(begun_ + arrived_.size(), std::move(responder), operation.kind,
                          operation.wants_value, request.reply_bytes_max, executor_.now(),
                          request.deadline);
  if (arrived_.size() == fetched_together_max) return run_arrived();
  run_soon();
}

void ClientService::run_soon() {
  if (std::exchange(is_posted_, true)) return;
  executor_.post([this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    is_posted_ = false;
    run_arrived();
  });
}

void ClientService::run_arrived() {
  if (arrived_.empty()) return;
  store_.fetch(arrived_);
  for (OperationRequest& operation : arrived_) {
    const std::uint64_t asker = ++begun_;
    router_.submit(std::move(operation), shared_->askers.at(asker).deadline,
                   [shared = shared_, asker](const OperationResult& result) {
                     shared->answer(asker, result);
                   });
  }
  arrived_.clear();
}

void ClientService::Shared::answer(std::uint64_t number, const OperationResult& result) {
  askers.fetch(number + 2);  // operations mostly end in the order in which they began
  const auto taken = askers.take(number);
  Asker& asker = *taken;
  figures.note(asker.kind, result.error, clock.now() - asker.arrived);
  if (result.stages) {
    figures.note_slow();
    slow(asker.kind, result.error, *result.stages);
  }
  // Of two reasons the one that tells the client more: it then asks for fewer at a time.
  if (result.dropped_value_bytes > asker.reply_bytes_max && asker.kind == OperationKind::get &&
      asker.wants_value) {
    (void)asker.responder.refuse(ErrorCode::reply_too_large);
    return;
  }
  answer_operation(asker.kind, asker.wants_value, result, head, asker.responder);
}

void ClientService::answer_cluster_info(rpc::Responder& responder) const {
  const Topology& topology = store_.ring().topology();
  protocol::ClusterInfo info;
  info.epoch = topology.epoch;
  info.cluster_id = topology.cluster_id;
  info.replication_factor = topology.replication_factor;
  info.virtual_nodes = topology.virtual_nodes;
  for (const TopologyNode& node : topology.nodes) {
    info.nodes.push_back({node.id, node.endpoint, node.rack, node.zone, node.preferred_home});
  }
  info.self = store_.self();
  info.round_seen = store_.coordinator().highest_round();
  info.value_bytes_max = limits_.value_bytes_max;
  info.server_version = server_version_;
  Bytes head;
  encode_head(info, head);
  (void)responder.answer({head, {}});
}

void ClientService::answer_homes(rpc::Responder responder) {
  protocol::HomesReply reply{.epoch = store_.ring().topology().epoch,
                             .node = store_.self(),
                             .incarnation = store_.coordinator().incarnation(),
                             .shards = {}};
  router_.homes([reply = std::move(reply), responder = std::move(responder)](
                    std::vector<protocol::ShardHomes> shards) mutable {
    reply.shards = std::move(shards);
    Bytes body;
    encode(reply, body);
    answer_encoded(std::move(body), responder);
  });
}

void ClientService::answer_status(bool with_ranges, rpc::Responder responder) {
  router_.status(with_ranges,
                 [responder = std::move(responder)](const protocol::NodeStatus& status) mutable {
                   Bytes head;
                   encode_status(status, head);
                   (void)responder.answer({head, {}});
                 });
}

}  // namespace grey::cluster
