#include "cluster/store/span_walk.h"

#include "cluster/register/record_codec.h"

namespace grey::cluster {

static std::pair<Bytes, Bytes> engine_bounds_of(const RecordSpan& span, bool of_records) {
  const auto just_behind = [of_records](const Bytes& packed, Token token) {
    const KeyName name{ShortBytes(packed), token};
    return (of_records ? record_storage_key(name) : promise_storage_key(name)) + '\0';
  };
  const auto [first, last] = span.tokens;
  auto bounds =
      of_records ? record_storage_bounds(first, last) : promise_storage_bounds(first, last);
  if (!span.after.empty()) bounds.first = just_behind(span.after, first);
  if (!span.up_to.empty()) bounds.second = just_behind(span.up_to, last);
  return bounds;
}

Result<std::optional<RecordPlace>> walk_span(storage::BlockingReader& reader,
                                             const RecordSpan& span, const SpanWalk& walk,
                                             const EntryVisitor& visit) {
  constexpr std::size_t bytes_at_once = 1u << 20;
  const bool of_records = walk.kind == EntryKind::record;
  const auto name_in = of_records ? parse_record_storage_key : parse_promise_storage_key;
  auto [first, end] = engine_bounds_of(span, of_records);
  while (true) {
    auto page = reader.scan_beginnings(first, end, walk.entries_at_once, bytes_at_once,
                                       walk.value_bytes_max);
    if (!page) return std::unexpected(page.error());
    for (storage::KeyValue& entry : page->entries) {
      const auto name = name_in(entry.key);
      if (!name) continue;
      const Result<bool> goes_on = visit(*name, entry);
      if (!goes_on) return std::unexpected(goes_on.error());
      const bool is_last = &entry == &page->entries.back() && !page->more;
      if (!*goes_on && !is_last) return place_of(*name);
    }
    if (!page->more || page->entries.empty()) return std::nullopt;
    first = page->entries.back().key + '\0';
  }
}

}  // namespace grey::cluster
