#include "cluster/node/admission_gate.h"

#include <bit>
#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "cluster/node/client_flow.h"

namespace grey::cluster {

using breaker::WorkKind;
using flowcontrol::FlowId;

namespace {

// How often what waits is looked through for what has waited too long, should nothing be finished
// meanwhile.
constexpr Duration sweep_interval = std::chrono::milliseconds(10);

std::string_view why(breaker::Verdict verdict) {
  switch (verdict) {
    case breaker::Verdict::refuse_full:
      return "too many operations wait at this node";
    case breaker::Verdict::refuse_delay:
      return "the operation would wait for too long at this node";
    case breaker::Verdict::refuse_deadline:
      return "too little time is left for the operation at this node";
    default:
      return {};
  }
}

// It was carried out, so that its delay tells how long things take.
bool is_success(ErrorCode code) {
  return code == ErrorCode::ok || code == ErrorCode::not_found ||
         code == ErrorCode::precondition_failed || code == ErrorCode::not_all_replicas;
}

// All that has to be known of an operation in service is in its responder's cookie: its flow, whose
// lowest bits are its kind, and above that when it began. That wraps around, and its age is right
// for fifty days all the same.
constexpr FlowId kinds = breaker::work_kind_count;
constexpr FlowId flows = flowcontrol::FlowCounts::flows_max;
static_assert(std::has_single_bit(flows) && flows % kinds == 0);

FlowId flow_for(WorkKind kind, const rpc::IncomingRequest& request) {
  return (flow_of(request) * kinds + std::to_underlying(kind)) % flows;
}

std::uint64_t cookie_of(FlowId flow, MonotonicTime started) {
  return static_cast<std::uint64_t>(started.time_since_epoch().count()) * flows + flow;
}

FlowId flow_in(std::uint64_t cookie) { return static_cast<FlowId>(cookie % flows); }

WorkKind kind_of(FlowId flow) { return static_cast<WorkKind>(flow % kinds); }

Duration age_of(std::uint64_t cookie, MonotonicTime now) {
  return Duration((cookie_of(flow_in(cookie), now) - cookie) / flows);
}

}  // namespace

std::shared_ptr<AdmissionGate> AdmissionGate::make(transport::Executor& executor,
                                                   const breaker::AdmissionOptions& options,
                                                   Random random, Handler handler, Parked parked) {
  return std::shared_ptr<AdmissionGate>(
      new AdmissionGate(executor, options, random, std::move(handler), std::move(parked)));
}

AdmissionGate::AdmissionGate(transport::Executor& executor,
                             const breaker::AdmissionOptions& options, Random random,
                             Handler handler, Parked parked)
    : executor_(&executor),
      admission_(options, random),
      handler_(std::move(handler)),
      parked_(std::move(parked)) {}

AdmissionGate::~AdmissionGate() = default;

void AdmissionGate::close() {
  if (executor_ == nullptr) return;
  executor_->cancel(std::exchange(sweep_timer_, 0));
  executor_ = nullptr;
  queue_ = {};
  waiting_.clear();
  queued_bytes_ = 0;
}

void AdmissionGate::on_request(WorkKind kind, const rpc::IncomingRequest& request,
                               rpc::Responder responder) {
  if (executor_ == nullptr) return;
  const MonotonicTime now = executor_->now();
  const FlowId flow = flow_for(kind, request);
  const std::size_t parked_now = parked();
  const bool is_free = queue_.empty() && admission_.has_room(parked_now);
  const breaker::QueueView view = is_free ? breaker::QueueView() : view_for(flow);
  switch (const breaker::Verdict verdict =
              admission_.on_arrival(kind, request.deadline, view, parked_now, now)) {
    case breaker::Verdict::start:
      return start(flow, request, std::move(responder));
    case breaker::Verdict::wait:
      return keep_waiting(flow, request, std::move(responder));
    default:
      return refuse(verdict, responder);
  }
}

// Nobody is kept waiting by a count that lags behind.
std::size_t AdmissionGate::parked() {
  const std::size_t at_least = parked_(false);
  return admission_.has_room(at_least) ? at_least : parked_(true);
}

breaker::QueueView AdmissionGate::view_for(FlowId flow) const noexcept {
  const std::size_t waiting = queue_.waiting(flow);
  return {.units = queue_.size(),
          .bytes = queued_bytes_,
          .flows = queue_.flows(),
          .of_this_flow = waiting,
          .sharers = present_.flows() + (present_.of(flow) == 0 ? 1 : 0),
          .served_of_this_flow = present_.of(flow) - waiting};
}

void AdmissionGate::start(FlowId flow, const rpc::IncomingRequest& request,
                          rpc::Responder responder) {
  admission_.started();
  present_.add(flow);
  responder.observe(shared_from_this(), cookie_of(flow, executor_->now()));
  handler_(request, std::move(responder));
}

void AdmissionGate::on_answered(std::uint64_t cookie, ErrorCode code) {
  if (executor_ == nullptr) return;
  const MonotonicTime now = executor_->now();
  const FlowId flow = flow_in(cookie);
  admission_.finished(kind_of(flow), age_of(cookie, now), is_success(code), now);
  present_.remove(flow);
  if (queue_.empty()) return;
  if (queue_.waiting(flow) > 0) freed_.push_back(flow);
  post_pump();
}

void AdmissionGate::refuse(breaker::Verdict verdict, rpc::Responder& responder) {
  if (verdict == breaker::Verdict::expired) {
    // Its owner may be gone: then this says nothing to nobody.
    const bool cancelled = responder.is_cancelled();
    (void)responder.refuse(cancelled ? ErrorCode::cancelled : ErrorCode::deadline_exceeded);
    return;
  }
  (void)responder.refuse(ErrorCode::overloaded, why(verdict),
                         admission_.retry_after_ms(executor_->now()));
}

// ---- what waits -------------------------------------------------------------------------------

void AdmissionGate::keep_waiting(FlowId flow, const rpc::IncomingRequest& request,
                                 rpc::Responder responder) {
  const MonotonicTime now = executor_->now();
  OwnedRequest owned(request);
  queued_bytes_ += owned.size_bytes();
  present_.add(flow);
  queue_.push(flow, next_number_);
  waiting_.emplace_hint(waiting_.end(), next_number_++,
                        Waiting{flow, std::move(owned), std::move(responder), now,
                                admission_.may_wait_until(kind_of(flow), now)});
  while (admission_.must_displace(queue_.size(), queued_bytes_)) {
    const std::optional<std::uint64_t> victim = queue_.take_from_one_longer_than(flow);
    if (!victim) break;
    admission_.displaced();
    Waiting displaced = take(*victim);
    refuse(breaker::Verdict::refuse_full, displaced.responder);
  }
  if (sweep_timer_ == 0) sweep();
}

// One that has left the queue.
AdmissionGate::Waiting AdmissionGate::take(std::uint64_t number) {
  Waiting taken = std::move(waiting_.extract(number).mapped());
  queued_bytes_ -= taken.request.size_bytes();
  present_.remove(taken.flow);
  return taken;
}

void AdmissionGate::take_turn(Waiting waiting) {
  const breaker::Verdict verdict = admission_.on_turn(
      kind_of(waiting.flow), waiting.arrived, waiting.wait_until, waiting.request.deadline(),
      waiting.responder.is_cancelled(), executor_->now());
  if (verdict != breaker::Verdict::start) return refuse(verdict, waiting.responder);
  start(waiting.flow, waiting.request.view(), std::move(waiting.responder));
}

void AdmissionGate::pump() {
  pump_posted_ = false;
  // A flow keeps the places of its share, however quickly it is through with them.
  while (!freed_.empty()) {
    const FlowId flow = freed_.back();
    freed_.pop_back();
    while (queue_.waiting(flow) > 0) {
      const std::size_t parked_now = parked();
      if (!admission_.is_below_share(view_for(flow), parked_now)) break;
      take_turn(take(*queue_.take_oldest_of(flow)));
    }
  }
  while (executor_ != nullptr && !queue_.empty() && admission_.has_room(parked())) {
    take_turn(take(*queue_.pop()));
  }
  if (executor_ != nullptr && queue_.empty()) admission_.queue_is_empty(executor_->now());
}

// Whoever has just answered is still on the stack.
void AdmissionGate::post_pump() {
  if (std::exchange(pump_posted_, true)) return;
  executor_->post([gate = weak_from_this()] {
    if (const auto self = gate.lock()) self->pump();
  });
}

// Ends what has waited too long although nothing becomes free, and lets the next in where those in
// service have begun to wait for their keys.
void AdmissionGate::sweep() {
  sweep_timer_ = 0;
  const MonotonicTime now = executor_->now();
  std::vector<Waiting> over;
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto& [number, w] = *next++;
    if (w.wait_until > now && w.request.deadline() > now && !w.responder.is_cancelled()) continue;
    queue_.erase(w.flow, number);
    over.push_back(take(number));
  }
  for (Waiting& each : over) take_turn(std::move(each));
  pump();
  if (executor_ == nullptr || queue_.empty()) return;
  sweep_timer_ = executor_->schedule_after(sweep_interval, [gate = weak_from_this()] {
    if (const auto self = gate.lock()) self->sweep();
  });
}

void AdmissionGate::check_invariants() const {
  admission_.check_invariants();
  queue_.check_invariants();
  GREY_CHECK(queue_.size() == waiting_.size());
  std::size_t present = 0;
  for (FlowId flow = 0; flow < flows; ++flow) present += present_.of(flow);
  GREY_CHECK(executor_ == nullptr || present == in_service() + waiting());
  GREY_CHECK(!queue_.empty() || queued_bytes_ == 0);
  GREY_CHECK(queue_.empty() || sweep_timer_ != 0);
}

}  // namespace grey::cluster
