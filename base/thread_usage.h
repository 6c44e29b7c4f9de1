// What the calling thread has used of the machine so far. Only differences mean anything. What the
// kernel does not tell is zero. Thread-safe.
#pragma once
#include <cstdint>

#include "base/clock.h"

namespace grey {

struct ThreadUsage {
  Duration passed{};
  Duration computed{};
  std::uint64_t sectors_read = 0;  // from a device; not from the kernel's cache
};

/// Takes about a microsecond.
ThreadUsage thread_usage();

/// Only `computed` of that, which includes the kernel's work for the thread.
Duration thread_time_computed();

/// How long it has been ready while others had the processors. Reads a file, which takes many times
/// as long (Linux, Documentation/scheduler/sched-stats.rst).
Duration thread_time_queued();

}  // namespace grey
