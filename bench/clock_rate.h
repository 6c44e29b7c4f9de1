// How fast the processor's clock runs at this moment. A virtual machine is not told, and no profile
// shows it, since everything becomes slower alike (ADR 0041).
#pragma once
#include <cstdint>

#include "base/clock.h"

namespace grey::bench {

/// Of the calling thread's processor, from the time of some thousand multiplications that wait for
/// one another. Each takes three cycles on Intel's and AMD's servers; elsewhere only ratios hold.
/// Takes a few microseconds. An interrupt makes it far too low: take the median of many.
inline double clock_ghz() {
  constexpr int multiplications = 3000, cycles_each = 3;
  const SystemClock clock;
  (void)clock.now();  // brings its code into the cache
  const MonotonicTime began = clock.now();
  std::uint64_t product = 3;
#pragma GCC unroll 8
  for (int i = 0; i < multiplications; ++i) {
    product *= product;
    asm volatile("" : "+r"(product));
  }
  const std::chrono::duration<double, std::nano> took = clock.now() - began;
  return multiplications * cycles_each / took.count();
}

}  // namespace grey::bench
