// What leaves. A small request or response that nothing holds back is encoded right in the output.
// All else is encoded on the stack and submitted: written at once, queued, or cut into chunks.
#include <string>

#include "base/check.h"
#include "protocol/head_bytes.h"
#include "protocol/msgpack_writer.h"
#include "protocol/session_core.h"

namespace grey::protocol {
namespace {

constexpr char nil_body = static_cast<char>(0xc0);

// A message in pieces: the encoded head, the body's encoded bytes, and the value at its end.
EnvelopePieces pieces_of(const char* head, const char* head_end, const Body& body) {
  EnvelopePieces pieces{.head = {head, static_cast<std::size_t>(head_end - head)},
                        .body = body.is_nil() ? ByteView(&nil_body, 1) : body.head};
  pieces.value = &body.value;
  pieces.value_bytes = body.value.size();
  return pieces;
}

RequestView head_of(std::uint64_t id, const RequestOptions& options, MonotonicTime now) {
  return {.request_id = id,
          .method = options.method,
          .deadline_ms = remaining_ms(options.deadline, now),
          .reply_bytes_max = options.reply_bytes_max,
          .tenant = options.tenant,
          .trace = options.trace,
          .idempotency = options.idempotency};
}

ResponseView head_of(std::uint64_t id, const ResponseOptions& options) {
  return {.request_id = id,
          .code = options.code,
          .detail = options.detail,
          .retry_after_ms = options.retry_after_ms};
}

std::uint16_t flags_of(const RequestOptions& options) {
  return (options.priority ? flag::priority : 0) | (options.idempotency ? flag::idempotent : 0);
}

std::uint16_t flags_of(const ResponseOptions& options) {
  return options.priority ? flag::priority : 0;
}

}  // namespace

template <typename Head>
void Session::Core::write_in_place(const Head& head, const Body& body, std::uint16_t flags,
                                   std::size_t envelope_bytes, const Instant& at) {
  char* const begin = writer_.join(out_, flags, at.unix_ns, envelope_bytes);
  char* to = encode_head(head, begin);
  to = body.is_nil() ? msgpack::put_nil(to)
                     : msgpack::put_raw(msgpack::put_raw(to, body.head), body.value.view());
  GREY_CHECK(to == begin + envelope_bytes);
}

// Nothing can be sent unless the session is open.
Error Session::Core::why_not_ready() const {
  if (state_ == State::over) return over_;
  return {ErrorCode::overloaded, "the handshake is not over"};
}

// The longest envelope that goes in one frame. Sealing must fit into the peer's cap, and a window
// must be able to open far enough for it.
std::size_t Session::Core::single_frame_max(bool needs_credit) const noexcept {
  std::uint64_t max = std::min<std::uint64_t>(own_limits().chunk_threshold_bytes,
                                              peer_.hello.payload_bytes_max - tag_bytes);
  if (needs_credit) max = std::min(max, flowcontrol::unit_bytes_max(peer_.hello.credit_bytes));
  return static_cast<std::size_t>(max);
}

Status Session::Core::submit(const Outgoing& message, Instant at) {
  const std::size_t size = message.pieces.size();
  if (size > single_frame_max(message.needs_credit())) {
    if (size <= peer_.hello.message_bytes_max) return start_out_stream(message);
    return fail(ErrorCode::value_too_large, "the peer accepts messages of " +
                                                std::to_string(peer_.hello.message_bytes_max) +
                                                " bytes, this has " + std::to_string(size));
  }
  if (message.needs_credit()) {
    if (!may_send_now(size)) return enqueue(message);
    send_window_.consume(size);
  }
  write(at, message.pieces, message.flags);
  return {};
}

Status Session::Core::enqueue(const Outgoing& message) {
  if (queue_.messages() >= config_.queue_messages_max ||
      queue_.bytes() + message.pieces.size() > config_.queue_bytes_max) {
    send_refused_ = true;
    return fail(ErrorCode::overloaded, "the queue of this connection is full");
  }
  queue_.push(message);
  return {};
}

Result<std::uint64_t> Session::Core::send_request(const RequestOptions& options, const Body& body,
                                                  const Instant& at) {
  if (state_ != State::open) return std::unexpected(why_not_ready());
  if (goaway_received_) return fail(ErrorCode::going_away, "the peer accepts no new requests");
  if (requests_.is_full() ||
      requests_.reply_bytes_reserved() + reply_bytes_allowed(options.reply_bytes_max) >
          config_.reply_bytes_outstanding_max) {
    send_refused_ = true;
    return fail(ErrorCode::overloaded, "too many requests are outstanding on this connection");
  }
  OutstandingRequest& request = requests_.insert(options.context, options.reply_bytes_max);
  const RequestView head = head_of(request.id, options, at.now);
  const std::size_t size = head_bytes(head) + body.size();
  if (size > in_place_bytes_max_ || !may_send_now(size)) {
    return submit_request(request.id, options, body, at);
  }
  send_window_.consume(size);
  request.sent = true;
  write_in_place(head, body, flags_of(options), size, at);
  return head.request_id;
}

Result<std::uint64_t> Session::Core::submit_request(std::uint64_t id, const RequestOptions& options,
                                                    const Body& body, const Instant& at) {
  char head[limit::envelope_head_bytes];
  const char* const head_end = encode_head(head_of(id, options, at.now), head);
  Outgoing message{.kind = Kind::request,
                   .request_id = id,
                   .flags = flags_of(options),
                   .deadline = options.deadline,
                   .pieces = pieces_of(head, head_end, body)};
  message.deadline_offset = request_deadline_offset(id, options.method);
  const std::uint64_t written_before = writer_.envelopes();
  Status submitted = submit(message, at);
  OutstandingRequest& request = *requests_.find(id);
  if (!submitted) {
    requests_.erase(request);
    return std::unexpected(std::move(submitted.error()));
  }
  request.sent = writer_.envelopes() != written_before;
  return id;
}

Status Session::Core::send_oneway(const OnewayOptions& options, const Body& body, Instant at) {
  if (state_ != State::open) return std::unexpected(why_not_ready());
  char head[limit::envelope_head_bytes];
  const char* const head_end = encode_head(
      OnewayView{.method = options.method, .tenant = options.tenant, .trace = options.trace}, head);
  Outgoing message{.kind = Kind::oneway, .pieces = pieces_of(head, head_end, body)};
  if (options.priority) message.flags |= flag::priority;
  return submit(message, at);
}

Status Session::Core::send_response(ReplyTo to, const ResponseOptions& options, const Body& body,
                                    const Instant& at) {
  if (state_ != State::open) return std::unexpected(why_not_ready());
  GREY_CHECK(requests_unanswered_ > 0);
  --requests_unanswered_;
  const ResponseView head = head_of(to.request_id, options);
  const std::size_t size = head_bytes(head) + body.size();
  if (size > in_place_bytes_max_ || !may_answer_with(to, size)) {
    return submit_response(to, options, body, at);
  }
  write_in_place(head, body, flags_of(options), size, at);
  return {};
}

Status Session::Core::submit_response(ReplyTo to, const ResponseOptions& options, const Body& body,
                                      const Instant& at) {
  char head[limit::envelope_head_bytes];
  const char* const head_end = encode_head(head_of(to.request_id, options), head);
  const Outgoing message{.kind = Kind::response,
                         .request_id = to.request_id,
                         .flags = flags_of(options),
                         .pieces = pieces_of(head, head_end, body)};
  const std::size_t size = message.pieces.size();
  if (!may_answer_with(to, size)) {
    respond_now(to.request_id, ErrorCode::reply_too_large, 0, at);
    return fail(ErrorCode::reply_too_large, std::to_string(size) + " bytes");
  }
  return submit(message, at);
}

// A small answer of the session's own.
void Session::Core::respond_now(std::uint64_t request_id, ErrorCode code,
                                std::uint32_t retry_after_ms, Instant at) {
  char head[limit::envelope_head_bytes];
  char* end_of_head =
      encode_head({.request_id = request_id, .code = code, .retry_after_ms = retry_after_ms}, head);
  *end_of_head++ = nil_body;
  write(at, head, end_of_head);
}

CancelResult Session::Core::send_cancel(std::uint64_t request_id, ErrorCode code, Instant at) {
  OutstandingRequest* request = requests_.find(request_id);
  if (state_ != State::open || request == nullptr) return CancelResult::not_outstanding;
  if (!request->sent) {
    queue_.remove_request(request_id);
    forget_request(*request);
    return CancelResult::unsent;
  }
  if (request->cancelled) return CancelResult::sent;
  request->cancelled = true;
  if (OutStream* stream = out_streams_.find(Kind::request, request_id)) {
    out_streams_.remove(*stream);
  }
  char envelope[limit::envelope_head_bytes];
  const Cancel cancel{.what = Cancel::What::request, .id = request_id, .code = code};
  write(at, envelope, encode(cancel, envelope));
  return CancelResult::sent;
}

Status Session::Core::ping(std::uint64_t nonce, Instant at) {
  if (state_ != State::open) return std::unexpected(why_not_ready());
  if (pings_.count == Pings::outstanding_max) {
    return fail(ErrorCode::overloaded, "too many PINGs are unanswered");
  }
  pings_.entries[(pings_.first + pings_.count++) % Pings::outstanding_max] = {nonce, false};
  char envelope[limit::envelope_head_bytes];
  write(at, envelope, encode_ping(Kind::ping, {.nonce = nonce}, envelope));
  return {};
}

void Session::Core::goaway(ErrorCode code, std::string_view detail, Instant at) {
  if (state_ != State::open || goaway_sent_) return;
  goaway_sent_ = true;
  char envelope[limit::envelope_head_bytes];
  write(at, envelope, encode(GoAway{code, detail}, envelope));
}

void Session::Core::release(CreditToken token, Instant at) {
  if (token.admitted_bytes != 0) unadmit(token.admitted_bytes);
  if (token.credit_bytes != 0 && state_ == State::open) return_credit(token.credit_bytes, at);
}

void Session::Core::hold_credit(bool hold, Instant at) {
  credit_on_hold_ = hold;
  if (!hold && state_ == State::open) grant_if_due(at);
}

}  // namespace grey::protocol
