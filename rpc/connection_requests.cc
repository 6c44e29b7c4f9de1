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

constexpr const char* answers_are_not_read = "answers are not read";
constexpr const char* no_room_for_answer = "no memory is left for the answer";
}  // namespace

void ConnectionCore::request(const protocol::RequestView& request, protocol::ReplyTo reply_to,
                             protocol::CreditToken token, const SharedBytes& chunked) {
  if (handler_ == nullptr) {
    return refuse_request(reply_to, token, {.code = ErrorCode::unknown_method});
  }
  if (request.deadline_ms == 0) {
    return refuse_request(reply_to, token, {.code = ErrorCode::deadline_exceeded});
  }
  const std::uint32_t slot = requests_.insert(reply_to, token);
  if (const char* missing = admit_request(requests_.at(slot))) {
    requests_.erase(slot);
    return refuse_request(reply_to, token, overloaded(missing));
  }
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

const char* ConnectionCore::admit_request(PeerRequest& request) {
  if (!are_answers_read()) return answers_are_not_read;
  // An outcome always fits: a write that was carried out must never be told to be repeated.
  const std::uint64_t wanted = std::max<std::uint64_t>(
      std::min(request.reply_to.reply_bytes_max, options_.answer_reserve_bytes),
      protocol::limit::reply_bytes_min);
  if (!reserve(request.answer_room, flowcontrol::Pool::egress, wanted)) return no_room_for_answer;
  if (!reserve(request.work_room, flowcontrol::Pool::state, options_.request_reserve_bytes)) {
    return "too many requests are under way";
  }
  return nullptr;
}

// What exceeds the room that was reserved is something that was read, never a write's outcome.
const char* ConnectionCore::admit_answer(PeerRequest& request, std::uint64_t body_bytes) {
  const std::uint64_t reserved = request.answer_room.bytes();
  if (options_.budget == nullptr || body_bytes <= reserved) return nullptr;
  if (!are_answers_read()) return answers_are_not_read;
  flowcontrol::Reservation rest;
  if (!reserve(rest, flowcontrol::Pool::egress, body_bytes - reserved)) return no_room_for_answer;
  request.answer_room.absorb(std::move(rest));
  return nullptr;
}

protocol::ResponseOptions ConnectionCore::overloaded(const char* missing) const noexcept {
  return {.code = ErrorCode::overloaded,
          .detail = missing,
          .retry_after_ms = options_.overloaded_retry_after_ms};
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
  const char* const missing = admit_answer(*request, body.size());
  Status answered = missing == nullptr
                        ? session_.send_response(request->reply_to, options, body, instant())
                        : refuse_answer(request->reply_to, missing);
  finish_request(slot);
  post_turn();
  return answered;
}

Status ConnectionCore::refuse_answer(protocol::ReplyTo to, const char* missing) {
  (void)session_.send_response(to, overloaded(missing), {}, instant());
  return fail(ErrorCode::overloaded, missing);
}

// What the answer needs stays reserved until it has been sent.
void ConnectionCore::finish_request(std::uint32_t slot) {
  PeerRequest& request = requests_.at(slot);
  if (options_.budget != nullptr) {
    unsent_answers_.absorb(std::move(request.answer_room));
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
  Status answered = gate.core() != nullptr
                        ? gate.core()->answer(slot_, generation_, options, body)
                        : fail(ErrorCode::closed_locally, "the connection is gone");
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
