#include "apps/greyd/service_notify.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <charconv>
#include <cstddef>
#include <cstring>
#include <utility>

namespace grey::greyd {

namespace {

template <typename Number>
std::optional<Number> number_of(std::string_view text) {
  Number value = 0;
  const char* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, value);
  if (read.ec != std::errc{} || read.ptr != end) return std::nullopt;
  return value;
}

}  // namespace

ServiceNotify::ServiceNotify(std::string socket) : address_(std::move(socket)) {
  const bool possible = address_.size() > 1 && address_.size() < sizeof(sockaddr_un::sun_path) &&
                        (address_[0] == '/' || address_[0] == '@');
  if (!possible) return;
  if (address_[0] == '@') address_[0] = '\0';
  descriptor_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

ServiceNotify::~ServiceNotify() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void ServiceNotify::tell(std::string_view state) {
  if (descriptor_ < 0) return;
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  std::memcpy(to.sun_path, address_.data(), address_.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + address_.size());
  (void)::sendto(descriptor_, state.data(), state.size(), MSG_NOSIGNAL,
                 reinterpret_cast<const sockaddr*>(&to), size);
}

std::optional<Duration> watchdog_interval(std::string_view usec, std::string_view pid, long self) {
  const auto interval = number_of<std::int64_t>(usec);
  if (!interval || *interval <= 0) return std::nullopt;
  if (!pid.empty() && number_of<long>(pid) != self) return std::nullopt;
  return std::chrono::microseconds(*interval);
}

}  // namespace grey::greyd
