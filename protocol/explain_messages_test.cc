#include "protocol/explain_messages.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "protocol/msgpack_writer.h"

namespace grey::protocol {
namespace {

constexpr DataLimits explain_limits{.key_bytes_max = 8, .value_bytes_max = 16};

Bytes explain_request_bytes(ByteView key) {
  Bytes body;
  encode_head(ExplainRequest{key}, body);
  return body;
}

Bytes sample_explanation(std::string_view sentence = "a read would succeed") {
  ExplainReply reply;
  reply.round_seen = 9;
  reply.token = ~std::uint64_t{0};
  reply.range_begin = 5;
  reply.range_end = 1;
  reply.home = 2;
  reply.outlook = WireOutlook::value;
  reply.sentence = sentence;
  reply.replicas = {{.node = 2,
                     .state = HeldState::expired,
                     .promised = {1, 2, 3, 4, 6},
                     .accepted = {1, 2, 3, 4, 5},
                     .version = {{1, 2}, 3},
                     .value_bytes = 77,
                     .value_hash = {8, 9},
                     .expires_at_ms = 1000},
                    {.node = 1, .error = ErrorCode::connection_refused, .detail = "gone"}};
  Bytes body;
  encode(reply, body);
  return body;
}

TEST(ExplainMessages, ARequestIsCheckedAgainstTheLimits) {
  const Bytes longest = explain_request_bytes("12345678");  // what is decoded refers to it
  ExplainRequest out;
  ASSERT_EQ(decode(longest, explain_limits, out), ErrorCode::ok);
  EXPECT_EQ(out.key, "12345678");
  EXPECT_EQ(decode(explain_request_bytes("123456789"), explain_limits, out),
            ErrorCode::key_too_large);
  EXPECT_EQ(decode(explain_request_bytes(""), explain_limits, out), ErrorCode::bad_request);
  EXPECT_EQ(decode("", explain_limits, out), ErrorCode::bad_request);
}

TEST(ExplainMessages, AReplySurvivesTheWire) {
  const Bytes body = sample_explanation();
  ExplainReply out;
  ASSERT_EQ(decode(body, out), ErrorCode::ok);
  EXPECT_EQ(out.round_seen, 9u);
  EXPECT_EQ(out.token, ~std::uint64_t{0});
  EXPECT_EQ(out.range_begin, 5u);
  EXPECT_EQ(out.range_end, 1u);
  EXPECT_EQ(out.home, 2u);
  EXPECT_EQ(out.outlook, WireOutlook::value);
  EXPECT_EQ(out.sentence, "a read would succeed");
  ASSERT_EQ(out.replicas.size(), 2u);
  const ExplainedReplica& first = out.replicas[0];
  EXPECT_EQ(first.state, HeldState::expired);
  EXPECT_EQ(first.promised, (WireBallot{1, 2, 3, 4, 6}));
  EXPECT_EQ(first.accepted, (WireBallot{1, 2, 3, 4, 5}));
  EXPECT_EQ(first.version, (OperationId{{1, 2}, 3}));
  EXPECT_EQ(first.value_bytes, 77u);
  EXPECT_EQ(first.value_hash, (Hash128{8, 9}));
  EXPECT_EQ(first.expires_at_ms, 1000u);
  EXPECT_EQ(out.replicas[1].state, HeldState::silent);
  EXPECT_EQ(out.replicas[1].error, ErrorCode::connection_refused);
  EXPECT_EQ(out.replicas[1].detail, "gone");
}

TEST(ExplainMessages, LongTextsAreCutAndNotRefused) {
  const std::string text(limit::explained_text_bytes + 7, 'x');
  const Bytes body = sample_explanation(text);
  ExplainReply out;
  ASSERT_EQ(decode(body, out), ErrorCode::ok);
  EXPECT_EQ(out.sentence.size(), limit::explained_text_bytes);
}

TEST(ExplainMessages, MoreReplicasThanThereCanBeAreRefused) {
  ExplainReply reply;
  reply.replicas.resize(limit::explained_replicas + 1);
  Bytes body;
  encode(reply, body);
  EXPECT_EQ(decode(body, reply), ErrorCode::bad_envelope);
}

TEST(ExplainMessages, WhateverComesIsDecodedOrRefused) {
  const Bytes whole = sample_explanation();
  Random random(1);
  ExplainReply out;
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_EQ(decode(ByteView(whole).substr(0, size), out), ErrorCode::bad_envelope) << size;
  }
  for (int i = 0; i < 2000; ++i) {
    Bytes damaged = whole;
    damaged[random.below(damaged.size())] = static_cast<char>(random.next());
    const ErrorCode error = decode(damaged, out);
    EXPECT_TRUE(error == ErrorCode::ok || error == ErrorCode::bad_envelope);
  }
}

}  // namespace
}  // namespace grey::protocol
