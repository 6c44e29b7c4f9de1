// How many reads may ask a further replica while those that they wait for are busy, and not silent.
// Where all disks have a queue each such hedge only makes another one longer, and then more reads
// are late (ADR 0057; Dean and Barroso, "The tail at scale", 2013).
#pragma once
#include <algorithm>

#include "base/clock.h"

namespace grey::cluster {

/// Hedges that help pay for more. Beyond those there are a few, to find out whether they would.
/// Not thread-safe.
class HedgeBudget {
 public:
  static constexpr Duration probe_interval = std::chrono::milliseconds(100);
  static constexpr int probes_max = 32;  // after a time without any
  static constexpr int earned_max = 256;

  /// True, and one fewer left, if a read may be hedged now.
  [[nodiscard]] bool try_take(MonotonicTime now) noexcept {
    if (earned_ > 0) {
      --earned_;
      return true;
    }
    const MonotonicTime next =
        std::max(probed_until_, now - probes_max * probe_interval) + probe_interval;
    if (next > now) return false;
    probed_until_ = next;
    return true;
  }
  /// The further replica has taken less time than had been waited for the others. That earns two
  /// hedges, so their number grows where more than half of them help.
  void note_helped() noexcept { earned_ = std::min(earned_ + 2, earned_max); }

 private:
  int earned_ = 0;
  MonotonicTime probed_until_ = MonotonicTime::min();
};

}  // namespace grey::cluster
