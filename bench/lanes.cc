// How long a request on the control lane takes, round trip, while nothing else happens and while
// the bulk lane is full: a server and a client with a loop and a thread each, over loopback.
// Control requests are sent on a schedule of their own and timed from when they were due.
//
// Each end has a processor of its own, as two nodes have. Left alone the scheduler at times keeps
// both on one, and what is measured then is the length of its slices.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>
#include <vector>
#include "apps/flags/flags.h"

#include "base/check.h"
#include "bench/processors.h"
#include "bench/spread.h"
#include "bench/yield_processor.h"
#include "cluster/node/bulk_turns.h"
#include "protocol/msgpack_writer.h"
#include "rpc/channel.h"
#include "rpc/server.h"
#include "transport/select/make_transport.h"

namespace grey::bench {
namespace {

using protocol::Lane;
using std::chrono::milliseconds;
using std::chrono::seconds;

protocol::SessionConfig session_of(NodeId self) {
  protocol::SessionConfig session;
  session.cluster_id = "lanes";
  session.self = protocol::PeerRole::node;
  session.node_id = self;
  session.incarnation = 1;
  session.topology_hash = 1;
  return session;
}

std::array<char, 32> no_random() { return {}; }

// Not measured: the first messages meet memory that nobody has touched yet.
constexpr Duration warm_up = milliseconds(500);

/// A node's way with lanes: bulk in turns, control at once.
class EchoServer final : public rpc::RequestHandler {
 public:
  explicit EchoServer(transport::RunnableTransport& transport)
      : bulk_(transport, [](const rpc::IncomingRequest& request, rpc::Responder responder) {
          (void)responder.answer({request.body, {}});
        }) {
    rpc::ServerOptions options;
    options.session = session_of(2);
    options.random = no_random;
    server_ = std::make_unique<rpc::Server>(transport, options, *this);
    GREY_CHECK(server_->listen({"127.0.0.1", 0}));
  }
  transport::Endpoint endpoint() const { return server_->local_endpoint(); }

 private:
  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder) override {
    if (request.peer->lane == Lane::bulk) return bulk_.on_request(request, std::move(responder));
    (void)responder.answer({request.body, {}});
  }
  void on_oneway(const rpc::IncomingOneway&) override {}
  void on_cancel(std::uint64_t, ErrorCode) override {}

  cluster::BulkTurns bulk_;
  std::unique_ptr<rpc::Server> server_;
};

struct Shape {
  std::size_t bulk_bytes = 200'000;
  int bulk_outstanding = 16;
  int phase_s = 5;
  int rounds = 5;
  bool json = false;
};

struct Figures {
  double p50_us = 0, p99_us = 0, p999_us = 0;
  double bulk_mib_per_s = 0;
};

/// One phase: idle or with bulk; on the client's loop.
class Phase {
 public:
  Phase(transport::RunnableTransport& transport, const transport::Endpoint& server,
        const Shape& shape, bool with_bulk)
      : transport_(transport), shape_(shape), with_bulk_(with_bulk) {
    msgpack::Writer(small_).str("ping");
    msgpack::Writer(large_).bin(Bytes(shape.bulk_bytes, 'b'));
    control_ = open(server, Lane::control);
    bulk_ = open(server, Lane::bulk);
    transport_.schedule_after(milliseconds(300), [this] { begin(); });
  }

  Figures figures() {
    std::sort(delays_.begin(), delays_.end());
    const auto at = [this](double part) {
      const auto place = part * static_cast<double>(delays_.size() - 1);
      return std::chrono::duration<double, std::micro>(delays_[static_cast<std::size_t>(place)])
          .count();
    };
    return {at(0.5), at(0.99), at(0.999),
            static_cast<double>(bulk_bytes_) / (1u << 20) / shape_.phase_s};
  }

 private:
  std::unique_ptr<rpc::Channel> open(const transport::Endpoint& server, Lane lane) {
    rpc::ChannelOptions options;
    options.endpoint = server;
    options.session = session_of(1);
    options.session.lane = lane;
    options.session.expected_node = 2;
    options.random = no_random;
    auto channel = std::make_unique<rpc::Channel>(transport_, options);
    channel->start();
    return channel;
  }
  rpc::CallOptions call_options() const {
    return {.method = 1,
            .deadline = transport_.now() + seconds(30),
            .reply_bytes_max = 1u << 20,
            .trace = {},
            .idempotency = {}};
  }
  void begin() {
    GREY_CHECK(control_->is_connected() && bulk_->is_connected());
    measured_from_ = transport_.now() + warm_up;
    end_ = measured_from_ + seconds(shape_.phase_s);
    if (with_bulk_) {
      for (int i = 0; i < shape_.bulk_outstanding; ++i) send_bulk();
    }
    send_control(transport_.now());
  }
  void send_bulk() {
    bulk_->call(call_options(), {large_, {}}, [this](const rpc::Reply& reply) {
      if (!reply.ok()) {
        if (reply.code == ErrorCode::closed_locally) return;
        std::fprintf(stderr, "lanes_bench: bulk: %s\n", reply.error().message().c_str());
        std::exit(9);
      }
      if (transport_.now() >= measured_from_) bulk_bytes_ += 2 * large_.size();
      if (transport_.now() < end_) send_bulk();
    });
  }
  void send_control(MonotonicTime due) {
    transport_.schedule_at(due, [this, due] {
      if (due >= end_) {
        transport_.schedule_after(milliseconds(200), [this] { transport_.stop(); });
        return;
      }
      control_->call(call_options(), {small_, {}}, [this, due](const rpc::Reply& reply) {
        GREY_CHECK(reply.ok() || reply.code == ErrorCode::closed_locally);
        if (due >= measured_from_) delays_.push_back(transport_.now() - due);
      });
      send_control(due + milliseconds(1));
    });
  }

  transport::RunnableTransport& transport_;
  const Shape& shape_;
  bool with_bulk_;
  Bytes small_, large_;
  MonotonicTime measured_from_{}, end_{};
  std::vector<Duration> delays_;
  std::uint64_t bulk_bytes_ = 0;
  std::unique_ptr<rpc::Channel> control_, bulk_;
};

std::unique_ptr<transport::RunnableTransport> make_loop() {
  auto chosen = transport::make_transport(transport::TransportKind::automatic);
  GREY_CHECK(chosen.has_value());
  return std::move(chosen->transport);
}

Figures measure(const Shape& shape, bool with_bulk) {
  const auto server_loop = make_loop();
  EchoServer server(*server_loop);
  const transport::Endpoint endpoint = server.endpoint();
  std::thread thread([&] {
    take_processor(0);
    server_loop->run();
  });
  Figures figures;
  std::thread([&] {
    take_processor(1);
    const auto loop = make_loop();
    Phase phase(*loop, endpoint, shape, with_bulk);
    loop->run();
    figures = phase.figures();
  }).join();
  server_loop->stop();
  thread.join();
  return figures;
}

/// No bulk, but no processor rests: threads spin that give way to any other. A host pauses a busy
/// machine more often than an idle one, and this tells that apart from what bulk does.
Figures measure_with_busy_processors(const Shape& shape) {
  const auto spin = [](const std::stop_token& token, int processor) {
    take_processor(processor);
    yield_processor();
    while (!token.stop_requested()) {
    }
  };
  const std::jthread first(spin, 0), second(spin, 1);
  return measure(shape, false);
}

double median(const std::vector<Figures>& all, double Figures::* member) {
  return spread(all, member).median;
}

int run(const Shape& shape) {
  std::vector<Figures> idle, busy, spinning;
  for (int i = 0; i < shape.rounds; ++i) {
    idle.push_back(measure(shape, false));
    busy.push_back(measure(shape, true));
    spinning.push_back(measure_with_busy_processors(shape));
  }
  nlohmann::json json;
  for (const auto& [name, all] : {std::pair("idle", &idle), std::pair("bulk_lane_full", &busy),
                                  std::pair("processors_busy", &spinning)}) {
    json[name] = {{"p50_us", median(*all, &Figures::p50_us)},
                  {"p99_us", median(*all, &Figures::p99_us)},
                  {"p999_us", median(*all, &Figures::p999_us)},
                  {"bulk_mib_per_s", median(*all, &Figures::bulk_mib_per_s)}};
    if (shape.json) continue;
    std::printf(
        "%-16s control round trip p50 %7.0f us  p99 %7.0f us  p99.9 %7.0f us   bulk %6.0f MiB/s\n",
        name, median(*all, &Figures::p50_us), median(*all, &Figures::p99_us),
        median(*all, &Figures::p999_us), median(*all, &Figures::bulk_mib_per_s));
  }
  if (shape.json) std::printf("%s\n", json.dump(2).c_str());
  return 0;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("lanes_bench: control requests beside a full bulk lane");
  grey::bench::Shape shape;
  flags.add("--bulk-bytes", &shape.bulk_bytes, "of each bulk request and its answer");
  flags.add("--outstanding", &shape.bulk_outstanding, "bulk requests", {.is_positive = true});
  flags.add("--seconds", &shape.phase_s, "of each phase");
  flags.add("--rounds", &shape.rounds, "of all three phases", {.is_positive = true});
  flags.add("--json", &shape.json, "print one JSON object");
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
