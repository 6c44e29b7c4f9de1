#include "cluster/store/stored_key.h"

#include <algorithm>

#include "cluster/register/record_codec.h"

namespace grey::cluster {

namespace {

constexpr std::size_t shared_job_bytes_max =
    storage::record_frame_bytes + record_head_bytes_max + StoredKey::shared_job_value_bytes_max;

// The record first: where a look fails, it mostly fails there, and need not go on.
std::vector<Bytes> engine_keys_of(std::span<const StoredKey> keys) {
  std::vector<Bytes> wanted;
  wanted.reserve(2 * keys.size());
  for (const StoredKey& key : keys) {
    wanted.push_back(record_storage_key(key.name));
    if (key.part == StoredKey::Part::state) wanted.push_back(promise_storage_key(key.name));
  }
  return wanted;
}

}  // namespace

Bytes StoredKey::read(storage::BlockingReader& reader, std::size_t large_bytes, bool wants_value) {
  if (part == Part::state) read_promise(reader);
  auto stored = reader.get(record_storage_key(name));
  if (!stored) note(stored.error());
  if (!stored || !*stored) return {};
  // Nothing at all is what is left of a value whose file is gone: that is no absent record.
  if ((*stored)->empty()) note({ErrorCode::storage_corrupt, {}});
  if (part == Part::state && (*stored)->size() < large_bytes) return **std::move(stored);
  keep(**std::move(stored));
  if (!wants_value) value_left_out = !std::exchange(accepted.record.value, {}).empty();
  return {};
}

Bytes StoredKey::read_small(storage::BlockingReader& reader, std::span<StoredKey> keys,
                            std::size_t large_bytes) {
  const std::vector<Bytes> wanted = engine_keys_of(keys);
  auto peeked = reader.peek(wanted, std::min(shared_job_bytes_max, large_bytes - 1));
  return take_peeked(keys, wanted, peeked);
}

Bytes StoredKey::read_cached(storage::Engine& engine, std::span<StoredKey> keys,
                             std::size_t large_bytes) {
  const std::vector<Bytes> wanted = engine_keys_of(keys);
  auto peeked = engine.peek(wanted, std::min(cached_bytes_max, large_bytes - 1));
  return take_peeked(keys, wanted, peeked);
}

Bytes StoredKey::take_peeked(std::span<StoredKey> keys, std::span<const Bytes> wanted,
                             std::span<storage::Peeked> peeked) {
  Bytes records;
  std::size_t next = 0;
  for (StoredKey& key : keys) {
    storage::Peeked& record = peeked[next++];
    const storage::Peeked* const promise = key.part == Part::state ? &peeked[next++] : nullptr;
    if (!record.is_known || record.value == "" || (promise && !promise->is_known)) continue;
    if (promise && promise->value) key.take_promise(wanted[next - 1], *promise->value);
    key.read_bytes = 0;
    if (!record.value) continue;
    if (key.part == Part::value) {
      key.keep(*std::move(record.value));
      continue;
    }
    key.read_bytes = record.value->size();
    if (records.empty()) records.reserve(keys.size() * *key.read_bytes);  // mostly they are alike
    records += *record.value;
  }
  return records;
}

void StoredKey::keep(Bytes record) {
  const SharedBytes whole(std::move(record));
  open(whole.view(), whole);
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
