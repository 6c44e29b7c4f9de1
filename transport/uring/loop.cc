#include "transport/uring/loop.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/check.h"
#include "transport/uring/resource.h"

namespace grey::transport::uring {
namespace {
/// Rounds of posted tasks that may follow one another before the loop looks at its sockets again.
constexpr int task_rounds_max = 16;
/// What is urgent is small.
constexpr BufferRing::Options preferred_buffers{.count = 32, .buffer_bytes = 4096};
}  // namespace

Result<std::unique_ptr<Loop>> Loop::create(const Options& options) {
  std::unique_ptr<Loop> loop(new Loop(options));
  if (Status opened = loop->mailbox_.open(); !opened) return std::unexpected(opened.error());
  if (Status opened = loop->open_ring(); !opened) return std::unexpected(opened.error());
  return loop;
}

Status Loop::open_ring() {
  auto ring = Ring::create(options_.ring, counters_);
  if (!ring) return std::unexpected(ring.error());
  auto buffers = BufferRing::create(**ring, 0, options_.buffers);
  if (!buffers) return std::unexpected(buffers.error());
  auto preferred = BufferRing::create(**ring, 1, preferred_buffers);
  if (!preferred) return std::unexpected(preferred.error());
  ring_ = std::move(*ring);
  preferred_buffers_ = std::move(*preferred);
  buffers_ = std::move(*buffers);
  return {};
}

Loop::~Loop() {
  GREY_CHECK(!running_);
  while (first_resource_ != nullptr) first_resource_->abandon();
}

void Loop::run() {
  enter();
  while (!stopping_.load(std::memory_order_relaxed)) turn();
  leave();
  clock_.end_callbacks();
}

void Loop::stop() {
  stopping_.store(true, std::memory_order_relaxed);
  mailbox_.notify();
}

void Loop::enter() {
  GREY_CHECK(ring_->enable());
  running_ = true;
  for (Resource* r = first_resource_; r != nullptr; r = r->next_) r->defer();
}

// What is in the ring belongs to objects that may go as soon as run() has returned.
void Loop::leave() {
  running_ = false;
  Unanswered unanswered;
  while (ring_->in_flight() > 0) {
    io_uring_sqe* entry = ring_->next_entry();
    io_uring_prep_cancel(entry, nullptr, IORING_ASYNC_CANCEL_ANY);
    ring_->launch(entry, unanswered, 0);
    ring_->submit_and_wait(Duration::max());
    ring_->reap(clock_);
  }
  for (Resource* resource : std::exchange(deferred_, {})) resource->service();
  ring_->disable();
}

void Loop::turn() {
  for (Task& task : next_turn_) posted_.push_back(std::move(task));
  next_turn_.clear();
  bool work_left = true;
  for (int round = 0; round < task_rounds_max && work_left; ++round) {
    mailbox_.take(posted_);
    run_due_timers();
    work_left = run_deferred();
  }
  if (stopping_.load(std::memory_order_relaxed)) return;
  work_left |= preferred_buffers_->wake_waiters();
  work_left |= buffers_->wake_waiters();
  const bool wait_for_sends = std::exchange(poll_next_, false) || ring_->has_unknown_ends();
  sleep_or_poll(wait_for_sends || work_left || !next_turn_.empty() || ring_->has_completions());
  ring_->reap(clock_);
}

void Loop::run_due_timers() {
  if (timers_.empty()) return;
  clock_.begin_callback();
  const MonotonicTime now = clock_.now();
  // As many as there are at first: timers that timers make must not starve the sockets.
  for (std::size_t left = timers_.size(); left > 0; --left) {
    if (timers_.empty() || timers_.top_time() > now) return;
    Task task = timers_.pop();
    clock_.begin_callback();
    task();
  }
}

/// One round of posted tasks and services; true if these have brought new ones.
bool Loop::run_deferred() {
  posted_now_.swap(posted_);
  for (Task& task : posted_now_) {
    clock_.begin_callback();
    Task now = std::move(task);  // what it holds goes as soon as it has run
    now();
  }
  posted_now_.clear();
  deferred_now_.swap(deferred_);
  for (Resource* resource : deferred_now_) {
    clock_.begin_callback();
    resource->service();
  }
  deferred_now_.clear();
  return !posted_.empty() || !deferred_.empty();
}

void Loop::sleep_or_poll(bool work_left) {
  const MonotonicTime due = timers_.empty() ? never : timers_.top_time();
  if (work_left || time_until(due) == Duration::zero() || !mailbox_.fall_asleep(*ring_)) {
    return ring_->submit_and_poll();
  }
  if (!busy_poll_.is_worth_it() || !look_out(due)) ring_->submit_and_wait(time_until(due));
  mailbox_.wake_up();
}

Duration Loop::time_until(MonotonicTime due) {
  if (due == never) return Duration::max();
  clock_.begin_callback();  // all that has run took its time
  return std::max(due - clock_.now(), Duration::zero());
}

/// Submits, and waits for a moment without sleeping. True if there are completions.
bool Loop::look_out(MonotonicTime due) {
  ring_->submit_and_poll();
  if (ring_->has_completions()) {
    ring_->collect_rest();
    // Where much comes by itself, looking out would only make more and smaller turns of it.
    if (ring_->completions() > 1) busy_poll_.was_in_vain();
    return true;
  }
  clock_.begin_callback();
  const MonotonicTime end = std::min(due, clock_.now() + BusyPoll::length);
  MonotonicTime next_look{};
  while (time_until(end) > Duration::zero()) {
    if (clock_.now() < next_look) continue;
    if (ring_->collect_rest()) next_look = clock_.now() + BusyPoll::false_alarm_pause;
    if (!ring_->has_completions()) continue;
    busy_poll_.succeeded();
    return true;
  }
  busy_poll_.was_in_vain();
  return false;
}

void Loop::adopt(Resource& resource) {
  resource.next_ = first_resource_;
  if (first_resource_ != nullptr) first_resource_->previous_ = &resource;
  first_resource_ = &resource;
}

void Loop::forget(Resource& resource) {
  (resource.previous_ != nullptr ? resource.previous_->next_ : first_resource_) = resource.next_;
  if (resource.next_ != nullptr) resource.next_->previous_ = resource.previous_;
}

}  // namespace grey::transport::uring
