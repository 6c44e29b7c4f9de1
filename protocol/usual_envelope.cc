#include "protocol/usual_envelope.h"

#include <utility>

#include "base/endian.h"

namespace grey::protocol {
namespace {

/// Each take_*() passes over what it names, or returns false; then the cursor is of no more use.
class UsualCursor {
 public:
  explicit UsualCursor(ByteView envelope) noexcept
      : at_(envelope.data()), end_(envelope.data() + envelope.size()) {}

  /// The header of an array of exactly `count` elements, and the first of them.
  bool take_opening(unsigned count, Kind kind) noexcept {
    std::uint16_t both = 0;
    return take_fixed<std::uint16_t>(both) &&
           both == ((fixarray | count) << 8 | std::to_underlying(kind));
  }
  /// In any width that T holds whole.
  template <typename T>
  bool take_uint(T& out) noexcept {
    if (at_ == end_) return false;
    const auto tag = static_cast<unsigned char>(*at_++);
    if (tag < 0x80) {
      out = tag;
      return true;
    }
    if (tag == uint32) return take_fixed<std::uint32_t>(out);
    if (tag == uint16) return take_fixed<std::uint16_t>(out);
    if (tag == uint8) return take_fixed<std::uint8_t>(out);
    return tag == uint64 && take_fixed<std::uint64_t>(out);
  }
  bool take_short_str(std::string_view& out) noexcept {
    static_assert(fixstr_bytes_max <= limit::tenant_bytes &&
                  fixstr_bytes_max <= limit::detail_bytes);
    if (at_ == end_) return false;
    const std::size_t size = static_cast<unsigned char>(*at_++) ^ fixstr;
    if (size > fixstr_bytes_max || size > left()) return false;
    out = {std::exchange(at_, at_ + size), size};
    return true;
  }
  /// Leaves the cursor as it is if something else is next.
  bool try_nil() noexcept { return try_byte(nil); }
  bool take_operation(OperationId& out) noexcept {
    return try_byte(fixarray | 2) && try_byte(bin8) && try_byte(16) &&
           take_fixed<std::uint64_t>(out.client.high) &&
           take_fixed<std::uint64_t>(out.client.low) && take_uint(out.sequence) && out;
  }
  /// One value, behind which the envelope ends.
  bool take_body(const msgpack::Limits& limits, ByteView& out) noexcept {
    msgpack::Reader in({at_, left()}, limits);
    out = in.skip();
    return in.ok() && in.at_end();
  }

 private:
  static constexpr unsigned char fixarray = 0x90, fixstr = 0xa0, nil = 0xc0, bin8 = 0xc4;
  static constexpr unsigned char uint8 = 0xcc, uint16 = 0xcd, uint32 = 0xce, uint64 = 0xcf;
  static constexpr std::size_t fixstr_bytes_max = 31;

  std::size_t left() const noexcept { return static_cast<std::size_t>(end_ - at_); }
  bool try_byte(unsigned char byte) noexcept {
    if (at_ == end_ || static_cast<unsigned char>(*at_) != byte) return false;
    ++at_;
    return true;
  }
  template <typename Wire, typename T>
  bool take_fixed(T& out) noexcept {
    if (sizeof(Wire) > sizeof(T) || sizeof(Wire) > left()) return false;
    out = static_cast<T>(load_be<Wire>(std::exchange(at_, at_ + sizeof(Wire))));
    return true;
  }

  const char* at_;
  const char* const end_;
};

// Each element takes a byte at least. What is left is the depth, which only the body has.
bool is_below_all(ByteView envelope, const msgpack::Limits& limits) noexcept {
  return envelope.size() <= limits.elements_max && envelope.size() <= limits.str_bytes_max &&
         envelope.size() <= limits.bin_bytes_max;
}

}  // namespace

bool decode_usual(ByteView envelope, const msgpack::Limits& limits, RequestView& out) noexcept {
  UsualCursor in(envelope);
  return is_below_all(envelope, limits) && in.take_opening(9, Kind::request) &&
         in.take_uint(out.request_id) && out.request_id != 0 && in.take_uint(out.method) &&
         in.take_uint(out.deadline_ms) && in.take_uint(out.reply_bytes_max) &&
         in.take_short_str(out.tenant) && in.try_nil() &&
         (in.try_nil() || in.take_operation(out.idempotency)) && in.take_body(limits, out.body);
}

bool decode_usual(ByteView envelope, const msgpack::Limits& limits, ResponseView& out) noexcept {
  UsualCursor in(envelope);
  std::uint16_t code = 0;
  const bool is_usual = is_below_all(envelope, limits) && in.take_opening(6, Kind::response) &&
                        in.take_uint(out.request_id) && in.take_uint(code) &&
                        in.take_short_str(out.detail) && in.take_uint(out.retry_after_ms) &&
                        in.take_body(limits, out.body);
  out.code = static_cast<ErrorCode>(code);
  return is_usual;
}

}  // namespace grey::protocol
