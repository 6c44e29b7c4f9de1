#include "bench/compare/peers/processes.h"

#include <signal.h>
#include <sys/wait.h>

#include <chrono>
#include <fstream>
#include <iterator>
#include <thread>

#include "apps/dev_cluster/process.h"
#include "bench/compare/run/usage.h"

namespace grey::compare {

namespace {

constexpr int wait_max_ms = 20'000;
constexpr int step_ms = 10;

std::string end_of(const std::string& log_file) {
  std::ifstream file(log_file);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  constexpr std::size_t told_max = 500;
  return text.size() > told_max ? text.substr(text.size() - told_max) : text;
}

}  // namespace

Processes::~Processes() {
  for (const pid_t id : ids_) ::kill(id, SIGKILL);
  for (const pid_t id : ids_) ::waitpid(id, nullptr, 0);
}

Result<std::vector<std::uint16_t>> Processes::reserve_ports(std::size_t count) {
  auto ports = dev::ReservedPorts::make(count);
  if (!ports) return std::unexpected(ports.error());
  ports_ = *std::move(ports);
  return ports_.numbers();
}

Status Processes::start(const std::vector<std::string>& arguments, const std::string& log_file) {
  const auto id = dev::spawn(arguments, log_file);
  if (!id) return std::unexpected(id.error());
  ids_.push_back(*id);
  logs_.push_back(log_file);
  return {};
}

Status Processes::wait_for(std::uint16_t port) {
  for (int waited_ms = 0; waited_ms < wait_max_ms; waited_ms += step_ms) {
    if (dev::accepts_connections("127.0.0.1", port)) return {};
    for (std::size_t i = 0; i < ids_.size(); ++i) {
      if (has_ended(ids_[i])) {
        return fail(ErrorCode::connect_timeout, "a server has ended: " + end_of(logs_[i]));
      }
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(step_ms));
  }
  return fail(ErrorCode::connect_timeout, "nothing listens on port " + std::to_string(port));
}

}  // namespace grey::compare
