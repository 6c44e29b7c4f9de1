#include "storage/write_batch.h"

#include <algorithm>
#include <utility>

#include "base/prefetch.h"

namespace grey::storage {
namespace {

constexpr std::size_t block_bytes_min = 512;
constexpr std::size_t block_bytes_max = 8u << 10;
constexpr std::size_t copied_bytes_max = 1024;
static_assert(block_bytes_min > sizeof(Bytes) && copied_bytes_max > sizeof(Bytes),
              "the bytes of a short string would move with it");

}  // namespace

void WriteBatch::put(ByteView key, Bytes value) {
  bytes_ += key.size() + value.size();
  prefetch_room(changes_);
  const ByteView kept_key = copy(key);
  changes_.emplace_back(kept_key, keep(std::move(value)));
}

void WriteBatch::remove(ByteView key) {
  bytes_ += key.size();
  changes_.push_back({copy(key), std::nullopt});
}

void WriteBatch::replace_value(std::size_t index, Bytes value) {
  changes_.at(index).value = keep(std::move(value));
}

ByteView WriteBatch::copy(ByteView bytes) {
  if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < bytes.size()) {
    const std::size_t usual = std::clamp(bytes_, block_bytes_min, block_bytes_max);
    blocks_.emplace_back().reserve(std::max(usual, bytes.size()));
    prefetch_bytes(blocks_.back().data(), 0, usual);  // another thread had it last
  }
  Bytes& block = blocks_.back();
  const std::size_t at = block.size();
  return ByteView(block.append(bytes)).substr(at);
}

ByteView WriteBatch::keep(Bytes&& value) {
  if (value.size() <= copied_bytes_max) return copy(value);
  return large_values_.emplace_back(std::move(value));
}

}  // namespace grey::storage
