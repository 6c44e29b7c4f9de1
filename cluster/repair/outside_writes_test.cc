#include "cluster/repair/outside_writes.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "base/random.h"
#include "cluster/ring/token.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t plenty_bytes = 1u << 20;

KeyName key(std::size_t number) { return KeyName::make("t", std::to_string(number), number); }

TEST(OutsideWrites, AKeyWaitsForAWholePeriodAndIsGivenOnce) {
  OutsideWrites writes(plenty_bytes);
  MonotonicTime now{1h};
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(writes.note(key(1), 100));
  EXPECT_TRUE(writes.take_keys(now).empty());
  EXPECT_TRUE(writes.note(key(2), 100));
  EXPECT_TRUE(writes.take_keys(now + OutsideWrites::period - 1ms).empty());
  for (const Token token : {1, 2}) {
    const auto batch = writes.take_keys(now += OutsideWrites::period);
    ASSERT_EQ(batch.size(), 1u);
    EXPECT_EQ(batch[0].token, token);
  }
  EXPECT_TRUE(writes.take_keys(now + 1h).empty());
}

TEST(OutsideWrites, ABurstIsSpreadOverTime) {
  OutsideWrites writes(plenty_bytes);
  MonotonicTime now{1h};
  for (std::size_t i = 0; i < 10 * OutsideWrites::batch_keys_max; ++i) {
    EXPECT_TRUE(writes.note(key(i), 0));
  }
  writes.take_keys(now);
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(writes.take_keys(now += 1min).size(), OutsideWrites::batch_keys_max);
  }
}

TEST(OutsideWrites, ALargeValueIsLeftToTheComparison) {
  OutsideWrites writes(plenty_bytes);
  EXPECT_TRUE(writes.note(key(1), OutsideWrites::value_bytes_max));
  EXPECT_FALSE(writes.note(key(2), OutsideWrites::value_bytes_max + 1));
}

TEST(OutsideWrites, EachKeyThatIsTakenIsGivenAfterwards) {
  Random random(1);
  for (const std::size_t bytes_max : {0, 300, 20'000, 1 << 20}) {
    OutsideWrites writes(bytes_max);
    MonotonicTime now{1h};
    std::set<Token> open;
    const auto watch = [&] {
      for (const KeyName& given : writes.take_keys(now += 200ms)) open.erase(given.token);
    };
    for (int step = 0; step < 20'000; ++step) {
      const std::size_t number = random.between(0, 999);
      if (writes.note(key(number), 100)) open.insert(number);
      if (random.chance(0.02)) watch();
    }
    EXPECT_EQ(open.empty(), bytes_max == 0) << bytes_max;
    for (int i = 0; i < 100; ++i) watch();
    EXPECT_TRUE(open.empty()) << bytes_max;
  }
}

}  // namespace
}  // namespace grey::cluster
