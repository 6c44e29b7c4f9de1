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
    ASSERT_TRUE(moved.changes()[i].value);  // an empty one is no delete
    ASSERT_EQ(moved.changes()[i].value->joined(), value_of(i));
  }
  EXPECT_EQ(moved.changes().back().key, long_key);
  EXPECT_FALSE(moved.changes().back().value);
}

TEST(WriteBatch, ALargeValueIsNotCopied) {
  Bytes value = value_of(16u << 10);
  const void* const place = value.data();
  WriteBatch batch;
  batch.put("key", std::move(value));
  EXPECT_EQ(static_cast<const void*>(batch.changes()[0].value->head.data()), place);
  EXPECT_EQ(batch.size_bytes(), 3 + (16u << 10));
}

TEST(WriteBatch, TheHeadIsCopiedAndTheRestSharedAsLongAsItLives) {
  Bytes head = "head";
  SharedBytes rest(value_of(2000));
  const std::weak_ptr owner = rest.owner();
  WriteBatch batch;
  batch.put("key", head, std::exchange(rest, {}));
  head = "else";
  ASSERT_FALSE(owner.expired());
  EXPECT_EQ(batch.changes()[0].value->joined(), "head" + value_of(2000));
  EXPECT_EQ(batch.size_bytes(), 3 + 4 + 2000u);
  batch = {};
  EXPECT_TRUE(owner.expired());
}

TEST(WriteBatch, APrefixIsFoundWhereverTheValueIsCut) {
  const ByteView all = "abcdef";
  for (std::size_t cut = 0; cut <= all.size(); ++cut) {
    const WriteBatch::Value value{all.substr(0, cut), all.substr(cut)};
    for (const ByteView prefix : {"", "a", "abcd", "xbcd", "abcx", "abcdef", "abcdefg"}) {
      EXPECT_EQ(value.starts_with(prefix), all.starts_with(prefix)) << cut << " " << prefix;
    }
  }
}

}  // namespace
}  // namespace grey::storage
