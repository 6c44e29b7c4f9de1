// Writes that a replica has accepted from a coordinator without a replica of the key. Only that one
// knows who has missed them; it cannot compare, and may forget. So the replica looks (ADR 0020).
//
// A few keys are checked one by one. For the rest their range is compared, which costs the same
// for any number of writes, but has a busy range counted on all of its replicas.
//
// The invariant: a key that note() has taken is given for a check after that.
//
// Pure and single-threaded.
#pragma once
#include <algorithm>
#include <cstddef>
#include <vector>

#include "base/clock.h"
#include "cluster/register/record.h"
#include "cluster/repair/lagging_keys.h"

namespace grey::cluster {

class OutsideWrites {
 public:
  /// From one batch of keys to the next. A key waits so long at least: its write is over by then.
  static constexpr Duration period = std::chrono::seconds(1);
  static constexpr std::size_t batch_keys_max = 100;
  /// A larger one may still be on its way to the last replica, which would be sent it twice more.
  static constexpr std::size_t value_bytes_max = 64u << 10;

  /// `bytes_max`: memory that the names of the keys that wait may take.
  explicit OutsideWrites(std::size_t bytes_max) : keys_(std::min(bytes_max, useful_bytes_max)) {}

  /// False if the key will not be checked: then its range has to be compared.
  [[nodiscard]] bool note(const KeyName& key, std::size_t value_bytes) {
    return value_bytes <= value_bytes_max && keys_.add(key, 0);
  }

  /// The keys that are to be checked now, oldest first. To be called at least once a period.
  std::vector<KeyName> take_keys(MonotonicTime now);

 private:
  // About a minute's batches: keys beyond them would wait longer than for a comparison.
  static constexpr std::size_t useful_bytes_max = 1u << 20;

  LaggingKeys keys_;
  std::size_t old_keys_ = 0;  // those that were waiting at the last batch already
  MonotonicTime next_batch_{};
};

}  // namespace grey::cluster
