#include "cluster/node/client_answers.h"

#include "base/send_batch.h"
#include "cluster/node/retry_after.h"
#include "cluster/node/wire_ballot.h"
#include "protocol/data_messages.h"

namespace grey::cluster {

namespace {

protocol::WireHint hint_of(const auto& result) {
  protocol::WireHint hint;
  hint.round_seen = result.round_seen;
  if (result.home_ballot) hint.home = to_wire(result.home_ballot);
  return hint;
}

void answer_get(const protocol::WireHint& hint, const Record& record, Bytes& head,
                rpc::Responder& responder) {
  const ByteView value = record.value.view();
  encode_head(protocol::GetReply{hint, record.operation, value, record.expires_at_ms}, head);
  // A small value is copied in any case; to share it first would cost more than that.
  const bool is_small = value.size() < SendBatch::share_threshold_bytes;
  if (is_small) head += value;
  // A reply larger than the client allows has become reply_too_large by the responder's doing.
  (void)responder.answer({head, is_small ? SharedBytes() : record.value});
}

void answer_exists(const OperationResult& result, Bytes& head, rpc::Responder& responder) {
  encode_head(
      protocol::ExistsReply{hint_of(result), result.record.operation, result.record.expires_at_ms},
      head);
  (void)responder.answer({head, {}});
}

void answer_resolve(const OperationResult& result, Bytes& head, rpc::Responder& responder) {
  using Outcome = protocol::ResolveReply::Outcome;
  const Outcome outcome = result.error == ErrorCode::ok          ? Outcome::applied
                          : result.error == ErrorCode::cancelled ? Outcome::never
                                                                 : Outcome::unknown;
  encode_head(protocol::ResolveReply{hint_of(result), outcome}, head);
  (void)responder.answer({head, {}});
}

}  // namespace

void answer_operation(OperationKind kind, bool wants_value, const OperationResult& result,
                      Bytes& head, rpc::Responder& responder) {
  head.clear();
  if (kind == OperationKind::get && result.error == ErrorCode::ok) {
    return wants_value ? answer_get(hint_of(result), result.record, head, responder)
                       : answer_exists(result, head, responder);
  }
  const bool settled = result.error == ErrorCode::ok || result.error == ErrorCode::cancelled ||
                       result.error == ErrorCode::outcome_unknown;
  if (kind == OperationKind::resolve && settled) return answer_resolve(result, head, responder);
  // A version names a value; a removal's operation names none.
  const OperationId version = result.record.has_value() ? result.record.operation : OperationId{};
  protocol::WriteReply reply{hint_of(result), version};
  if (result.early) reply.durability = protocol::Durability::async;
  encode_head(reply, head);
  protocol::ResponseOptions options;
  options.code = result.error;
  // By a bound behind the gate: too many writes of one key, or changes that are not durable yet.
  if (result.error == ErrorCode::overloaded) options.retry_after_ms = overloaded_retry_after_ms;
  if (result.error == ErrorCode::no_quorum) options.retry_after_ms = no_quorum_retry_after_ms;
  (void)responder.answer(options, {head, {}});
}

void answer_lone_read(const LoneRead& read, bool wants_value, Bytes& head,
                      rpc::Responder& responder) {
  if (wants_value && read.record.has_value()) {
    head.clear();
    return answer_get(hint_of(read), read.record, head, responder);
  }
  OperationResult result;
  result.error = read.record.has_value() ? ErrorCode::ok : ErrorCode::not_found;
  result.record = read.record;
  result.round_seen = read.round_seen;
  result.home_ballot = read.home_ballot;
  answer_operation(OperationKind::get, wants_value, result, head, responder);
}

}  // namespace grey::cluster
