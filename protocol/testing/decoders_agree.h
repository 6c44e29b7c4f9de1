// Whether two decoders have found the same in one envelope.
#pragma once
#include <tuple>

#include "protocol/usual_envelope.h"

namespace grey::protocol::testing {

inline auto fields_of(const RequestView& view) {
  const TraceContext& trace = view.trace;
  return std::tuple(view.request_id, view.method, view.deadline_ms, view.reply_bytes_max,
                    view.tenant, trace.trace_id_high, trace.trace_id_low, trace.span_id,
                    trace.parent_span_id, trace.baggage, view.idempotency, view.priority,
                    view.body);
}

inline auto fields_of(const ResponseView& view) {
  return std::tuple(view.request_id, view.code, view.detail, view.retry_after_ms, view.body);
}

/// The invariant of usual_envelope.h, and that a failed attempt leaves no trace behind decode().
template <typename View>
bool decoders_agree(ByteView envelope, const msgpack::Limits& limits) {
  View expected, found;
  const ErrorCode verdict = decode(envelope, limits, expected);
  const ErrorCode other =
      decode_usual(envelope, limits, found) ? ErrorCode::ok : decode(envelope, limits, found);
  return other == verdict && (verdict != ErrorCode::ok || fields_of(found) == fields_of(expected));
}

}  // namespace grey::protocol::testing
