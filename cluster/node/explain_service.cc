#include "cluster/node/explain_service.h"

#include <algorithm>
#include <utility>

#include "cluster/node/peer_messages.h"
#include "cluster/ring/token.h"
#include "protocol/messages.h"

namespace grey::cluster {

namespace {

// A replica that says nothing for so long is told as one that does not answer.
constexpr Duration patience_max = std::chrono::seconds(2);
constexpr std::uint32_t explanation_overhead_bytes = 1024;

}  // namespace

void ExplainService::shut_down() {
  alive_.reset();
  const auto dropped = std::exchange(running_, {});
  for (const auto& [id, running] : dropped) executor_.cancel(running.timer);
}

void ExplainService::on_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  protocol::ExplainRequest question;
  if (const ErrorCode error = protocol::decode(request.body, limits_, question);
      error != ErrorCode::ok) {
    (void)responder.refuse(error);
    return;
  }
  if (request.tenant.empty() || request.tenant.size() > protocol::limit::tenant_bytes) {
    (void)responder.refuse(ErrorCode::tenant_invalid);
    return;
  }
  const KeyName key =
      KeyName::make(request.tenant, question.key, token_of(request.tenant, question.key));
  const Placement placement = store_.placement_of(key);
  const std::uint64_t id = next_id_++;
  // A part of the time is left to the answer.
  const MonotonicTime now = executor_.now();
  const MonotonicTime deadline = now + std::min(patience_max, (request.deadline - now) * 3 / 4);
  Running& running =
      running_
          .emplace(id, Running{KeyExplanation(store_.ring(), key, placement.replicas),
                               std::move(responder)})
          .first->second;
  running.timer = executor_.schedule_at(deadline, [this, id] { answer(id); });
  const ReplicaRequest read{store_.ring().topology().epoch, placement.range, key, ReadRequest{}};
  for (std::size_t i = 0; i < placement.replicas.count; ++i) {
    ask(id, i, placement.replicas.nodes[i], read, deadline);
  }
}

void ExplainService::ask(std::uint64_t id, std::size_t replica, NodeId node,
                         const ReplicaRequest& request, MonotonicTime deadline) {
  if (node == store_.self()) {
    return router_.on_peer_request(
        request, [this, alive = std::weak_ptr(alive_), id, replica](ReplicaReply reply) {
          if (alive.expired()) return;
          tell(id, [&](KeyExplanation& to) { to.on_reply(replica, std::move(reply)); });
        });
  }
  Bytes head;
  const SharedBytes value = encode_peer_request(request, head);
  rpc::CallOptions options;
  options.method = method_of(request);
  options.deadline = deadline;
  options.reply_bytes_max =
      explanation_overhead_bytes + static_cast<std::uint32_t>(limits_.value_bytes_max);
  options.bypass_breaker = true;  // it is to be found out how the replica is
  links_.call(node, protocol::Lane::data, options, {head, value},
              [this, alive = std::weak_ptr(alive_), id, replica](const rpc::Reply& reply) {
                if (alive.expired()) return;
                tell(id, [&](KeyExplanation& to) {
                  if (!reply.ok()) return to.on_silence(replica, reply.error());
                  auto decoded = decode_peer_reply(reply.body, reply.owner());
                  if (!decoded) return to.on_silence(replica, std::move(decoded.error()));
                  to.on_reply(replica, *std::move(decoded));
                });
              });
}

template <typename Event>
void ExplainService::tell(std::uint64_t id, Event event) {
  const auto found = running_.find(id);
  if (found == running_.end()) return;  // answered without it
  event(found->second.explanation);
  if (found->second.explanation.is_complete()) answer(id);
}

void ExplainService::answer(std::uint64_t id) {
  auto node = running_.extract(id);
  Running& running = node.mapped();
  executor_.cancel(running.timer);
  Bytes body;
  running.explanation.encode(store_.unix_time_ms(), store_.coordinator().highest_round(), body);
  (void)running.responder.answer({body, {}});
}

}  // namespace grey::cluster
