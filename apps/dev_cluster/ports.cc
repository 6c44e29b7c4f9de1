#include "apps/dev_cluster/ports.h"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

#include "base/random.h"
#include "base/system_message.h"

namespace grey::dev {

namespace {

sockaddr_in loopback(std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

}  // namespace

ReservedPorts& ReservedPorts::operator=(ReservedPorts&& other) noexcept {
  std::swap(sockets_, other.sockets_);
  std::swap(numbers_, other.numbers_);
  return *this;
}

ReservedPorts::~ReservedPorts() {
  for (const int fd : sockets_) ::close(fd);
}

// Below those that the system gives to outgoing connections (from 32768 on, usually), of which it
// may have many.
Result<ReservedPorts> ReservedPorts::make(std::size_t count) {
  constexpr std::uint64_t first = 10'000, end = 32'000;
  Random random(system_seed());
  ReservedPorts ports;
  int error = EADDRINUSE;
  for (int tries = 0; ports.numbers_.size() < count && tries < 10'000; ++tries) {
    const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
      error = errno;
      break;
    }
    const auto port = static_cast<std::uint16_t>(first + random.below(end - first));
    const sockaddr_in address = loopback(port);
    if (::bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
      error = errno;
      ::close(fd);
      continue;
    }
    const int yes = 1;  // only now: before, it would have let two of these have the same port
    ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    ports.sockets_.push_back(fd);
    ports.numbers_.push_back(port);
  }
  if (ports.numbers_.size() < count) {
    return fail(ErrorCode::transport_io, "no free port: " + system_message(error));
  }
  return ports;
}

bool is_free(std::uint16_t port) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return false;
  const int yes = 1;  // connections that have ended lately are in nobody's way
  ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  const sockaddr_in address = loopback(port);
  const bool ok = ::bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
                  ::listen(fd, 1) == 0;
  ::close(fd);
  return ok;
}

bool accepts_connections(const std::string& host, std::uint16_t port) {
  sockaddr_in address = loopback(port);
  if (::inet_pton(AF_INET, host.c_str(), &address.sin_addr) != 1) return false;
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return false;
  const bool ok = ::connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  ::close(fd);
  return ok;
}

}  // namespace grey::dev
