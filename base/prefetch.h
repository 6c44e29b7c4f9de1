// Asking the processor for memory before it is needed, so that several misses of its cache overlap.
#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace grey {

inline constexpr std::size_t cache_line_bytes = 64;
/// So many things are worth fetching together: a processor waits for about as many lines at a time.
inline constexpr std::size_t fetched_together_max = 16;

/// All lines of so many bytes, from `offset` bytes behind `base` on; none of them need be valid,
/// and none is waited for. Also for memory that is about to be written: stores leave in order, so
/// each one that misses holds up all that follow. (Always inlined: g++ takes a function that does
/// nothing else for one without effect, and drops the call.)
[[gnu::always_inline]] inline void prefetch_bytes(const void* base, std::ptrdiff_t offset,
                                                  std::size_t bytes) noexcept {
  // The first-level cache drops what is asked of it beyond the lines that it can wait for. The
  // second takes more (bench/prefetch.cc), but at times none.
  constexpr int for_reading = 0, second_level = 2;
  const std::size_t first_level_bytes = std::min(bytes, fetched_together_max * cache_line_bytes);
  const auto begin = reinterpret_cast<std::uintptr_t>(base) + static_cast<std::uintptr_t>(offset);
  // NOLINTNEXTLINE(*-int-to-ptr): no pointer may be moved out of its object
  const auto line = [begin](std::size_t at) { return reinterpret_cast<const void*>(begin + at); };
  std::size_t at = 0;
  for (; at < first_level_bytes; at += cache_line_bytes) __builtin_prefetch(line(at));
  __builtin_prefetch(line(bytes - 1));
  for (; at < bytes; at += cache_line_bytes) {
    __builtin_prefetch(line(at), for_reading, second_level);
  }
}

/// All lines of `object`.
template <typename T>
[[gnu::always_inline]] inline void prefetch(const T& object) noexcept {
  prefetch_bytes(&object, 0, sizeof(T));
}

/// For memory that is written piece after piece, before the piece of so many bytes at `place`: as
/// much of it `distance_bytes` further on (or back, if that is the way), so that each line is asked
/// for once.
[[gnu::always_inline]] inline void prefetch_following(const void* place, std::size_t bytes,
                                                      std::ptrdiff_t distance_bytes) noexcept {
  const auto bytes_max = static_cast<std::size_t>(std::max(distance_bytes, -distance_bytes));
  prefetch_bytes(place, distance_bytes, std::min(bytes, bytes_max));
}

/// Before each push_back() to a vector whose memory is used again after a while: where the element
/// after the next one is going to be.
template <typename T>
[[gnu::always_inline]] inline void prefetch_room(const std::vector<T>& elements) noexcept {
  prefetch_bytes(elements.data() + elements.size(), 2 * sizeof(T), sizeof(T));
}

}  // namespace grey
