#include "base/send_batch.h"

#include <algorithm>

#include "base/check.h"

namespace grey {

void SendBatch::append_shared(const SharedBytes& bytes, std::size_t offset, std::size_t size) {
  GREY_CHECK(offset <= bytes.size() && size <= bytes.size() - offset);
  if (size < share_threshold_bytes) return append(bytes.view().substr(offset, size));
  if (!front_) front_.reset(new Front);
  if (!tail().empty()) front_->pieces.push_back({front_->copied_bytes, tail().size(), {}});
  front_->copied_bytes = copied_bytes_;
  front_->pieces.push_back({offset, size, bytes});
  front_->shared_bytes += size;
}

Bytes SendBatch::flatten() const {
  Bytes out;
  out.reserve(size());
  for (std::size_t i = 0; i < piece_count(); ++i) out += piece(i);
  return out;
}

ByteView SendBatch::view_of(const Piece& piece) const noexcept {
  const char* const base = piece.shared.owner() ? piece.shared.view().data() : arena_.get();
  return {base + piece.offset, piece.size};
}

void SendBatch::grow(std::size_t more_bytes) {
  const std::size_t capacity_bytes = std::max(copied_bytes_ + more_bytes, 2 * capacity_bytes_);
  auto larger = std::make_unique_for_overwrite<char[]>(capacity_bytes);
  std::copy_n(arena_.get(), copied_bytes_, larger.get());
  arena_ = std::move(larger);
  capacity_bytes_ = capacity_bytes;
}

void SendBatch::clear_front() noexcept {
  constexpr std::size_t keep_pieces_max = 256;
  if (front_->pieces.capacity() > keep_pieces_max) return front_.reset();
  front_->pieces.clear();
  front_->copied_bytes = front_->shared_bytes = 0;
}

void SendBatch::DeleteFront::operator()(Front* front) const noexcept { delete front; }

}  // namespace grey
