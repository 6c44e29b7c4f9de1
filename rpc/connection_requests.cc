// The peer's requests: from their arrival to the return of their credit.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "rpc/connection_core.h"

namespace grey::rpc {
namespace {
// What a client has not read may be as much of the egress pool as the eighth part of what is left:
// so however many do not read, something is left for those who do. (Dynamic thresholds of shared
// buffers: Choudhury and Hahne, 1998.)
constexpr std::uint64_t left_per_unread_byte = 8;
}  // namespace

void ConnectionCore::request(const protocol::RequestView& request, protocol::ReplyTo reply_to,
                             protocol::CreditToken token, const SharedBytes& chunked) {
  if (handler_ == nullptr) {
    return refuse_request(reply_to, token, {.code = ErrorCode::unknown_method});
  }
  if (request.deadline_ms == 0) {
    return refuse_request(reply_to, token, {.code = ErrorCode::deadline_exceeded});
  }
  // An outcome always fits: a write that was carried out must never be told to be repeated.
  const std::uint64_t wanted =
      std::max<std::uint64_t>(std::min(request.reply_bytes_max, options_.answer_reserve_bytes),
                              protocol::limit::reply_bytes_min);
  flowcontrol::Reservation answer_room;
  flowcontrol::Reservation work_room;
  const char* missing = nullptr;
  if (unread_output_bytes() > options_.output_bytes_max) {
    missing = "answers are not read";
  } else if (!reserve(answer_room, flowcontrol::Pool::egress, wanted)) {
    missing = "no memory is left for the answer";
  } else if (!reserve(work_room, flowcontrol::Pool::state, options_.request_reserve_bytes)) {
    missing = "too many requests are under way";
  }
  if (missing != nullptr) {
    return refuse_request(reply_to, token,
                          {.code = ErrorCode::overloaded,
                           .detail = missing,
                           .retry_after_ms = options_.overloaded_retry_after_ms});
  }
  const std::uint32_t slot =
      requests_.insert(reply_to, token, std::move(answer_room), std::move(work_room));
  const Duration allowed = std::min<Duration>(std::chrono::milliseconds(request.deadline_ms),
                                              options_.request_timeout_max);
  handler_->on_request({.method = request.method,
                        .deadline = now_.now + allowed,
                        .reply_bytes_max = request.reply_bytes_max,
                        .tenant = request.tenant,
                        .trace = request.trace,
                        .idempotency = request.idempotency,
                        .priority = request.priority,
                        .body = request.body,
                        .chunked = chunked,
                        .peer = &session_.peer()},
                       Responder(gate_, slot, requests_.at(slot).generation));
}

void ConnectionCore::oneway(const protocol::OnewayView& oneway, protocol::CreditToken token,
                            const SharedBytes&) {
  if (handler_ != nullptr) {
    handler_->on_oneway({.method = oneway.method,
                         .tenant = oneway.tenant,
                         .trace = oneway.trace,
                         .priority = oneway.priority,
                         .body = oneway.body,
                         .peer = &session_.peer()});
  }
  session_.release(token, now_);
}

void ConnectionCore::refuse_request(protocol::ReplyTo to, protocol::CreditToken token,
                                    const protocol::ResponseOptions& options) {
  // It can only fail once the session is over, and then nobody waits for it.
  (void)session_.send_response(to, options, {}, now_);
  update_credit_hold();
  session_.release(token, now_);
}

bool ConnectionCore::reserve(flowcontrol::Reservation& room, flowcontrol::Pool pool,
                             std::uint64_t bytes) {
  if (options_.budget == nullptr || bytes == 0) return true;
  room = {*options_.budget, pool, bytes, spare_bytes(pool)};
  return room.is_held();
}

std::uint64_t ConnectionCore::spare_bytes(flowcontrol::Pool pool) const noexcept {
  if (session_.peer().hello.role != protocol::PeerRole::client) return 0;
  const ClientSpare& spare = options_.client_spare;
  switch (pool) {
    case flowcontrol::Pool::ingress:
      return spare.ingress_bytes;
    case flowcontrol::Pool::messages:
      return spare.messages_bytes;
    case flowcontrol::Pool::egress:
      return spare.egress_bytes + left_per_unread_byte * unread_output_bytes();
    case flowcontrol::Pool::state:
      return spare.state_bytes;
    case flowcontrol::Pool::engine:
      break;
  }
  return 0;
}

Status ConnectionCore::answer(std::uint32_t slot, std::uint32_t generation,
                              const protocol::ResponseOptions& options,
                              const protocol::Body& body) {
  fetch_if_idle();
  PeerRequest* request = find_request(slot, generation);
  if (request == nullptr) return std::unexpected(close_reason_);
  Status answered;
  flowcontrol::Reservation rest;
  // What exceeds the room that was reserved is something that was read, never a write's outcome.
  const std::uint64_t reserved = request->answer_room.bytes();
  const std::uint64_t more = body.size() > reserved ? body.size() - reserved : 0;
  const bool is_read = unread_output_bytes() <= options_.output_bytes_max;
  if (options_.budget != nullptr && more > 0 &&
      (!is_read || !reserve(rest, flowcontrol::Pool::egress, more))) {
    answered = fail(ErrorCode::overloaded,
                    is_read ? "no memory is left for the answer" : "answers are not read");
    (void)session_.send_response(request->reply_to,
                                 {.code = ErrorCode::overloaded,
                                  .detail = answered.error().detail,
                                  .retry_after_ms = options_.overloaded_retry_after_ms},
                                 {}, instant());
  } else {
    answered = session_.send_response(request->reply_to, options, body, instant());
  }
  finish_request(slot, std::move(rest));
  post_turn();
  return answered;
}

// What the answer needs stays reserved until it has been sent.
void ConnectionCore::finish_request(std::uint32_t slot, flowcontrol::Reservation rest) {
  PeerRequest& request = requests_.at(slot);
  if (options_.budget != nullptr) {
    unsent_answers_.absorb(std::move(request.answer_room));
    unsent_answers_.absorb(std::move(rest));
    unsent_answers_.shrink_to(unread_output_bytes());
  }
  update_credit_hold();
  session_.release(request.token, instant());
  requests_.erase(slot);
}

void ConnectionCore::on_output_left() {
  unsent_answers_.shrink_to(unread_output_bytes());
  update_credit_hold();
}

// Whatever it asks for makes output: who does not read gets no credit to ask for more.
void ConnectionCore::update_credit_hold() {
  const std::uint64_t unread = unread_output_bytes();
  const bool hold =
      unread > (credit_on_hold_ ? options_.output_bytes_high / 2 : options_.output_bytes_high);
  if (hold == credit_on_hold_) return;
  credit_on_hold_ = hold;
  session_.hold_credit(hold, instant());
  post_turn();
}

void ConnectionCore::cancel(std::uint64_t request_id, ErrorCode code) {
  PeerRequest* request = requests_.find_request(request_id);
  if (request == nullptr) return;
  request->is_cancelled = true;
  if (std::exchange(request->notify_cancel, false) && handler_ != nullptr) {
    handler_->on_cancel(request->cancel_cookie, code);
  }
}

void ConnectionCore::end_all_requests() {
  for (std::uint32_t slot = 0; slot < requests_.slot_count(); ++slot) {
    PeerRequest& request = requests_.at(slot);
    if (!request.is_used) continue;
    const bool notify = request.notify_cancel;
    const std::uint64_t cookie = request.cancel_cookie;
    session_.release(request.token, now_);
    requests_.erase(slot);
    if (notify && handler_ != nullptr) handler_->on_cancel(cookie, close_reason_.code);
  }
}

bool ConnectionCore::admit(std::uint64_t bytes) {
  return options_.budget == nullptr ||
         options_.budget->try_reserve(flowcontrol::Pool::messages, bytes,
                                      spare_bytes(flowcontrol::Pool::messages));
}

void ConnectionCore::unadmit(std::uint64_t bytes) {
  if (options_.budget != nullptr) options_.budget->release(flowcontrol::Pool::messages, bytes);
}

GateRef::GateRef(ConnectionGate* gate) noexcept : gate_(gate) {
  if (gate_ != nullptr) ++gate_->references;
}

void GateRef::drop() noexcept {
  if (--gate_->references == 0) delete gate_;
}

ConnectionCore* GateRef::core() const noexcept { return gate_ == nullptr ? nullptr : gate_->core; }

void GateRef::close() noexcept { gate_->core = nullptr; }

Responder& Responder::operator=(Responder&& other) noexcept {
  if (this == &other) return *this;
  give_up();
  gate_ = std::move(other.gate_);
  slot_ = other.slot_;
  generation_ = other.generation_;
  observer_ = std::move(other.observer_);
  observer_cookie_ = other.observer_cookie_;
  return *this;
}

void Responder::give_up() {
  if (gate_.core() != nullptr) (void)refuse(ErrorCode::cancelled);
  tell(ErrorCode::cancelled);
}

Status Responder::answer(const protocol::ResponseOptions& options, const protocol::Body& body) {
  GREY_CHECK(gate_.is_set());
  const GateRef gate = std::move(gate_);
  Status answered;
  if (gate.core() != nullptr) {
    answered = gate.core()->answer(slot_, generation_, options, body);
  } else {
    answered = fail(ErrorCode::closed_locally, "the connection is gone");
  }
  tell(options.code);
  return answered;
}

bool Responder::is_wanted() const noexcept {
  return gate_.core() != nullptr && gate_.core()->find_request(slot_, generation_) != nullptr;
}

bool Responder::is_cancelled() const noexcept {
  const PeerRequest* request =
      gate_.core() == nullptr ? nullptr : gate_.core()->find_request(slot_, generation_);
  return request == nullptr || request->is_cancelled;
}

void Responder::notify_cancel(std::uint64_t cookie) noexcept {
  if (gate_.core() == nullptr) return;
  PeerRequest* request = gate_.core()->find_request(slot_, generation_);
  if (request == nullptr) return;
  request->notify_cancel = true;
  request->cancel_cookie = cookie;
}

}  // namespace grey::rpc
