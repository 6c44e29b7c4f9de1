// Keys of which a replica has missed a record: hints for repair, in the order in which they came,
// each once. Bounded; what does not fit is left to the comparison of whole ranges.
// Not thread-safe.
#pragma once
#include <cstddef>
#include <deque>
#include <optional>
#include <unordered_set>
#include <utility>

#include "cluster/register/record.h"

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
    if (names_.contains(Bytes(key.packed))) return true;
    if (bytes_ + cost_of(key) > bytes_max_) return false;
    bytes_ += cost_of(key);
    names_.emplace(key.packed);
    keys_.push_back({key, tries});
    return true;
  }
  std::optional<LaggingKey> take() {
    if (keys_.empty()) return std::nullopt;
    LaggingKey next = std::move(keys_.front());
    keys_.pop_front();
    names_.erase(Bytes(next.key.packed));
    bytes_ -= cost_of(next.key);
    return next;
  }

  bool empty() const noexcept { return keys_.empty(); }
  std::size_t size() const noexcept { return keys_.size(); }
  std::size_t bytes() const noexcept { return bytes_; }

 private:
  /// The name twice, and what the containers take for each.
  static std::size_t cost_of(const KeyName& key) noexcept { return 2 * key.packed.size() + 128; }

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::deque<LaggingKey> keys_;
  std::unordered_set<Bytes> names_;
};

}  // namespace grey::cluster
