#include "protocol/homes_messages.h"

#include <gtest/gtest.h>

#include "protocol/msgpack_writer.h"

namespace grey::protocol {
namespace {

Bytes homes_body(const HomesReply& reply) {
  Bytes body;
  encode(reply, body);
  return body;
}

ErrorCode decode_homes(ByteView body) {
  HomesReply out;
  return decode(body, out);
}

/// Shards with so many numbers each in the place of ranges and rounds.
Bytes homes_with_numbers(const std::vector<std::size_t>& counts, std::uint64_t number = 1) {
  Bytes body;
  msgpack::Writer out(body);
  out.array(1).array(4).uint(1).uint(2).uint(3).array(counts.size());
  for (const std::size_t count : counts) {
    out.array(2).uint(9).array(count);
    for (std::size_t i = 0; i < count; ++i) out.uint(number);
  }
  return body;
}

TEST(HomesMessages, AnAnswerIsWhatTheSpecificationSays) {
  const HomesReply reply{1, 2, 3, {{40, {{5, 6}, {7, 8}}}, {41, {}}}};
  const Bytes body = homes_body(reply);
  EXPECT_EQ(body, "\x91\x94\x01\x02\x03\x92\x92\x28\x94\x05\x06\x07\x08\x92\x29\x90");
  HomesReply out;
  ASSERT_EQ(decode(body, out), ErrorCode::ok);
  EXPECT_EQ(out, reply);
  for (std::size_t size = 0; size < body.size(); ++size) {
    EXPECT_EQ(decode_homes(body.substr(0, size)), ErrorCode::bad_envelope) << size;
  }
}

TEST(HomesMessages, LaterElementsArePassedOver) {
  Bytes body;
  msgpack::Writer out(body);
  out.array(2).array(5).uint(1).uint(2).uint(3);
  out.array(1).array(3).uint(40).array(2).uint(5).uint(6).str("of a shard");
  out.bin("a field").nil();
  HomesReply told;
  ASSERT_EQ(decode(body, told), ErrorCode::ok);
  EXPECT_EQ(told, (HomesReply{1, 2, 3, {{40, {{5, 6}}}}}));
}

TEST(HomesMessages, WhatIsBeyondTheLimitsIsRefused) {
  EXPECT_EQ(decode_homes(homes_with_numbers({2 * limit::told_ranges, 0})), ErrorCode::ok);
  for (const Bytes& body : {homes_with_numbers({2 * limit::told_ranges, 2}), homes_with_numbers({}),
                            homes_with_numbers(std::vector<std::size_t>(limit::told_shards + 1)),
                            homes_with_numbers({3}), homes_with_numbers({2}, limit::round_end)}) {
    EXPECT_EQ(decode_homes(body), ErrorCode::bad_envelope);
  }
}

TEST(HomesMessages, TheLargestAnswerLeavesRangesOutAndFits) {
  constexpr std::uint64_t large = limit::round_end - 1;
  const ShardHomes shard{large, std::vector<HeldRange>(300, {large, large})};
  const Bytes body = homes_body({large, UINT32_MAX, large, {limit::told_shards, shard}});
  EXPECT_LE(body.size(), limit::homes_bytes);
  HomesReply out;
  ASSERT_EQ(decode(body, out), ErrorCode::ok);
  EXPECT_EQ(out.shards.front(), shard);
  EXPECT_EQ(out.shards.back(), (ShardHomes{large, {}}));
}

}  // namespace
}  // namespace grey::protocol
