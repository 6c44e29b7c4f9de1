// What is due when. Each operation has one timer that counts, no later than the end of its step and
// its deadline. Others, and those of operations that have ended, are passed over.
#include <algorithm>
#include <utility>

#include "cluster/register/coordinator.h"

namespace grey::cluster {

static constexpr std::size_t timers_kept_min = 1024;

// Timers that do not count go before they are due: nearly all are of that kind, and each would wake
// the node for nothing.
void Coordinator::tick(MonotonicTime now) {
  while (!timers_.empty()) {
    const Timer timer = timers_.top();
    const bool counts = still_counts(timer);
    if (counts && timer.at > now) return;
    timers_.pop();
    if (!counts) continue;
    if (timer.for_range) {
      on_range_timer(timer.target, ranges_[timer.target], now);
    } else {
      on_timer(timer.target, operations_.at(timer.target), now);
    }
    run_ready(now);
  }
}

bool Coordinator::still_counts(const Timer& timer) const {
  if (timer.for_range) {
    const HomeRange& home = ranges_.find(timer.target)->second;
    return home.state == HomeRange::State::acquiring && home.due == timer.at;
  }
  const Running* const running = operations_.find(timer.target);
  return running != nullptr && running->timer_at == timer.at;
}

void Coordinator::on_timer(OperationHandle handle, Running& running, MonotonicTime now) {
  running.timer_at = never;
  if (running.deadline <= now) return end(handle, running.operation.expire(), now);
  if (running.due > now) return watch(handle, running);  // it was set for an earlier step
  if (running.awaits_room()) return refuse(handle, ErrorCode::overloaded, now);
  if (running.spared.any()) return end_patience(handle, running, now);
  if (running.is_round && is_majority_on_its_way(running, now)) {
    running.due = now + options_.step_timeout;
    return watch(handle, running);
  }
  running.due = never;
  running.rounds_timed_out += running.is_round ? 1 : 0;
  execute(handle, running, running.operation.on_timeout(), now);
}

void Coordinator::on_range_timer(RangeToken token, HomeRange& home, MonotonicTime now) {
  if (home.is_refused || !is_majority_on_its_way(home, now))
    return settle_range(token, home, false, now);
  home.due = now + options_.acquire_timeout;
  set_timer({home.due, token, true});
}

// Another round would stand behind this one on the same links, and bring its values again
// (ADR 0044). Not so with a stale read: the next one asks replicas that this one has not.
bool Coordinator::is_majority_on_its_way(const Running& running, MonotonicTime now) const {
  const Operation& operation = running.operation;
  if (operation.request().level == Level::stale_one) return false;
  const ReplicaSet& replicas = operation.request().placement.replicas;
  std::size_t granted = 0, coming = 0;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (operation.settled(i)) {
      granted += operation.granted(i) ? 1 : 0;
    } else {
      coming += environment_.has_progressed(replicas.nodes[i], now - options_.step_timeout) ? 1 : 0;
    }
  }
  return granted < replicas.majority() && granted + coming >= replicas.majority();
}

bool Coordinator::is_majority_on_its_way(const HomeRange& home, MonotonicTime now) const {
  std::size_t likely = 0;
  for (std::size_t i = 0; i < home.replicas.count; ++i) {
    likely += home.settled[i] ? home.granted[i]
                              : environment_.has_progressed(home.replicas.nodes[i],
                                                            now - options_.acquire_timeout);
  }
  return likely >= home.replicas.majority();
}

void Coordinator::watch(OperationHandle handle, Running& running) {
  const MonotonicTime at = std::min(running.due, running.deadline);
  if (at >= running.timer_at) return;
  running.timer_at = at;
  set_timer({at, handle, false});
}

// When most timers do not count any more they are made anew from what there is, so that their
// number is bounded by that of the operations in flight.
void Coordinator::set_timer(const Timer& timer) {
  timers_.push(timer);
  if (timers_.size() < std::max(timers_kept_min, 8 * (operations_.size() + ranges_.size()))) return;
  TimerQueue<Timer> live;
  operations_.for_each([&live](OperationHandle handle, const Running& running) {
    if (running.timer_at != never) live.push({running.timer_at, handle, false});
  });
  for (const auto& [token, home] : ranges_) {
    if (home.state == HomeRange::State::acquiring) live.push({home.due, token, true});
  }
  timers_ = std::move(live);
}

MonotonicTime Coordinator::next_deadline() const {
  return timers_.empty() ? never : timers_.top().at;
}

}  // namespace grey::cluster
