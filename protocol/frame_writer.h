// Turns envelopes into frames at the end of a SendBatch: gives them their message id, compresses,
// encrypts, adds the checksum. Small envelopes are joined: header, checksum and encryption are then
// paid once for many. A large value at the envelope's end is shared with the batch, not copied,
// when the frame is neither compressed nor encrypted.
#pragma once
#include <cstdint>
#include <memory>

#include "base/bytes.h"
#include "base/send_batch.h"
#include "protocol/crypto.h"
#include "protocol/wire.h"

namespace grey::protocol {

/// An envelope in pieces, in order. Any may be empty.
struct EnvelopePieces {
  ByteView head{};
  ByteView body{};
  const SharedBytes* value = nullptr;
  std::size_t value_offset = 0;
  std::size_t value_bytes = 0;

  ByteView value_view() const noexcept {
    return value == nullptr ? ByteView() : value->view().substr(value_offset, value_bytes);
  }
  std::size_t size() const noexcept { return head.size() + body.size() + value_bytes; }
};

class FrameWriter {
 public:
  /// Envelopes of at least this size are compressed if that helps; 0 never.
  void set_compression(std::uint32_t threshold_bytes) noexcept { threshold_ = threshold_bytes; }
  /// Encrypts every frame from now on.
  void set_keys(const DirectionKeys& keys);

  /// Small envelopes share frames from now on.
  void join_envelopes() noexcept { joins_ = true; }

  /// Appends one envelope. `flags` are Priority and Idempotent only. Its frame may still be open
  /// for others: `out` is to be written to by nobody else, and sent after finish().
  void write(SendBatch& out, std::uint16_t flags, std::int64_t unix_ns,
             const EnvelopePieces& envelope);
  /// Envelopes up to this size are joined; 0: none.
  std::size_t joined_bytes_max() const noexcept;
  /// The same as write() for one of those, but the caller writes it: all `envelope_bytes` at the
  /// place that is returned, before `out` is used again.
  char* join(SendBatch& out, std::uint16_t flags, std::int64_t unix_ns, std::size_t envelope_bytes);
  /// Completes the frame that is still open, if any.
  void finish(SendBatch& out);

  std::uint64_t envelopes() const noexcept { return envelopes_; }
  std::uint64_t frames() const noexcept { return next_message_id_ - 1; }
  std::uint64_t frames_compressed() const noexcept { return frames_compressed_; }

 private:
  [[gnu::noinline]] void begin_joined(SendBatch& out, std::int64_t unix_ns);
  bool try_compress(const EnvelopePieces& envelope);
  void write_payload(SendBatch& out, const FrameHeader& header, const EnvelopePieces& payload);
  void write_plain(SendBatch& out, const FrameHeader& header, const EnvelopePieces& envelope);
  /// Writes an encrypted frame to `begin`, where `payload` may already be in its place.
  void seal(char* begin, FrameHeader header, const EnvelopePieces& payload);

  std::uint64_t next_message_id_ = 1;
  std::uint64_t envelopes_ = 0;
  std::uint64_t frames_compressed_ = 0;
  std::uint32_t threshold_ = 0;
  bool joins_ = false;
  std::size_t open_bytes_ = 0;  // of the joined frame at the end of the batch; 0: none is open
  std::unique_ptr<FrameCipher> cipher_;
  Bytes gathered_;    // scratch
  Bytes compressed_;  // scratch
};

}  // namespace grey::protocol
