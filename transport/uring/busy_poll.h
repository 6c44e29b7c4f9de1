// Whether a loop with nothing to do looks out for a moment before it sleeps. To sleep and be woken
// takes as long as a round trip to a near peer; to look out in vain takes the processor from
// others, perhaps from the very one that is waited for. So each look in vain is followed by more
// waits without one, and only where two of three succeed do they stay frequent. Linux's guests
// decide in a similar way (Documentation/virt/guest-halt-polling.rst).
//
// Pure; not thread-safe.
#pragma once
#include <algorithm>

#include "base/clock.h"

namespace grey::transport::uring {

class BusyPoll {
 public:
  static constexpr Duration length = std::chrono::microseconds(100);
  /// Between two looks while the ring's flag is up for nothing, when each is a system call.
  static constexpr Duration false_alarm_pause = std::chrono::microseconds(5);

  /// Asked once for each wait. If it is, one of the other two tells how it went.
  bool is_worth_it() noexcept {
    if (waits_left_ == 0) return true;
    --waits_left_;
    return false;
  }
  void succeeded() noexcept { rest_waits_ /= 2; }
  void was_in_vain() noexcept {
    rest_waits_ = std::min(4 * rest_waits_ + 3, rest_waits_max);
    waits_left_ = rest_waits_;
  }

 private:
  static constexpr unsigned rest_waits_max = 255;
  unsigned rest_waits_ = 0;
  unsigned waits_left_ = 0;
};

}  // namespace grey::transport::uring
