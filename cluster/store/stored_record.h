// A record as the engine has it: sealed, and with its digest, which costs little where the record
// is at hand. Free functions without state, for any thread.
#pragma once
#include <utility>

#include "base/bytes.h"
#include "base/error.h"
#include "cluster/register/record.h"
#include "cluster/repair/record_digest.h"
#include "storage/engine.h"

namespace grey::cluster {

struct StoredRecord {
  Record record;
  Digest digest;
};

/// Fails with storage_corrupt or storage_newer_format. If `stored` is a part of `whole`, a value
/// that is most of that shares it.
Result<StoredRecord> open_stored(const KeyName& name, ByteView stored,
                                 const SharedBytes& whole = {});

/// A key's promise that is stored by itself, under the engine key `key`. Fails likewise.
Result<Ballot> open_promise(ByteView key, ByteView stored);

/// Puts the record into `batch`, under its engine key, and returns its digest. `scratch` is only
/// there for its memory.
Digest put_sealed(storage::WriteBatch& batch, const KeyName& name, ByteView key,
                  const Record& record, Bytes& scratch);
/// The stored form without a copy of the value, and the digest.
std::pair<storage::LargeValue, Digest> seal_in_parts(const KeyName& name, ByteView key,
                                                     const Record& record);
/// The same with a sealed head (sealed_head.h), whatever the value's size.
std::pair<storage::LargeValue, Digest> seal_large_record(const KeyName& name, ByteView key,
                                                         const Record& record);

}  // namespace grey::cluster
