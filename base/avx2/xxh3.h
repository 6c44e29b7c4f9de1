// xxHash's XXH3, compiled for AVX2: for base/hash.cc, on a processor that has it (ADR 0041).
//
// Plain types only. An inline function of another header would be compiled for AVX2 along with
// these, and the linker might give that copy to everybody.
#pragma once
#include <cstddef>
#include <cstdint>

namespace grey::avx2 {

struct Halves {
  std::uint64_t high;
  std::uint64_t low;
};

std::uint64_t xxh3_64(const char* data, std::size_t bytes, std::uint64_t seed) noexcept;
std::uint64_t xxh3_64_joined(const char* first, std::size_t first_bytes, const char* rest,
                             std::size_t rest_bytes, std::uint64_t seed) noexcept;
Halves xxh3_128(const char* data, std::size_t bytes) noexcept;

}  // namespace grey::avx2
