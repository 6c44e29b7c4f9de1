// The values that stores are given: random bytes, and another one each time. Grey compresses its
// older tables and the peers compress nothing, so values that repeat would be less work for it
// alone. They are made beforehand, to cost a generator nothing.
//
// Not thread-safe.
#pragma once
#include <algorithm>
#include <vector>

#include "base/bytes.h"
#include "base/prefetch.h"
#include "base/random.h"

namespace grey::compare {

class ValueCycle {
 public:
  explicit ValueCycle(std::size_t value_bytes) {
    Random random(1);
    Bytes value(value_bytes, '\0');
    const std::size_t count = cycle_bytes / std::max<std::size_t>(value_bytes, 1) + 1;
    for (std::size_t i = 0; i < count; ++i) {
      for (char& byte : value) byte = static_cast<char>(random.next());
      values_.push_back(SharedBytes::copy_of(value));
    }
  }
  /// Lives as long as the cycle.
  const SharedBytes& next() noexcept {
    const SharedBytes& value = values_[at_];
    if (++at_ == values_.size()) at_ = 0;
    // The servers have had the processor's cache since the last time round.
    prefetch_bytes(values_[at_].view().data(), 0, 2 * cache_line_bytes);
    values_[at_].fetch_owners();
    return value;
  }

 private:
  // Eight blocks of a table, so that few meet their like in one; and little of a processor's cache.
  static constexpr std::size_t cycle_bytes = 128 << 10;

  std::vector<SharedBytes> values_;
  std::size_t at_ = 0;
};

}  // namespace grey::compare
