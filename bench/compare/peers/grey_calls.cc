#include "bench/compare/peers/grey_calls.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/random.h"
#include "bench/compare/load/session_load.h"
#include "bench/compare/peers/echo_methods.h"
#include "bench/compare/run/value_cycle.h"
#include "cluster/ring/ring.h"
#include "cluster/ring/token.h"
#include "protocol/data_messages.h"
#include "protocol/list_messages.h"
#include "protocol/msgpack_writer.h"

namespace grey::compare {

namespace {

constexpr std::string_view tenant = "compare";

class StoreCalls final : public SessionLoad {
 public:
  StoreCalls(const cluster::Ring& ring, const Shape& shape, Versions& versions, Meter& meter)
      : SessionLoad(shape, meter),
        epoch_(ring.topology().epoch),
        nodes_(ring.topology().nodes.size()),
        keys_(shape),
        own_keys_(shape, static_cast<std::size_t>(shape.connections * shape.depth)),
        values_(shape.value_bytes),
        versions_(versions),
        hands_(static_cast<std::size_t>(shape.connections * shape.depth)) {
    Random random(system_seed());
    for (int i = 0; i < shape.connections; ++i) {
      Client& client = clients_.emplace_back();
      client.id = {random.next(), random.next()};
      for (const cluster::TopologyNode& node : ring.topology().nodes) {
        const auto endpoint = transport::Endpoint::parse(node.endpoint);
        GREY_CHECK(endpoint.has_value());
        client_lines_.push_back(&open(endpoint->port, client.id));
      }
    }
    for (std::uint64_t key = 0; key < shape.keys; ++key) {
      const auto range = ring.range_of(cluster::token_of(tenant, key_name(key)));
      const auto& nodes = ring.topology().nodes;
      const auto home =
          std::ranges::find(nodes, ring.homes_of(range).front(), &cluster::TopologyNode::id);
      homes_.push_back(static_cast<std::uint8_t>(home - nodes.begin()));
    }
  }

 private:
  struct Client {
    ClientId id;
    std::uint64_t sequence = 0;
  };
  struct Hand {
    std::uint64_t key = 0;
    OperationId operation;
    std::optional<OperationId> read;  // a count has read this version, and swaps next
  };

  void ask(std::size_t number) override {
    const std::uint32_t which =
        static_cast<std::uint32_t>(number) / static_cast<std::uint32_t>(shape_.depth);
    Client& client = clients_[which];
    Hand& hand = hands_[number];
    const bool swaps = shape_.operation == Operation::cas || hand.read;
    if (!hand.read) hand.key = swaps ? own_keys_.next(number) : keys_.next();
    const ShortBytes key = key_name(hand.key);
    protocol::RequestOptions options{.reply_bytes_max = 1024, .tenant = tenant};
    Line& line = *client_lines_[which * nodes_ + homes_[hand.key]];
    head_.clear();
    if (shape_.operation == Operation::get || (shape_.operation == Operation::count && !swaps)) {
      options.method = protocol::method::get;
      options.reply_bytes_max += static_cast<std::uint32_t>(shape_.value_bytes);
      protocol::encode_head(protocol::GetRequest{.key = key}, head_);
      return begin_call(number, line, options, {.head = head_});
    }
    if (shape_.operation == Operation::list) {
      options.method = protocol::method::list;
      options.reply_bytes_max =
          static_cast<std::uint32_t>(protocol::limit::list_overhead_bytes +
                                     folder_keys * (protocol::limit::list_entry_overhead_bytes +
                                                    key.size() + shape_.value_bytes));
      const Bytes folder = folder_of(hand.key);
      protocol::encode_head(protocol::ListRequest{.prefix = folder, .with_values = true}, head_);
      return begin_call(number, line, options, {.head = head_});
    }
    hand.operation = {client.id, ++client.sequence};
    const protocol::WireWindow window = {epoch_, {}, std::uint64_t{1} << 20};
    const SharedBytes& value = values_.next();
    if (swaps) {
      options.method = protocol::method::cas;
      const OperationId expected = hand.read ? *hand.read : versions_[hand.key];
      using Expect = protocol::CasRequest::Expect;
      protocol::encode_head(
          protocol::CasRequest{.key = key,
                               .operation = hand.operation,
                               .window = window,
                               .expect = expected ? Expect::version : Expect::absent,
                               .expected_version = expected,
                               .value = value.view()},
          head_);
    } else {
      options.method = protocol::method::put;
      protocol::encode_head(
          protocol::PutRequest{
              .key = key, .operation = hand.operation, .window = window, .value = value.view()},
          head_);
    }
    begin_call(number, line, options, {head_, value});
  }

  bool goes_on(std::size_t number, const protocol::ResponseView& response) override {
    if (shape_.operation != Operation::count) return false;
    Hand& hand = hands_[number];
    if (std::exchange(hand.read, {})) return response.code == ErrorCode::precondition_failed;
    if (response.code != ErrorCode::ok) return false;
    protocol::GetReply got;
    GREY_CHECK(protocol::decode(response.body, protocol::DataLimits{}, got) == ErrorCode::ok);
    hand.read = got.version;
    return true;
  }

  const char* hear(std::size_t number, ByteView body) override {
    if (shape_.operation == Operation::cas) {
      versions_[hands_[number].key] = hands_[number].operation;
    } else if (shape_.operation == Operation::get) {
      protocol::GetReply got;
      if (protocol::decode(body, protocol::DataLimits{}, got) != ErrorCode::ok ||
          got.value.size() != shape_.value_bytes) {
        return "the key has another value";
      }
    } else if (shape_.operation == Operation::list && !is_whole_folder(body)) {
      return "another listing";
    }
    return nullptr;
  }

  bool is_whole_folder(ByteView body) const {
    protocol::ListReply page;
    return protocol::decode(body, protocol::DataLimits{}, page) == ErrorCode::ok &&
           page.entries.size() == folder_keys && !page.continuation &&
           std::ranges::all_of(page.entries, [&](const protocol::ListEntry& entry) {
             return entry.value && entry.value->size() == shape_.value_bytes;
           });
  }

  const std::uint64_t epoch_;
  const std::size_t nodes_;
  KeyOrder keys_;
  OwnKeys own_keys_;
  ValueCycle values_;
  Versions& versions_;
  std::vector<Hand> hands_;
  std::vector<Client> clients_;
  std::vector<Line*> client_lines_;  // of one after the other, in the order of the topology's nodes
  std::vector<std::uint8_t> homes_;  // of each key, among the lines
  Bytes head_;
};

class EchoCalls final : public CallLoad {
 public:
  EchoCalls(std::uint16_t port, protocol::Lane lane, const Shape& shape, Meter& meter)
      : CallLoad(shape, meter) {
    msgpack::Writer(head_).bin_header(shape.value_bytes);
    body_ = {head_, SharedBytes(Bytes(shape.value_bytes, 'm'))};
    for (int i = 0; i < shape.connections; ++i) {
      rpc::Channel& channel =
          open({"127.0.0.1", port}, {1, static_cast<std::uint64_t>(i + 1)}, lane);
      channels_.insert(channels_.end(), static_cast<std::size_t>(shape.depth), &channel);
    }
  }

 private:
  bool echoes() const { return shape_.operation == Operation::echo; }
  void ask(std::size_t hand) override {
    const auto size = static_cast<std::uint32_t>(shape_.value_bytes);
    begin_call(hand, *channels_[hand],
               {.method = echoes() ? echo_method : send_method,
                .deadline = deadline(),
                .reply_bytes_max = 64 + (echoes() ? size : 0),
                .trace = {},
                .idempotency = {}},
               body_);
  }
  const char* hear(std::size_t, const rpc::Reply& reply) override {
    return !echoes() || reply.body.size() == body_.size() ? nullptr : "another answer";
  }

  Bytes head_;
  protocol::Body body_;
  std::vector<rpc::Channel*> channels_;  // of each hand
};

}  // namespace

Status drive_store(const cluster::Topology& topology, const Shape& shape, Versions& versions,
                   Meter& meter) {
  const auto ring = cluster::Ring::make(topology);
  if (!ring) return std::unexpected(ring.error());
  if (shape.operation == Operation::cas) versions.resize(shape.keys);
  return StoreCalls(*ring, shape, versions, meter).run();
}

Status drive_echo(std::uint16_t port, protocol::Lane lane, const Shape& shape, Meter& meter) {
  return EchoCalls(port, lane, shape, meter).run();
}

}  // namespace grey::compare
