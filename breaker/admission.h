// Whether work is let in, waits, or is refused at once: a node under more load than it can carry
// does as much as it can and says no to the rest early, instead of letting everybody wait until
// nobody's answer is wanted any more.
//
//   - What is in service is bounded by a ConcurrencyLimit; the rest waits in its owner's queue.
//   - The limit is shared equally between the flows that are there. One that is below its share
//     does not wait for others to end, while no more than twice the limit is in service.
//   - A queue that was empty a moment ago is a burst, and who comes with it may wait long. One that
//     has not been empty for a while stands: who comes then may wait no longer than the target, and
//     what would is refused as it comes (after the controlled delay of B. Maurer, "Fail at Scale",
//     ACM Queue, 2015).
//   - Work that has to wait, and has less time left than its place in the queue and the quickest of
//     its kind lately will cost, is refused at once: its result would come too late.
//   - Work that has expired when its turn comes is not begun.
//   - Work that finishes what is in doubt goes before new work and waits for as long as it can.
//   - Who is refused is told when to come back: later the more there is, at random within that.
//
// It decides and counts; the owner keeps the queue (flowcontrol/fair_queue.h) and tells what came
// of each unit. Pure: time and randomness come from the caller. Not thread-safe.
#pragma once
#include <array>
#include <cstdint>

#include "base/clock.h"
#include "base/random.h"
#include "breaker/concurrency_limit.h"

namespace grey::breaker {

enum class Verdict : std::uint8_t {
  start,
  wait,
  refuse_full,      // no room is left in the queue
  refuse_delay,     // it would wait too long
  refuse_deadline,  // it has too little time left
  expired           // its deadline has passed
};

struct AdmissionOptions {
  ConcurrencyLimitOptions limit;
  std::uint32_t queue_max = 4096;  // units that may wait
  std::uint64_t queue_bytes_max = 16u << 20;
  /// A queue that was not empty for so long stands.
  Duration standing_after = std::chrono::milliseconds(100);
  Duration burst_wait_max = std::chrono::milliseconds(500);  // in a queue that does not stand
  std::size_t in_service_max = 65536;                        // parked ones included
  Duration retry_after_max = std::chrono::seconds(2);
};

struct AdmissionCounters {
  std::uint64_t started = 0;
  std::uint64_t waited = 0;  // of those: not at once
  Duration wait_total{};     // of those
  std::uint64_t refused_full = 0;
  std::uint64_t refused_delay = 0;
  std::uint64_t refused_deadline = 0;
  std::uint64_t expired = 0;
  std::uint64_t abandoned = 0;  // nobody was there any more to be answered
  std::uint64_t refused() const noexcept { return refused_full + refused_delay + refused_deadline; }
};

/// What waits, as its owner sees it for one flow.
struct QueueView {
  std::size_t units = 0;
  std::uint64_t bytes = 0;
  std::size_t flows = 0;         // that have something in it
  std::size_t of_this_flow = 0;  // units
  /// Flows that have something in it or in service, and this one. 0: there are no shares.
  std::size_t sharers = 0;
  std::size_t served_of_this_flow = 0;  // units in service
};

class Admission {
 public:
  Admission(const AdmissionOptions& options, Random random);

  /// A unit has come. `parked` is how many of those in service wait for a turn of their own (a
  /// contended key): they take no room. After `start` the owner calls started(), after `wait` it
  /// queues the unit, and if must_displace(), takes one from a longer flow; any other verdict is
  /// counted here and answered by the owner.
  Verdict on_arrival(WorkKind kind, MonotonicTime deadline, const QueueView& queue,
                     std::size_t parked, MonotonicTime now);
  /// Whether a unit that waits may have its turn.
  bool has_room(std::size_t parked) const noexcept {
    return in_service_ < limit_.limit() + parked && in_service_ < options_.in_service_max;
  }
  /// Whether the flow's next unit may begin, whoever else waits and though there is no room.
  bool is_below_share(const QueueView& queue, std::size_t parked) const noexcept;
  /// How long a unit may wait that comes now and is told to.
  MonotonicTime may_wait_until(WorkKind kind, MonotonicTime now) const noexcept {
    return kind == WorkKind::settle ? never : now + wait_max(now);
  }
  /// The turn of a unit that has come at `arrived`, or the end of its waiting without one; as
  /// on_arrival(), but never `wait`. `gone`: nobody is there any more to be answered; then the
  /// verdict is `expired`.
  Verdict on_turn(WorkKind kind, MonotonicTime arrived, MonotonicTime wait_until,
                  MonotonicTime deadline, bool gone, MonotonicTime now);
  /// More waits than may.
  bool must_displace(std::size_t units, std::uint64_t bytes) const noexcept {
    return units > options_.queue_max || bytes > options_.queue_bytes_max;
  }
  /// A unit that waited had to make room for one of another flow.
  void displaced() noexcept { ++counters_.refused_full; }
  void queue_is_empty(MonotonicTime now) noexcept { last_empty_ = now; }

  void started() noexcept {
    ++in_service_;
    ++counters_.started;
  }
  /// A unit that was started is over. `succeeded`: it was carried out, so that its delay tells how
  /// long things take.
  void finished(WorkKind kind, Duration delay, bool succeeded, MonotonicTime now);

  /// What to tell someone who is refused now.
  std::uint32_t retry_after_ms(MonotonicTime now);

  std::uint32_t limit() const noexcept { return limit_.limit(); }
  std::size_t in_service() const noexcept { return in_service_; }
  const AdmissionCounters& counters() const noexcept { return counters_; }
  /// Always-on check of what must hold between any two calls.
  void check_invariants() const noexcept;

 private:
  bool stands(MonotonicTime now) const noexcept {
    return now - last_empty_ > options_.standing_after;
  }
  Duration wait_max(MonotonicTime now) const noexcept {
    return stands(now) ? options_.limit.target : options_.burst_wait_max;
  }
  /// The least that a unit of the kind took lately; 0 if none was seen.
  Duration quickest(WorkKind kind, MonotonicTime now) const noexcept;
  std::size_t share(const QueueView& queue) const noexcept {
    return queue.sharers == 0 ? 0 : limit_.limit() / queue.sharers;
  }
  Duration expected_wait(WorkKind kind, const QueueView& queue) const noexcept;
  bool is_full(const QueueView& queue) const noexcept {
    return queue.units >= options_.queue_max || queue.bytes >= options_.queue_bytes_max;
  }
  Verdict refuse(Verdict verdict) noexcept;

  /// The quickest of a kind in two stretches of time: the current one and the one before.
  struct Quickest {
    Duration current = Duration::max();
    Duration before = Duration::max();
    MonotonicTime ends{};  // of the current one
  };

  AdmissionOptions options_;
  Random random_;
  ConcurrencyLimit limit_;
  std::array<Quickest, work_kind_count> quickest_;
  std::size_t in_service_ = 0;
  MonotonicTime last_empty_{};
  AdmissionCounters counters_;
  double pressure_ = 0;  // refused for each started, in the window before
  MonotonicTime pressure_until_{};
  std::uint64_t refused_before_ = 0, started_before_ = 0;  // when that began
};

}  // namespace grey::breaker
