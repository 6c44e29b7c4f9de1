#include "cluster/repair/copy_messages.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "cluster/repair/testing/message_bytes.h"
#include "cluster/ring/token.h"
#include "protocol/data_messages.h"

namespace grey::cluster {
namespace {

KeyName name_of(ByteView key) { return KeyName::make("t", key, token_of("t", key)); }

CopyRequest copy_request() { return {3, 42, {{7, 9}, "a", "b"}, {{1, 5}, {2, ~0ull}}, {77, 78}}; }
CopyReply copy_reply() {
  CopyReply reply;
  reply.purge_floor = {3, 4, 5, 6, 7};
  reply.records = {{name_of("k1"), Bytes(50, 'x')}, {name_of("k2"), Bytes()}};
  reply.stopped_at = place_of(name_of("k2"));
  return reply;
}

TEST(CopyMessages, AreReadAsTheyWereWritten) {
  const auto round = decode_round_request(bytes_of(RoundRequest{3, 42}));
  ASSERT_TRUE(round);
  EXPECT_EQ(round->epoch, 3u);
  EXPECT_EQ(round->range, 42u);
  const auto answer = decode_round_reply(bytes_of(RoundReply{17, 4}));
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->round, 17u);
  EXPECT_EQ(answer->incarnation, 4u);

  const auto request = decode_copy_request(bytes_of(copy_request()));
  ASSERT_TRUE(request);
  EXPECT_EQ(request->span, copy_request().span);
  EXPECT_EQ(request->lives, copy_request().lives);
  EXPECT_EQ(request->known, copy_request().known);

  const auto reply = decode_copy_reply(bytes_of(copy_reply()));
  ASSERT_TRUE(reply);
  EXPECT_EQ(reply->purge_floor, copy_reply().purge_floor);
  ASSERT_EQ(reply->records.size(), 2u);
  EXPECT_EQ(reply->records[0].key.packed, name_of("k1").packed);
  EXPECT_EQ(reply->records[0].key.token, name_of("k1").token);
  EXPECT_EQ(reply->records[0].stored, Bytes(50, 'x'));
  EXPECT_EQ(reply->stopped_at, copy_reply().stopped_at);
  EXPECT_EQ(decode_copy_reply(bytes_of(CopyReply{}))->stopped_at, std::nullopt);
}

TEST(CopyMessages, WhatAnAcceptedLossNeedsComesLastAndMayBeLeftOut) {
  EXPECT_TRUE(decode_round_reply(bytes_of(RoundReply{17, 4, true}))->has_lost_range);
  EXPECT_FALSE(decode_round_reply(bytes_of(RoundReply{17, 4, false}))->has_lost_range);
  EXPECT_FALSE(decode_round_reply("\x91\x92\x11\x04").value().has_lost_range) << "an older node's";

  CopyRequest request = copy_request();
  EXPECT_EQ(decode_copy_request(bytes_of(request)).value().fence, std::nullopt);
  request.fence = {3, 4, 5, 6, 7};
  EXPECT_EQ(decode_copy_request(bytes_of(request)).value().fence, request.fence);
  request.fence->round = std::uint64_t{1} << 63;
  EXPECT_FALSE(decode_copy_request(bytes_of(request))) << "nobody could outbid it";
}

TEST(CopyMessages, ThePurgeFloorCanBeSetAfterwards) {
  CopyReply early = copy_reply();
  early.purge_floor = {};
  Bytes body = bytes_of(early);
  set_purge_floor(body, copy_reply().purge_floor);
  EXPECT_EQ(body, bytes_of(copy_reply()));
}

// Cut short at every byte, and with bytes changed: an error or another message, never a crash.
TEST(CopyMessages, ThatAreDamagedAreRefused) {
  const auto decode_all = [](ByteView body) {
    return (decode_round_request(body) ? 1 : 0) + (decode_round_reply(body) ? 1 : 0) +
           (decode_copy_request(body) ? 1 : 0) + (decode_copy_reply(body) ? 1 : 0);
  };
  Random random(1);
  for (const Bytes& whole : {bytes_of(RoundRequest{3, 42}), bytes_of(RoundReply{17, 4}),
                             bytes_of(copy_request()), bytes_of(copy_reply())}) {
    EXPECT_GE(decode_all(whole), 1);
    for (std::size_t size = 0; size < whole.size(); ++size) {
      EXPECT_EQ(decode_all(ByteView(whole).substr(0, size)), 0);
    }
    for (int i = 0; i < 20'000; ++i) {
      Bytes damaged = whole;
      for (std::uint64_t n = random.between(1, 4); n > 0; --n) {
        damaged[random.below(damaged.size())] = static_cast<char>(random.next());
      }
      decode_all(damaged);
    }
  }
}

// Small values leave no room to spare. An answer that does not fit is asked for again for ever.
TEST(CopyMessages, TheFullestAnswerFitsTheRoomThatIsReservedForIt) {
  const KeyName name = name_of(Bytes(256, 'k'));  // both lengths take two bytes
  const Bytes stored(copy_limit::bytes / copy_limit::records - name.packed.size(), 'x');
  CopyReply reply;
  reply.records.assign(copy_limit::records, {name, stored});
  reply.records.back().stored.append(copy_limit::bytes % copy_limit::records, 'x');
  reply.missing.assign(copy_limit::known, 1);
  reply.stopped_at = place_of(name_of(Bytes(protocol::limit::key_bytes, 'k')));
  ASSERT_TRUE(decode_copy_reply(bytes_of(reply)));
  EXPECT_LE(bytes_of(reply).size(), copy_reply_bytes_max(0));
}

TEST(CopyMessages, BeyondTheLimitsAreRefused) {
  CopyReply reply;
  reply.records.assign(copy_limit::records, {name_of("k"), {}});
  EXPECT_TRUE(decode_copy_reply(bytes_of(reply)));
  reply.records.push_back({name_of("k"), {}});
  EXPECT_EQ(decode_copy_reply(bytes_of(reply)).error().code, ErrorCode::bad_envelope);

  // Nobody could outbid it.
  EXPECT_FALSE(decode_round_reply(bytes_of(RoundReply{std::uint64_t{1} << 63, 1})));
}

}  // namespace
}  // namespace grey::cluster
