#include "bench/compare/load/session_load.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "base/prefetch.h"
#include "base/random.h"
#include "protocol/client_events.h"

namespace grey::compare {

namespace {

// Nodes cut off who has connected and says nothing if there are too many.
constexpr std::size_t handshakes_at_once = 32;

protocol::SessionConfig config_of(const ClientId& client) {
  protocol::SessionConfig config;
  config.self = protocol::PeerRole::client;
  config.client_id = client;
  config.random = system_random_bytes();
  return config;
}

}  // namespace

class SessionLoad::Line final : public bench::BareConnection, private protocol::ClientEvents {
 public:
  Line(SessionLoad& load, std::uint16_t to, const ClientId& client)
      : session(config_of(client), *this), port(to), load_(load) {}
  ~Line() override {
    if (descriptor >= 0) ::close(descriptor);
  }

  protocol::Session session;
  const std::uint16_t port;
  bool spoke = false;  // is among the load's spoken_

 private:
  void established(const protocol::PeerInfo&) override { ++load_.established_; }
  void response(const protocol::ResponseView& response, std::uint64_t context,
                const std::shared_ptr<Bytes>&) override {
    load_.on_response(static_cast<std::size_t>(context), response);
  }
  void failed(const Error& error) override { load_.result_ = std::unexpected(error); }

  SessionLoad& load_;
};

SessionLoad::SessionLoad(const Shape& shape, Meter& meter)
    : shape_(shape),
      meter_(meter),
      asked_at_(static_cast<std::size_t>(shape.connections * shape.depth)) {}

SessionLoad::~SessionLoad() = default;

SessionLoad::Line& SessionLoad::open(std::uint16_t port, const ClientId& client) {
  lines_.push_back(std::make_unique<Line>(*this, port, client));
  return *lines_.back();
}

void SessionLoad::connect_some() {
  const std::size_t end = std::min(connected_ + handshakes_at_once, lines_.size());
  for (; connected_ < end; ++connected_) {
    Line& line = *lines_[connected_];
    line.descriptor = bench::try_connect_to(line.port);
    ring_.adopt(line);
    line.session.start(instant());
    flush(line);
  }
}

Status SessionLoad::run() {
  now_ = heard_ = clock_.now();
  unix_ns_ = clock_.unix_time_ns();
  connect_some();
  while (result_ && (!over_ || outstanding_ > 0)) turn();
  return result_;
}

void SessionLoad::turn() {
  unix_ns_ = clock_.unix_time_ns();
  ring_.turn(
      turn_max,
      [this](bench::BareConnection& connection, std::string_view bytes) {
        receive(static_cast<Line&>(connection), bytes);
      },
      [](std::uint64_t, int) {});
  now_ = clock_.now();
  if (begun_) {
    over_ = meter_.is_over(now_);
  } else if (established_ == lines_.size()) {
    begun_ = true;
    heard_ = now_;
    meter_.begin(now_);
    for (std::size_t hand = 0; hand < asked_at_.size(); ++hand) begin_operation(hand);
  } else if (established_ == connected_) {
    heard_ = now_;
    connect_some();
  }
  for (Line* line : spoken_) flush(*line);
  spoken_.clear();
  if (result_ && now_ - heard_ > answer_max) {
    result_ = begun_ ? fail(ErrorCode::no_quorum, "no answer for ten seconds")
                     : fail(ErrorCode::connect_timeout, "not every session came about");
  }
}

void SessionLoad::receive(Line& line, ByteView bytes) {
  line.session.fetch();
  prefetch_bytes(line.next.data(), 0, 3 * cache_line_bytes);
  now_ = clock_.now();
  if (bytes.empty()) {
    line.session.receive_end(instant());
  } else {
    line.session.receive(bytes, instant());
  }
  if (line.session.has_output() && !std::exchange(line.spoke, true)) spoken_.push_back(&line);
}

void SessionLoad::begin_operation(std::size_t hand) {
  asked_at_[hand] = now_;
  ask(hand);
}

void SessionLoad::begin_call(std::size_t hand, Line& line, protocol::RequestOptions options,
                             const protocol::Body& body) {
  options.deadline = now_ + answer_max;
  options.context = hand;
  if (const auto sent = line.session.send_request(options, body, instant()); !sent) {
    result_ = std::unexpected(sent.error());
    return;
  }
  ++outstanding_;
  if (!std::exchange(line.spoke, true)) spoken_.push_back(&line);
}

void SessionLoad::on_response(std::size_t hand, const protocol::ResponseView& response) {
  --outstanding_;
  heard_ = now_;
  if (goes_on(hand, response)) {
    if (!over_) ask(hand);
    return;
  }
  const bool is_ok = response.code == ErrorCode::ok;
  const char* wrong = is_ok ? hear(hand, response.body) : nullptr;
  if (!is_ok) {
    meter_.failed(Error{response.code, std::string(response.detail)}.message());
  } else if (wrong != nullptr) {
    meter_.failed(wrong);
  } else {
    meter_.ended(asked_at_[hand], now_);
  }
  if (!over_) begin_operation(hand);
}

void SessionLoad::flush(Line& line) {
  line.spoke = false;
  while (line.session.has_output()) {
    line.session.take_output(batch_, instant());
    for (std::size_t i = 0; i < batch_.piece_count(); ++i) line.next += batch_.piece(i);
    batch_.clear();
  }
  ring_.send(line);
}

}  // namespace grey::compare
