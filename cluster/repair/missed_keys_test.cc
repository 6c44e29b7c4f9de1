#include "cluster/repair/missed_keys.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "cluster/repair/testing/message_bytes.h"

namespace grey::cluster {
namespace {

KeyDifference theirs_only(std::uint64_t key, Span tokens) { return {key, tokens, {}, true}; }

TEST(MissedKeys, AreThoseThatThisSideCannotName) {
  const Span here{1, 5};
  const Span there{6, 9};
  const KeyDifference own{7, here, RecordPlace{3, "name"}, true};
  const auto requests = tell_missed(
      {own, theirs_only(8, here), theirs_only(9, here), own, theirs_only(10, there)}, 2, 42);
  ASSERT_EQ(requests.size(), 1u);
  EXPECT_EQ(requests[0].epoch, 2u);
  EXPECT_EQ(requests[0].range, 42u);
  EXPECT_EQ(requests[0].spans, (std::vector<MissedKeys>{{here, {8, 9}}, {there, {10}}}));
  EXPECT_TRUE(tell_missed({own}, 2, 42).empty());
}

TEST(MissedKeys, AreToldInMessagesOfBoundedSize) {
  std::vector<KeyDifference> differences;
  for (std::uint64_t i = 0; i < 2 * repair_limit::keys + 5; ++i) {
    differences.push_back(theirs_only(i, {0, 9}));
  }
  for (Token i = 0; i < repair_limit::key_spans; ++i) {
    differences.push_back(theirs_only(i, {10 + i, 10 + i}));
  }
  std::size_t keys = 0;
  for (const MissedRequest& request : tell_missed(differences, 1, 1)) {
    const auto read = decode_missed_request(bytes_of(request));
    ASSERT_TRUE(read);
    EXPECT_EQ(read->spans, request.spans);
    for (const MissedKeys& span : read->spans) keys += span.keys.size();
  }
  EXPECT_EQ(keys, differences.size());
}

TEST(MissedKeys, AndSoAreDoubtfulSumsAsSpansWithoutKeys) {
  std::vector<MissedRequest> requests = tell_missed({theirs_only(8, {1, 5})}, 2, 42);
  tell_doubtful({}, 2, 42, requests);
  EXPECT_EQ(requests.size(), 1u);
  tell_doubtful(std::vector(repair_limit::key_spans + 1, Span{6, 9}), 2, 42, requests);
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_EQ(decode_missed_request(bytes_of(requests[1]))->spans.size(), repair_limit::key_spans);
  EXPECT_EQ(decode_missed_request(bytes_of(requests[2]))->spans,
            (std::vector<MissedKeys>{{{6, 9}, {}}}));
}

// Cut short at every byte, and with bytes changed: an error or another message, never a crash.
TEST(MissedKeys, ThatAreDamagedAreRefused) {
  const Bytes whole = bytes_of(MissedRequest{3, 42, {{{1, 5}, {8, 9}}, {{6, 6}, {10}}}});
  ASSERT_TRUE(decode_missed_request(whole));
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_EQ(decode_missed_request(ByteView(whole).substr(0, size)).error().code,
              ErrorCode::bad_request);
  }
  Random random(1);
  for (int i = 0; i < 20'000; ++i) {
    Bytes damaged = whole;
    damaged[random.below(damaged.size())] = static_cast<char>(random.next());
    (void)decode_missed_request(damaged);
  }
  EXPECT_FALSE(
      decode_missed_request(bytes_of(MissedRequest{1, 1, {{{5, 1}, {8}}}})));  // no such span
}

}  // namespace
}  // namespace grey::cluster
