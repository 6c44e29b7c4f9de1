// The leaves of a range in order, packed: blocks of some dozens in a vector of blocks. A tree of
// nodes would take twice the memory.
#pragma once
#include <cstddef>
#include <span>
#include <vector>

#include "cluster/repair/leaf.h"

namespace grey::cluster {

class LeafList {
 public:
  struct Place {
    std::size_t block = 0;
    std::size_t index = 0;
  };

  /// `leaf` begins behind all others.
  void append(const Leaf& leaf);
  /// The last leaf that begins at `token` or before it; the first one if none does.
  Place find(Token token) const noexcept;
  /// Has the processor fetch what find() looks at first, and after that a short list's leaves.
  [[gnu::always_inline]] void fetch_blocks() const noexcept { __builtin_prefetch(blocks_.data()); }
  [[gnu::always_inline]] void fetch_first_leaves() const noexcept {
    if (!blocks_.empty()) __builtin_prefetch(blocks_.front().data());
  }
  Leaf& operator[](const Place& at) noexcept { return blocks_[at.block][at.index]; }
  const Leaf& operator[](const Place& at) const noexcept { return blocks_[at.block][at.index]; }
  Place next(const Place& at) const noexcept {
    if (at.index + 1 < blocks_[at.block].size()) return {at.block, at.index + 1};
    return {at.block + 1, 0};
  }
  bool is_end(const Place& at) const noexcept { return at.block == blocks_.size(); }
  /// Puts `leaves`, at least one, in the place of one.
  void replace(const Place& at, std::span<const Leaf> leaves);

  std::size_t size() const noexcept;
  std::size_t memory_bytes() const noexcept;

 private:
  using Block = std::vector<Leaf>;
  std::vector<Block> blocks_;  // none is empty
};

}  // namespace grey::cluster
