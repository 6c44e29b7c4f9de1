#include "bench/compare/environment.h"

#include <grpcpp/grpcpp.h>
#include <linux/magic.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cstdio>
#include <ctime>
#include <fstream>
#include <thread>

#include "apps/dev_cluster/process.h"
#include "bench/compare/core/wording.h"
#include "bench/compare/run/own_network.h"
#include "bench/compare/run/system_calls.h"
#include "bench/compare/run/usage.h"

namespace grey::compare {

namespace {

constexpr double busy_percent_max = 10;

/// The first line of what it says to --version.
std::string version_of(const std::string& program) {
  const std::string text = dev::output_of({program, "--version"}).value_or("unknown");
  return text.substr(0, text.find('\n'));
}

std::string processor() {
  std::ifstream file("/proc/cpuinfo");
  for (std::string line; std::getline(file, line);) {
    const auto colon = line.find(": ");
    if (line.starts_with("model name") && colon != std::string::npos) {
      return std::to_string(::sysconf(_SC_NPROCESSORS_ONLN)) + " x " + line.substr(colon + 2);
    }
  }
  return "unknown";
}

std::string kernel() {
  utsname name{};
  if (::uname(&name) != 0) return "unknown";
  return std::string(name.sysname) + " " + name.release + " " + name.machine;
}

std::string memory() {
  const double bytes =
      static_cast<double>(::sysconf(_SC_PHYS_PAGES)) * static_cast<double>(::sysconf(_SC_PAGESIZE));
  return figure(bytes / (1u << 30)) + " GiB";
}

long file_system_of(const std::string& directory) {
  struct statfs info{};
  return ::statfs(directory.c_str(), &info) == 0 ? static_cast<long>(info.f_type) : 0;
}

std::string name_of(long file_system) {
  if (file_system == EXT4_SUPER_MAGIC) return "ext4";
  if (file_system == XFS_SUPER_MAGIC) return "xfs";
  if (file_system == BTRFS_SUPER_MAGIC) return "btrfs";
  if (file_system == TMPFS_MAGIC) return "tmpfs";
  if (file_system == OVERLAYFS_SUPER_MAGIC) return "overlayfs";
  return "another (" + std::to_string(file_system) + ")";
}

/// Of the next half second. Not the load average, which remembers the build that has just ended.
double busy_percent_now() {
  const auto before = machine_time();
  std::this_thread::sleep_for(std::chrono::milliseconds(500));
  const auto after = machine_time();
  return before && after ? busy_percent(*before, *after) : 0;
}

}  // namespace

std::string utc_now() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  char out[32];
  std::strftime(out, sizeof out, "%Y-%m-%dT%H:%M:%SZ", &parts);
  return out;
}

Pairs describe_environment(const std::string& directory, const Programs& programs) {
  return {{"kernel", kernel()},
          {"processors", processor()},
          {"memory", memory()},
          {"file system", name_of(file_system_of(directory))},
          {"TCP congestion control", congestion_control()},
          {"etcd", version_of(programs.etcd)},
          {"Redis", version_of(programs.redis)},
          {"gRPC", grpc::Version()}};
}

std::vector<std::string> warnings_about(const std::string& directory) {
  std::vector<std::string> out;
  if (file_system_of(directory) == TMPFS_MAGIC) {
    out.emplace_back(
        "The data are in memory (tmpfs): syncing costs nothing, so figures of durable "
        "writes mean nothing.");
  }
  if (paces(congestion_control())) {
    out.emplace_back(
        "TCP is paced (BBR), the bare send most of all: bulk's ratio flatters Grey. Run this as "
        "root, or set net.ipv4.tcp_congestion_control to cubic.");
  }
  if (const double busy = busy_percent_now(); busy > busy_percent_max) {
    out.push_back("Other work took " + figure(busy) +
                  " % of the machine when this began: the figures are noisy.");
  }
  if (const std::string& why = SystemCallCounter::obstacle(); !why.empty()) {
    out.push_back("System calls are not counted: " + why + ".");
  }
  return out;
}

}  // namespace grey::compare
