#include "protocol/usual_envelope.h"

#include <gtest/gtest.h>

#include <vector>

#include "protocol/testing/decoders_agree.h"

namespace grey::protocol::testing {
namespace {

constexpr ByteView usual_body = "\x93\x01\x91\xa2hi\xc4\x01k";

template <typename View>
Bytes usual_envelope_of(const View& view) {
  char head[limit::envelope_head_bytes];
  return Bytes(head, encode_head(view, head)) + Bytes(usual_body);
}

/// Requests and responses with numbers of every width, and the shortest and longest strings.
std::vector<Bytes> usual_envelopes() {
  std::vector<Bytes> all;
  for (const std::uint64_t id : {1ull, 0x80ull, 0x100ull, 0x10000ull, 0x1ffffffffull}) {
    const auto number = static_cast<std::uint32_t>(id);
    for (const Bytes& text : {Bytes(), Bytes(31, 't')}) {
      all.push_back(usual_envelope_of(
          RequestView{.request_id = id,
                      .method = number,
                      .deadline_ms = number,
                      .reply_bytes_max = number,
                      .tenant = text,
                      .idempotency = text.empty() ? OperationId{{0, 0}, id} : OperationId{}}));
      all.push_back(usual_envelope_of(ResponseView{.request_id = id,
                                                   .code = static_cast<ErrorCode>(id & 0xffff),
                                                   .detail = text,
                                                   .retry_after_ms = number}));
    }
  }
  return all;
}

// In memory of exactly its size, so that AddressSanitizer sees a read beyond it.
bool both_kinds_agree(ByteView envelope, const msgpack::Limits& limits = {}) {
  const std::vector<char> exact(envelope.begin(), envelope.end());
  const ByteView view(exact.data(), exact.size());
  return decoders_agree<RequestView>(view, limits) && decoders_agree<ResponseView>(view, limits);
}

TEST(UsualEnvelopes, TakeTheShortWay) {
  for (const Bytes& envelope : usual_envelopes()) {
    RequestView request;
    ResponseView response;
    EXPECT_NE(decode_usual(envelope, {}, request), decode_usual(envelope, {}, response));
    EXPECT_TRUE(both_kinds_agree(envelope));
  }
}

TEST(UsualEnvelopes, WithAnyByteChangedAreJudgedAsByTheLongWay) {
  for (const Bytes& envelope : usual_envelopes()) {
    for (std::size_t at = 0; at < envelope.size(); ++at) {
      Bytes changed = envelope;
      for (int byte = 0; byte < 256; ++byte) {
        changed[at] = static_cast<char>(byte);
        ASSERT_TRUE(both_kinds_agree(changed)) << ::testing::PrintToString(changed);
      }
    }
  }
}

TEST(UsualEnvelopes, CutShortOrMadeLongerAreJudgedAsByTheLongWay) {
  for (const Bytes& envelope : usual_envelopes()) {
    const Bytes longer = envelope + '\x01';
    for (std::size_t size = 0; size <= longer.size(); ++size) {
      ASSERT_TRUE(both_kinds_agree(ByteView(longer).substr(0, size))) << size;
    }
  }
}

TEST(UsualEnvelopes, KeepToEveryLimit) {
  for (const Bytes& envelope : usual_envelopes()) {
    for (std::uint32_t most = 0; most <= envelope.size(); ++most) {
      ASSERT_TRUE(both_kinds_agree(envelope, {.depth_max = most})) << most;
      ASSERT_TRUE(both_kinds_agree(envelope, {.elements_max = most})) << most;
      ASSERT_TRUE(both_kinds_agree(envelope, {.str_bytes_max = most})) << most;
      ASSERT_TRUE(both_kinds_agree(envelope, {.bin_bytes_max = most})) << most;
    }
  }
}

// These are wider than their fields: cut to fit, they would be taken for other numbers.
TEST(UsualEnvelopes, HaveNoNumberThatIsTooLarge) {
  using namespace std::string_view_literals;
  EXPECT_TRUE(both_kinds_agree("\x96\x11\x01\xce\x00\x01\x00\x00\xa0\x00\xc0"sv));
  EXPECT_TRUE(both_kinds_agree("\x96\x11\x01\x00\xa0\xcf\x00\x00\x00\x01\x00\x00\x00\x00\xc0"sv));
}

}  // namespace
}  // namespace grey::protocol::testing
