#include "protocol/frame_writer.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/endian.h"
#include "base/hash.h"
#include "protocol/compression.h"
#include "protocol/handshake.h"

namespace grey::protocol {
namespace {
// Payloads of joined frames: every receiver takes so much, and a header for it counts for nothing.
constexpr std::size_t joined_payload_max = window_bytes_min - tag_bytes;

char* put(char* to, ByteView bytes) {
  if (!bytes.empty()) std::memcpy(to, bytes.data(), bytes.size());
  return to + bytes.size();
}

char* put(char* to, const EnvelopePieces& envelope) {
  return put(put(put(to, envelope.head), envelope.body), envelope.value_view());
}

void append_crc(SendBatch& out, std::uint32_t crc) { store_be(out.extend(crc_bytes), crc); }
}  // namespace

void FrameWriter::set_keys(const DirectionKeys& keys) {
  cipher_ = std::make_unique<FrameCipher>(keys, FrameCipher::Direction::seal);
}

void FrameWriter::write(SendBatch& out, std::uint16_t flags, std::int64_t unix_ns,
                        const EnvelopePieces& envelope) {
  const std::size_t size = envelope.size();
  if (joins_ && size <= joined_bytes_max()) {
    put(join(out, flags, unix_ns, size), envelope);
    return;
  }
  ++envelopes_;
  const bool may_compress = threshold_ != 0 && size >= threshold_;
  finish(out);
  FrameHeader header{.flags = flags,
                     .message_id = next_message_id_++,
                     .timestamp_ns = static_cast<std::uint64_t>(unix_ns),
                     .payload_bytes = static_cast<std::uint32_t>(size)};
  if (!may_compress || !try_compress(envelope)) return write_payload(out, header, envelope);
  ++frames_compressed_;
  header.flags |= flag::compressed;
  header.payload_bytes = static_cast<std::uint32_t>(compressed_.size());
  write_payload(out, header, {.head = compressed_, .body = {}});
}

std::size_t FrameWriter::joined_bytes_max() const noexcept {
  if (!joins_) return 0;
  constexpr std::size_t fits = joined_payload_max - joint_bytes;
  return threshold_ == 0 ? fits : std::min<std::size_t>(fits, threshold_ - 1);
}

char* FrameWriter::join(SendBatch& out, std::uint16_t flags, std::int64_t unix_ns,
                        std::size_t envelope_bytes) {
  ++envelopes_;
  const std::size_t added = joint_bytes + envelope_bytes;
  if (open_bytes_ == 0 || open_bytes_ + added > header_bytes + joined_payload_max) {
    begin_joined(out, unix_ns);
  }
  open_bytes_ += added;
  char* const joint = out.extend(added);
  encode_joint(flags, envelope_bytes, joint);
  return joint + joint_bytes;
}

void FrameWriter::begin_joined(SendBatch& out, std::int64_t unix_ns) {
  finish(out);
  open_bytes_ = header_bytes;
  encode_header({.flags = flag::joined,
                 .message_id = next_message_id_++,
                 .timestamp_ns = static_cast<std::uint64_t>(unix_ns)},
                out.extend(header_bytes));
}

void FrameWriter::finish(SendBatch& out) {
  if (open_bytes_ == 0) return;
  const std::size_t covered = std::exchange(open_bytes_, 0);
  char* const begin = out.extend((cipher_ ? tag_bytes : 0) + crc_bytes) - covered;
  FrameHeader header = decode_header(begin);
  header.payload_bytes = static_cast<std::uint32_t>(covered - header_bytes);
  if (cipher_) {
    return seal(begin, header, {.head = {begin + header_bytes, header.payload_bytes}, .body = {}});
  }
  encode_header(header, begin);
  store_be(begin + covered, crc32(0, ByteView(begin, covered)));
}

void FrameWriter::write_payload(SendBatch& out, const FrameHeader& header,
                                const EnvelopePieces& payload) {
  if (!cipher_) return write_plain(out, header, payload);
  seal(out.extend(frame_overhead_bytes + header.payload_bytes + tag_bytes), header, payload);
}

bool FrameWriter::try_compress(const EnvelopePieces& envelope) {
  gathered_.clear();
  gathered_.append(envelope.head).append(envelope.body).append(envelope.value_view());
  return compress(gathered_, compressed_);
}

void FrameWriter::write_plain(SendBatch& out, const FrameHeader& header,
                              const EnvelopePieces& envelope) {
  const bool share = envelope.value_bytes >= SendBatch::share_threshold_bytes;
  const ByteView tail = share ? ByteView() : envelope.value_view();
  const std::size_t copied =
      header_bytes + envelope.head.size() + envelope.body.size() + tail.size();
  char* const begin = out.extend(share ? copied : copied + crc_bytes);
  encode_header(header, begin);
  put(put(put(begin + header_bytes, envelope.head), envelope.body), tail);
  const std::uint32_t crc = crc32(0, ByteView(begin, copied));
  if (!share) return store_be(begin + copied, crc);
  out.append_shared(*envelope.value, envelope.value_offset, envelope.value_bytes);
  append_crc(out, crc32(crc, envelope.value_view()));
}

void FrameWriter::seal(char* begin, FrameHeader header, const EnvelopePieces& payload) {
  header.flags |= flag::encrypted;
  header.payload_bytes += tag_bytes;
  const std::size_t covered = header_bytes + header.payload_bytes;
  encode_header(header, begin);
  cipher_->begin(header.message_id, ByteView(begin, header_bytes));
  char* to = cipher_->update(payload.head, begin + header_bytes);
  to = cipher_->update(payload.body, to);
  to = cipher_->update(payload.value_view(), to);
  cipher_->finish_seal(to);
  store_be(begin + covered, crc32(0, ByteView(begin, covered)));
}

}  // namespace grey::protocol
