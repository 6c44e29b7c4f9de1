#include "bench/compare/peers/call_load.h"

#include <algorithm>

#include "base/check.h"
#include "base/random.h"
#include "transport/select/make_transport.h"

namespace grey::compare {

CallLoad::CallLoad(const Shape& shape, Meter& meter)
    : shape_(shape),
      meter_(meter),
      asked_(static_cast<std::size_t>(shape.connections * shape.depth)) {
  auto chosen = transport::make_transport(transport::TransportKind::automatic);
  GREY_CHECK(chosen.has_value());
  transport_ = std::move(chosen->transport);
}

CallLoad::~CallLoad() {
  over_ = true;  // calls that end now are the last
  channels_.clear();
}

rpc::Channel& CallLoad::open(const transport::Endpoint& endpoint, const ClientId& client,
                             protocol::Lane lane) {
  rpc::ChannelOptions options;
  options.endpoint = endpoint;
  options.session.self = protocol::PeerRole::client;
  options.session.lane = lane;
  options.session.client_id = client;
  options.random = system_random_bytes;
  channels_.push_back(
      std::make_unique<rpc::Channel>(*transport_, std::move(options), &breakers_.emplace_back()));
  channels_.back()->start();
  return *channels_.back();
}

Status CallLoad::run() {
  connect_end_ = transport_->now() + answer_max;
  tick();
  transport_->run();
  return result_;
}

bool CallLoad::all_connected() const {
  return std::ranges::all_of(channels_,
                             [](const auto& channel) { return channel->is_connected(); });
}

void CallLoad::tick() {
  const MonotonicTime now = transport_->now();
  if (begun_) {
    over_ = meter_.is_over(now);
    if (over_ && outstanding_ == 0) return transport_->stop();
  } else if (all_connected()) {
    begun_ = true;
    now_ = now;
    meter_.begin(now);
    for (std::size_t hand = 0; hand < asked_.size(); ++hand) ask(hand);
  } else if (now > connect_end_) {
    result_ = fail(ErrorCode::connect_timeout, "not every connection came about");
    return transport_->stop();
  }
  transport_->schedule_after(tick_interval, [this] { tick(); });
}

void CallLoad::begin_call(std::size_t hand, rpc::Channel& channel, const rpc::CallOptions& options,
                          const protocol::Body& body) {
  asked_[hand] = {now_, &channel};
  ++outstanding_;
  channel.call(options, body, *this, hand);
}

void CallLoad::on_reply(std::uint64_t cookie, const rpc::Reply& reply) {
  --outstanding_;
  const auto hand = static_cast<std::size_t>(cookie);
  // Answers that have come together share a look at the clock, as in the other generators.
  now_ = reply.answered ? asked_[hand].channel->last_progress() : transport_->now();
  const char* wrong = reply.ok() ? hear(hand, reply) : nullptr;
  if (!reply.ok()) {
    meter_.failed(reply.error().message());
  } else if (wrong != nullptr) {
    meter_.failed(wrong);
  } else {
    meter_.ended(asked_[hand].at, now_);
  }
  if (!over_) ask(hand);
}

}  // namespace grey::compare
