#include "bench/compare/run/own_network.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

namespace grey::compare {
namespace {

std::string network_of_thread() {
  return std::filesystem::read_symlink("/proc/thread-self/ns/net");
}

bool reaches_loopback() {
  const sockaddr_in address{.sin_family = AF_INET,
                            .sin_port = htons(9),
                            .sin_addr = {htonl(INADDR_LOOPBACK)},
                            .sin_zero = {}};
  const int socket = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const int result = ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address);
  ::close(socket);
  return result == 0;
}

/// Asks the kernel itself, so that a refusal for no reason is not taken for a lack of privileges.
bool is_privileged() {
  bool may = false;
  std::thread([&] {
    const int present = ::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
    may = ::setns(present, CLONE_NEWNET) == 0 && ::unshare(CLONE_NEWNET) == 0 &&
          ::access("/proc/sys/net/ipv4/tcp_congestion_control", W_OK) == 0;
    ::close(present);
    const int socket = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), size = 1;
    // Of those that take CAP_NET_ADMIN, a call that changes nothing else.
    may = may && ::setsockopt(socket, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof size) == 0;
    ::close(socket);
  }).join();
  return may;
}

TEST(OwnNetwork, OnlyBbrPaces) {
  EXPECT_TRUE(paces("bbr"));
  EXPECT_TRUE(paces("bbr2"));
  EXPECT_FALSE(paces("cubic"));
  EXPECT_FALSE(paces("reno"));
}

TEST(OwnNetwork, HasLoopbackUnderRenoAndLeavesTheMachineAlone) {
  const std::string network = network_of_thread(), control = congestion_control();
  std::thread([&] {
    const bool must_enter = is_privileged();
    const Status entered = enter_own_network();
    const bool has_entered = entered.has_value();
    EXPECT_TRUE(has_entered || !must_enter) << entered.error().detail;
    EXPECT_EQ(network_of_thread() != network, has_entered);
    EXPECT_EQ(congestion_control(), has_entered ? "reno" : control);
    EXPECT_TRUE(reaches_loopback());
  }).join();
  EXPECT_EQ(congestion_control(), control);
}

TEST(OwnNetwork, WhoMayNotHaveOneStaysAndIsToldWhy) {
  const std::string network = network_of_thread();
  std::thread([&] {
    constexpr uid_t nobody = 65534;
    // The system call is for this thread; the library's function would be for all.
    ::syscall(SYS_setresuid, nobody, nobody, nobody);
    const Status entered = enter_own_network();
    ASSERT_FALSE(entered);
    EXPECT_NE(entered.error().detail.find("no network namespace"), std::string::npos);
    EXPECT_EQ(network_of_thread(), network);
  }).join();
}

}  // namespace
}  // namespace grey::compare
