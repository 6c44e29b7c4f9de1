#include "cluster/node/recovery_calls.h"

#include <utility>

#include "cluster/node/peer_messages.h"
#include "protocol/messages.h"

namespace grey::cluster {

namespace {

/// A page of many records, from a disk that others use, too.
constexpr Duration answer_timeout = std::chrono::seconds(30);

}  // namespace

void RecoveryCalls::call(NodeId to, std::uint32_t method, const Bytes& body,
                         std::size_t reply_bytes_max, Answered<SharedBytes> done) {
  rpc::CallOptions options;
  options.method = method;
  options.deadline = executor_.now() + answer_timeout;
  options.deadline_with_progress = never;  // as long as any call may take (ADR 0044)
  options.reply_bytes_max = static_cast<std::uint32_t>(reply_bytes_max);
  links_.call(to, protocol::Lane::bulk, options, {body, {}},
              [done = std::move(done)](const rpc::Reply& reply) mutable {
                if (reply.code == ErrorCode::reply_too_large) {
                  return done(fail(reply.code,
                                   "a stored value is above this node's limits.value_bytes: raise "
                                   "that again, or remove the key"));
                }
                if (!reply.ok()) return done(fail(reply.code));
                done(SharedBytes::keep(reply.body, reply.owner()));
              });
}

void RecoveryCalls::ask(NodeId to, const RoundRequest& request, Answered<RoundReply> done) {
  Bytes body;
  encode(request, body);
  call(to, peer_method::round, body, protocol::limit::reply_bytes_min,
       [done = std::move(done)](Result<SharedBytes> answer) mutable {
         done(answer ? decode_round_reply(answer->view())
                     : std::unexpected(std::move(answer.error())));
       });
}

void RecoveryCalls::ask(NodeId to, const CopyRequest& request, Answered<SharedBytes> done) {
  Bytes body;
  encode(request, body);
  call(to, peer_method::copy, body, copy_reply_bytes_max(value_bytes_max_), std::move(done));
}

}  // namespace grey::cluster
