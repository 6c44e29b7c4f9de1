// A byte string that is mostly short, such as a key: it lies inside the object then, so that a copy
// allocates nothing and a look at it is no second cache miss. std::string has room for 15 bytes,
// which is less than a tenant and a key; this has room for a tenant of 15 and a UUID as text.
//
// As thread-safe as an int.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"

namespace grey {

class ShortBytes {
 public:
  static constexpr std::size_t inside_bytes_max = 52;

  ShortBytes() = default;
  explicit ShortBytes(ByteView bytes) { bytes.copy(overwrite(bytes.size()), bytes.size()); }
  ShortBytes(const ShortBytes& other) { *this = other; }
  ShortBytes(ShortBytes&& other) noexcept
      : inside_(other.inside_), size_(std::exchange(other.size_, 0)) {}
  ShortBytes& operator=(const ShortBytes& other) {
    if (!other.is_inside()) return *this = ShortBytes(other.view());
    release();
    inside_ = other.inside_;
    size_ = other.size_;
    return *this;
  }
  ShortBytes& operator=(ShortBytes&& other) noexcept {
    if (this == &other) return *this;
    release();
    inside_ = other.inside_;
    size_ = std::exchange(other.size_, 0);
    return *this;
  }
  ~ShortBytes() { release(); }

  /// Makes it `size` long, below 4 GiB, for the caller to write all of it.
  char* overwrite(std::size_t size) {
    GREY_CHECK(size <= UINT32_MAX);
    char* const begin = size <= inside_bytes_max ? inside_.data() : new char[size];
    release();
    size_ = static_cast<std::uint32_t>(size);
    if (!is_inside()) std::memcpy(inside_.data(), static_cast<const void*>(&begin), sizeof begin);
    return begin;
  }

  /// Valid until this is changed, moved or destroyed.
  ByteView view() const noexcept { return {is_inside() ? inside_.data() : outside(), size_}; }
  operator ByteView() const noexcept { return view(); }  // NOLINT(google-explicit-constructor)
  std::size_t size() const noexcept { return size_; }
  bool empty() const noexcept { return size_ == 0; }
  /// What it takes beside the object itself.
  std::size_t heap_bytes() const noexcept { return is_inside() ? 0 : size_; }

  friend bool operator==(const ShortBytes& a, const ShortBytes& b) noexcept {
    return a.view() == b.view();
  }

 private:
  bool is_inside() const noexcept { return size_ <= inside_bytes_max; }
  char* outside() const noexcept {
    char* begin = nullptr;
    std::memcpy(static_cast<void*>(&begin), inside_.data(), sizeof begin);
    return begin;
  }
  void release() noexcept {
    if (!is_inside()) delete[] outside();
  }

  std::array<char, inside_bytes_max> inside_{};  // the bytes, or where they are
  std::uint32_t size_ = 0;
};

}  // namespace grey
