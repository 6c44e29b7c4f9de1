#include "bench/bare_ring.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>

#include "base/check.h"

namespace grey::bench {

namespace {

constexpr unsigned buffer_count = 256;
constexpr unsigned buffer_bytes = 16 * 1024;

sockaddr_in loopback(std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

}  // namespace

BareRing::BareRing() {
  io_uring_params params{};
  params.flags = IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN |
                 IORING_SETUP_TASKRUN_FLAG | IORING_SETUP_CQSIZE | IORING_SETUP_SUBMIT_ALL;
  params.cq_entries = 8192;
  GREY_CHECK(io_uring_queue_init_params(1024, &ring_, &params) == 0);
  io_uring_register_ring_fd(&ring_);
  GREY_CHECK(posix_memalign(reinterpret_cast<void**>(&entries_), 4096,
                            buffer_count * sizeof(io_uring_buf)) == 0);
  std::memset(static_cast<void*>(entries_), 0, buffer_count * sizeof(io_uring_buf));
  data_.resize(std::size_t{buffer_count} * buffer_bytes);
  io_uring_buf_reg registration{};
  registration.ring_addr = reinterpret_cast<std::uintptr_t>(entries_);
  registration.ring_entries = buffer_count;
  GREY_CHECK(io_uring_register_buf_ring(&ring_, &registration, 0) == 0);
  for (unsigned i = 0; i < buffer_count; ++i) give_back(static_cast<std::uint16_t>(i));
}

BareRing::~BareRing() {
  io_uring_queue_exit(&ring_);
  std::free(entries_);
}

void BareRing::adopt(BareConnection& connection) {
  io_uring_sqe* entry = next_entry();
  io_uring_prep_recv_multishot(entry, connection.descriptor, nullptr, 0, 0);
  entry->flags |= IOSQE_BUFFER_SELECT;
  entry->user_data = reinterpret_cast<std::uintptr_t>(&connection) | receive_tag;
}

void BareRing::send(BareConnection& connection) {
  if (connection.sending || connection.over || connection.next.empty()) return;
  connection.in_flight.swap(connection.next);
  connection.next.clear();
  connection.sending = true;
  io_uring_sqe* entry = next_entry();
  io_uring_prep_send(entry, connection.descriptor, connection.in_flight.data(),
                     connection.in_flight.size(), MSG_WAITALL | MSG_NOSIGNAL);
  entry->user_data = reinterpret_cast<std::uintptr_t>(&connection) | send_tag;
}

void BareRing::sent(BareConnection& connection, int result) {
  connection.sending = false;
  if (result != static_cast<int>(connection.in_flight.size())) {
    connection.over = true;  // the receive says so, too
    return;
  }
  send(connection);
}

void BareRing::wait(Duration wait_max) {
  ++system_calls_;
  __kernel_timespec limit{.tv_sec = wait_max.count() / 1'000'000'000,
                          .tv_nsec = wait_max.count() % 1'000'000'000};
  io_uring_cqe* first = nullptr;
  io_uring_submit_and_wait_timeout(&ring_, &first, 1, &limit, nullptr);
  // Who wakes up has been given one completion, whatever else has come. The flag may be left over.
  unsigned before = 0;
  for (unsigned ready = io_uring_cq_ready(&ring_);
       ready != before && (IO_URING_READ_ONCE(*ring_.sq.kflags) & IORING_SQ_TASKRUN) != 0;
       ready = io_uring_cq_ready(&ring_)) {
    before = ready;
    ++system_calls_;
    io_uring_get_events(&ring_);
  }
}

io_uring_sqe* BareRing::next_entry() {
  if (io_uring_sqe* entry = io_uring_get_sqe(&ring_)) return entry;
  io_uring_submit(&ring_);
  ++system_calls_;
  return io_uring_get_sqe(&ring_);
}

std::string_view BareRing::received(std::uint16_t buffer, int size) const {
  return {data_.data() + std::size_t{buffer} * buffer_bytes, static_cast<std::size_t>(size)};
}

void BareRing::give_back(std::uint16_t buffer) {
  io_uring_buf_ring_add(entries_, data_.data() + std::size_t{buffer} * buffer_bytes, buffer_bytes,
                        buffer, io_uring_buf_ring_mask(buffer_count), 0);
  io_uring_buf_ring_advance(entries_, 1);
}

int try_connect_to(std::uint16_t port) {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address = loopback(port);
  GREY_CHECK(descriptor >= 0);
  if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    ::close(descriptor);
    return -1;
  }
  set_no_delay(descriptor);
  return descriptor;
}

int connect_to(std::uint16_t port) {
  const int descriptor = try_connect_to(port);
  GREY_CHECK(descriptor >= 0);
  return descriptor;
}

int listen_on(std::uint16_t port) {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address = loopback(port);
  GREY_CHECK(descriptor >= 0);
  const int yes = 1;  // its port is kept for it by who has started it
  ::setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  GREY_CHECK(::bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  GREY_CHECK(::listen(descriptor, 4096) == 0);
  return descriptor;
}

std::uint16_t port_of(int socket) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  GREY_CHECK(::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  return ntohs(address.sin_port);
}

void set_no_delay(int socket) {
  const int on = 1;
  GREY_CHECK(::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0);
}

}  // namespace grey::bench
