// How much a client asks of a node, after what. The nodes answer when and as a test says, in
// simulated time.
#include "client/operation_table.h"

#include <gtest/gtest.h>

#include <deque>

#include "cluster/ring/token.h"
#include "rpc/server.h"
#include "transport/sim/sim_transport.h"
#include "transport/sim/world.h"

namespace grey::client {
namespace {

using namespace std::chrono_literals;

class ScriptedNode final : private rpc::RequestHandler {
 public:
  ScriptedNode(transport::sim::World& world, protocol::ClusterInfo info)
      : info_(std::move(info)), server_(world.transport(info_.self), options(), *this) {
    EXPECT_TRUE(server_.listen({"0.0.0.0", 7000}));
  }

  /// The oldest requests.
  void answer(std::size_t count, ErrorCode code, ByteView value = {}) {
    ASSERT_GE(held.size(), count);
    Bytes head;
    protocol::GetReply got;
    got.version = {{1, 1}, 1};
    got.value = value;
    encode_head(got, head);
    for (; count > 0; --count, held.pop_front()) {
      EXPECT_TRUE(code == ErrorCode::ok
                      ? held.front().answer({.head = head, .value = SharedBytes(Bytes(value))})
                      : held.front().refuse(code));
    }
  }

  std::deque<rpc::Responder> held;

 private:
  rpc::ServerOptions options() const {
    rpc::ServerOptions options;
    options.session.cluster_id = info_.cluster_id;
    options.session.self = protocol::PeerRole::node;
    options.session.node_id = info_.self;
    options.session.incarnation = 1;
    options.random = [] { return std::array<char, 32>{1}; };
    return options;
  }
  void on_request(const rpc::IncomingRequest& request, rpc::Responder responder) override {
    if (request.method == protocol::method::homes) {
      EXPECT_TRUE(responder.refuse(ErrorCode::unknown_method));
      return;
    }
    if (request.method != protocol::method::cluster_info)
      return held.push_back(std::move(responder));
    Bytes head;
    encode_head(info_, head);
    EXPECT_TRUE(responder.answer({.head = head, .value = {}}));
  }
  void on_oneway(const rpc::IncomingOneway&) override {}
  void on_cancel(std::uint64_t, ErrorCode) override {}

  protocol::ClusterInfo info_;
  rpc::Server server_;
};

class Pacing : public ::testing::Test {
 protected:
  static constexpr std::size_t plenty = 50;

  /// After it the client knows how long a get takes, and how large the one key's value is.
  void connect(unsigned hedge_percent, std::size_t value_bytes = 1) {
    protocol::ClusterInfo info;
    info.epoch = 1;
    info.cluster_id = "scripted";
    info.replication_factor = 3;
    info.virtual_nodes = 16;
    for (const NodeId id : {1, 2}) {
      info.nodes.push_back({id, transport::sim::host_name(id) + ":7000", "", ""});
    }
    for (const NodeId id : {1, 2}) {
      info.self = id;
      nodes_.emplace_back(world_, info);
    }
    Options options{.seeds = {info.nodes[0].endpoint}, .tenant = "tests"};
    options.hedge_percent = hedge_percent;
    options.attempt_timeout = 3s;
    Config config = Config::make(options).value();
    config.seed = 1;
    table_.emplace(world_.transport(100), std::move(config)).begin();
    wait(50ms);
    home = &nodes_[0];
    other = &nodes_[1];
    for (std::size_t i = 0; i < HedgePolicy::window; ++i) {
      start(1, OperationType::get);
      if (home->held.empty()) std::swap(home, other);
      answer(home, 1, ErrorCode::ok, Bytes(value_bytes, 'v'));
    }
    ASSERT_EQ(table_->size(), 0u);
    other->held.clear();
  }
  void wait(Duration time) {
    world_.run_for(time);
    table_->check_invariants();
  }
  void start(std::size_t count, OperationType type, const SharedBytes& value = {}) {
    for (; count > 0; --count) {
      RequestPtr request = make_request(type, "key", [](const FlowResult&, const Bytes&) {});
      request->value = value;
      table_->start(++last_id_, std::move(request), world_.now(), world_.now() + 60s);
    }
    wait(1ms);
  }
  void answer(ScriptedNode* node, std::size_t count, ErrorCode code, ByteView value = {}) {
    node->answer(count, code, value);
    wait(1ms);
  }
  /// How many of plenty the home gets at once, when all earlier ones are cancelled.
  std::size_t places(OperationType type) {
    for (std::uint64_t id = 1; id <= last_id_; ++id) table_->cancel(id);
    wait(1ms);
    home->held.clear();
    start(plenty, type);
    return home->held.size();
  }

  ScriptedNode* home = nullptr;
  ScriptedNode* other = nullptr;

 private:
  transport::sim::World world_{1};
  std::deque<ScriptedNode> nodes_;
  std::optional<OperationTable> table_;
  std::uint64_t last_id_ = 0;
};

TEST_F(Pacing, ARefusalCountsAlthoughTheHedgeSucceeds) {
  connect(100);
  start(3, OperationType::get);
  wait(10ms);
  answer(home, 1, ErrorCode::overloaded);
  answer(other, 3, ErrorCode::ok);
  EXPECT_EQ(places(OperationType::get), 2u);
}

TEST_F(Pacing, ThatOfTheHedgeIsNotHeldAgainstTheFirstNode) {
  connect(100);
  start(3, OperationType::get);
  wait(10ms);
  answer(home, 1, ErrorCode::deadline_exceeded);
  answer(other, 1, ErrorCode::overloaded);
  EXPECT_EQ(places(OperationType::get), plenty);
}

TEST_F(Pacing, NorIsTheFirstNodeCreditedWithItsSuccess) {
  connect(100);
  start(3, OperationType::get);
  answer(home, 1, ErrorCode::overloaded);
  wait(2 * flowcontrol::RefusalLimit::wary_time);
  answer(other, 2, ErrorCode::ok);
  EXPECT_EQ(places(OperationType::get), 2u);
}

TEST_F(Pacing, GetsThatFailSlowlyAreFollowedByFewer) {
  connect(0, 100'000);
  ASSERT_EQ(places(OperationType::get), 10u);
  wait(2 * Pacer::delay_target);
  answer(home, 10, ErrorCode::deadline_exceeded);
  EXPECT_EQ(places(OperationType::get), 5u);
}

TEST_F(Pacing, AConditionThatFailsWinsAPlaceBack) {
  connect(0);
  start(4, OperationType::cas);
  answer(home, 3, ErrorCode::overloaded);
  wait(flowcontrol::RefusalLimit::wary_time);
  ASSERT_EQ(home->held.size(), 1u);
  answer(home, 1, ErrorCode::precondition_failed);
  EXPECT_EQ(home->held.size(), 2u);
}

TEST_F(Pacing, ACallThatHangsInTheLastPlaceHoldsTheOthersUpForOneAttempt) {
  connect(0);
  start(4, OperationType::get);
  answer(home, 3, ErrorCode::overloaded);
  wait(2900ms);
  EXPECT_EQ(home->held.size() + other->held.size(), 1u);
  wait(200ms);
  EXPECT_EQ(other->held.size(), 4u);
}

TEST_F(Pacing, AGetPassesWritesThatWaitForCredit) {
  connect(0);
  start(6, OperationType::put, SharedBytes(Bytes(200'000, 'v')));
  wait(100ms);
  ASSERT_EQ(home->held.size(), 5u);
  start(1, OperationType::get);
  EXPECT_EQ(home->held.size(), 6u);
}

}  // namespace
}  // namespace grey::client
