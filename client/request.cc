#include "client/request.h"

#include <algorithm>

#include "client/convert.h"
#include "protocol/explain_messages.h"
#include "protocol/list_messages.h"

namespace grey::client {
namespace {

/// A value lives from the call, not from the attempt: what is submitted again, after the first
/// submission never took effect, lives shorter.
protocol::WriteTerms terms_at(const protocol::WriteTerms& terms, Duration since_call) {
  protocol::WriteTerms out = terms;
  if (terms.ttl_ms == 0) return out;
  const auto gone = static_cast<std::uint64_t>(since_call / std::chrono::milliseconds(1));
  out.ttl_ms = std::max<std::uint64_t>(1, terms.ttl_ms - std::min(terms.ttl_ms, gone));
  return out;
}

}  // namespace

Status check_limits(const Request& request) {
  if (request.key.empty() && request.type != OperationType::list) {
    return fail(ErrorCode::bad_request, "a key has at least one byte");
  }
  if (request.key.size() > protocol::limit::key_bytes ||
      (request.list.after && request.list.after->size() > protocol::limit::key_bytes)) {
    return fail(ErrorCode::key_too_large);
  }
  if (request.value.size() > protocol::limit::value_bytes ||
      request.expect.bytes().size() > protocol::limit::value_bytes) {
    return fail(ErrorCode::value_too_large);
  }
  return {};
}

std::uint32_t method_of(OperationType type, AttemptKind attempt) {
  if (attempt == AttemptKind::resolve) return protocol::method::resolve;
  switch (type) {
    case OperationType::get:
      return protocol::method::get;
    case OperationType::exists:
      return protocol::method::exists;
    case OperationType::put:
      return protocol::method::put;
    case OperationType::remove:
      return protocol::method::remove;
    case OperationType::list:
      return protocol::method::list;
    case OperationType::explain:
      return protocol::method::explain;
    default:
      return protocol::method::cas;
  }
}

bool encode_attempt(const Request& request, const Action& action, Duration since_call,
                    Bytes& head) {
  const OperationId& operation = action.submission.operation;
  const protocol::WireWindow& window = action.submission.window;
  if (action.attempt == AttemptKind::resolve) {
    protocol::encode_head(protocol::ResolveRequest{request.key, operation, window}, head);
    return false;
  }
  const protocol::WriteTerms terms = terms_at(request.terms, since_call);
  switch (request.type) {
    case OperationType::get:
    case OperationType::exists:
      protocol::encode_head(protocol::GetRequest{.key = request.key, .level = request.level}, head);
      return false;
    case OperationType::explain:
      protocol::encode_head(protocol::ExplainRequest{request.key}, head);
      return false;
    case OperationType::list: {
      const ListQuestion& list = request.list;
      protocol::ListRequest page{request.key, std::nullopt, list.keys_max, list.with_values};
      if (list.after) page.after = *list.after;
      protocol::encode_head(page, head);
      return false;
    }
    case OperationType::put:
      protocol::encode_head(
          protocol::PutRequest{request.key, operation, window, request.value.view(), terms}, head);
      return true;
    case OperationType::cas: {
      protocol::CasRequest cas;
      cas.key = request.key;
      cas.operation = operation;
      cas.window = window;
      cas.expect = static_cast<protocol::CasRequest::Expect>(request.expect.kind());
      cas.expected_value = request.expect.bytes();
      cas.expected_version = detail::id_of(request.expect.as_version());
      cas.removes = request.cas_removes;
      cas.value = request.value.view();
      cas.terms = terms;
      protocol::encode_head(cas, head);
      return true;
    }
    default:
      protocol::encode_head(protocol::RemoveRequest{request.key, operation, window, terms}, head);
      return false;
  }
}

}  // namespace grey::client
