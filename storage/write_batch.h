// Changes applied together or not at all. Later changes of the same key win.
//
// A batch may be made on one thread and freed on another, so its small keys and values lie side by
// side in a few blocks: a piece of the heap for each would come back out of that thread's cache.
//
// Not thread-safe.
#pragma once
#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.h"

namespace grey::storage {

class WriteBatch {
 public:
  /// In two parts, so that a large one need not be copied to get something in front.
  struct Value {
    ByteView head;
    ByteView rest = {};

    std::size_t size() const noexcept { return head.size() + rest.size(); }
    bool starts_with(ByteView prefix) const noexcept {
      if (head.size() >= prefix.size()) return head.starts_with(prefix);
      return prefix.starts_with(head) && rest.starts_with(prefix.substr(head.size()));
    }
    Bytes joined() const;
  };
  /// The bytes stay where they are as long as the batch lives, also when it grows or is moved.
  struct Change {
    ByteView key;
    std::optional<Value> value;  // none: delete
  };

  WriteBatch() = default;
  WriteBatch(WriteBatch&&) noexcept = default;
  WriteBatch& operator=(WriteBatch&&) noexcept = default;

  /// A large value is taken over without a copy.
  void put(ByteView key, Bytes value);
  /// The value is a copy of `head`, and behind it `rest`, which is shared.
  void put(ByteView key, ByteView head, const SharedBytes& rest);
  void remove(ByteView key);
  /// Gives the put at `index` another form of its value; size_bytes() stays as it is.
  void replace_value(std::size_t index, Bytes value);

  bool empty() const noexcept { return changes_.empty(); }
  /// Of keys and values.
  std::size_t size_bytes() const noexcept { return bytes_; }
  std::span<const Change> changes() const noexcept { return changes_; }

 private:
  ByteView copy(ByteView bytes);
  ByteView keep(Bytes&& value);

  std::vector<Change> changes_;
  std::vector<Bytes> blocks_;  // the last one is being filled, never beyond its capacity
  std::vector<Bytes> large_values_;
  std::vector<SharedBytes> shared_values_;
  std::size_t bytes_ = 0;
};

}  // namespace grey::storage
