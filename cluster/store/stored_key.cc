#include "cluster/store/stored_key.h"

#include "cluster/register/record_codec.h"
#include "storage/record_frame.h"

namespace grey::cluster {

Bytes StoredKey::read(storage::BlockingReader& reader, std::size_t large_bytes) {
  read_promise(reader);
  auto stored = reader.get(record_storage_key(name));
  if (!stored) note(stored.error());
  if (!stored || !*stored) return {};
  if ((*stored)->size() < large_bytes) return **std::move(stored);
  open(**stored);
  value_left_out = !std::exchange(accepted.record.value, {}).empty();
  return {};
}

void StoredKey::open(ByteView read) {
  if (read.empty()) return;
  auto opened = open_stored(name, read);
  if (!opened) return note(opened.error());
  accepted = *std::move(opened);
}

void StoredKey::read_promise(storage::BlockingReader& reader) {
  const Bytes key = promise_storage_key(name);
  const auto stored = reader.get(key);
  if (!stored) return note(stored.error());
  if (!*stored) return;
  const auto opened = storage::open_record(key, **stored, promise_version);
  if (!opened) return note(opened.error());
  const auto ballot = decode_promise(opened->payload);
  if (!ballot) return note(ballot.error());
  promised = *ballot;
}

void StoredKey::note(const Error& failure) noexcept {
  if (error == ErrorCode::ok || error == ErrorCode::storage_corrupt) error = failure.code;
}

}  // namespace grey::cluster
