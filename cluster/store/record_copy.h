// Pages of whole records, read from the engine as they are stored: what a replica that has lost its
// memory lists of its own, and what the others give it (cluster/repair/copy_messages.h). For jobs
// of the engine; both fail as its scans do.
#pragma once
#include <vector>

#include "base/error.h"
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

/// The answer to `request`, but for the purge floor. If something in the span cannot be read there
/// is no answer: nobody can say what a replica has forgotten. `faulty` is one such key then.
Result<CopyReply> copy_records(storage::BlockingReader& reader, const CopyRequest& request,
                               std::optional<KeyName>& faulty);

}  // namespace grey::cluster
