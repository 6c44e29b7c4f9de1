// Counts the operations of one run of a load generator, and what they cost. Every generator tells
// it the same things, so the figures mean the same for every system:
//
//   begin(now); as long as !is_over(now), asked once a turn at least: ended(asked_at, now) ...
//
// A run has a warm-up; then the time in which latencies and processor time are taken; then, if
// system calls can be counted, a moment for that, because counting them slows them down.
//
// One thread's.
#pragma once
#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "apps/load/core/histogram.h"
#include "base/clock.h"
#include "bench/compare/core/machine_time.h"
#include "bench/compare/core/report.h"
#include "bench/compare/run/system_calls.h"

namespace grey::compare {

/// How often a generator asks its meter at least: one that has a ring of its own, one on a
/// transport.
inline constexpr Duration turn_max = std::chrono::milliseconds(10);
inline constexpr Duration tick_interval = std::chrono::milliseconds(5);
/// A system that says nothing for so long has failed.
inline constexpr Duration answer_max = std::chrono::seconds(10);

struct MeterOptions {
  Duration warm_up = std::chrono::milliseconds(500);
  Duration measured = std::chrono::seconds(2);
  Duration counted = std::chrono::milliseconds(200);  // 0: system calls are not
  std::vector<pid_t> servers = {};
  std::vector<pid_t> others = {};  // of the systems that ought to rest meanwhile
  /// If not 0: over when so many operations have ended, whatever the time. To fill a store.
  std::uint64_t operations = 0;
};

/// What a meter has found.
struct Reading {
  Sample sample;                 // once it is over; without operations that failed
  std::uint64_t operations = 0;  // that succeeded, in all phases
  std::uint64_t failures = 0;
  std::string first_failure;
};

class Meter {
 public:
  explicit Meter(MeterOptions options);

  void begin(MonotonicTime now);
  void ended(MonotonicTime asked_at, MonotonicTime now) {
    ++reading_.operations;
    if (phase_ == Phase::measured) latency_.record(now - asked_at);
    if (phase_ == Phase::counted) ++counted_;
  }
  /// Of as many operations, without their latencies.
  void ended_untimed(std::uint64_t operations);
  void failed(std::string_view why);
  /// Goes on to the next phase when it is time.
  bool is_over(MonotonicTime now);

  /// A store is being filled: nothing is measured.
  bool fills() const noexcept { return options_.operations > 0; }

  const MeterOptions& options() const noexcept { return options_; }
  const Reading& reading() const noexcept { return reading_; }
  /// In place of a run: that of another process's meter with the same options().
  void adopt(Reading reading) { reading_ = std::move(reading); }

 private:
  enum class Phase { warm_up, measured, counted, over };

  void begin_measured(MonotonicTime now);
  void look_at_clock(MonotonicTime now);
  void end_measured(MonotonicTime now);

  MeterOptions options_;
  Phase phase_ = Phase::warm_up;
  MonotonicTime phase_end_ = never;
  MonotonicTime measured_from_{};
  Duration servers_time_{}, others_time_{}, own_time_{};
  std::optional<MachineTime> machine_time_;
  MonotonicTime next_look_at_clock_{};
  std::vector<double> clock_ghz_;
  load::Histogram latency_;
  std::uint64_t untimed_ = 0;  // in the measured time
  std::uint64_t counted_ = 0;
  std::unique_ptr<SystemCallCounter> calls_;
  Reading reading_;
};

}  // namespace grey::compare
