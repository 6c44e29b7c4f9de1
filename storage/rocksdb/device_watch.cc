#include "storage/rocksdb/device_watch.h"

#include <algorithm>

namespace grey::storage {
namespace {

constexpr Duration sample_interval = std::chrono::milliseconds(4);
constexpr int reads_remembered = 64;
/// A loop's two readers that wait so many times as long as they compute use half a processor.
constexpr int waiting_to_computing_max = 3;

}  // namespace

ReadTimes ReadTimes::between(const ThreadUsage& began, const ThreadUsage& ended, Duration queued) {
  ReadTimes read{.computed = ended.computed - began.computed, .queued = std::max(queued, {})};
  // Who has slept without reading has waited for a lock, or for the committer.
  if (ended.sectors_read > began.sectors_read) {
    read.device = std::max(ended.passed - began.passed - read.computed - read.queued, {});
  }
  return read;
}

DeviceWatch::Sample::~Sample() {
  const ThreadUsage ended = thread_usage();
  watch_.note(ReadTimes::between(began_, ended, thread_time_queued() - queued_before_));
}

bool DeviceWatch::take_turn_to_sample(Duration now) {
  Duration due = next_sample_at_.load(std::memory_order_relaxed);
  return now >= due && next_sample_at_.compare_exchange_strong(due, now + sample_interval,
                                                               std::memory_order_relaxed);
}

void DeviceWatch::note(const ReadTimes& read) {
  const std::lock_guard lock(mutex_);
  sums_.device += read.device - sums_.device / reads_remembered;
  sums_.computed += read.computed - sums_.computed / reads_remembered;
  sums_.queued += read.queued - sums_.queued / reads_remembered;
  // Where the processors are short, too, more threads would only take more of them.
  const Duration enough = waiting_to_computing_max * sums_.computed + sums_.queued;
  // Reads that are alone compute more than those of one job: that is no reason to go back.
  is_bound_.store(sums_.device > (is_device_bound() ? enough / 2 : enough),
                  std::memory_order_relaxed);
}

}  // namespace grey::storage
