// Byte strings. Keys, values and wire data are arbitrary bytes; they travel as std::string and
// std::string_view (the types that hashing, maps, MessagePack and RocksDB all take without a copy).
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/prefetch.h"

namespace grey {

using Bytes = std::string;
using ByteView = std::string_view;

/// Makes `bytes` `size` long without clearing what is added; returns its begin. (libstdc++ 12 hands
/// resize_and_overwrite's operation the grown capacity, so the size is captured.)
inline char* resize_for_overwrite(Bytes& bytes, std::size_t size) {
  bytes.resize_and_overwrite(size, [size](char*, std::size_t) { return size; });
  return bytes.data();
}

/// An immutable byte string, or a part of one, that several owners (record cache, send queue,
/// storage thread) share. No owner and an empty string are both "empty". Thread-safe as
/// std::shared_ptr is.
class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(Bytes bytes)
      : SharedBytes(std::make_shared<const Bytes>(std::move(bytes))) {}
  /// Joins the owners of a string, which none of them may change meanwhile. Null is empty.
  explicit SharedBytes(std::shared_ptr<const Bytes> owner) noexcept {
    if (owner != nullptr) view_ = *owner;
    owner_ = std::move(owner);
  }
  /// One allocation, for the bytes and the count of their owners.
  static SharedBytes copy_of(ByteView view) {
    auto owner = std::make_shared_for_overwrite<char[]>(view.size());
    SharedBytes copy;
    copy.view_ = {owner.get(), view.copy(owner.get(), view.size())};
    copy.owner_ = std::move(owner);
    return copy;
  }
  /// Copying so much holds an event loop up for milliseconds.
  static constexpr std::size_t large_bytes = 4u << 20;
  /// Keeps `part`, a view into `whole` unless that is empty, beyond the life of what it views:
  /// without a copy if it is nearly all of `whole`, whose bytes then live as long as the part does.
  /// So it takes a sixteenth more than its size() at most. But a large part may take three times
  /// its size, and is not for caches.
  static SharedBytes keep(ByteView part, const SharedBytes& whole) {
    const std::size_t rest_max = part.size() < large_bytes ? part.size() / 16 : 2 * part.size();
    if (whole.empty() || whole.size() > part.size() + rest_max) return copy_of(part);
    SharedBytes kept = whole;
    kept.view_ = part;
    return kept;
  }

  ByteView view() const noexcept { return owner_ ? view_ : ByteView(); }
  std::size_t size() const noexcept { return view().size(); }
  bool empty() const noexcept { return size() == 0; }
  const std::shared_ptr<const void>& owner() const noexcept { return owner_; }
  /// For whoever will copy or drop it soon: has the processor fetch the count of its owners, which
  /// lies behind the bytes of a copy_of().
  [[gnu::always_inline]] void fetch_owners() const noexcept {
    constexpr std::ptrdiff_t counts_at = 8;  // in libstdc++'s block, which has 40 bytes and padding
    prefetch_bytes(view_.data(), std::ssize(view_) + counts_at, 40);
  }

 private:
  std::shared_ptr<const void> owner_;
  ByteView view_;  // means nothing without an owner: moving leaves it behind
};

}  // namespace grey
