// Calls that are waited for beyond their deadline while the peer makes progress.
#include "rpc/testing/fixture.h"

namespace grey::rpc {
namespace {

using namespace testing;

class Progress : public RpcTest {
 protected:
  void SetUp() override { channel_options.connection.ping_interval = 100ms; }

  /// Of a call that has one second, and five with progress. Sets `took`.
  const Ended& end_of(std::uint32_t method, std::size_t bytes) {
    Bytes body;
    msgpack::Writer(body).bin(Bytes(bytes, 'x'));
    const MonotonicTime begin = world.now();
    channel->call({.method = method,
                   .deadline = begin + 1s,
                   .deadline_with_progress = begin + 5s,
                   .reply_bytes_max = 4u << 20},
                  {body, {}}, sink, 0);
    EXPECT_TRUE(world.run_until([&] { return sink.ended.contains(0); }, 60s));
    took = std::chrono::floor<std::chrono::seconds>(world.now() - begin);
    return sink.ended.at(0);
  }
  void connect_with(transport::sim::HostId slow_sender, std::uint64_t bytes_per_s) {
    world.set_link_options(slow_sender, 3 - slow_sender, {.bandwidth_bytes_per_s = bytes_per_s});
    connect();
  }

  std::chrono::seconds took{};
};

TEST_F(Progress, AnAnswerInChunksIsWaitedFor) {
  connect_with(2, 300'000);
  EXPECT_EQ(end_of(method::echo, 1'000'000).code, ErrorCode::ok);
  EXPECT_EQ(took, 3s);
}

TEST_F(Progress, AndOneInASingleFrame) {
  connect_with(2, 60'000);
  EXPECT_EQ(end_of(method::echo, 200'000).code, ErrorCode::ok);
  EXPECT_EQ(took, 3s);
}

TEST_F(Progress, AndARequestThatThePeerKeepsGrantingCreditFor) {
  connect_with(1, 300'000);
  EXPECT_EQ(end_of(method::echo, 1'000'000).code, ErrorCode::ok);
  EXPECT_EQ(took, 3s);
  EXPECT_LE(handler.last_deadline, world.now() + 1s) << "the peer has no more time for it";
}

TEST_F(Progress, ButNotForEver) {
  connect_with(2, 100'000);
  EXPECT_EQ(end_of(method::echo, 1'000'000).code, ErrorCode::deadline_exceeded);
  EXPECT_EQ(took, 5s);
}

TEST_F(Progress, SignsOfLifeAreNone) {
  connect();
  EXPECT_EQ(end_of(method::hold, 1).code, ErrorCode::deadline_exceeded);
  EXPECT_EQ(took, 1s);
}

TEST_F(Progress, WhenItEndsTheCallHasItsTimeOnceMore) {
  connect_with(2, 25'000);
  call(method::echo, text(Bytes(60'000, 'x')), 1);
  EXPECT_EQ(end_of(method::hold, 1).code, ErrorCode::deadline_exceeded);
  EXPECT_EQ(took, 3s);
}

TEST_F(Progress, ACallThatHasNotLeftGetsNoMoreTime) {
  for (protocol::LaneLimits& lane : server_options.session.lanes) lane.credit_messages = 1;
  connect_with(2, 25'000);
  call(method::echo, text(Bytes(60'000, 'x')), 1);  // the next credit comes behind its answer
  EXPECT_FALSE(end_of(method::echo, 1).sent);
  EXPECT_EQ(took, 1s);
}

}  // namespace
}  // namespace grey::rpc
