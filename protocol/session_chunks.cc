// Messages larger than a frame. Chunks of requests and one-way messages spend credit like any
// frame, but their credit returns as soon as their bytes are in the reassembly buffer: that memory
// was admitted whole with the first chunk, so no half-admitted message ever waits for what another
// holds. Chunks of responses use the room that the request reserved.
#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "protocol/session_core.h"

namespace grey::protocol {
namespace {
// A chunk's envelope around its data.
constexpr std::size_t chunk_head_bytes_max = 64;
// Of a large message that there is no memory for. Whoever comes back for nothing is told twice as
// long the next time.
constexpr std::uint32_t retry_after_ms_min = 100;
constexpr std::uint32_t retry_after_ms_max = 3200;
constexpr char nil = static_cast<char>(0xc0);
constexpr ByteView nil_view(&nil, 1);
}  // namespace

void Session::Core::on_chunk(ByteView envelope, std::uint16_t flags, Instant at) {
  ChunkView chunk;
  const ErrorCode bad = decode(envelope, config_.envelope, chunk);
  if (bad != ErrorCode::ok) return fail_with(bad, {}, at);
  const bool has_credit = chunk.message_kind != Kind::response;
  if (has_credit && !take_credit(envelope.size(), at)) return;
  InStream* stream = in_streams_.find(chunk.stream_id);
  if (stream == nullptr) {
    // The rest of a stream that was refused or cancelled, or a new one.
    const bool is_rest = chunk.stream_id <= last_in_stream_ && chunk.index > 0 && has_credit;
    if (is_rest || !begin_in_stream(chunk, at)) {
      if (has_credit) keep_refused_credit(envelope.size(), at);
      return;
    }
    stream = in_streams_.find(chunk.stream_id);
  }
  if (has_credit) return_credit(envelope.size(), at);
  if (!stream->append(chunk)) {
    return fail_with(ErrorCode::bad_chunk, "a chunk does not continue its stream", at);
  }
  stream->last_chunk_at = at.now;
  if (stream->complete()) complete_in_stream(in_streams_.take(*stream), flags, at);
}

// True if the stream now exists; else the session has failed or the stream was refused.
bool Session::Core::begin_in_stream(const ChunkView& chunk, Instant at) {
  const auto refuse = [&](ErrorCode code, const char* why) {
    fail_with(code, why, at);
    return false;
  };
  if (chunk.stream_id != last_in_stream_ + 1 || chunk.index != 0) {
    return refuse(ErrorCode::bad_chunk, "not the beginning of the next stream");
  }
  if (chunk.total_bytes == 0 || chunk.total_bytes > own_limits().message_bytes_max ||
      (chunk.request_id == 0) != (chunk.message_kind == Kind::oneway)) {
    return refuse(ErrorCode::bad_chunk, "total or request id out of range");
  }
  last_in_stream_ = chunk.stream_id;
  bool admitted = true;
  if (chunk.message_kind == Kind::response) {
    const OutstandingRequest* request = requests_.find(chunk.request_id);
    if (request == nullptr || !request->sent ||
        in_streams_.find(Kind::response, chunk.request_id) != nullptr) {
      return refuse(ErrorCode::unexpected_message, "a response without its request");
    }
    if (chunk.total_bytes > request->reply_bytes_allowed) {
      return refuse(ErrorCode::credit_violation, "a reply larger than was allowed");
    }
    admitted = events_.admit(chunk.total_bytes);
  } else if (goaway_sent_ && chunk.message_kind == Kind::request) {
    refuse_stream(chunk, ErrorCode::going_away, at);
    return false;
  } else if (in_streams_.size() >= config_.streams_max || !events_.admit(chunk.total_bytes)) {
    refuse_stream(chunk, ErrorCode::overloaded, at);
    return false;
  }
  if (admitted) admitted_bytes_ += chunk.total_bytes;
  if (admitted && chunk.message_kind != Kind::response) refused_retry_after_ms_ = 0;
  in_streams_.begin(chunk, admitted);
  return true;
}

// A client that sends a large message anew as soon as it is refused would keep this side busy with
// bytes that go nowhere. What they have spent comes back when the client was told to come back.
void Session::Core::keep_refused_credit(std::uint64_t bytes, Instant at) {
  if (state_ != State::open) return;
  if (peer_.hello.role != PeerRole::client) return return_credit(bytes, at);
  if (refused_credit_.messages == 0) {
    refused_credit_until_ = at.now + std::chrono::milliseconds(refused_retry_after_ms_);
  }
  refused_credit_.bytes += bytes;
  ++refused_credit_.messages;
}

void Session::Core::return_refused_credit(Instant at) {
  refused_credit_until_ = never;
  const flowcontrol::Credit credit = std::exchange(refused_credit_, {});
  receive_window_.release(credit.bytes, credit.messages);
  grant_if_due(at);
}

void Session::Core::refuse_stream(const ChunkView& chunk, ErrorCode code, Instant at) {
  refused_retry_after_ms_ =
      std::clamp(2 * refused_retry_after_ms_, retry_after_ms_min, retry_after_ms_max);
  if (chunk.message_kind == Kind::request) {
    return respond_now(chunk.request_id, code, refused_retry_after_ms_, at);
  }
  char envelope[limit::envelope_head_bytes];
  const Cancel cancel{.what = Cancel::What::stream, .id = chunk.stream_id, .code = code};
  write(at, envelope, encode(cancel, envelope));
}

void Session::Core::complete_in_stream(InStream stream, std::uint16_t flags, Instant at) {
  if (!stream.admitted) return complete_discarded(stream);
  const auto bytes = std::make_shared<Bytes>(std::move(stream.data));
  const ByteView whole = *bytes;
  const CreditToken token{.admitted_bytes = stream.total_bytes};
  Kind kind{};
  ErrorCode bad = decode_kind(whole, kind);
  if (bad == ErrorCode::ok && kind != stream.message_kind) bad = ErrorCode::bad_chunk;
  RequestView request;
  ResponseView response;
  OnewayView oneway;
  if (bad == ErrorCode::ok) {
    switch (kind) {
      case Kind::request:
        bad = decode(whole, config_.envelope, request);
        break;
      case Kind::response:
        bad = decode(whole, config_.envelope, response);
        break;
      default:
        bad = decode(whole, config_.envelope, oneway);
        break;
    }
  }
  const std::uint64_t request_id = kind == Kind::request    ? request.request_id
                                   : kind == Kind::response ? response.request_id
                                                            : 0;
  if (bad == ErrorCode::ok && request_id != stream.request_id) bad = ErrorCode::bad_chunk;
  if (bad != ErrorCode::ok) {
    unadmit(token.admitted_bytes);
    return fail_with(bad, "in a message of several chunks", at);
  }
  if (kind == Kind::request) {
    request.priority = (flags & flag::priority) != 0;
    deliver_request(request, token, SharedBytes(bytes), at);
  } else if (kind == Kind::response) {
    deliver_response(response, whole.size(), bytes, at);
    unadmit(token.admitted_bytes);
  } else {
    oneway.priority = (flags & flag::priority) != 0;
    events_.oneway(oneway, token, SharedBytes(bytes));
  }
}

// The peer has answered, and this side had no room for what it said.
void Session::Core::complete_discarded(const InStream& stream) {
  OutstandingRequest* request = requests_.find(stream.request_id);
  GREY_CHECK(request != nullptr);
  const std::uint64_t context = request->context;
  forget_request(*request);
  events_.response({.request_id = stream.request_id,
                    .code = ErrorCode::outcome_unknown,
                    .detail = "no memory was left for the answer",
                    .body = nil_view},
                   context, {});
}

void Session::Core::drop_in_stream(InStream& stream) {
  const InStream dropped = in_streams_.take(stream);
  if (dropped.admitted) unadmit(dropped.total_bytes);
}

void Session::Core::unadmit(std::uint64_t bytes) {
  GREY_CHECK(bytes <= admitted_bytes_);
  admitted_bytes_ -= bytes;
  events_.unadmit(bytes);
}

Status Session::Core::start_out_stream(const Outgoing& message) {
  if (message.needs_credit() &&
      (out_streams_.credited() >= config_.streams_max ||
       out_streams_.bytes() + message.pieces.size() > config_.stream_bytes_max)) {
    send_refused_ = true;
    return fail(ErrorCode::overloaded, "too many large messages are on their way");
  }
  out_streams_.push(message);
  return {};
}

std::size_t Session::Core::next_chunk_bytes(const OutStream& stream) const noexcept {
  const std::size_t room = single_frame_max(stream.message.needs_credit()) - chunk_head_bytes_max;
  const std::size_t wanted = std::min<std::size_t>(own_limits().chunk_bytes, room);
  return std::min(wanted, stream.left_bytes());
}

// A large message has many chunks and would always have spent what there is: up to a quarter of the
// window is left to messages that go in one frame, so that they need not wait for a grant. Together
// that is never more than what is sure to be granted.
bool Session::Core::can_send_chunk(const OutStream& stream) const noexcept {
  if (!stream.message.needs_credit()) return true;
  const std::uint64_t size = next_chunk_bytes(stream) + chunk_head_bytes_max;
  const std::uint64_t sure = flowcontrol::unit_bytes_max(peer_.hello.credit_bytes);
  return send_window_.can_send(size + std::min(sure / 2, sure - size));
}

// One chunk of the first stream in turn that may send.
bool Session::Core::send_next_chunk(Instant at) {
  std::size_t turn = 0;
  while (turn < out_streams_.size() && !can_send_chunk(out_streams_.at(turn))) ++turn;
  if (turn == out_streams_.size()) return false;
  OutStream& stream = out_streams_.at(turn);
  StoredMessage& message = stream.message;
  if (!stream.begun()) {
    stream.stream_id = ++last_out_stream_;
    message.update_deadline(at.now);
    if (message.kind == Kind::request) requests_.find(message.request_id)->sent = true;
  }
  const std::size_t data_bytes = next_chunk_bytes(stream);
  char head[chunk_head_bytes_max];
  const char* const head_end = encode_head({.stream_id = stream.stream_id,
                                            .index = stream.index,
                                            .total_bytes = message.size(),
                                            .message_kind = message.kind,
                                            .request_id = message.request_id},
                                           data_bytes, head);
  EnvelopePieces pieces = stream.slice(data_bytes);
  pieces.head = {head, static_cast<std::size_t>(head_end - head)};
  if (message.needs_credit()) send_window_.consume(pieces.size());
  write(at, pieces, message.flags & flag::priority);
  ++stream.index;
  stream.sent_bytes += data_bytes;
  out_streams_.served(turn);
  return true;
}

}  // namespace grey::protocol
