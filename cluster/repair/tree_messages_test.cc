#include "cluster/repair/tree_messages.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "cluster/repair/testing/message_bytes.h"

namespace grey::cluster {
namespace {

TreeRequest tree_request() { return {3, 42, {{1, 2}, {3, ~Token{0}}}, 77}; }
TreeReply tree_reply() { return {false, {1, 2, ~0ull}}; }
KeysRequest keys_request() { return {3, 42, {{{1, 2}, "a", "b"}, {{5, 5}, "", ""}}}; }
KeysReply keys_reply() {
  KeysReply reply;
  reply.lists.resize(2);
  reply.lists[0].keys = {{1, 2}, {3, 4}};
  reply.lists[1].stopped_at = RecordPlace{7, "name"};
  return reply;
}

StatesRequest states_request() {
  return {3, 42, {{{1, 2}, "a", "b"}, {{5, 5}, "", ""}}, {1, 2, 3, 4, 5}};
}
StatesReply states_reply() {
  StatesReply reply;
  reply.pages.resize(2);
  reply.pages[0].records = {{{1, "a"}, 77}, {{1, "bb"}, RecordState::is_newer}};
  reply.pages[1].records = {{{7, "name"}, RecordState::is_tombstone}};
  reply.pages[1].stopped_at = RecordPlace{7, "name"};
  return reply;
}

TEST(TreeMessages, AreReadAsTheyWereWritten) {
  const auto request = decode_tree_request(bytes_of(tree_request()));
  ASSERT_TRUE(request);
  EXPECT_EQ(request->epoch, 3u);
  EXPECT_EQ(request->range, 42u);
  EXPECT_EQ(request->spans, tree_request().spans);
  EXPECT_EQ(request->whole, 77u);
  EXPECT_EQ(decode_tree_request(bytes_of(TreeRequest{}))->whole, std::nullopt);

  EXPECT_EQ(decode_tree_reply(bytes_of(tree_reply()))->words, tree_reply().words);
  EXPECT_TRUE(decode_tree_reply(bytes_of(TreeReply{true, {}}))->same);

  EXPECT_EQ(decode_keys_request(bytes_of(keys_request()))->spans, keys_request().spans);

  const auto reply = decode_keys_reply(bytes_of(keys_reply()));
  ASSERT_TRUE(reply);
  ASSERT_EQ(reply->lists.size(), 2u);
  EXPECT_EQ(reply->lists[0].keys, keys_reply().lists[0].keys);
  EXPECT_EQ(reply->lists[0].stopped_at, std::nullopt);
  EXPECT_EQ(reply->lists[1].stopped_at, keys_reply().lists[1].stopped_at);

  const auto states = decode_states_request(bytes_of(states_request()));
  ASSERT_TRUE(states);
  EXPECT_EQ(states->range, 42u);
  EXPECT_EQ(states->spans, states_request().spans);
  EXPECT_EQ(states->fence, states_request().fence);
  EXPECT_EQ(decode_states_reply(bytes_of(states_reply()))->pages, states_reply().pages);
}

// Cut short at every byte, and with bytes changed: an error or another message, never a crash.
TEST(TreeMessages, ThatAreDamagedAreRefused) {
  const auto decode_all = [](ByteView body) {
    return (decode_tree_request(body) ? 1 : 0) + (decode_tree_reply(body) ? 1 : 0) +
           (decode_keys_request(body) ? 1 : 0) + (decode_keys_reply(body) ? 1 : 0) +
           (decode_states_request(body) ? 1 : 0) + (decode_states_reply(body) ? 1 : 0);
  };
  Random random(1);
  for (const Bytes& whole :
       {bytes_of(tree_request()), bytes_of(tree_reply()), bytes_of(keys_request()),
        bytes_of(keys_reply()), bytes_of(states_request()), bytes_of(states_reply())}) {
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

TEST(TreeMessages, BeyondTheLimitsAreRefused) {
  TreeRequest tree;
  tree.spans.resize(repair_limit::tree_spans);
  EXPECT_TRUE(decode_tree_request(bytes_of(tree)));
  tree.spans.emplace_back();
  EXPECT_EQ(decode_tree_request(bytes_of(tree)).error().code, ErrorCode::bad_request);

  KeysRequest keys;
  keys.spans.resize(repair_limit::key_spans);
  EXPECT_TRUE(decode_keys_request(bytes_of(keys)));
  keys.spans.emplace_back();
  EXPECT_EQ(decode_keys_request(bytes_of(keys)).error().code, ErrorCode::bad_request);

  KeysReply lists;
  lists.lists.resize(1);
  lists.lists[0].keys.resize(repair_limit::keys);
  EXPECT_TRUE(decode_keys_reply(bytes_of(lists)));
  lists.lists[0].keys.emplace_back();
  EXPECT_EQ(decode_keys_reply(bytes_of(lists)).error().code, ErrorCode::bad_envelope);
}

}  // namespace
}  // namespace grey::cluster
