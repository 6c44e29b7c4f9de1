#include "cluster/store/stored_record.h"

#include "cluster/register/record_codec.h"
#include "cluster/store/sealed_head.h"
#include "storage/record_frame.h"

namespace grey::cluster {

Result<StoredRecord> open_stored(const KeyName& name, ByteView stored, const SharedBytes& whole) {
  const auto opened = open_whole(record_storage_key(name), stored);
  if (!opened) return std::unexpected(opened.error());  // damaged, or of a newer version
  auto record = decode_record(opened->bytes, opened->version, whole);
  if (!record) return std::unexpected(std::move(record.error()));
  return StoredRecord{*std::move(record),
                      record_digest(name.packed, opened->bytes, opened->version)};
}

Result<Ballot> open_promise(ByteView key, ByteView stored) {
  const auto opened = storage::open_record(key, stored, promise_version);
  if (!opened) return std::unexpected(opened.error());
  return decode_promise(opened->payload);
}

Digest put_sealed(storage::WriteBatch& batch, const KeyName& name, ByteView key,
                  const Record& record, Bytes& scratch) {
  constexpr std::size_t copied_bytes_max = 1024;  // a checksum over two parts is dear to begin
  if (record.value.size() > copied_bytes_max) {
    const auto [sealed, digest] = seal_in_parts(name, key, record);
    batch.put(key, sealed.head, sealed.rest);
    return digest;
  }
  constexpr std::size_t room = storage::record_frame_bytes;
  assign_record(scratch, record, room);
  const Digest digest =
      record_digest(name.packed, ByteView(scratch).substr(room), version_of(record));
  storage::seal_record_in_place(version_of(record), key, scratch);
  batch.put(key, scratch, {});
  return digest;
}

std::pair<storage::LargeValue, Digest> seal_in_parts(const KeyName& name, ByteView key,
                                                     const Record& record) {
  if (record.value.size() > plain_value_bytes_max) return seal_large_record(name, key, record);
  constexpr std::size_t room = storage::record_frame_bytes;
  Bytes head = encode_record_head(record, room);
  const Digest digest = record_digest(name.packed, ByteView(head).substr(room), version_of(record));
  storage::seal_record_in_place(version_of(record), key, head, record.value.view());
  return {storage::LargeValue(std::move(head), record.value), digest};
}

std::pair<storage::LargeValue, Digest> seal_large_record(const KeyName& name, ByteView key,
                                                         const Record& record) {
  const Bytes head = encode_record_head(record);
  return {{seal_head(key, version_of(record), head, record.value.view()), record.value},
          record_digest(name.packed, head, version_of(record))};
}

}  // namespace grey::cluster
