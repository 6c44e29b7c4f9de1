// The machine's time, standing still while a callback runs. Much is stamped in one, such as a
// receipt that brings many messages, and each look at the machine's clocks costs as much as a small
// allocation.
//
// Unix time runs with the monotonic one, unless somebody sets it (clock_gettime(2)). So only their
// distance is read, and that seldom.
#pragma once
#include <optional>
#include <utility>

#include "base/clock.h"

namespace grey::transport {

/// Not thread-safe: for the thread whose callbacks it follows.
template <typename Machine>
class BasicCallbackClock final : public Clock {
 public:
  /// A callback may see for so long the Unix time from before it was set.
  static constexpr Duration distance_age_max = std::chrono::milliseconds(1);

  explicit BasicCallbackClock(Machine machine = {}) : machine_(std::move(machine)) {}

  /// A callback begins: the time is read anew when it asks for the first time.
  void begin_callback() noexcept {
    in_callback_ = true;
    now_.reset();
  }
  /// None runs for a while: each call reads the clocks.
  void end_callbacks() noexcept { in_callback_ = false; }

  MonotonicTime now() const override {
    if (!in_callback_) return machine_.now();
    if (!now_) now_ = machine_.now();
    return *now_;
  }
  std::int64_t unix_time_ns() const override {
    if (!in_callback_) return machine_.unix_time_ns();
    const MonotonicTime at = now();
    if (at >= distance_expires_) read_distance();
    return at.time_since_epoch().count() + distance_ns_;
  }

 private:
  // Not against now_, which may be as old as the callback.
  void read_distance() const {
    const MonotonicTime at = machine_.now();
    distance_ns_ = machine_.unix_time_ns() - at.time_since_epoch().count();
    distance_expires_ = at + distance_age_max;
  }

  Machine machine_;
  bool in_callback_ = false;
  mutable std::optional<MonotonicTime> now_;
  mutable std::int64_t distance_ns_ = 0;
  mutable MonotonicTime distance_expires_ = MonotonicTime::min();
};

using CallbackClock = BasicCallbackClock<SystemClock>;

}  // namespace grey::transport
