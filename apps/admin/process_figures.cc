#include "apps/admin/process_figures.h"

#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace grey::admin {

namespace {

std::uint64_t entries_in(const char* folder) {
  std::error_code error;
  std::uint64_t count = 0;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    ++count;
  }
  return count;
}

}  // namespace

ProcessFigures read_process_usage() {
  ProcessFigures out;
  rusage usage{};
  if (::getrusage(RUSAGE_SELF, &usage) == 0) {
    const auto seconds = [](const timeval& time) {
      return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) * 1e-6;
    };
    out.cpu_seconds = seconds(usage.ru_utime) + seconds(usage.ru_stime);
  }
  const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  std::uint64_t virtual_pages = 0, resident_pages = 0;
  if (std::ifstream("/proc/self/statm") >> virtual_pages >> resident_pages) {
    out.virtual_bytes = virtual_pages * page;
    out.resident_bytes = resident_pages * page;
  }
  return out;
}

ProcessFigures read_process_figures(const std::string& data_dir) {
  ProcessFigures out = read_process_usage();
  const std::uint64_t descriptors = entries_in("/proc/self/fd");
  out.open_descriptors = descriptors > 0 ? descriptors - 1 : 0;  // less the one that reads this
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) out.descriptors_max = limit.rlim_cur;
  out.threads = entries_in("/proc/self/task");
  std::error_code error;
  const auto space = std::filesystem::space(data_dir, error);
  if (!error) {
    out.data_free_bytes = space.available;
    out.data_total_bytes = space.capacity;
  }
  return out;
}

}  // namespace grey::admin
