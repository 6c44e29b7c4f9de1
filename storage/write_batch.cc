#include "storage/write_batch.h"

#include <algorithm>
#include <utility>

#include "base/prefetch.h"

namespace grey::storage {
namespace {

constexpr std::size_t changes_at_first = 16;
constexpr std::size_t block_bytes_min = 512;
constexpr std::size_t block_bytes_max = 8u << 10;
constexpr std::size_t copied_bytes_max = 1024;
static_assert(block_bytes_min > sizeof(Bytes) && copied_bytes_max > sizeof(Bytes),
              "the bytes of a short string would move with it");

}  // namespace

Bytes WriteBatch::Value::joined() const {
  Bytes all(head);
  if (!rest.empty()) all += rest;
  return all;
}

void WriteBatch::put(ByteView key, Bytes value) {
  bytes_ += key.size() + value.size();
  prefetch_room(changes_);
  const ByteView kept_key = copy(key);
  changes_.emplace_back(kept_key, Value{keep(std::move(value))});
}

void WriteBatch::put(ByteView key, ByteView head, const SharedBytes& rest) {
  bytes_ += key.size() + head.size() + rest.size();
  prefetch_room(changes_);
  if (!rest.empty()) shared_values_.push_back(rest);
  const ByteView kept_key = copy(key), kept_head = copy(head);
  Change& change = changes_.emplace_back();
  change.key = kept_key;
  change.value = {kept_head, rest.view()};
}

void WriteBatch::remove(ByteView key) {
  bytes_ += key.size();
  changes_.push_back({copy(key), std::nullopt});
}

void WriteBatch::replace_value(std::size_t index, Bytes value) {
  changes_.at(index).value = Value{keep(std::move(value))};
}

ByteView WriteBatch::copy(ByteView bytes) {
  if (blocks_.empty() || blocks_.back().capacity() - blocks_.back().size() < bytes.size()) {
    if (blocks_.empty()) changes_.reserve(changes_at_first);
    const std::size_t usual = std::clamp(bytes_, block_bytes_min, block_bytes_max);
    blocks_.emplace_back().reserve(std::max(usual, bytes.size()));
    prefetch_bytes(blocks_.back().data(), 0, usual);  // it was last used a commit ago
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
