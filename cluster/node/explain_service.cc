#include "cluster/node/explain_service.h"

#include <algorithm>
#include <utility>

#include "cluster/node/encoded_answer.h"
#include "cluster/node/peer_messages.h"
#include "cluster/ring/token.h"
#include "protocol/messages.h"

namespace grey::cluster {

namespace {

// A replica that says nothing for so long is told as one that does not answer.
constexpr Duration patience_max = std::chrono::seconds(2);
constexpr std::uint32_t explanation_overhead_bytes = 1024;

Result<KeyDescription> description_in(const rpc::Reply& reply, std::uint32_t method) {
  if (!reply.ok()) return std::unexpected(reply.error());
  if (method == peer_method::describe) return decode_description(reply.body);
  auto read = decode_peer_reply(reply.body, reply.owner());
  if (!read) return std::unexpected(std::move(read.error()));
  return description_of(*std::move(read));
}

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
    const auto done = [this, id, i](Result<KeyDescription> told) { tell(id, i, std::move(told)); };
    if (const NodeId node = placement.replicas.nodes[i]; node == store_.self()) {
      describe_own(read, done);
    } else {
      ask(node, peer_method::describe, read, deadline, done);
    }
  }
}

void ExplainService::on_describe_request(const rpc::IncomingRequest& request,
                                         rpc::Responder responder) {
  auto read = decode_peer_request(peer_method::read, request.body, limits_);
  if (!read) return answer_encoded(std::unexpected(std::move(read.error())), responder);
  read->body = ReadRequest{.want_value = true};
  describe_own(*read, [responder = std::move(responder)](const KeyDescription& told) mutable {
    answer_encoded(encode_description(told), responder);
  });
}

// The whole value is read, though its record's head has the hash: damage behind a sound head is
// among the things to be told. It is hashed at once, so that no values pile up to wait for a
// thread.
void ExplainService::describe_own(const ReplicaRequest& read,
                                  std::move_only_function<void(KeyDescription)> done) {
  router_.on_peer_request(
      read, [alive = std::weak_ptr(alive_), done = std::move(done)](ReplicaReply reply) mutable {
        if (!alive.expired()) done(description_of(std::move(reply)));
      });
}

void ExplainService::ask(NodeId node, std::uint32_t method, const ReplicaRequest& read,
                         MonotonicTime deadline, Described done) {
  Bytes body;
  encode_peer_request(read, body);
  rpc::CallOptions options;
  options.method = method;
  options.deadline = deadline;
  options.reply_bytes_max = explanation_overhead_bytes;
  if (method == peer_method::read) {
    options.reply_bytes_max += static_cast<std::uint32_t>(limits_.value_bytes_max);
  }
  options.bypass_breaker = true;  // it is to be found out how the replica is
  links_.call(node, protocol::Lane::data, options, {body, {}},
              [=, this, alive = std::weak_ptr(alive_),
               done = std::move(done)](const rpc::Reply& reply) mutable {
                if (alive.expired()) return;
                // A node that is yet to be upgraded has to send the value.
                if (reply.code == ErrorCode::unknown_method && method == peer_method::describe) {
                  return ask(node, peer_method::read, read, deadline, std::move(done));
                }
                done(description_in(reply, method));
              });
}

void ExplainService::tell(std::uint64_t id, std::size_t replica, Result<KeyDescription> told) {
  const auto found = running_.find(id);
  if (found == running_.end()) return;  // answered without it
  found->second.explanation.on_reply(replica, std::move(told));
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
