#include "storage/write_batch.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace grey::storage {
namespace {

Bytes value_of(std::size_t size) { return Bytes(size, static_cast<char>('a' + size % 26)); }

TEST(WriteBatch, ChangesStayAsTheyAreWhenItGrowsAndMoves) {
  constexpr std::size_t count = 1500;
  const Bytes long_key(20'000, 'k');
  WriteBatch moved;
  {
    WriteBatch batch;
    for (std::size_t i = 0; i < count; ++i) batch.put(std::to_string(i), value_of(i));
    batch.remove(long_key);
    moved = std::move(batch);
  }
  ASSERT_EQ(moved.changes().size(), count + 1);
  for (std::size_t i = 0; i < count; ++i) {
    ASSERT_EQ(moved.changes()[i].key, std::to_string(i));
    ASSERT_EQ(moved.changes()[i].value, value_of(i));  // an empty one is no delete
  }
  EXPECT_EQ(moved.changes().back().key, long_key);
  EXPECT_FALSE(moved.changes().back().value);
}

TEST(WriteBatch, ALargeValueIsNotCopied) {
  Bytes value = value_of(16u << 10);
  const void* const place = value.data();
  WriteBatch batch;
  batch.put("key", std::move(value));
  EXPECT_EQ(static_cast<const void*>(batch.changes()[0].value->data()), place);
  EXPECT_EQ(batch.size_bytes(), 3 + (16u << 10));
}

}  // namespace
}  // namespace grey::storage
