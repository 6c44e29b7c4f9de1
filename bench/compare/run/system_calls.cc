#include "bench/compare/run/system_calls.h"

#include <linux/perf_event.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include "base/system_message.h"

namespace grey::compare {

namespace {

constexpr const char* tracing = "/sys/kernel/tracing";
constexpr const char* id_file = "/sys/kernel/tracing/events/raw_syscalls/sys_enter/id";

std::uint64_t read_id() {
  std::uint64_t id = 0;
  std::ifstream(id_file) >> id;
  return id;
}

// Where nobody has mounted it: by a child that sees a mount of its own, so that nothing stays.
std::uint64_t read_id_in_own_mount() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return 0;
  const pid_t child = ::fork();
  if (child == 0) {
    std::uint64_t id = 0;
    if (::unshare(CLONE_NEWNS) == 0 &&
        ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
        ::mount("tracefs", tracing, "tracefs", 0, nullptr) == 0) {
      id = read_id();
    }
    const bool told = ::write(ends[1], &id, sizeof id) == sizeof id;
    ::_exit(told ? 0 : 1);
  }
  ::close(ends[1]);
  std::uint64_t id = 0;
  if (child < 0 || ::read(ends[0], &id, sizeof id) != sizeof id) id = 0;
  ::close(ends[0]);
  if (child > 0) ::waitpid(child, nullptr, 0);
  return id;
}

std::uint64_t tracepoint() {
  static const std::uint64_t id = [] {
    const std::uint64_t found = read_id();
    return found != 0 ? found : read_id_in_own_mount();
  }();
  return id;
}

int open_event(pid_t thread) {
  perf_event_attr attributes{};
  attributes.size = sizeof attributes;
  attributes.type = PERF_TYPE_TRACEPOINT;
  attributes.config = tracepoint();
  attributes.inherit = 1;
  return static_cast<int>(
      ::syscall(SYS_perf_event_open, &attributes, thread, -1, -1, PERF_FLAG_FD_CLOEXEC));
}

}  // namespace

const std::string& SystemCallCounter::obstacle() {
  static const std::string text = []() -> std::string {
    if (tracepoint() == 0) return "the kernel's tracepoints can not be read (root can)";
    const int event = open_event(::getpid());
    if (event < 0) return "perf_event_open: " + system_message(errno);
    ::close(event);
    return {};
  }();
  return text;
}

SystemCallCounter::SystemCallCounter(const std::vector<pid_t>& processes) {
  for (const pid_t process : processes) {
    std::error_code error;  // it may have ended
    for (const auto& entry :
         std::filesystem::directory_iterator("/proc/" + std::to_string(process) + "/task", error)) {
      const int event = open_event(std::stoi(entry.path().filename().string()));
      if (event >= 0) events_.push_back(event);
    }
  }
}

SystemCallCounter::~SystemCallCounter() {
  for (const int event : events_) ::close(event);
}

std::uint64_t SystemCallCounter::count() const {
  std::uint64_t sum = 0;
  for (const int event : events_) {
    std::uint64_t value = 0;
    if (::read(event, &value, sizeof value) == sizeof value) sum += value;
  }
  return sum;
}

}  // namespace grey::compare
