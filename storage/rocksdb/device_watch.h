// Whether reads by key mostly wait for the device. If they do, many have to be under way at once;
// if not, more threads only get in each other's way (ADR 0056).
//
// Thread-safe.
#pragma once
#include <atomic>
#include <mutex>
#include <optional>

#include "base/clock.h"
#include "base/thread_usage.h"

namespace grey::storage {

/// What the time of a read went to.
struct ReadTimes {
  Duration device{};
  Duration computed{};
  Duration queued{};  // for a processor

  /// Of a read from `began` to `ended`.
  static ReadTimes between(const ThreadUsage& began, const ThreadUsage& ended, Duration queued);
};

class DeviceWatch {
 public:
  /// Lives as long as a read takes, on its thread. Only one in some milliseconds measures anything,
  /// since that takes as long as a read from memory. `now` is of any monotonic clock.
  class Sample {
   public:
    Sample(DeviceWatch& watch, Duration now);
    ~Sample();
    Sample(const Sample&) = delete;
    Sample& operator=(const Sample&) = delete;

   private:
    DeviceWatch& watch_;
    Duration queued_before_{};
    std::optional<ThreadUsage> began_;
  };

  /// The last few dozen count.
  void note(const ReadTimes& read);
  bool is_device_bound() const noexcept { return is_bound_.load(std::memory_order_relaxed); }

 private:
  bool take_turn_to_sample(Duration now);

  std::atomic<bool> is_bound_ = false;
  std::atomic<Duration> next_sample_at_ = Duration();
  std::mutex mutex_;
  ReadTimes sums_;  // in which older reads fade
};

}  // namespace grey::storage
