// Copies of keys, side by side in their order: what has to be known of changes whose batches are
// gone.
//
// Not thread-safe.
#pragma once
#include <rocksdb/slice.h>

#include <vector>

namespace grey::storage {

class KeyList {
 public:
  KeyList() = default;
  explicit KeyList(const std::vector<rocksdb::Slice>& keys) : keys_(keys) {
    std::size_t size = 0;
    for (const rocksdb::Slice& key : keys_) size += key.size();
    bytes_.reserve(size + 1);  // an empty key, too, gets an address
    for (rocksdb::Slice& key : keys_) {
      const char* const copy = bytes_.data() + bytes_.size();
      bytes_.insert(bytes_.end(), key.data(), key.data() + key.size());
      key = {copy, key.size()};
    }
  }
  KeyList(KeyList&&) noexcept = default;
  KeyList& operator=(KeyList&&) noexcept = default;

  /// Their bytes stay where they are when the list is moved.
  const std::vector<rocksdb::Slice>& all() const noexcept { return keys_; }

 private:
  std::vector<rocksdb::Slice> keys_;
  std::vector<char> bytes_;
};

}  // namespace grey::storage
