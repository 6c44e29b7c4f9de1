// A pull reader for MessagePack over bytes that are already there. It allocates nothing, checks
// every claimed size against what is left and against the limits before using it, and accepts any
// width of integer that fits the asked type. Extension types are refused: Grey uses none.
//
// Errors stick: after the first one every read returns zero or empty, so that a decoder can read
// all fields and look at error() once. Values are views into the input.
#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.h"
#include "base/endian.h"
#include "base/error.h"

namespace grey::msgpack {

struct Limits {
  std::uint32_t depth_max =
      16;  // nesting of (non-empty) arrays and maps; at most Reader::depth_cap
  std::uint32_t elements_max = 1u << 16;  // values in all, containers included
  std::uint32_t str_bytes_max = 64u << 10;
  std::uint32_t bin_bytes_max = 64u << 20;
};

class Reader {
 public:
  static constexpr std::uint32_t depth_cap = 32;

  explicit Reader(ByteView input, const Limits& limits = {}) noexcept
      : at_(input.data()),
        end_(input.data() + input.size()),
        limits_(limits),
        elements_left_(limits.elements_max) {}

  /// An unsigned integer of at most `max`; larger or negative is bad_envelope.
  std::uint64_t read_uint(std::uint64_t max = ~0ull) noexcept {
    const unsigned char tag = peek();
    if (tag < 0x80 && tag <= max) {
      pass(1);
      return tag;
    }
    if ((tag & 0xfc) != 0xcc || left() <= sizeof max) [[unlikely]]
      return read_any_uint(max);
    const std::size_t width = std::size_t{1} << (tag & 3);
    const std::uint64_t value = load_be<std::uint64_t>(at_ + 1) >> (64 - 8 * width);
    if (value > max) [[unlikely]]
      return read_any_uint(max);
    pass(1 + width);
    return value;
  }
  std::int64_t read_int() noexcept;
  bool read_bool() noexcept;
  double read_double() noexcept;
  /// A string or binary of at most `size_max` bytes (and the limits); longer is
  /// envelope_value_too_large.
  std::string_view read_str(std::size_t size_max = ~std::size_t{0}) noexcept {
    size_max = std::min<std::size_t>(size_max, limits_.str_bytes_max);
    const unsigned char tag = peek();
    const std::size_t size = tag & 0x1f;
    if ((tag & 0xe0) != 0xa0 || size >= left() || size > size_max) [[unlikely]]
      return read_any_str(size_max);
    pass(1 + size);
    return {at_ - size, size};
  }
  ByteView read_bin(std::size_t size_max = ~std::size_t{0}) noexcept {
    size_max = std::min<std::size_t>(size_max, limits_.bin_bytes_max);
    if (peek() != 0xc4 || left() < 2) [[unlikely]]
      return read_any_bin(size_max);
    const std::size_t size = static_cast<unsigned char>(at_[1]);
    if (2 + size > left() || size > size_max) [[unlikely]]
      return read_any_bin(size_max);
    pass(2 + size);
    return {at_ - size, size};
  }
  /// A binary of exactly `size` bytes; another size is bad_envelope.
  ByteView read_bin_exactly(std::size_t size) noexcept {
    const ByteView bytes = read_bin();
    if (bytes.size() == size) return bytes;
    reject();
    return {};
  }
  /// The number of elements (of pairs, for a map), of which each takes at least one byte of the
  /// rest: a larger claim is bad_envelope.
  std::uint32_t read_array() noexcept {
    const unsigned char tag = peek();
    const std::uint32_t count = tag & 0x0f;
    if ((tag & 0xf0) != 0x90 || count >= left()) [[unlikely]]
      return read_any_array();
    pass(1);
    return count;
  }
  std::uint32_t read_map() noexcept;
  /// An array of at least `count_min` elements; the caller skips what it does not know.
  std::uint32_t read_array_at_least(std::uint32_t count_min) noexcept {
    const std::uint32_t count = read_array();
    if (count >= count_min) return count;
    reject();
    return 0;
  }
  /// Consumes a nil if one is next.
  bool try_nil() noexcept {
    if (at_end() || static_cast<unsigned char>(*at_) != 0xc0) return false;
    if (elements_left_ == 0) {
      reject(ErrorCode::envelope_too_many_elements);
      return false;
    }
    pass(1);
    return true;
  }
  /// Passes over one whole value, however nested, and returns its bytes.
  ByteView skip() noexcept;
  /// Of an array of `present` elements, passes over those behind the first `known`, which have been
  /// read: what a newer version has added.
  void skip_rest(std::uint32_t present, std::uint32_t known) noexcept {
    for (std::uint32_t i = known; i < present && ok(); ++i) skip();
  }

  /// Makes the reader fail, for a decoder that does not like a value it has read.
  void reject(ErrorCode code = ErrorCode::bad_envelope) noexcept { set_error(code); }

  bool ok() const noexcept { return error_ == ErrorCode::ok; }
  ErrorCode error() const noexcept { return error_; }
  bool at_end() const noexcept { return at_ == end_; }
  std::size_t left() const noexcept { return static_cast<std::size_t>(end_ - at_); }
  /// What has not been read yet.
  ByteView rest() const noexcept { return {at_, left()}; }

 private:
  // Numbers and what is short are most of what is read: those are read inline, and everything
  // else, errors too, the long way. A tag that no value has stands for what must not be read.
  unsigned char peek() const noexcept {
    return at_ != end_ && elements_left_ != 0 ? static_cast<unsigned char>(*at_) : 0xc1;
  }
  /// Over one value, or the begin of one.
  void pass(std::size_t bytes) noexcept {
    at_ += bytes;
    --elements_left_;
  }
  std::uint64_t read_any_uint(std::uint64_t max) noexcept;
  std::string_view read_any_str(std::size_t size_max) noexcept;
  ByteView read_any_bin(std::size_t size_max) noexcept;
  std::uint32_t read_any_array() noexcept;
  ByteView skip_any() noexcept;

  // The parts of the long ways: inline in msgpack_reader.cc, which alone uses them.
  inline bool take_tag(unsigned char& tag) noexcept;
  inline std::uint64_t take_be(std::size_t width) noexcept;
  inline ByteView take_bytes(std::uint64_t size, std::uint64_t size_max) noexcept;
  inline std::uint32_t take_count(std::uint64_t count, std::uint64_t bytes_each) noexcept;
  inline std::uint64_t pass_over(unsigned char tag) noexcept;
  [[gnu::cold]] void set_error(ErrorCode code) noexcept;

  const char* at_;
  const char* end_;
  Limits limits_;
  std::uint32_t elements_left_;
  ErrorCode error_ = ErrorCode::ok;
};

}  // namespace grey::msgpack
