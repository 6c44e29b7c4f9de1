#include "protocol/head_bytes.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace grey::protocol {
namespace {

class HeadBytes : public ::testing::Test {
 protected:
  /// Mostly at the edge of a width.
  std::uint64_t number() {
    const std::uint64_t edge = std::uint64_t{1} << random_.below(34);
    return edge - random_.below(2);
  }
  std::uint32_t number32() { return static_cast<std::uint32_t>(number()); }
  std::uint64_t or_zero() { return random_.chance(0.5) ? number() : 0; }
  /// Up to a little more than `limit_bytes`.
  ByteView text(std::size_t limit_bytes) {
    return ByteView(text_).substr(0, random_.below(limit_bytes + 3));
  }
  template <typename View>
  static std::size_t written_of(const View& view) {
    char head[limit::envelope_head_bytes];
    return static_cast<std::size_t>(encode_head(view, head) - head);
  }

 private:
  Random random_{1};
  const Bytes text_ = Bytes(limit::envelope_head_bytes, 't');
};

TEST_F(HeadBytes, AreWhatIsWrittenOfARequest) {
  for (int i = 0; i < 50'000; ++i) {
    const RequestView request{
        .request_id = number(),
        .method = number32(),
        .deadline_ms = number32(),
        .reply_bytes_max = number32(),
        .tenant = text(limit::tenant_bytes),
        .trace = {or_zero(), or_zero(), number(), number(), text(limit::baggage_bytes)},
        .idempotency = {{or_zero(), or_zero()}, or_zero()}};
    ASSERT_EQ(head_bytes(request), written_of(request)) << i;
  }
}

TEST_F(HeadBytes, AreWhatIsWrittenOfAResponse) {
  for (int i = 0; i < 50'000; ++i) {
    const ResponseView response{.request_id = number(),
                                .code = static_cast<ErrorCode>(number() & 0xffff),
                                .detail = text(limit::detail_bytes),
                                .retry_after_ms = number32()};
    ASSERT_EQ(head_bytes(response), written_of(response)) << i;
  }
}

}  // namespace
}  // namespace grey::protocol
