#include "bench/compare/load/stream_load.h"

#include <unistd.h>

#include <deque>
#include <utility>
#include <vector>

#include "bench/bare_ring.h"

namespace grey::compare {

namespace {

struct Client : bench::BareConnection {
  Bytes rest;  // of an answer that is not whole
  std::deque<MonotonicTime> asked_at;
};

class Clients {
 public:
  Clients(const std::vector<std::uint16_t>& ports, const Shape& shape, Dialogue& dialogue,
          Meter& meter)
      : shape_(shape),
        dialogue_(dialogue),
        meter_(meter),
        clients_(static_cast<std::size_t>(shape.connections)) {
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      clients_[i].descriptor = bench::try_connect_to(ports[i % ports.size()]);
    }
  }
  ~Clients() {
    for (const Client& client : clients_) ::close(client.descriptor);
  }

  Status run() {
    meter_.begin(clock_.now());
    for (Client& client : clients_) {
      ring_.adopt(client);
      ask(client, shape_.depth, clock_.now());
    }
    MonotonicTime heard = clock_.now();
    while (!over_ || outstanding_ > 0) {
      ring_.turn(
          turn_max,
          [this](bench::BareConnection& connection, std::string_view bytes) {
            hear(static_cast<Client&>(connection), bytes);
          },
          [](std::uint64_t, int) {});
      if (lost_) return fail(ErrorCode::connection_reset, "the server has gone");
      const MonotonicTime now = clock_.now();
      over_ = meter_.is_over(now);
      if (std::exchange(progress_, false)) heard = now;
      if (now - heard > answer_max) return fail(ErrorCode::no_quorum, "no answer for ten seconds");
    }
    return {};
  }

 private:
  void ask(Client& client, int times, MonotonicTime now) {
    for (int i = 0; i < times; ++i) {
      dialogue_.ask(client.next);
      client.asked_at.push_back(now);
    }
    outstanding_ += static_cast<std::uint64_t>(times);
    ring_.send(client);
  }

  void hear(Client& client, std::string_view bytes) {
    if (bytes.empty()) {
      lost_ = true;
      return;
    }
    progress_ = true;
    const bool continued = !client.rest.empty();
    if (continued) client.rest += bytes;
    std::string_view left = continued ? std::string_view(client.rest) : bytes;
    const MonotonicTime now = clock_.now();
    int answers = 0;
    while (!left.empty() && !client.asked_at.empty()) {
      std::string_view failure;
      const std::size_t size = dialogue_.hear(left, failure);
      if (size == 0) break;
      left.remove_prefix(size);
      if (failure.empty()) {
        meter_.ended(client.asked_at.front(), now);
      } else {
        meter_.failed(failure);
      }
      client.asked_at.pop_front();
      ++answers;
    }
    client.rest = Bytes(left);
    outstanding_ -= static_cast<std::uint64_t>(answers);
    if (!over_) ask(client, answers, now);
  }

  const Shape& shape_;
  Dialogue& dialogue_;
  Meter& meter_;
  const SystemClock clock_;
  std::vector<Client> clients_;
  bench::BareRing ring_;
  std::uint64_t outstanding_ = 0;
  bool over_ = false;
  bool lost_ = false;
  bool progress_ = false;
};

}  // namespace

Status run_stream_load(const std::vector<std::uint16_t>& ports, const Shape& shape,
                       Dialogue& dialogue, Meter& meter) {
  return Clients(ports, shape, dialogue, meter).run();
}

}  // namespace grey::compare
