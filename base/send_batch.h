// Bytes on their way out, gathered: small pieces are copied into one arena, large ones are shared
// and never copied. A session fills a batch, a stream writes it with one gathered send and hands
// the emptied batch back, so that the arena's memory is reused and the steady state allocates
// nothing. Not thread-safe.
#pragma once
#include <cstddef>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/check.h"
#include "base/prefetch.h"

namespace grey {

/// Empty once it has been moved from.
class SendBatch {
 public:
  /// A shared piece shorter than this is copied instead: an iovec costs more than the copy.
  static constexpr std::size_t share_threshold_bytes = 4096;

  SendBatch() = default;
  SendBatch(SendBatch&& other) noexcept { swap(other); }
  SendBatch& operator=(SendBatch&& other) noexcept {
    SendBatch(std::move(other)).swap(*this);
    return *this;
  }
  void swap(SendBatch& other) noexcept {
    arena_.swap(other.arena_);
    std::swap(capacity_bytes_, other.capacity_bytes_);
    std::swap(copied_bytes_, other.copied_bytes_);
    front_.swap(other.front_);
  }

  /// Copies `bytes`, which are not the batch's own, to its end.
  void append(ByteView bytes) {
    if (!bytes.empty()) std::memcpy(extend(bytes.size()), bytes.data(), bytes.size());
  }

  /// Adds `size` bytes to the end for the caller to write, all of them and before the batch is
  /// changed again. They lie right behind those that were copied last. `size` is not 0.
  char* extend(std::size_t size) {
    if (size > capacity_bytes_ - copied_bytes_) grow(size);
    return arena_.get() + std::exchange(copied_bytes_, copied_bytes_ + size);
  }

  /// Has the processor fetch the place of the next small message.
  [[gnu::always_inline]] void fetch_room() const noexcept {
    prefetch_bytes(arena_.get() + copied_bytes_, 0, 2 * cache_line_bytes);
  }

  /// Appends `bytes` without a copy (unless they are short); the batch keeps them alive.
  void append_shared(const SharedBytes& bytes) { append_shared(bytes, 0, bytes.size()); }
  /// The same with a part of `bytes`.
  void append_shared(const SharedBytes& bytes, std::size_t offset, std::size_t size);

  std::size_t size() const noexcept { return copied_bytes_ + (front_ ? front_->shared_bytes : 0); }
  bool empty() const noexcept { return size() == 0; }
  std::size_t piece_count() const noexcept { return front_count() + (tail().empty() ? 0 : 1); }
  /// The i-th piece in order, never empty; valid until the batch is changed, cleared or destroyed.
  ByteView piece(std::size_t i) const noexcept {
    GREY_CHECK(i < piece_count());
    return i < front_count() ? view_of(front_->pieces[i]) : tail();
  }
  /// All pieces joined (for tests and slow paths).
  Bytes flatten() const;
  /// Empties the batch, keeping its memory unless it has grown beyond `keep_bytes_max`: every
  /// connection has two of these, and most of them are idle.
  void clear(std::size_t keep_bytes_max = 16 << 10) noexcept {
    if (front_) clear_front();
    copied_bytes_ = 0;
    if (capacity_bytes_ <= keep_bytes_max) return;
    arena_.reset();
    capacity_bytes_ = 0;
  }

 private:
  struct Piece {
    std::size_t offset;
    std::size_t size;
    SharedBytes shared;  // none: it is in the arena
  };
  /// All up to the last shared piece. Most batches never have one: they are their tail, and four
  /// words to hand on.
  struct Front {
    std::vector<Piece> pieces;
    std::size_t copied_bytes = 0;
    std::size_t shared_bytes = 0;
  };
  struct DeleteFront {
    void operator()(Front* front) const noexcept;  // not inline, so that moves are
  };

  std::size_t front_count() const noexcept { return front_ ? front_->pieces.size() : 0; }
  ByteView tail() const noexcept {
    const std::size_t begin = front_ ? front_->copied_bytes : 0;
    return {arena_.get() + begin, copied_bytes_ - begin};
  }
  ByteView view_of(const Piece& piece) const noexcept;
  void grow(std::size_t more_bytes);
  void clear_front() noexcept;

  std::unique_ptr<char[]> arena_;
  std::size_t capacity_bytes_ = 0;
  std::size_t copied_bytes_ = 0;
  std::unique_ptr<Front, DeleteFront> front_;
};

}  // namespace grey
