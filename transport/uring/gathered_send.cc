#include "transport/uring/gathered_send.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace grey::transport::uring {

void GatheredSend::begin(SendBatch&& batch) {
  GREY_CHECK(!active_);
  batch_ = std::move(batch);
  active_ = true;
  sent_ = piece_ = piece_offset_ = 0;
}

const msghdr& GatheredSend::next_message() {
  vectors_.clear();
  std::size_t room = bytes_max;
  for (std::size_t i = piece_; i < batch_.piece_count() && room > 0; ++i) {
    const ByteView bytes = batch_.piece(i).substr(i == piece_ ? piece_offset_ : 0, room);
    vectors_.push_back({const_cast<char*>(bytes.data()), bytes.size()});
    room -= bytes.size();
  }
  message_.msg_iov = vectors_.data();
  message_.msg_iovlen = vectors_.size();
  return message_;
}

ByteView GatheredSend::next_in_one_piece() const noexcept {
  const ByteView bytes = batch_.piece(piece_).substr(piece_offset_, bytes_max);
  return bytes.size() == std::min(unsent_bytes(), bytes_max) ? bytes : ByteView();
}

void GatheredSend::advance(std::size_t size) {
  GREY_CHECK(active_ && size <= unsent_bytes());
  sent_ += size;
  if (done()) return;
  piece_offset_ += size;
  while (piece_offset_ >= batch_.piece(piece_).size()) {
    piece_offset_ -= batch_.piece(piece_).size();
    ++piece_;
  }
}

SendBatch GatheredSend::take() {
  active_ = false;
  batch_.clear(64 << 10);  // a busy connection's bursts
  return std::move(batch_);
}

}  // namespace grey::transport::uring
