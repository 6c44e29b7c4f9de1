// For LD_PRELOAD: a device like a cloud's, whatever the machine has for one and whatever its kernel
// caches. A process has it while a file is named by its id in the folder FAR_DEVICE_USERS. Each
// pread() then takes FAR_DEVICE_LATENCY_US, and there are no more than FAR_DEVICE_READS_PER_SECOND.
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <mutex>
#include <string>
#include <thread>

namespace {

using Clock = std::chrono::steady_clock;

thread_local long sectors_read = 0;

const char* setting(const char* name, const char* otherwise) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
  return value != nullptr ? value : otherwise;
}

Clock::time_point end_of_next_read() {
  static const std::chrono::microseconds latency(
      std::strtol(setting("FAR_DEVICE_LATENCY_US", "1000"), nullptr, 10));
  static const Clock::duration interval =
      Clock::duration(std::chrono::seconds(1)) /
      std::max(std::strtol(setting("FAR_DEVICE_READS_PER_SECOND", "1000000"), nullptr, 10), 1L);
  static std::mutex mutex;
  static Clock::time_point last_began;
  const std::lock_guard lock(mutex);
  last_began = std::max(last_began + interval, Clock::now());
  return last_began + latency;
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the library's are reserved
extern "C" ssize_t pread(int file, void* to, std::size_t bytes, off_t offset) {
  const std::string flag = setting("FAR_DEVICE_USERS", "") + ("/" + std::to_string(::getpid()));
  if (::access(flag.c_str(), F_OK) == 0) {
    std::this_thread::sleep_until(end_of_next_read());
    ++sectors_read;
  }
  return ::syscall(SYS_pread64, file, to, bytes, offset);
}

extern "C" int getrusage(int who, rusage* usage) noexcept {
  const auto result = static_cast<int>(::syscall(SYS_getrusage, who, usage));
  if (result == 0 && who == RUSAGE_THREAD) usage->ru_inblock = sectors_read;
  return result;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
