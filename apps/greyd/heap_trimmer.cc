#include "apps/greyd/heap_trimmer.h"

#include <jemalloc/jemalloc.h>

#include <condition_variable>
#include <mutex>
#include <string>

#include "apps/admin/process_figures.h"
#include "apps/greyd/trim_policy.h"

#pragma weak mallctl

namespace grey::greyd {

namespace {

void trim_until(const std::stop_token& stop, TrimPolicy policy) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any stopped;
  const std::string purge = "arena." + std::to_string(MALLCTL_ARENAS_ALL) + ".purge";
  while (!stopped.wait_for(lock, stop, TrimPolicy::look_interval,
                           [&stop] { return stop.stop_requested(); })) {
    const admin::ProcessFigures usage = admin::read_process_usage();
    if (policy.is_due(usage.resident_bytes, usage.cpu_seconds)) {
      mallctl(purge.c_str(), nullptr, nullptr, nullptr, 0);
    }
  }
}

}  // namespace

std::jthread start_heap_trimmer(std::uint64_t budget_bytes) {
  if (mallctl == nullptr) return {};
  return std::jthread(trim_until, TrimPolicy(budget_bytes));
}

}  // namespace grey::greyd
