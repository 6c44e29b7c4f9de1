// The same echo with nothing between it and the ring: what this machine can do at best.
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <deque>
#include <thread>
#include <vector>

#include "base/check.h"
#include "bench/bare_ring.h"
#include "bench/echo.h"
#include "bench/processors.h"

namespace grey::bench {
namespace {

struct Connection : BareConnection {
  std::size_t received = 0;
  std::deque<MonotonicTime> asked_at;
};

constexpr Duration turn_max = std::chrono::milliseconds(50);
constexpr auto no_results = [](std::uint64_t, int) {};

/// Connected pairs over loopback TCP.
class Pairs {
 public:
  explicit Pairs(std::size_t count) : servers(count), clients(count) {
    const int listener = listen_on(0);
    for (std::size_t i = 0; i < count; ++i) {
      clients[i].descriptor = connect_to(port_of(listener));
      servers[i].descriptor = ::accept(listener, nullptr, nullptr);
      GREY_CHECK(servers[i].descriptor >= 0);
      set_no_delay(servers[i].descriptor);
    }
    ::close(listener);
  }
  ~Pairs() {
    for (const auto* side : {&servers, &clients}) {
      for (const Connection& c : *side) ::close(c.descriptor);
    }
  }
  std::vector<Connection> servers, clients;
};

}  // namespace

EchoFigures echo_bare_uring(const EchoShape& shape) {
  Pairs pairs(static_cast<std::size_t>(shape.connections));
  std::atomic<bool> finished{false};
  std::atomic<std::uint64_t> server_syscalls{0};
  std::jthread serving([&] {
    take_processor(0);
    BareRing end;
    for (Connection& c : pairs.servers) end.adopt(c);
    const auto answer = [&](BareConnection& c, std::string_view bytes) {
      c.next += bytes;
      end.send(c);
    };
    while (!finished.load(std::memory_order_relaxed)) {
      end.turn(turn_max, answer, no_results);
      server_syscalls.store(end.system_calls(), std::memory_order_relaxed);
    }
  });

  EchoMeter meter(shape);
  std::uint64_t client_calls = 0, server_calls = 0;
  std::jthread([&] {
    take_processor(1);
    const SystemClock clock;
    const Bytes message(shape.message_bytes, 'm');
    BareRing end;
    const auto ask = [&](Connection& c, int times, MonotonicTime now) {
      for (int i = 0; i < times; ++i) {
        c.next += message;
        c.asked_at.push_back(now);
      }
      end.send(c);
    };
    meter.begin(clock.now());
    for (Connection& c : pairs.clients) {
      end.adopt(c);
      ask(c, shape.depth, clock.now());
    }
    std::uint64_t client_from = 0, server_from = 0;
    bool done = false;
    const auto take = [&](BareConnection& connection, std::string_view bytes) {
      auto& c = static_cast<Connection&>(connection);
      c.received += bytes.size();
      const MonotonicTime now = clock.now();
      int answered = 0;
      for (; c.received >= message.size(); c.received -= message.size()) {
        done = meter.completed(c.asked_at.front(), now) || done;
        c.asked_at.pop_front();
        ++answered;
      }
      ask(c, answered, now);
    };
    while (!done) {
      end.turn(turn_max, take, no_results);
      if (meter.measuring() && client_from == 0) {
        client_from = end.system_calls();
        server_from = server_syscalls.load(std::memory_order_relaxed);
      }
    }
    client_calls = end.system_calls() - client_from;
    server_calls = server_syscalls.load(std::memory_order_relaxed) - server_from;
  }).join();
  finished.store(true);
  serving.join();
  EchoFigures figures = meter.figures();
  const auto requests = static_cast<double>(meter.requests());
  figures.client_syscalls_per_request = static_cast<double>(client_calls) / requests;
  figures.server_syscalls_per_request = static_cast<double>(server_calls) / requests;
  return figures;
}

}  // namespace grey::bench
