// How much may be under way at a server that refuses what is too much for it (ADR 0045).
//
// The place of a piece that was refused is not filled again, so within a round trip the limit is
// what the server has taken. Every 32nd piece that is carried out adds a place: that is the
// share of refusals while the server stays full, whatever its speed (as in T. Kelly, "Scalable
// TCP", 2003). After a second without a refusal each one does.
//
// A value; time comes from the caller. Not thread-safe.
#pragma once
#include <algorithm>
#include <cstdint>

#include "base/clock.h"

namespace grey::flowcontrol {

class RefusalLimit {
 public:
  static constexpr std::uint64_t successes_per_place = 32;
  static constexpr Duration wary_time = std::chrono::seconds(1);

  /// `max` is above 0, in the unit of the costs. It begins there.
  explicit RefusalLimit(std::uint64_t max) noexcept : max_(max), limit_(max) {}

  /// `others` is what is under way beside the piece. True: nothing takes its place. False: it was
  /// alone.
  bool note_refusal(std::uint64_t others, MonotonicTime now) noexcept {
    wary_until_ = now + wary_time;
    if (others == 0) return false;
    limit_ = std::min(limit_, others);
    return true;
  }
  void note_success(std::uint64_t cost, MonotonicTime now) noexcept {
    if (now < wary_until_ && ++successes_ % successes_per_place != 0) return;
    limit_ = std::min(limit_ + cost, max_);
  }

  std::uint64_t limit() const noexcept { return limit_; }

 private:
  std::uint64_t max_;
  std::uint64_t limit_;
  std::uint64_t successes_ = 0;
  MonotonicTime wary_until_{};
};

}  // namespace grey::flowcontrol
