#include "base/short_bytes.h"

#include <gtest/gtest.h>

namespace grey {
namespace {

constexpr std::size_t edge = ShortBytes::inside_bytes_max;
constexpr std::array<std::size_t, 5> sizes = {0, 1, edge, edge + 1, 5000};

Bytes counting(std::size_t size, char from) {
  Bytes bytes;
  while (bytes.size() < size) bytes += from++;
  return bytes;
}

TEST(ShortBytes, OnlyLongOnesAreOnTheHeap) {
  EXPECT_EQ(ShortBytes(counting(edge, 0)).heap_bytes(), 0u);
  EXPECT_EQ(ShortBytes(counting(edge + 1, 0)).heap_bytes(), edge + 1);
}

TEST(ShortBytes, AnyCanTakeThePlaceOfAny) {
  for (const std::size_t old_size : sizes) {
    for (const std::size_t size : sizes) {
      const Bytes wanted = counting(size, 0);
      ShortBytes assigned(counting(old_size, 'a'));
      ShortBytes moved = assigned;
      ShortBytes written = assigned;
      {
        ShortBytes source(wanted);
        assigned = source;
        moved = ShortBytes(std::move(source));
      }
      wanted.copy(written.overwrite(size), size);
      EXPECT_EQ(assigned.view(), wanted);
      EXPECT_EQ(moved.view(), wanted);
      EXPECT_EQ(written.view(), wanted);
    }
  }
}

TEST(ShortBytes, MayBeAssignedToItself) {
  for (const std::size_t size : sizes) {
    ShortBytes bytes(counting(size, 0));
    ShortBytes& same = bytes;
    bytes = same;
    bytes = std::move(same);
    EXPECT_EQ(bytes.view(), counting(size, 0));
  }
}

}  // namespace
}  // namespace grey
