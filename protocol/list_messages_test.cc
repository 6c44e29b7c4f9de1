#include "protocol/list_messages.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "protocol/msgpack_writer.h"

namespace grey::protocol {
namespace {

constexpr DataLimits list_limits{.key_bytes_max = 8, .value_bytes_max = 16};

Bytes request_bytes(const ListRequest& request) {
  Bytes body;
  encode_head(request, body);
  return body;
}

ListReply sample_reply() {
  ListReply reply;
  reply.round_seen = 9;
  reply.entries = {{"a", {{1, 2}, 3}, std::nullopt}, {"b", {{4, 5}, 0}, "value"}};
  reply.continuation = "c";
  return reply;
}

TEST(ListMessages, ARequestSurvivesTheWire) {
  for (const std::optional<ByteView> after :
       {std::optional<ByteView>(), std::optional<ByteView>(""),
        std::optional<ByteView>(ByteView("k\0", 2))}) {
    for (const bool with_values : {false, true}) {
      const Bytes body = request_bytes({"pre", after, 77, with_values});
      ListRequest out;
      ASSERT_EQ(decode(body, list_limits, out), ErrorCode::ok);
      EXPECT_EQ(out.prefix, "pre");
      EXPECT_EQ(out.after, after);
      EXPECT_EQ(out.keys_max, 77u);
      EXPECT_EQ(out.with_values, with_values);
    }
  }
}

TEST(ListMessages, ARequestIsCheckedAgainstTheLimits) {
  ListRequest out;
  EXPECT_EQ(decode(request_bytes({"12345678"}), list_limits, out), ErrorCode::ok);
  EXPECT_EQ(decode(request_bytes({"123456789"}), list_limits, out), ErrorCode::key_too_large);
  EXPECT_EQ(decode(request_bytes({"", "123456789"}), list_limits, out), ErrorCode::key_too_large);
  EXPECT_EQ(decode(request_bytes({"", {}, 0}), list_limits, out), ErrorCode::bad_request);
  Bytes unknown_flag;
  msgpack::Writer(unknown_flag).array(1).array(4).bin("").nil().uint(1).uint(2);
  EXPECT_EQ(decode(unknown_flag, list_limits, out), ErrorCode::bad_request);
}

TEST(ListMessages, AReplySurvivesTheWire) {
  Bytes body;
  encode(sample_reply(), body);
  ListReply out;
  ASSERT_EQ(decode(body, list_limits, out), ErrorCode::ok);
  EXPECT_EQ(out.round_seen, 9u);
  ASSERT_EQ(out.entries.size(), 2u);
  EXPECT_EQ(out.entries[0].key, "a");
  EXPECT_EQ(out.entries[0].version, (OperationId{{1, 2}, 3}));
  EXPECT_FALSE(out.entries[0].value);
  EXPECT_EQ(out.entries[1].value, "value");
  EXPECT_EQ(out.continuation, "c");
}

TEST(ListMessages, ElementsOfALaterVersionArePassedOver) {
  Bytes body;
  msgpack::Writer out(body);
  out.array(2).array(4).array(3).uint(1).nil().str("later");
  out.array(1).array(4).bin("k").array(3).bin(Bytes(16, '\1')).uint(1).nil().nil().uint(5);
  out.nil().str("later").nil();
  ListReply reply;
  ASSERT_EQ(decode(body, list_limits, reply), ErrorCode::ok);
  EXPECT_EQ(reply.entries.at(0).key, "k");
}

TEST(ListMessages, AReplyIsCheckedAgainstTheLimits) {
  const auto outcome = [](const ListReply& reply) {
    Bytes body;
    encode(reply, body);
    ListReply out;
    return decode(body, list_limits, out);
  };
  EXPECT_EQ(outcome({.entries = {{"123456789", {{1, 1}, 1}, {}}}}), ErrorCode::key_too_large);
  EXPECT_EQ(outcome({.entries = {{"k", {{1, 1}, 1}, "01234567890123456"}}}),
            ErrorCode::value_too_large);
  EXPECT_EQ(outcome({.entries = {{"", {{1, 1}, 1}, {}}}}), ErrorCode::bad_envelope);
  EXPECT_EQ(outcome({.entries = {{"k", {}, {}}}}), ErrorCode::bad_envelope);
  EXPECT_EQ(outcome({.entries = {}, .continuation = "123456789"}), ErrorCode::bad_envelope);
  const ListEntry entry{"k", {{1, 1}, 1}, {}};
  EXPECT_EQ(outcome({.entries = std::vector(limit::list_keys, entry)}), ErrorCode::ok);
  EXPECT_EQ(outcome({.entries = std::vector(limit::list_keys + 1, entry)}),
            ErrorCode::bad_envelope);
}

// Every truncation is refused; a flipped bit is refused or decodes to something inside the limits.
TEST(ListMessages, DamagedBytesAreRefusedOrHarmless) {
  Bytes reply;
  encode(sample_reply(), reply);
  for (const Bytes& whole : {request_bytes({"pre", "after", 5, true}), reply}) {
    for (std::size_t size = 0; size < whole.size(); ++size) {
      ListRequest request;
      ListReply out;
      EXPECT_NE(decode(ByteView(whole).substr(0, size), list_limits, request), ErrorCode::ok);
      EXPECT_NE(decode(ByteView(whole).substr(0, size), list_limits, out), ErrorCode::ok);
    }
    for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
      Bytes damaged = whole;
      damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
      ListReply out;
      if (decode(damaged, list_limits, out) != ErrorCode::ok) continue;
      for (const ListEntry& entry : out.entries) {
        EXPECT_TRUE(!entry.key.empty() && entry.key.size() <= list_limits.key_bytes_max);
      }
    }
  }
}

TEST(ListMessages, TheOverheadsThatPagesAreCutByAreEnough) {
  const Bytes key(limit::key_bytes, 'k');
  ListReply reply;
  reply.round_seen = limit::round_end - 1;
  reply.continuation = key;
  Bytes without;
  encode(reply, without);
  EXPECT_LE(without.size(), limit::list_overhead_bytes);
  const Bytes value(1u << 20, 'v');
  reply.entries = {{key, {{~0ull, ~0ull}, ~0ull}, value}};
  Bytes with;
  encode(reply, with);
  EXPECT_LE(with.size(),
            without.size() + key.size() + value.size() + limit::list_entry_overhead_bytes);
}

}  // namespace
}  // namespace grey::protocol
