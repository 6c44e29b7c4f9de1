#include "bench/open_loop.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/random.h"
#include "base/seconds.h"
#include "base/thread_usage.h"
#include "cluster/ring/ring.h"
#include "cluster/ring/token.h"
#include "protocol/data_messages.h"
#include "rpc/channel.h"
#include "transport/asio/asio_transport.h"

namespace grey::bench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration put_timeout = seconds(1);
constexpr Duration tick = milliseconds(1);
constexpr std::string_view tenant = "bench";

cluster::Topology topology_of(const protocol::ClusterInfo& info) {
  cluster::Topology topology;
  topology.cluster_id = info.cluster_id;
  topology.epoch = info.epoch;
  topology.replication_factor = info.replication_factor;
  topology.virtual_nodes = info.virtual_nodes;
  for (const protocol::WireNode& node : info.nodes) {
    topology.nodes.push_back({node.id, node.endpoint, node.rack, node.zone, node.preferred_home});
  }
  return topology;
}

class Generator final : public OpenLoop, private rpc::CallSink {
 public:
  Generator(std::size_t value_bytes, std::uint64_t keys, std::uint64_t seed)
      : random_(seed), value_(Bytes(value_bytes, 'v')), keys_(keys) {
    auto made = transport::asio::AsioTransport::create(context_.get_executor());
    GREY_CHECK(made.has_value());
    transport_ = std::move(*made);
    identity_ = {random_.next(), random_.next()};
  }
  ~Generator() override {
    channels_.clear();
    seed_channel_.reset();
  }

  Status join(const std::vector<std::string>& endpoints);
  Tally run(double per_second, int schedule_factor, Duration length) override;
  double closed_loop_rate(std::size_t outstanding, Duration length) override;

 private:
  std::unique_ptr<rpc::Channel> open(const std::string& endpoint, NodeId node);
  /// Runs the loop until `done` holds or `limit` has passed.
  void run_until(const std::function<bool()>& done, Duration limit);
  void prepare();
  void put(MonotonicTime due);
  void arrive();
  void burn();
  void on_reply(std::uint64_t cookie, const rpc::Reply& reply) override;

  Random random_;
  SharedBytes value_;
  const std::uint64_t keys_;
  std::uint64_t puts_ = 0;
  boost::asio::io_context context_{1};
  std::unique_ptr<transport::Transport> transport_;
  ClientId identity_;
  std::optional<cluster::Ring> ring_;
  std::unique_ptr<rpc::Channel> seed_channel_;
  std::map<NodeId, std::unique_ptr<rpc::Channel>> channels_;
  std::uint64_t sequence_ = 0;
  std::vector<MonotonicTime> due_;  // by cookie
  // The request that prepare() has made.
  Bytes key_, head_;
  NodeId home_ = 0;
  // Of the current run.
  Tally tally_;
  std::uint64_t outstanding_ = 0;
  bool closed_loop_ = false;
  double interval_ns_ = 0;
  int factor_ = 1;
  std::uint64_t scheduled_ = 0;
  MonotonicTime begun_{}, end_{};
  Duration processor_begun_{};
  double put_cost_ns_ = 0;  // of the processor's time, for one that is sent and answered
};

std::unique_ptr<rpc::Channel> Generator::open(const std::string& endpoint, NodeId node) {
  rpc::ChannelOptions options;
  const auto parsed = transport::Endpoint::parse(endpoint);
  GREY_CHECK(parsed.has_value());
  options.endpoint = *parsed;
  options.session.self = protocol::PeerRole::client;
  options.session.client_id = identity_;
  options.session.expected_node = node;
  options.random = [this] {
    std::array<char, 32> out;
    for (char& c : out) c = static_cast<char>(random_.next());
    return out;
  };
  auto channel = std::make_unique<rpc::Channel>(*transport_, std::move(options));
  channel->start();
  return channel;
}

Status Generator::join(const std::vector<std::string>& endpoints) {
  seed_channel_ = open(endpoints.front(), 0);
  bool answered = false;
  Result<protocol::ClusterInfo> info = fail(ErrorCode::connect_timeout, endpoints.front());
  run_until([&] { return seed_channel_->is_connected(); }, seconds(10));
  seed_channel_->call({.method = protocol::method::cluster_info,
                       .deadline = transport_->now() + seconds(5),
                       .reply_bytes_max = 1u << 20,
                       .tenant = tenant,
                       .trace = {},
                       .idempotency = {}},
                      {}, [&](const rpc::Reply& reply) {
                        answered = true;
                        info = reply.ok() ? protocol::decode_cluster_info(reply.body)
                                          : std::unexpected(reply.error());
                      });
  run_until([&] { return answered; }, seconds(10));
  if (!info) return std::unexpected(info.error());
  auto ring = cluster::Ring::make(topology_of(*info));
  if (!ring) return std::unexpected(ring.error());
  ring_ = std::move(*ring);
  for (const protocol::WireNode& node : info->nodes) {
    channels_[node.id] = open(node.endpoint, node.id);
  }
  const auto all_connected = [this] {
    return std::all_of(channels_.begin(), channels_.end(),
                       [](const auto& entry) { return entry.second->is_connected(); });
  };
  run_until(all_connected, seconds(10));
  if (!all_connected()) return fail(ErrorCode::connect_timeout, "a node did not answer");
  return {};
}

void Generator::run_until(const std::function<bool()>& done, Duration limit) {
  const MonotonicTime end = transport_->now() + limit;
  while (!done() && transport_->now() < end) context_.run_one_for(milliseconds(10));
}

// The next key, its home, and the request up to the value's bytes: what a put costs before it is
// sent.
void Generator::prepare() {
  key_ = "load/" + std::to_string(identity_.low) + "/" +
         std::to_string(keys_ == 0 ? puts_ : puts_ % keys_);
  home_ = ring_->homes_of(ring_->range_of(cluster::token_of(tenant, key_))).front();
  protocol::PutRequest request;
  request.key = key_;
  request.operation = {identity_, ++sequence_};
  request.window = {ring_->topology().epoch, {}, std::uint64_t{1} << 20};
  request.value = value_.view();
  head_.clear();
  protocol::encode_head(request, head_);
}

void Generator::put(MonotonicTime due) {
  ++puts_;
  ++tally_.offered;
  ++outstanding_;
  due_.push_back(due);
  channels_.at(home_)->call({.method = protocol::method::put,
                             .deadline = due + put_timeout,
                             .reply_bytes_max = 1024,
                             .tenant = tenant,
                             .trace = {},
                             .idempotency = {}},
                            {head_, value_}, *this, due_.size() - 1);
}

// Everything that has become due since the last time.
void Generator::arrive() {
  const MonotonicTime now = transport_->now();
  while (true) {
    const auto offset =
        Duration(static_cast<std::int64_t>(interval_ns_ * static_cast<double>(scheduled_)));
    const MonotonicTime due = begun_ + offset;
    if (due > now || due >= end_) break;
    prepare();
    if (scheduled_++ % static_cast<std::uint64_t>(factor_) == 0) put(due);
  }
  if (factor_ > 1) burn();
  if (now < end_) transport_->schedule_after(tick, [this] { arrive(); });
}

// What the puts so far would have taken, had they all been sent; a part of a tick at a time, so
// that answers are still read in time.
void Generator::burn() {
  const Duration owed(static_cast<std::int64_t>(put_cost_ns_ * static_cast<double>(scheduled_)));
  const Duration begun = thread_time_computed();
  const Duration until = std::min(processor_begun_ + owed, begun + tick);
  while (thread_time_computed() < until) {
  }
}

void Generator::on_reply(std::uint64_t cookie, const rpc::Reply& reply) {
  --outstanding_;
  const MonotonicTime now = transport_->now();
  const Duration delay = now - due_[cookie];
  if (reply.ok() && delay <= put_timeout) {
    ++tally_.in_time;
    tally_.within_run += now <= end_ ? 1 : 0;
    tally_.delays_us.push_back(static_cast<std::uint32_t>(delay / std::chrono::microseconds(1)));
  } else if (reply.code == ErrorCode::overloaded) {
    ++(reply.answered ? tally_.overloaded : tally_.not_sent);
  } else if (reply.ok() || reply.code == ErrorCode::deadline_exceeded) {
    ++tally_.expired;
  } else {
    ++tally_.other;
    tally_.other_code = reply.code;
  }
  if (closed_loop_ && now < end_ && reply.ok()) {
    prepare();
    put(now);
  }
}

Tally Generator::run(double per_second, int schedule_factor, Duration length) {
  tally_ = {};
  due_.clear();
  closed_loop_ = false;
  factor_ = schedule_factor;
  interval_ns_ = 1e9 / (per_second * schedule_factor);
  scheduled_ = 0;
  processor_begun_ = thread_time_computed();
  begun_ = transport_->now();
  end_ = begun_ + length;
  arrive();
  run_until([this] { return transport_->now() >= end_; }, length + seconds(1));
  tally_.processor = thread_time_computed() - processor_begun_;
  if (factor_ == 1 && scheduled_ > 0) {
    put_cost_ns_ = static_cast<double>(tally_.processor.count()) / static_cast<double>(scheduled_);
  }
  run_until([this] { return outstanding_ == 0; }, put_timeout + seconds(5));
  tally_.length = length;
  return std::exchange(tally_, {});
}

double Generator::closed_loop_rate(std::size_t outstanding, Duration length) {
  tally_ = {};
  due_.clear();
  closed_loop_ = true;
  begun_ = transport_->now();
  end_ = begun_ + length;
  for (std::size_t i = 0; i < outstanding; ++i) {
    prepare();
    put(begun_);
  }
  run_until([this] { return transport_->now() >= end_ && outstanding_ == 0; },
            length + put_timeout + seconds(5));
  tally_.length = length;
  return tally_.goodput();
}

}  // namespace

double Tally::goodput() const { return static_cast<double>(within_run) / in_seconds(length); }

double Tally::percentile_ms(double part) const {
  if (delays_us.empty()) return 0;
  std::vector<std::uint32_t> sorted = delays_us;
  const auto place = static_cast<std::ptrdiff_t>(part * static_cast<double>(sorted.size() - 1));
  std::nth_element(sorted.begin(), sorted.begin() + place, sorted.end());
  return sorted[static_cast<std::size_t>(place)] / 1e3;
}

void Tally::add(const Tally& more) {
  offered += more.offered;
  in_time += more.in_time;
  within_run += more.within_run;
  overloaded += more.overloaded;
  not_sent += more.not_sent;
  expired += more.expired;
  other += more.other;
  if (more.other > 0) other_code = more.other_code;
}

Result<std::unique_ptr<OpenLoop>> OpenLoop::connect(const std::vector<std::string>& endpoints,
                                                    std::size_t value_bytes, std::uint64_t keys) {
  auto generator = std::make_unique<Generator>(value_bytes, keys, system_seed());
  if (const Status joined = generator->join(endpoints); !joined) {
    return std::unexpected(joined.error());
  }
  return generator;
}

}  // namespace grey::bench
