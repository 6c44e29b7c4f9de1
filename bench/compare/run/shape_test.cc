#include "bench/compare/run/shape.h"

#include <gtest/gtest.h>
#include <lz4.h>

#include <set>

#include "bench/compare/run/value_cycle.h"

namespace grey::compare {
namespace {

TEST(KeyOrder, VisitsEveryKeyBeforeAnyTwiceAndGoesOnWhereAnotherStopped) {
  for (const std::uint64_t keys : {1u, 2u, 1000u, 7919u, 2 * 7919u}) {
    KeyOrder order(keys, 0);
    std::set<std::uint64_t> seen;
    for (std::uint64_t i = 0; i < keys; ++i) {
      const std::uint64_t key = order.next();
      ASSERT_LT(key, keys);
      ASSERT_TRUE(seen.insert(key).second);
      ASSERT_EQ(KeyOrder(keys, keys + i).next(), key);
    }
  }
}

TEST(OwnKeys, NoTwoHandsShareOne) {
  OwnKeys keys({.keys = 1000}, 50);
  std::set<std::uint64_t> seen;
  for (std::size_t i = 0; i < 1000; ++i) seen.insert(keys.next(i % 50));
  EXPECT_EQ(seen.size(), 1000u);
  EXPECT_EQ(*seen.rbegin(), 999u);
}

TEST(ValueCycle, ABlockOfValuesCannotBeCompressed) {
  for (const std::size_t value_bytes : {100u, 16u << 10}) {
    ValueCycle values(value_bytes);
    Bytes block;
    while (block.size() < (64u << 10)) {
      const ByteView value = values.next().view();
      ASSERT_EQ(value.size(), value_bytes);
      block += value;
    }
    const auto size = static_cast<int>(block.size());
    Bytes packed(2 * block.size(), '\0');
    EXPECT_GE(LZ4_compress_default(block.data(), packed.data(), size, 2 * size), size);
  }
}

}  // namespace
}  // namespace grey::compare
