// Whether reads by key mostly wait for the device. If they do, many have to be under way at once;
// if not, more threads only get in each other's way (ADR 0056).
//
// Thread-safe.
#pragma once
#include <atomic>
#include <mutex>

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
  /// Lives as long as a read takes, on its thread.
  class Sample {
   public:
    explicit Sample(DeviceWatch& watch) : watch_(watch) {}
    ~Sample();
    Sample(const Sample&) = delete;
    Sample& operator=(const Sample&) = delete;

   private:
    DeviceWatch& watch_;
    // To ask for the time queued takes long, and is not to pass for a part of the read.
    const Duration queued_before_ = thread_time_queued();
    const ThreadUsage began_ = thread_usage();
  };

  /// True once in some milliseconds, since a sample takes as long as a read from memory. `now` is
  /// of any monotonic clock.
  bool take_turn_to_sample(Duration now);
  /// The last few dozen count.
  void note(const ReadTimes& read);
  bool is_device_bound() const noexcept { return is_bound_.load(std::memory_order_relaxed); }

 private:
  std::atomic<bool> is_bound_ = false;
  std::atomic<Duration> next_sample_at_ = Duration();
  std::mutex mutex_;
  ReadTimes sums_;  // in which older reads fade
};

}  // namespace grey::storage
