// What a service manager is told of the process's state, by systemd's protocol (sd_notify(3)): one
// datagram to the socket that NOTIFY_SOCKET names. Without one, nothing happens.
//
// Thread-safety: none.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/error.h"

namespace grey::greyd {

class ServiceNotify {
 public:
  /// `socket`: NOTIFY_SOCKET, a path or @ and an abstract name; empty: nobody is told.
  explicit ServiceNotify(std::string socket);
  ~ServiceNotify();
  ServiceNotify(const ServiceNotify&) = delete;
  ServiceNotify& operator=(const ServiceNotify&) = delete;

  bool is_wanted() const noexcept { return descriptor_ >= 0; }
  /// "READY=1", "STOPPING=1", "WATCHDOG=1", "STATUS=…", several on lines of their own. Never waits:
  /// a manager that does not read loses it.
  void tell(std::string_view state);

 private:
  std::string address_;
  int descriptor_ = -1;
};

/// How often the manager wants to hear WATCHDOG=1, from WATCHDOG_USEC and WATCHDOG_PID (empty: not
/// set); nothing if it does not, or means another process than `self`.
std::optional<Duration> watchdog_interval(std::string_view usec, std::string_view pid, long self);

}  // namespace grey::greyd
