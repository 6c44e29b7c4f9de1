#include "base/hash.h"

#include <isa-l/crc.h>
#include <zlib.h>

// The library, because header-only XXH3 would be compiled for the x86-64 baseline and run 11 times
// slower. On x86-64 it has code for each kind of processor, behind names that this header puts in
// place of the usual ones.
#include <xxhash.h>
#ifdef __x86_64__
#include <xxh_x86dispatch.h>
#endif

#include <algorithm>
#include <memory>
#include <new>

namespace grey {
namespace {

// xxHash 0.8.1 and ISA-L 2.30 return from their AVX-512 code with the upper parts of the vector
// registers in use. Until somebody clears them, which may be never, all of the thread's SSE code
// pays for keeping them (Intel's optimization manual, "Mixing AVX code with SSE code").
template <typename Hash>
Hash with_clean_registers(Hash hash) noexcept {
#ifdef __x86_64__
  // No vector lives across the call that has just been made, so none is lost.
  if (__builtin_cpu_supports("avx")) asm volatile("vzeroupper" ::: "memory");
#endif
  return hash;
}

}  // namespace

std::uint64_t xxh3_64(ByteView bytes, std::uint64_t seed) noexcept {
  return with_clean_registers(XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed));
}

std::uint64_t xxh3_64_joined(ByteView first, ByteView rest, std::uint64_t seed) {
  const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state(XXH3_createState(),
                                                                       &XXH3_freeState);
  if (!state) throw std::bad_alloc();
  XXH3_64bits_reset_withSeed(state.get(), seed);
  XXH3_64bits_update(state.get(), first.data(), first.size());
  XXH3_64bits_update(state.get(), rest.data(), rest.size());
  return with_clean_registers(XXH3_64bits_digest(state.get()));
}

Hash128 xxh3_128(ByteView bytes) noexcept {
  const XXH128_hash_t h = with_clean_registers(XXH3_128bits(bytes.data(), bytes.size()));
  return {h.high64, h.low64};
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
