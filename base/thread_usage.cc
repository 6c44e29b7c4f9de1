#include "base/thread_usage.h"

#include <sys/resource.h>

#include <ctime>
#include <fstream>

namespace grey {

ThreadUsage thread_usage() {
  rusage usage{};
  ::getrusage(RUSAGE_THREAD, &usage);
  return {.passed = SystemClock().now().time_since_epoch(),
          .computed = thread_time_computed(),
          .sectors_read = static_cast<std::uint64_t>(usage.ru_inblock)};
}

Duration thread_time_computed() {
  timespec computed{};  // as getrusage() has it, it is as old as the last tick
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &computed);
  return std::chrono::seconds(computed.tv_sec) + Duration(computed.tv_nsec);
}

Duration thread_time_queued() {
  std::int64_t computed_ns = 0, queued_ns = 0;
  std::ifstream("/proc/thread-self/schedstat") >> computed_ns >> queued_ns;
  return Duration(queued_ns);
}

}  // namespace grey
