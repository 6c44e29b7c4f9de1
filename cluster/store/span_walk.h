// What the engine holds for the keys of a span, entry by entry in their order. For jobs of the
// engine.
#pragma once
#include <functional>
#include <optional>

#include "cluster/repair/span.h"
#include "storage/engine.h"

namespace grey::cluster {

enum class EntryKind : std::uint8_t { record, promise };

struct SpanWalk {
  EntryKind kind = EntryKind::record;
  std::size_t entries_at_once = 1000;  // read ahead, unless they are large
  std::size_t value_bytes_max = storage::whole_value;
};

/// Says whether to go on; it may take the entry's value.
using EntryVisitor = std::function<Result<bool>(const KeyName&, storage::KeyValue&)>;

/// Returns the entry at which `visit` has had enough, unless that is known to be the span's last.
/// Fails as `visit` and the engine's scans do.
Result<std::optional<RecordPlace>> walk_span(storage::BlockingReader& reader,
                                             const RecordSpan& span, const SpanWalk& walk,
                                             const EntryVisitor& visit);

}  // namespace grey::cluster
