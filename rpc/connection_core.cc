#include "rpc/connection_core.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"

namespace grey::rpc {

namespace {

// A send of more ends as soon as it can: what it holds, and the memory reserved for it, may be
// waited for.
constexpr std::uint64_t unhurried_bytes_max = 64u << 10;

// Calls that are not completed yet, those included that have failed already. Only an owner that
// does not wait for completions gets there.
std::uint32_t calls_max_of(const protocol::SessionConfig& session) {
  constexpr std::uint32_t calls_per_request = 16;
  return std::min(session.requests_outstanding_max, PendingCalls::slots_max / calls_per_request) *
         calls_per_request;
}

}  // namespace

ConnectionCore::ConnectionCore(transport::Executor& executor,
                               const protocol::SessionConfig& session, ConnectionOptions options,
                               ConnectionEvents& events, RequestHandler* handler)
    : executor_(executor),
      options_(options),
      events_(&events),
      handler_(handler),
      gate_(new ConnectionGate{.core = this}),
      session_(session, *this),
      calls_(options.first_call_number, calls_max_of(session)),
      waiting_bytes_max_(session.queue_bytes_max),
      waiting_max_(session.queue_messages_max) {}

void ConnectionCore::dispose() {
  Scope scope(*this);
  disposed_ = true;
  events_ = nullptr;
  handler_ = nullptr;
  gate_.close();
  executor_.cancel(std::exchange(timer_, 0));
  if (state_ < State::closing) {
    close_reason_ = {ErrorCode::closed_locally, {}};
    session_.abort(close_reason_, now_);
  }
  state_ = State::closed;
  stream_.reset();
  end_all_requests();
  end_all_calls();
  complete_ended();
  window_room_.release();
  unsent_answers_.release();
}

void ConnectionCore::start(std::unique_ptr<transport::Stream> stream) {
  if (state_ >= State::closing) return;
  GREY_CHECK(state_ == State::idle);
  state_ = State::handshaking;
  stream_ = std::move(stream);
  stream_->start(*this);
  session_.start(instant());
  post_turn();
  arm(next_deadline());
}

void ConnectionCore::fail_before_start(const Error& reason) {
  GREY_CHECK(stream_ == nullptr);
  begin_closing(reason);
}

void ConnectionCore::close(const Error& reason) {
  if (state_ >= State::closing) return;
  session_.abort(reason, instant());
  begin_closing(reason);
}

void ConnectionCore::begin_closing(const Error& reason) {
  if (state_ >= State::closing) return;
  state_ = State::closing;
  // After a drain the peer's closing is what was asked for.
  close_reason_ = send_ended_ ? Error{ErrorCode::closed_locally, "drained"} : reason;
  close_deadline_ = instant().now + options_.linger_timeout;
  if (stream_ == nullptr) stream_over_ = true;
  post_turn();
  arm(close_deadline_);
}

// One of many connections has mostly left the processor's cache since its last turn, and a message
// would wait for its lines one after the other.
void ConnectionCore::fetch_if_idle() const noexcept {
  if (turn_posted_ || depth_ > 0) return;
  prefetch(*this);
  session_.fetch();
}

void ConnectionCore::post_turn() {
  if (turn_posted_ || disposed_) return;
  instant();  // from here on it is kept
  turn_posted_ = true;
  executor_.post([gate = gate_] {
    if (ConnectionCore* core = gate.core()) core->turn();
  });
}

bool ConnectionCore::has_endings() const noexcept {
  return state_ != State::open || draining_ || !ended_.empty() || !turned_away_.empty();
}

// Mostly there is only something to send, for which the time of the last event will do.
void ConnectionCore::turn() {
  if (!has_endings()) flush();
  // Also if the flush has brought one: it could post no turn for it.
  if (has_endings()) return turn_with_endings();
  turn_posted_ = false;
  arm(next_own_deadline());
}

void ConnectionCore::turn_with_endings() {
  Scope scope(*this);
  turn_posted_ = false;
  if (state_ == State::closing && !settled_) settle();
  complete_ended();
  if (disposed_) return;
  flush();
  continue_drain();
  if (state_ == State::closing && settled_ && stream_over_ && ended_.empty() &&
      turned_away_.empty()) {
    state_ = State::closed;
    executor_.cancel(std::exchange(timer_, 0));
    stream_.reset();
    window_room_.release();
    unsent_answers_.release();
    return events_->on_closed(close_reason_);
  }
  arm(next_deadline());
}

void ConnectionCore::settle() {
  settled_ = true;
  end_all_calls();
  end_all_requests();
  if (events_ != nullptr) events_->on_closing(close_reason_);
}

void ConnectionCore::flush() {
  if (stream_ == nullptr || stream_over_ || stream_closing_) return;
  if (sending_) {
    if (session_.has_output() || draining_ || state_ == State::closing) stream_->hurry_sent();
    return;
  }
  if (!send_ended_ && session_.has_output()) {
    const protocol::Instant& at = instant();
    session_.take_output(spare_, at);
    if (!spare_.empty()) {
      sending_ = true;
      in_flight_bytes_ = spare_.size();
      send_started_ = at.now;
      if (in_flight_bytes_ > unhurried_bytes_max) return stream_->send(std::move(spare_));
      return stream_->send_unhurried(std::move(spare_));
    }
  }
  if (state_ == State::closing) close_stream();
}

void ConnectionCore::close_stream() {
  stream_closing_ = true;
  stream_->close();
}

void ConnectionCore::drain(MonotonicTime deadline, ErrorCode code) {
  if (state_ < State::open) return close({code, {}});
  if (state_ > State::open || draining_) return;
  draining_ = true;
  close_deadline_ = deadline;
  session_.goaway(code, {}, instant());
  // What the peer sent before it heard of this comes before the answer to this PING.
  if (!session_.ping(drain_nonce, instant())) peer_knows_ = true;
  post_turn();
}

void ConnectionCore::continue_drain() {
  if (!draining_ || state_ != State::open || send_ended_) return;
  if (!peer_knows_ || sending_ || !session_.drained()) return;
  send_ended_ = true;
  close_deadline_ = std::min(close_deadline_, instant().now + options_.linger_timeout);
  stream_->shutdown_send();
}

void ConnectionCore::on_receive(std::string_view bytes) {
  fetch_if_idle();
  Scope scope(*this);
  silent_since_ = never;
  session_.receive(bytes, now_);
  update_credit_hold();
  // Credit, answers and control messages may have become output; a turn takes all of them.
  post_turn();
}

void ConnectionCore::on_receive_end() {
  Scope scope(*this);
  session_.receive_end(now_);
}

// No Scope: nobody is told anything from here, and mostly no clock is needed.
void ConnectionCore::on_sent(SendBatch batch) {
  sending_ = false;
  in_flight_bytes_ = 0;
  spare_ = std::move(batch);
  flush();
  on_output_left();
  if (draining_) post_turn();
}

void ConnectionCore::on_closed(const Error& reason) {
  Scope scope(*this);
  stream_over_ = true;
  sending_ = false;
  if (state_ < State::closing) session_.abort(reason, now_);
  begin_closing(reason);
  post_turn();
}

void ConnectionCore::failed(const Error& error) { begin_closing(error); }

void ConnectionCore::established(const protocol::PeerInfo& peer) {
  state_ = State::open;
  if (peer.lane == protocol::Lane::control) stream_->prefer();
  // Nothing has been received on the window's account yet: a peer that there is no room for gets
  // this error behind the handshake.
  if (!reserve(window_room_, flowcontrol::Pool::ingress, session_.stats().window_bytes)) {
    return close({ErrorCode::too_many_connections, "no memory is left for a receive window"});
  }
  if (options_.ping_interval > Duration{}) next_ping_ = now_.now + options_.ping_interval;
  submit_waiting();
  if (events_ != nullptr) events_->on_established(peer);
}

void ConnectionCore::pong(std::uint64_t nonce) {
  if (nonce == drain_nonce) {
    peer_knows_ = true;
  } else if (events_ != nullptr) {
    events_->on_pong(now_.now - MonotonicTime(Duration(nonce)));
  }
}

void ConnectionCore::goaway(const protocol::GoAway& goaway) {
  end_unsent_calls({goaway.code, Bytes(goaway.detail)});
  if (events_ != nullptr) events_->on_goaway(goaway.code, goaway.detail);
}

std::string ConnectionCore::peer_address() const {
  return stream_ == nullptr ? std::string() : stream_->peer_address();
}

}  // namespace grey::rpc
