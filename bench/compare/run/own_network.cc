#include "bench/compare/run/own_network.h"

#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>

#include "base/check.h"
#include "base/system_message.h"

namespace grey::compare {

namespace {

constexpr const char* congestion_file = "/proc/sys/net/ipv4/tcp_congestion_control";

std::unexpected<Error> refused(const std::string& what) {
  return fail(ErrorCode::transport_io, what + ": " + system_message(errno));
}

Status furnish_network() {
  ifreq loopback{};
  std::string_view("lo").copy(loopback.ifr_name, IFNAMSIZ - 1);
  loopback.ifr_flags = IFF_UP;
  const int socket = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return refused("socket");
  const Status up = ::ioctl(socket, SIOCSIFFLAGS, &loopback) == 0 ? Status() : refused("loopback");
  ::close(socket);
  if (!up) return up;
  std::ofstream setting(congestion_file);
  setting << "reno" << std::flush;
  return setting ? Status() : refused(congestion_file);
}

}  // namespace

std::string congestion_control() {
  std::string name = "unknown";
  std::ifstream(congestion_file) >> name;
  return name;
}

Status enter_own_network() {
  constexpr const char* present_file = "/proc/thread-self/ns/net";
  const int present = ::open(present_file, O_RDONLY | O_CLOEXEC);
  if (present < 0) return refused(present_file);
  // Who may enter the present one anew can come back to it.
  const bool has_left = ::setns(present, CLONE_NEWNET) == 0 && ::unshare(CLONE_NEWNET) == 0;
  const Status entered = has_left ? furnish_network() : refused("no network namespace");
  if (has_left && !entered) GREY_CHECK(::setns(present, CLONE_NEWNET) == 0);
  ::close(present);
  return entered;
}

}  // namespace grey::compare
