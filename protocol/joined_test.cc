// Small envelopes that leave together share a frame.
#include <gtest/gtest.h>

#include "protocol/frame_writer.h"
#include "protocol/head_bytes.h"
#include "protocol/msgpack_writer.h"
#include "protocol/testing/session_pair.h"

namespace grey::protocol::testing {
namespace {

Bytes bin_body(std::size_t size) {
  Bytes body;
  msgpack::Writer(body).bin(Bytes(size, 'x'));
  return body;
}

std::uint64_t frames_of(SessionPair& pair, const std::vector<std::size_t>& sizes) {
  const std::uint64_t before = pair.initiator.session.stats().frames_sent;
  const std::size_t delivered = pair.acceptor.events.oneways.size();
  for (const std::size_t size : sizes) {
    EXPECT_TRUE(pair.initiator.session.send_oneway({}, {.head = bin_body(size)}, pair.at));
  }
  pair.run();
  const auto& oneways = pair.acceptor.events.oneways;
  EXPECT_EQ(oneways.size() - delivered, sizes.size());
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    EXPECT_EQ(oneways[delivered + i].body, bin_body(sizes[i])) << i;
  }
  return pair.initiator.session.stats().frames_sent - before;
}

class Joined : public ::testing::TestWithParam<EncryptionMode> {
 protected:
  static SessionConfig config(SessionRole role) {
    SessionConfig config = example_config(role);
    config.encryption = GetParam();
    return config;
  }
  SessionPair pair{config(SessionRole::initiator), config(SessionRole::acceptor)};
};

TEST_P(Joined, SmallMessagesShareAFrame) {
  pair.handshake();
  EXPECT_EQ(frames_of(pair, std::vector<std::size_t>(20, 100)), 1u);
  EXPECT_EQ(frames_of(pair, std::vector<std::size_t>(100, 100)), 3u) << "of 4 KiB at most";
  EXPECT_EQ(frames_of(pair, {}), 0u);
}

TEST_P(Joined, OrderIsThatOfSendingAlsoAroundLargeMessages) {
  pair.handshake();
  EXPECT_EQ(frames_of(pair, {10, 20, 10'000, 30, 40, 4060, 50}), 5u);
}

TEST_P(Joined, EachKeepsItsOwnFlags) {
  pair.handshake();
  Session& session = pair.initiator.session;
  ASSERT_TRUE(session.send_request({.method = 1}, {}, pair.at));
  ASSERT_TRUE(session.send_request({.method = 2, .idempotency = {{1, 2}, 3}}, {}, pair.at));
  ASSERT_TRUE(session.send_request({.method = 3, .priority = true}, {}, pair.at));
  pair.run();
  const auto& requests = pair.acceptor.events.requests;
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_FALSE(requests[0].priority);
  EXPECT_EQ(requests[1].idempotency.sequence, 3u);
  EXPECT_TRUE(requests[2].priority);
}

TEST_P(Joined, APeerThatDoesNotKnowThemGetsAFrameForEach) {
  SessionConfig older = config(SessionRole::acceptor);
  older.features = feature::lz4;
  SessionPair mixed(config(SessionRole::initiator), older);
  mixed.handshake();
  EXPECT_EQ(frames_of(mixed, {10, 20, 30}), 3u);
}

// Small ones are encoded in the output and others beside it. What each way must heed changes at
// some size: the chunks' threshold, that of compression, the frame, the window, the reply's room.
TEST_P(Joined, RequestsAndResponsesOfEverySizeKeepToTheLimits) {
  constexpr std::uint32_t reply_bytes_max = 3000;
  for (const int limited : {0, 1, 2, 3}) {
    SessionConfig asking = config(SessionRole::initiator), asked = config(SessionRole::acceptor);
    if (limited == 1) asking.lanes[1].chunk_threshold_bytes = 1024;
    if (limited == 2) asked.lanes[1].credit_bytes = 4096;
    if (limited == 3) asking.compress_threshold_bytes = 700;
    SessionPair two(asking, asked);
    two.handshake();
    for (std::size_t size = 0; size < 4200; ++size) {
      SCOPED_TRACE(::testing::Message() << "limit " << limited << ", size " << size);
      const Bytes body = bin_body(size);
      const Body split{.head = ByteView(body).substr(0, body.size() - size),
                       .value = SharedBytes(Bytes(size, 'x'))};
      const std::uint64_t compressed = two.initiator.session.stats().frames_compressed;
      ASSERT_TRUE(
          two.initiator.session.send_request({.reply_bytes_max = reply_bytes_max}, split, two.at));
      two.run();
      const ReceivedRequest request = two.acceptor.events.requests.at(size);
      ASSERT_EQ(request.body, body);
      const std::uint64_t bytes = request.token.credit_bytes + request.token.admitted_bytes;
      ASSERT_EQ(request.chunked, (limited == 1 && bytes > 1024) || (limited == 2 && bytes > 2048));
      ASSERT_EQ(two.initiator.session.stats().frames_compressed > compressed,
                limited == 3 && bytes >= 700);

      const bool fits = head_bytes(ResponseView{.request_id = request.request_id}) + body.size() <=
                        reply_bytes_max;
      const Status answered =
          two.acceptor.session.send_response(request.reply_to, {}, split, two.at);
      ASSERT_EQ(answered.has_value(), fits);
      two.acceptor.session.release(request.token, two.at);
      two.run();
      const ReceivedResponse& response = two.initiator.events.responses.at(size);
      ASSERT_EQ(response.code, fits ? ErrorCode::ok : ErrorCode::reply_too_large);
      ASSERT_EQ(response.body, fits ? body : "\xc0");
    }
  }
}

TEST_P(Joined, ASmallRequestPassesOneThatWaitsForCreditOnlyWithPriority) {
  SessionConfig narrow = config(SessionRole::acceptor);
  narrow.lanes[1].credit_bytes = 4096;
  SessionPair two(config(SessionRole::initiator), narrow);
  two.handshake();
  Session& session = two.initiator.session;
  for (const std::uint32_t method : {1, 2, 3}) {  // the last has to wait
    ASSERT_TRUE(session.send_request({.method = method}, {.head = bin_body(1500)}, two.at));
  }
  ASSERT_TRUE(session.send_request({.method = 4}, {}, two.at));
  ASSERT_TRUE(session.send_request({.method = 5, .priority = true}, {}, two.at));
  std::vector<std::uint32_t> methods;
  for (std::size_t i = 0; i < 5; ++i) {
    two.run();
    const ReceivedRequest& request = two.acceptor.events.requests.at(i);
    methods.push_back(request.method);
    two.acceptor.session.release(request.token, two.at);
  }
  EXPECT_EQ(methods, (std::vector<std::uint32_t>{1, 2, 5, 3, 4}));
}

INSTANTIATE_TEST_SUITE_P(PlainAndEncrypted, Joined,
                         ::testing::Values(EncryptionMode::off, EncryptionMode::required));

// An envelope that ends the session is the last that is looked at, whatever its frame has left.
TEST(JoinedFrames, NothingIsDeliveredBehindAnError) {
  SessionPair pair;
  pair.handshake();
  char head[limit::envelope_head_bytes];
  const Bytes oneway = Bytes(head, encode_head(OnewayView{.method = 1}, head)) + '\xc0';
  Bytes payload;
  for (const Bytes& envelope : {oneway, oneway, Bytes("\x92\x09\x01"), oneway}) {
    char joint[joint_bytes];
    encode_joint(0, envelope.size(), joint);
    payload.append(joint, joint_bytes).append(envelope);
  }
  FrameWriter writer;
  SendBatch frames;
  writer.write(frames, 0, 0, {});  // in place of the initiator's HELLO
  frames.clear();
  writer.write(frames, flag::joined, 0, {.head = payload});
  pair.acceptor.session.receive(frames.flatten(), pair.at);
  EXPECT_TRUE(pair.acceptor.has_failed(ErrorCode::unexpected_message));
  EXPECT_EQ(pair.acceptor.events.oneways.size(), 2u);
}

}  // namespace
}  // namespace grey::protocol::testing
