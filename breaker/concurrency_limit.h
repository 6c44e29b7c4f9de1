// How much may be in service at once, found by watching how long it takes: as much as keeps the
// standing delay at the target. A queue that comes and goes is harmless, one that stands is not,
// and the least delay of a window of time tells the two apart (K. Nichols and V. Jacobson,
// "Controlling Queue Delay", ACM Queue, 2012). Work that waits for something of its own, such as a
// contended key, is never the quickest, so it does not mislead. Kinds of work are watched apart,
// since one may need what another does not (a disk), and the slowest kind counts.
//
//   least delay above the target      lower, in proportion, at most by a fifth a window
//   below it, and the limit was in
//   the way                           raise: by a quarter below half the target, else by a
//   sixteenth otherwise                         stay
//
// So with nothing to do the limit rests, and under load it finds the work in service that fills the
// machine, which is its throughput times the target (Little's law). What a stall of the disk took
// from it comes back by itself, and on a machine that becomes slower it follows in a few windows.
//
// A value; time comes from the caller. Not thread-safe.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>

#include "base/clock.h"

namespace grey::breaker {

enum class WorkKind : std::uint8_t {
  read,
  write,
  settle,  // finishes what is in doubt
  listing  // many reads: takes long by itself, so that its delay says nothing of the others'
};
inline constexpr std::size_t work_kind_count = 4;

struct ConcurrencyLimitOptions {
  std::uint32_t initial = 256;
  std::uint32_t min = 32;
  std::uint32_t max = 4096;
  Duration target = std::chrono::milliseconds(50);
  Duration window = std::chrono::milliseconds(100);
  std::uint32_t samples_min = 8;  // of a kind in a window, to judge by
};

class ConcurrencyLimit {
 public:
  explicit ConcurrencyLimit(ConcurrencyLimitOptions options = {});

  std::uint32_t limit() const noexcept { return limit_; }
  /// Something had to wait because of the limit.
  void on_reached() noexcept { reached_ = true; }
  /// Something in service has succeeded after `delay`.
  void on_success(WorkKind kind, Duration delay, MonotonicTime now);
  /// The standing delay found last: the least of the slowest kind; 0 before anything was judged.
  Duration standing_delay() const noexcept { return standing_; }
  /// That of one kind, when there was last enough of it; 0 before.
  Duration standing_delay(WorkKind kind) const noexcept {
    return standing_of_[static_cast<std::size_t>(kind)];
  }
  /// Always-on check of what must hold between any two calls.
  void check_invariants() const noexcept;

 private:
  struct Seen {
    std::uint32_t samples = 0;
    Duration least = Duration::max();
  };

  void judge(MonotonicTime now);

  ConcurrencyLimitOptions options_;
  std::uint32_t limit_;
  bool reached_ = false;
  std::array<Seen, work_kind_count> seen_;
  MonotonicTime window_ends_{};
  Duration standing_{};
  std::array<Duration, work_kind_count> standing_of_{};
};

}  // namespace grey::breaker
