#include "base/hash.h"

#include <gtest/gtest.h>
#include <xxhash.h>

#include <array>

#include "base/random.h"

namespace grey {
namespace {

TEST(Hash, FastCrcEqualsTheReference) {
  Random r(1);
  Bytes data;
  for (int length = 0; length < 300; ++length) {
    EXPECT_EQ(crc32(0, data), crc32_reference(0, data)) << length;
    data.push_back(static_cast<char>(r.next()));
  }
  EXPECT_EQ(crc32(0, "123456789"), 0xcbf43926u);
  EXPECT_EQ(crc32(crc32(0, "1234"), "56789"), 0xcbf43926u);
  EXPECT_EQ(crc32c(0, "123456789"), 0xe3069283u);
  EXPECT_EQ(crc32c(crc32c(0, "1234"), "56789"), 0xe3069283u);
}

// What is on disk and where keys lie must not depend on the processor. XXH3 has other code up to
// 16, 128 and 240 bytes, and then works in blocks of 1,024.
TEST(Hash, Xxh3IsTheLibrarysForEveryLengthAndAlignment) {
  Random random(2);
  Bytes memory(3200, '\0');
  for (char& byte : memory) byte = static_cast<char>(random.next());
  for (std::size_t size = 0; size + 64 < memory.size(); ++size) {
    SCOPED_TRACE(size);
    const ByteView bytes = ByteView(memory).substr(random.next() % 64, size);
    const XXH128_hash_t wide = XXH3_128bits(bytes.data(), size);
    ASSERT_EQ(xxh3_128(bytes), (Hash128{wide.high64, wide.low64}));
    for (const std::uint64_t seed : {std::uint64_t{0}, random.next()}) {
      const std::uint64_t expected = XXH3_64bits_withSeed(bytes.data(), size, seed);
      const std::size_t cut = random.next() % (size + 1);
      ASSERT_EQ(xxh3_64(bytes, seed), expected);
      ASSERT_EQ(xxh3_64_joined(bytes.substr(0, cut), bytes.substr(cut), seed), expected) << cut;
    }
  }
}

#ifdef __x86_64__
// By the registers' contents: XGETBV may call them used although they are not.
template <typename Work>
bool leaves_upper_halves_in_use(const Work& work) {
  if (!__builtin_cpu_supports("avx")) return false;
  std::array<std::uint64_t, 32> halves{};
  asm volatile("vzeroupper" ::: "memory");
  work();
  asm volatile(
      ".irp n,0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15\n"
      "vextractf128 $1, %%ymm\\n, 16*\\n(%0)\n"
      ".endr"
      :
      : "r"(halves.data())
      : "memory");
  return halves != decltype(halves){};
}

TEST(Hash, LeavesNothingInTheWideRegisters) {
  const Bytes data(5000, 'x');
  EXPECT_FALSE(leaves_upper_halves_in_use([&] { return xxh3_64(data, 1); }));
  EXPECT_FALSE(leaves_upper_halves_in_use([&] { return xxh3_64_joined(data, data, 1); }));
  EXPECT_FALSE(leaves_upper_halves_in_use([&] { return xxh3_128(data); }));
  EXPECT_FALSE(leaves_upper_halves_in_use([&] { return crc32(0, data); }));
  EXPECT_FALSE(leaves_upper_halves_in_use([&] { return crc32c(0, data); }));
}
#endif

}  // namespace
}  // namespace grey
