#include "base/hash.h"

#include <isa-l/crc.h>
#include <xxhash.h>
#include <zlib.h>

#include <algorithm>
#include <memory>
#include <new>

#include "base/avx2/xxh3.h"

namespace grey {
namespace {

// ISA-L 2.30 returns from its AVX-512 code with the upper parts of the vector registers in use.
// Until somebody clears them, which may be never, all of the thread's SSE code pays for keeping
// them (Intel's optimization manual, "Mixing AVX code with SSE code").
std::uint32_t with_clean_registers(std::uint32_t crc) noexcept {
#ifdef __x86_64__
  // No vector lives across the call that has just been made, so none is lost.
  if (__builtin_cpu_supports("avx")) asm volatile("vzeroupper" ::: "memory");
#endif
  return crc;
}

}  // namespace

// Not xxHash's own choice of instructions: that is AVX-512 where there is one, for which some
// processors lower their clock, long beyond the hash (ADR 0041).
std::uint64_t xxh3_64(ByteView bytes, std::uint64_t seed) noexcept {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) return avx2::xxh3_64(bytes.data(), bytes.size(), seed);
#endif
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

std::uint64_t xxh3_64_joined(ByteView first, ByteView rest, std::uint64_t seed) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) {
    return avx2::xxh3_64_joined(first.data(), first.size(), rest.data(), rest.size(), seed);
  }
#endif
  const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state(XXH3_createState(),
                                                                       &XXH3_freeState);
  if (!state) throw std::bad_alloc();
  XXH3_64bits_reset_withSeed(state.get(), seed);
  XXH3_64bits_update(state.get(), first.data(), first.size());
  XXH3_64bits_update(state.get(), rest.data(), rest.size());
  return XXH3_64bits_digest(state.get());
}

Hash128 xxh3_128(ByteView bytes) noexcept {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) {
    const auto [high, low] = avx2::xxh3_128(bytes.data(), bytes.size());
    return {high, low};
  }
#endif
  const XXH128_hash_t hash = XXH3_128bits(bytes.data(), bytes.size());
  return {hash.high64, hash.low64};
}

std::uint32_t crc32(std::uint32_t crc, ByteView bytes) noexcept {
  return with_clean_registers(
      crc32_gzip_refl(crc, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size()));
}

std::uint32_t crc32_reference(std::uint32_t crc, ByteView bytes) noexcept {
  return static_cast<std::uint32_t>(
      ::crc32_z(crc, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size()));
}

std::uint32_t crc32c(std::uint32_t crc, ByteView bytes) noexcept {
  constexpr std::size_t bytes_max = 1u << 30;  // ISA-L counts in int
  crc = ~crc;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(bytes.size(), bytes_max))) {
    // ISA-L does not write to what it is given.
    crc = crc32_iscsi(reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data())),
                      static_cast<int>(std::min(bytes.size(), bytes_max)), crc);
  }
  return with_clean_registers(~crc);
}

}  // namespace grey
