// io_uring with nothing between it and the program: what this machine can do at best. Multishot
// receives into a ring of buffers, at most one send under way on each connection, one system call a
// turn. For limits to compare with, and for load generators that must not be the bottleneck.
//
// One thread's. Aborts where a program would handle an error: what it runs against is on this
// machine.
#pragma once
#include <liburing.h>

#include <cstdint>
#include <string_view>

#include "base/bytes.h"
#include "base/clock.h"

namespace grey::bench {

/// Stays where it is until the ring is gone: the kernel knows its address.
struct BareConnection {
  int descriptor = -1;
  bool sending = false;
  bool over = false;  // the peer has gone
  Bytes next;         // to be sent with the next send()
  Bytes in_flight;
};

class BareRing {
 public:
  BareRing();
  ~BareRing();
  BareRing(const BareRing&) = delete;
  BareRing& operator=(const BareRing&) = delete;

  /// Begins to receive.
  void adopt(BareConnection& connection);
  /// Sends what is in `next`; goes on by itself while there is more.
  void send(BareConnection& connection);
  /// Any other operation: `prepare` fills in the entry; the result comes with `cookie`, which is
  /// below 2^62.
  template <typename Prepare>
  void operate(std::uint64_t cookie, Prepare prepare) {
    io_uring_sqe* entry = next_entry();
    prepare(entry);
    entry->user_data = cookie << 2 | other_tag;
  }

  /// One turn: submits, waits for something to happen (at most `wait_max`), and gives received
  /// bytes to `on_bytes(connection, bytes)` and results to `on_result(cookie, result)`. No bytes
  /// mean that the peer has gone.
  template <typename OnBytes, typename OnResult>
  void turn(Duration wait_max, OnBytes on_bytes, OnResult on_result) {
    wait(wait_max);
    unsigned head = 0;
    unsigned count = 0;
    io_uring_cqe* completion = nullptr;
    io_uring_for_each_cqe(&ring_, head, completion) {
      ++count;
      const std::uint64_t data = completion->user_data;
      if ((data & 3) == other_tag) {
        on_result(data >> 2, completion->res);
        continue;
      }
      auto& connection = *reinterpret_cast<BareConnection*>(data & ~std::uint64_t{3});
      if ((data & 3) == send_tag) {
        sent(connection, completion->res);
        continue;
      }
      if (completion->res > 0) {
        const auto buffer =
            static_cast<std::uint16_t>(completion->flags >> IORING_CQE_BUFFER_SHIFT);
        on_bytes(connection, received(buffer, completion->res));
        give_back(buffer);
      }
      if (completion->flags & IORING_CQE_F_MORE) continue;
      if (completion->res > 0 || completion->res == -ENOBUFS) {
        adopt(connection);
      } else {
        connection.over = true;
        on_bytes(connection, std::string_view());
      }
    }
    io_uring_cq_advance(&ring_, count);
  }

  std::uint64_t system_calls() const noexcept { return system_calls_; }

 private:
  static constexpr std::uint64_t receive_tag = 0, send_tag = 1, other_tag = 2;

  void wait(Duration wait_max);
  void sent(BareConnection& connection, int result);
  io_uring_sqe* next_entry();
  std::string_view received(std::uint16_t buffer, int size) const;
  void give_back(std::uint16_t buffer);

  io_uring ring_{};
  io_uring_buf_ring* entries_ = nullptr;
  Bytes data_;
  std::uint64_t system_calls_ = 0;
};

/// Connects to a port of the loopback interface, or listens on one (0: any that is free).
int connect_to(std::uint16_t port);
int listen_on(std::uint16_t port);
/// -1 if nobody listens, which a ring takes for a connection whose peer has gone.
int try_connect_to(std::uint16_t port);
std::uint16_t port_of(int socket);
/// Small messages leave at once.
void set_no_delay(int socket);

}  // namespace grey::bench
