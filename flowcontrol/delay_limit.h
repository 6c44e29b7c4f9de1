// How many bytes may be under way, so that each piece of work is done in about a given time,
// however slow its link or disk is (ADR 0044).
//
// By Little's law the time is the bytes under way over their rate. So each piece that ends moves
// the limit by its share of what would meet the target, as FAST TCP's window does (Wei, Jin, Low
// and Hegde, 2006). The limit doubles in a round trip at most, and begins low: nothing is known of
// the way.
//
// Values. Not thread-safe.
#pragma once
#include <algorithm>
#include <cstdint>

#include "base/clock.h"
#include "flowcontrol/work_window.h"

namespace grey::flowcontrol {

class DelayLimit {
 public:
  static constexpr std::uint64_t bytes_first = 1u << 20;
  static constexpr std::uint64_t bytes_min = 256u << 10;

  /// `bytes_max` and `target` are above 0. The first holds also where it is below the two above.
  DelayLimit(std::uint64_t bytes_max, Duration target) noexcept
      : bytes_max_(bytes_max), target_(target), bytes_(std::min(bytes_first, bytes_max)) {}

  /// A piece has ended. `may_rise`: it was carried out, and the limit was reached. (A refusal is
  /// quick on any link, and so is a piece that is alone.)
  void note_end(std::uint64_t piece_bytes, Duration took, bool may_rise) noexcept {
    if (took <= target_ && !may_rise) return;
    const double gain = std::chrono::duration<double>(target_) / std::max(took, target_ / 2) - 1;
    const double wanted = static_cast<double>(bytes_) + gain * static_cast<double>(piece_bytes);
    bytes_ = std::min(static_cast<std::uint64_t>(std::max(wanted, double{bytes_min})), bytes_max_);
  }

  std::uint64_t bytes() const noexcept { return bytes_; }

 private:
  std::uint64_t bytes_max_;
  Duration target_;
  std::uint64_t bytes_;
};

/// A window of bytes that has such a limit.
class PacedWindow : public WorkWindow {
 public:
  PacedWindow(std::uint64_t bytes_max, Duration target)
      : WorkWindow(bytes_max), pace_(bytes_max, target) {
    set_limit(pace_.bytes());
  }

  /// Before the piece leaves. `is_done`: it was carried out.
  void note_end(std::uint64_t piece_bytes, Duration took, bool is_done) noexcept {
    pace_.note_end(piece_bytes, took, is_done && (is_full() || waiting() > 0));
    set_limit(pace_.bytes());
  }

 private:
  using WorkWindow::set_limit;  // the next end would undo it

  DelayLimit pace_;
};

}  // namespace grey::flowcontrol
