#include "protocol/frame_reader.h"

#include <algorithm>
#include <utility>

namespace grey::protocol {
namespace {
// Between frames a reader keeps at most this much memory: every connection has one.
constexpr std::size_t idle_capacity_max = 16 << 10;

std::size_t whole_frame_bytes(const char* header) {
  return frame_overhead_bytes + decode_header(header).payload_bytes;
}

ErrorCode check_whole(ByteView candidate, ByteView& frame) {
  if (!crc_matches(candidate)) return ErrorCode::bad_crc;
  frame = candidate;
  return ErrorCode::ok;
}
}  // namespace

// Where large frames follow one another each spans two inputs, and takes over the memory of the
// last one: to grow anew would copy its first part twice.
void FrameReader::trim_for(std::size_t frame_bytes) {
  if (kept_.capacity() > std::max(idle_capacity_max, 2 * frame_bytes)) Bytes().swap(kept_);
}

void FrameReader::keep(ByteView bytes, MonotonicTime now) {
  if (kept_.empty()) partial_since_ = now;
  kept_.append(bytes);
}

ErrorCode FrameReader::next(ByteView& input, const FrameRules& rules, MonotonicTime now,
                            ByteView& frame) {
  frame = {};
  if (std::exchange(kept_is_used_, false)) kept_.clear();
  // The header first: nothing else is looked at before it is whole and valid.
  if (!kept_.empty() && kept_.size() < header_bytes) {
    const std::size_t n = std::min(header_bytes - kept_.size(), input.size());
    keep(input.substr(0, n), now);
    input.remove_prefix(n);
  }
  const bool from_kept = !kept_.empty();
  const ByteView have = from_kept ? ByteView(kept_) : input;
  if (have.size() < header_bytes) {
    if (!magic_possible(have)) return ErrorCode::bad_magic;
    if (!from_kept) {
      trim_for(0);
      keep(input, now);
      input = {};
    }
    return ErrorCode::ok;
  }
  if (const ErrorCode bad = validate_header(have.data(), rules); bad != ErrorCode::ok) return bad;
  const std::size_t whole = whole_frame_bytes(have.data());
  if (!from_kept && input.size() >= whole) {
    const ByteView candidate = input.substr(0, whole);
    input.remove_prefix(whole);
    return check_whole(candidate, frame);
  }
  if (!from_kept) trim_for(whole);
  const std::size_t n = std::min(whole - kept_.size(), input.size());
  keep(input.substr(0, n), now);
  input.remove_prefix(n);
  if (kept_.size() < whole) return ErrorCode::ok;
  kept_is_used_ = true;
  return check_whole(kept_, frame);
}

}  // namespace grey::protocol
