// Asking the processor for memory before it is needed, so that several misses of its cache overlap.
#pragma once
#include <cstddef>

namespace grey {

inline constexpr std::size_t cache_line_bytes = 64;
/// So many things are worth fetching together: a processor waits for about as many lines at a time.
inline constexpr std::size_t fetched_together_max = 16;

/// All lines of `object`; waits for none. (Always inlined: g++ takes a function that does nothing
/// else for one without effect, and drops the call.)
template <typename T>
[[gnu::always_inline]] inline void prefetch(const T& object) noexcept {
  const auto* const begin = reinterpret_cast<const char*>(&object);
  for (std::size_t at = 0; at < sizeof(T); at += cache_line_bytes) __builtin_prefetch(begin + at);
  __builtin_prefetch(begin + sizeof(T) - 1);
}

}  // namespace grey
