// The send under way on a connection: a batch, how much of it the kernel has taken, and the iovec
// array for the next system call. Its memory is reused from batch to batch. Pure.
#pragma once
#include <sys/socket.h>
#include <sys/uio.h>

#include <cstddef>
#include <vector>

#include "base/send_batch.h"

namespace grey::transport::uring {

class GatheredSend {
 public:
  /// A longer batch takes several sends, each in a turn of its own: the loop stands still while the
  /// kernel copies, and others wait. (So a send has far fewer pieces than the kernel's UIO_MAXIOV,
  /// too: shared ones are long, and what lies between two of them is one piece.)
  static constexpr std::size_t bytes_max = 256 << 10;

  bool active() const noexcept { return active_; }
  bool done() const noexcept { return active_ && sent_ == batch_.size(); }
  std::size_t unsent_bytes() const noexcept { return batch_.size() - sent_; }

  void begin(SendBatch&& batch);
  /// The bytes that the next send should offer. Valid until advance() or take().
  const msghdr& next_message();
  /// The same bytes if they lie together, otherwise none. Not when done.
  ByteView next_in_one_piece() const noexcept;
  /// The kernel has taken `size` of them.
  void advance(std::size_t size);
  /// The batch, cleared, once done.
  SendBatch take();

 private:
  SendBatch batch_;
  bool active_ = false;
  std::size_t sent_ = 0;
  std::size_t piece_ = 0;         // first piece not taken whole
  std::size_t piece_offset_ = 0;  // bytes of it that have been taken
  std::vector<iovec> vectors_;
  msghdr message_{};
};

}  // namespace grey::transport::uring
