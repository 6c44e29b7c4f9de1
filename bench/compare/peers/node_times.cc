#include "bench/compare/peers/node_times.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <string_view>

#include "bench/bare_ring.h"
#include "bench/compare/core/report.h"

namespace grey::compare {

namespace {

std::string fetch_metrics(std::uint16_t port) {
  const int connection = bench::try_connect_to(port);
  constexpr std::string_view request =
      "GET /metrics HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n";
  std::string out;
  if (::send(connection, request.data(), request.size(), MSG_NOSIGNAL) > 0) {
    char buffer[16384];
    for (ssize_t size = 0; (size = ::recv(connection, buffer, sizeof buffer, 0)) > 0;) {
      out.append(buffer, static_cast<std::size_t>(size));
    }
  }
  ::close(connection);
  return out;
}

}  // namespace

NodeTimes node_times(const std::vector<std::uint16_t>& admin_ports) {
  NodeTimes times;
  const std::pair<std::string_view, double*> wanted[] = {
      {"grey_operation_seconds_count", &times.operations},
      {"grey_operation_seconds_sum", &times.operation_s},
      {"grey_replica_commit_seconds_count", &times.commits},
      {"grey_replica_commit_seconds_sum", &times.commit_s}};
  for (const std::uint16_t port : admin_ports) {
    std::istringstream text(fetch_metrics(port));
    for (std::string line; std::getline(text, line);) {
      const bool failed =
          line.find("outcome=") != std::string::npos && line.find("\"ok\"") == std::string::npos;
      const auto value = line.rfind(' ');
      if (failed || value == std::string::npos) continue;
      for (const auto& [name, sum] : wanted) {
        if (line.starts_with(name)) *sum += std::strtod(line.c_str() + value, nullptr);
      }
    }
  }
  return times;
}

std::map<std::string, double> stages_between(const NodeTimes& before, const NodeTimes& after) {
  const double operations = after.operations - before.operations;
  const double commits = after.commits - before.commits;
  std::map<std::string, double> out;
  if (operations > 0) {
    out[measure::node_us] = (after.operation_s - before.operation_s) / operations * 1e6;
  }
  if (operations > 0 && commits > 0) {
    out[measure::commits] = commits / operations;
    out[measure::commit_us] = (after.commit_s - before.commit_s) / commits * 1e6;
  }
  return out;
}

}  // namespace grey::compare
