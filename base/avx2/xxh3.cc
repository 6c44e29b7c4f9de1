#include "base/avx2/xxh3.h"

#define XXH_INLINE_ALL
#define XXH_VECTOR XXH_AVX2  // and no wider, whatever -march allows
#include <xxhash.h>

namespace grey::avx2 {

std::uint64_t xxh3_64(const char* data, std::size_t bytes, std::uint64_t seed) noexcept {
  return XXH3_64bits_withSeed(data, bytes, seed);
}

std::uint64_t xxh3_64_joined(const char* first, std::size_t first_bytes, const char* rest,
                             std::size_t rest_bytes, std::uint64_t seed) noexcept {
  XXH3_state_t state{};
  XXH3_64bits_reset_withSeed(&state, seed);
  XXH3_64bits_update(&state, first, first_bytes);
  XXH3_64bits_update(&state, rest, rest_bytes);
  return XXH3_64bits_digest(&state);
}

Halves xxh3_128(const char* data, std::size_t bytes) noexcept {
  const XXH128_hash_t hash = XXH3_128bits(data, bytes);
  return {hash.high64, hash.low64};
}

}  // namespace grey::avx2
