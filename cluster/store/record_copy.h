// Pages of whole records, read from the engine as they are stored: what a replica that has lost its
// memory lists of its own, and what the others give it (cluster/repair/copy_messages.h). For jobs
// of the engine; those that read fail as its scans do.
#pragma once
#include <vector>

#include "base/error.h"
#include "cluster/register/record.h"
#include "cluster/repair/copy_messages.h"
#include "storage/engine.h"

namespace grey::cluster {

struct KnownRecord {
  RecordMark mark = 0;
  KeyName key;
};
/// What the replica has of a span, up to copy_limit::own records.
struct OwnPage {
  std::vector<KnownRecord> known;
  std::vector<KeyName> faulty;  // keys whose record or promise cannot be read
  std::optional<RecordPlace> stopped_at;
};
Result<OwnPage> list_own(storage::BlockingReader& reader, const RecordSpan& span);

/// The encoded answer to `request`, but for the purge floor. A record that cannot be read is in it
/// without bytes; `faulty` is one such key then.
Result<Bytes> copy_records(storage::BlockingReader& reader, const CopyRequest& request,
                           std::optional<KeyName>& faulty);

struct OpenedCopy {
  KnownRecord known;
  Record record;
  std::size_t stored_bytes = 0;
};
/// A CopyReply whose records have been checked and decoded.
struct CopiedPage {
  Ballot purge_floor;
  std::vector<OpenedCopy> records;
  std::vector<KeyName> faulty;  // there
  std::vector<RecordMark> missing;
  std::optional<RecordPlace> stopped_at;
};
/// Of another replica's answer. Fails with bad_envelope; with storage_corrupt if a record was
/// damaged on its way; and with storage_newer_format.
Result<CopiedPage> open_copies(ByteView body);

}  // namespace grey::cluster
