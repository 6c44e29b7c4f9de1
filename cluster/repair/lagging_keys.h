// Keys of which a replica has missed a record: hints for repair, in the order in which they came,
// each once. Bounded; what does not fit is left to the comparison of whole ranges.
// Not thread-safe.
#pragma once
#include <cstddef>
#include <deque>
#include <optional>
#include <unordered_set>
#include <utility>

#include "base/check.h"
#include "cluster/register/record.h"
#include "protocol/data_messages.h"

namespace grey::cluster {

struct LaggingKey {
  KeyName key;
  int tries = 0;  // to repair it, in vain
};

class LaggingKeys {
 public:
  explicit LaggingKeys(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// False if there is no room for it.
  bool add(const KeyName& key, int tries) {
    if (bytes_ + cost_of(key.packed.size()) > bytes_max_) return names_.contains(Bytes(key.packed));
    put_back(key, tries);
    return true;
  }
  /// One that take() gave, also if others have its room by now: the bound is exceeded by no more
  /// than the keys that were out at one time.
  void put_back(const KeyName& key, int tries) {
    if (!names_.emplace(key.packed).second) return;
    bytes_ += cost_of(key.packed.size());
    keys_.push_back({key, tries});
  }
  std::optional<LaggingKey> take() {
    if (keys_.empty()) return std::nullopt;
    LaggingKey next = std::move(keys_.front());
    keys_.pop_front();
    names_.erase(Bytes(next.key.packed));
    bytes_ -= cost_of(next.key.packed.size());
    return next;
  }

  bool empty() const noexcept { return keys_.empty(); }
  std::size_t size() const noexcept { return keys_.size(); }
  /// No more than `out_max` keys were ever out at one time.
  void check_invariants(std::size_t out_max) const {
    GREY_CHECK(bytes_ <= bytes_max_ + out_max * cost_of(protocol::limit::full_name_bytes));
  }

 private:
  /// The name twice, and what the containers take for each.
  static std::size_t cost_of(std::size_t name_bytes) noexcept { return 2 * name_bytes + 128; }

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::deque<LaggingKey> keys_;
  std::unordered_set<Bytes> names_;
};

}  // namespace grey::cluster
