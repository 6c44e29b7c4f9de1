// Puts on a schedule that waits for nobody, straight over rpc channels to the first replica of each
// key: what becomes of each is counted, and nothing is tried again.
//
// Blocking; one thread.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/error.h"

namespace grey::bench {

/// What became of the puts of one run.
struct Tally {
  std::uint64_t offered = 0;
  std::uint64_t in_time = 0;             // carried out before the deadline
  std::uint64_t within_run = 0;          // of those, before the last one was due
  std::uint64_t overloaded = 0;          // answered so
  std::uint64_t not_sent = 0;            // no room in the generator's own queue to the node
  std::uint64_t expired = 0;             // answered deadline_exceeded, or the deadline came first
  std::uint64_t other = 0;               // any other end
  ErrorCode other_code = ErrorCode::ok;  // of the last of them
  Duration length{};
  Duration processor{};                  // time of it that the generator took while puts were due
  std::vector<std::uint32_t> delays_us;  // of those in time, from when they were due

  std::uint64_t ended() const { return in_time + overloaded + not_sent + expired + other; }
  std::uint64_t unanswered() const { return offered - ended(); }
  /// Puts a second. What is worked off afterwards does not count: that would reward a long queue.
  double goodput() const;
  double percentile_ms(double part) const;
  void add(const Tally& more);
};

class OpenLoop {
 public:
  /// Connects to all nodes and asks where the keys are. Puts go round in so many `keys`; 0: each
  /// has a new one.
  static Result<std::unique_ptr<OpenLoop>> connect(const std::vector<std::string>& endpoints,
                                                   std::size_t value_bytes, std::uint64_t keys);
  virtual ~OpenLoop() = default;

  /// `per_second` puts a second for `length`, out of a schedule of `schedule_factor` times as many;
  /// waits until all have ended. A put of the schedule that is left out takes as much of the
  /// processor here as one that is sent took in the last run that sent them all (calibrated by the
  /// first): on a machine that the nodes share with the generator, what the nodes get does not
  /// depend on the factor.
  virtual Tally run(double per_second, int schedule_factor, Duration length) = 0;
  /// What `outstanding` puts at a time come to in a second.
  virtual double closed_loop_rate(std::size_t outstanding, Duration length) = 0;
};

}  // namespace grey::bench
