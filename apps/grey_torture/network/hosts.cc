#include "apps/grey_torture/network/hosts.h"

#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>
#include <utility>
#include "base/system_message.h"

namespace grey::torture {

namespace {

using boost::asio::ip::udp;

constexpr const char* tun_device = "/dev/net/tun";
constexpr const char* entering_program = "/usr/bin/nsenter";
constexpr const char* network = "10.77.0.";
constexpr std::uint32_t first_host = 10;  // of host 0

std::unexpected<Error> failed(const std::string& what) {
  return fail(ErrorCode::transport_io, what + ": " + system_message(errno));
}

ifreq request_for(const char* interface) {
  ifreq request{};
  std::strncpy(request.ifr_name, interface, IFNAMSIZ - 1);
  return request;
}

void set_address(sockaddr& field, const std::string& address) {
  const udp::endpoint endpoint(boost::asio::ip::make_address_v4(address), 0);
  std::memcpy(&field, endpoint.data(), sizeof field);
}

/// Root in a user namespace of its own, which is enough for networks of its own.
Status become_root() {
  const std::string user = std::to_string(::geteuid()), group = std::to_string(::getegid());
  if (::unshare(CLONE_NEWUSER) != 0) return failed("no user namespace");
  std::ofstream("/proc/self/setgroups") << "deny";
  std::ofstream users("/proc/self/uid_map"), groups("/proc/self/gid_map");
  users << "0 " + user + " 1" << std::flush;
  groups << "0 " + group + " 1" << std::flush;
  if (!users || !groups) return fail(ErrorCode::transport_io, "no users in the user namespace");
  return {};
}

Status bring_up(const char* interface, const std::string& address) {
  boost::asio::io_context io;
  boost::system::error_code error;
  udp::socket socket(io);
  if (socket.open(udp::v4(), error)) return fail(ErrorCode::transport_io, error.message());
  const int fd = socket.native_handle();
  ifreq request = request_for(interface);
  if (!address.empty()) {
    set_address(request.ifr_addr, address);
    if (::ioctl(fd, SIOCSIFADDR, &request) != 0) return failed("address of a host");
    set_address(request.ifr_netmask, "255.255.255.0");
    if (::ioctl(fd, SIOCSIFNETMASK, &request) != 0) return failed("network of a host");
  }
  if (::ioctl(fd, SIOCGIFFLAGS, &request) != 0) return failed("device of a host");
  request.ifr_flags |= IFF_UP;
  if (::ioctl(fd, SIOCSIFFLAGS, &request) != 0) return failed("device of a host");
  return {};
}

}  // namespace

std::string Hosts::obstacle() {
  for (const char* file : {tun_device, entering_program}) {
    const bool is_program = file == entering_program;
    if (::access(file, is_program ? X_OK : R_OK | W_OK) == 0) continue;
    return std::string(file) + ": " + system_message(errno);
  }
  return {};
}

Result<Hosts> Hosts::make(std::uint32_t nodes) {
  if (::geteuid() != 0) {
    if (Status root = become_root(); !root) return std::unexpected(root.error());
  }
  Hosts hosts;
  hosts.devices_.resize(nodes + 1, -1);
  hosts.namespaces_.resize(nodes + 1, -1);
  // This process stays where it was last, on host 0.
  for (std::uint32_t host = nodes + 1; host-- > 0;) {
    if (Status added = hosts.add(host); !added) {
      (void)bring_up("lo", "");  // of the network that it is in now
      return std::unexpected(added.error());
    }
  }
  return hosts;
}

Status Hosts::add(std::uint32_t host) {
  if (::unshare(CLONE_NEWNET) != 0) return failed("no network namespace");
  namespaces_[host] = ::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
  if (namespaces_[host] < 0) return failed("no network namespace");
  devices_[host] = ::open(tun_device, O_RDWR | O_NONBLOCK | O_CLOEXEC);
  if (devices_[host] < 0) return failed(tun_device);
  constexpr const char* interface = "grey0";
  ifreq request = request_for(interface);
  request.ifr_flags = IFF_TUN | IFF_NO_PI;
  if (::ioctl(devices_[host], TUNSETIFF, &request) != 0) return failed("no TUN device");
  if (Status up = bring_up("lo", ""); !up) return up;
  return bring_up(interface, address(host));
}

std::string Hosts::address(std::uint32_t host) {
  return network + std::to_string(first_host + host);
}

std::vector<std::string> Hosts::entrance(std::uint32_t node) const {
  return {entering_program, "--net=/proc/" + std::to_string(::getpid()) + "/fd/" +
                                std::to_string(namespaces_.at(node))};
}

Hosts::Hosts(Hosts&& other) noexcept
    : devices_(std::exchange(other.devices_, {})),
      namespaces_(std::exchange(other.namespaces_, {})) {}

Hosts::~Hosts() {
  for (const std::vector<int>* descriptors : {&devices_, &namespaces_}) {
    for (const int descriptor : *descriptors) {
      if (descriptor >= 0) ::close(descriptor);
    }
  }
}

std::optional<std::uint32_t> host_for(std::string_view packet, std::size_t hosts) {
  constexpr std::size_t header_bytes = 20, last_of_address = 19;
  if (packet.size() < header_bytes || (packet[0] & 0xf0) != 0x40) return std::nullopt;  // not IPv4
  const auto last = static_cast<unsigned char>(packet[last_of_address]);
  if (last < first_host || last - first_host >= hosts) return std::nullopt;
  return last - first_host;
}

}  // namespace grey::torture
