// How many keys are repaired at once. A few take little from clients, and are enough while answers
// come quickly. Where they do not (distance, slow disks, nodes that their load saturates) there are
// as many more as it takes to keep up a modest rate (ADR 0050).
//
// Nobody knows a value's size before it has been read. So only a few keys have a *place*, which it
// takes to ask for a value, and to keep one that is not small.
//
// Pure and single-threaded.
#pragma once
#include <algorithm>
#include <cstddef>

#include "base/check.h"
#include "base/clock.h"

namespace grey::cluster {

class RepairWindow {
 public:
  static constexpr std::size_t keys_at_any_rate = 16;
  static constexpr std::size_t keys_max = 128;
  /// Beyond `keys_at_any_rate`, from one key to the next, on average.
  static constexpr Duration pace = std::chrono::milliseconds(1);
  static constexpr std::size_t places_max = 16;
  static constexpr std::size_t small_value_bytes_max = 4096;

  /// Whether another key may begin; there is a place for it then.
  bool is_open(MonotonicTime now) const noexcept {
    return has_room() && (keys_ < keys_at_any_rate || paced_until_ <= now);
  }
  /// Of one that is not open: when to look again, even if no key has ended or left its place. By
  /// then several may begin, whose messages travel together.
  MonotonicTime opens_at() const noexcept { return has_room() ? paced_until_ + slack / 2 : never; }

  void begin_key(MonotonicTime now) noexcept {
    GREY_CHECK(is_open(now));
    ++keys_;
    paced_until_ = std::clamp(paced_until_, now - slack, now + slack) + pace;
  }
  void end_key() noexcept { --keys_; }

  bool has_free_place() const noexcept { return places_ < places_max; }
  void take_place() noexcept {
    GREY_CHECK(has_free_place());
    ++places_;
  }
  void leave_place() noexcept { --places_; }

  std::size_t keys() const noexcept { return keys_; }
  std::size_t places() const noexcept { return places_; }

 private:
  // What is remembered of having been faster or slower than the pace.
  static constexpr Duration slack = 32 * pace;

  bool has_room() const noexcept { return keys_ < keys_max && has_free_place(); }

  std::size_t keys_ = 0;
  std::size_t places_ = 0;
  MonotonicTime paced_until_{};
};

}  // namespace grey::cluster
