#include "bench/compare/run/usage.h"

#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <fstream>
#include <string>

namespace grey::compare {

Duration processor_time(const std::vector<pid_t>& processes) {
  Duration sum{};
  for (const pid_t process : processes) {
    clockid_t clock{};
    timespec time{};
    if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &time) != 0) continue;
    sum += std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }
  return sum;
}

Duration own_processor_time() { return processor_time({::getpid()}); }

bool has_ended(pid_t child) {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(child), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
         info.si_pid != 0;
}

std::optional<MachineTime> machine_time() {
  std::string line;
  std::getline(std::ifstream("/proc/stat"), line);
  return parse_machine_time(line);
}

double resident_mib(const std::vector<pid_t>& processes) {
  double kib = 0;
  for (const pid_t process : processes) {
    std::ifstream file("/proc/" + std::to_string(process) + "/status");
    for (std::string line; std::getline(file, line);) {
      if (line.starts_with("RssAnon:") || line.starts_with("RssShmem:")) {
        kib += std::stod(line.substr(line.find(':') + 1));
      }
    }
  }
  return kib / 1024;
}

}  // namespace grey::compare
