// EXPLAIN: an operation of the table whose answer is read here.
#include <grey/explain.h>

#include <cstdio>
#include <utility>

#include "client/client_impl.h"
#include "client/convert.h"
#include "client/submit.h"
#include "protocol/explain_messages.h"

namespace grey {

std::string Ballot::to_string() const {
  return std::to_string(epoch) + '.' + std::to_string(round) + ".n" + std::to_string(node) + '.' +
         std::to_string(incarnation) + '.' + std::to_string(sequence);
}

namespace detail {

namespace {

Ballot ballot_of(const protocol::WireBallot& b) noexcept {
  return {b.epoch, b.round, b.node, b.incarnation, b.sequence};
}

std::string hex_of(const Hash128& hash) {
  char out[33];
  std::snprintf(out, sizeof out, "%016llx%016llx", static_cast<unsigned long long>(hash.high),
                static_cast<unsigned long long>(hash.low));
  return out;
}

ReplicaView replica_view_of(const protocol::ExplainedReplica& told) {
  ReplicaView view;
  view.node = told.node;
  view.state = static_cast<HeldState>(told.state);
  view.promised = ballot_of(told.promised);
  view.accepted = ballot_of(told.accepted);
  view.version = version_of(told.version);
  view.value_bytes = told.value_bytes;
  view.expires_at_ms = told.expires_at_ms;
  const bool has_value = view.state == HeldState::value || view.state == HeldState::expired;
  if (has_value) view.value_hash = hex_of(told.value_hash);
  if (told.error != ErrorCode::ok) view.why = Error{told.error, std::string(told.detail)}.message();
  return view;
}

ExplainResult result_of(const Bytes& body) {
  ExplainResult out;
  protocol::ExplainReply reply;
  // The table has looked at it already.
  if (protocol::decode(body, reply) != ErrorCode::ok) return out;
  out.token = reply.token;
  out.range_begin = reply.range_begin;
  out.range_end = reply.range_end;
  out.home = reply.home;
  out.outlook = static_cast<ReadOutlook>(reply.outlook);
  out.sentence = reply.sentence;
  for (const protocol::ExplainedReplica& told : reply.replicas) {
    out.replicas.push_back(replica_view_of(told));
  }
  return out;
}

}  // namespace

void start_explain(const ClientPtr& client, std::uint64_t id, std::string key,
                   OperationOptions options, CompletionPtr<ExplainResult> completion) {
  const auto report = [](const client::FlowResult& result, const Bytes& body, ExplainResult& out) {
    if (result.code == ErrorCode::ok) out = result_of(body);
    return result.code;
  };
  auto request = admit(client->admission(), client::OperationType::explain, std::move(key), 0,
                       std::move(completion), report);
  if (request) submit(client, id, std::move(request), options);
}

}  // namespace detail
}  // namespace grey
