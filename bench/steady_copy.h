// A copy whose time does not depend on where the allocator has put the buffers.
//
// glibc 2.36 copies more than about 2 KiB by `rep movsb`. On Zen 3 that takes twenty times as long
// if, within its page, the target lies 1 to 31 bytes behind the source. Neighbours in glibc's heap
// whose size is whole pages lie just so, and a benchmark that copies between the same two all the
// time would measure that. Sessions share large values and do not need this.
#pragma once
#include <cstddef>
#include <cstdint>

#include "base/bytes.h"

namespace grey::bench {

/// Copies `from` to `to`, which has room for it and does not overlap it.
inline void copy_steadily(ByteView from, char* to) {
  constexpr std::uintptr_t page_bytes = 4096;
  constexpr std::uintptr_t slow_distance_bytes_max = 31;
  constexpr std::size_t vector_copy_bytes_max = 2048;
  const std::uintptr_t distance_bytes =
      (reinterpret_cast<std::uintptr_t>(to) - reinterpret_cast<std::uintptr_t>(from.data())) %
      page_bytes;
  const bool is_slow = distance_bytes > 0 && distance_bytes <= slow_distance_bytes_max;
  const std::size_t piece_bytes = is_slow ? vector_copy_bytes_max : from.size();
  for (std::size_t done = 0; done < from.size();) done += from.copy(to + done, piece_bytes, done);
}

}  // namespace grey::bench
