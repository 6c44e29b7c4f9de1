// Servers of one system: started, waited for, ended.
#pragma once
#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "apps/dev_cluster/ports.h"
#include "base/error.h"

namespace grey::compare {

class Processes {
 public:
  Processes() = default;
  ~Processes();  // SIGKILL, and waits
  Processes(const Processes&) = delete;
  Processes& operator=(const Processes&) = delete;

  /// `count` ports for the servers, which are kept from others as long as this lives.
  Result<std::vector<std::uint16_t>> reserve_ports(std::size_t count);
  /// Starts arguments[0], which is a path.
  Status start(const std::vector<std::string>& arguments, const std::string& log_file);
  /// Until something accepts connections on the port. Fails with connect_timeout, and with the log
  /// of a process that has ended instead.
  Status wait_for(std::uint16_t port);
  const std::vector<pid_t>& ids() const noexcept { return ids_; }

 private:
  dev::ReservedPorts ports_;
  std::vector<pid_t> ids_;
  std::vector<std::string> logs_;
};

}  // namespace grey::compare
