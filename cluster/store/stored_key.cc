#include "cluster/store/stored_key.h"

#include "cluster/register/record_codec.h"

namespace grey::cluster {

namespace {

std::size_t small_bytes_max(std::size_t large_bytes) {
  return std::min<std::size_t>(4096, large_bytes - 1);
}

// The record first: where a look fails, it mostly fails there, and need not go on.
std::vector<Bytes> engine_keys_of(std::span<const StoredKey> keys) {
  std::vector<Bytes> wanted;
  wanted.reserve(2 * keys.size());
  for (const StoredKey& key : keys) {
    wanted.push_back(record_storage_key(key.name));
    wanted.push_back(promise_storage_key(key.name));
  }
  return wanted;
}

}  // namespace

Bytes StoredKey::read(storage::BlockingReader& reader, std::size_t large_bytes, bool wants_value) {
  read_promise(reader);
  auto stored = reader.get(record_storage_key(name));
  if (!stored) note(stored.error());
  if (!stored || !*stored) return {};
  // Nothing at all is what is left of a value whose file is gone: that is no absent record.
  if ((*stored)->empty()) note({ErrorCode::storage_corrupt, {}});
  if ((*stored)->size() < large_bytes) return **std::move(stored);
  const SharedBytes whole(**std::move(stored));
  open(whole.view(), whole);
  if (!wants_value) value_left_out = !std::exchange(accepted.record.value, {}).empty();
  return {};
}

Bytes StoredKey::read_small(storage::BlockingReader& reader, std::span<StoredKey> keys,
                            std::size_t large_bytes) {
  const std::vector<Bytes> wanted = engine_keys_of(keys);
  return take_peeked(keys, wanted, reader.peek(wanted, small_bytes_max(large_bytes)));
}

Bytes StoredKey::read_cached(storage::Engine& engine, std::span<StoredKey> keys,
                             std::size_t large_bytes) {
  const std::vector<Bytes> wanted = engine_keys_of(keys);
  return take_peeked(keys, wanted, engine.peek(wanted, small_bytes_max(large_bytes)));
}

Bytes StoredKey::take_peeked(std::span<StoredKey> keys, std::span<const Bytes> wanted,
                             std::span<const storage::Peeked> peeked) {
  Bytes records;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const storage::Peeked& record = peeked[2 * i];
    const storage::Peeked& promise = peeked[2 * i + 1];
    if (!promise.is_known || !record.is_known || record.value == "") continue;
    if (promise.value) keys[i].take_promise(wanted[2 * i + 1], *promise.value);
    keys[i].read_bytes = record.value ? record.value->size() : 0;
    if (record.value) records += *record.value;
  }
  return records;
}

void StoredKey::open(ByteView read, const SharedBytes& whole) {
  if (read.empty()) return;
  auto opened = open_stored(name, read, whole);
  if (!opened) return note(opened.error());
  accepted = *std::move(opened);
}

void StoredKey::read_promise(storage::BlockingReader& reader) {
  const Bytes key = promise_storage_key(name);
  const auto stored = reader.get(key);
  if (!stored) return note(stored.error());
  if (*stored) take_promise(key, **stored);
}

void StoredKey::take_promise(ByteView key, ByteView stored) {
  const auto ballot = open_promise(key, stored);
  if (!ballot) return note(ballot.error());
  promised = *ballot;
}

void StoredKey::note(const Error& failure) noexcept {
  if (error == ErrorCode::ok || error == ErrorCode::storage_corrupt) error = failure.code;
}

}  // namespace grey::cluster
