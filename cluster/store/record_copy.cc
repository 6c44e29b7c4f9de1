#include "cluster/store/record_copy.h"

#include <algorithm>
#include <iterator>
#include <unordered_set>
#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/store/span_walk.h"
#include "cluster/store/stored_record.h"
#include "storage/record_frame.h"

namespace grey::cluster {

namespace {

// A job must not keep one of the engine's threads, or much memory, for long.
constexpr std::size_t read_bytes_max = 8u << 20;

/// Calls `visit(key, stored)` for each record of the span, in order, until it returns false or much
/// has been read; returns where it stopped then.
template <typename Visit>
Result<std::optional<RecordPlace>> for_each_record(storage::BlockingReader& reader,
                                                   const RecordSpan& span, Visit visit) {
  std::size_t bytes = 0;
  return walk_span(reader, span, {EntryKind::record, copy_limit::records},
                   [&](const KeyName& name, const storage::KeyValue& entry) {
                     bytes += entry.value.size();
                     return visit(name, entry.key, entry.value) && bytes < read_bytes_max;
                   });
}

RecordSpan seen_part(const RecordSpan& span, const std::optional<RecordPlace>& stopped_at) {
  return stopped_at ? span.until(*stopped_at) : span;
}

}  // namespace

Result<OwnPage> list_own(storage::BlockingReader& reader, const RecordSpan& span) {
  OwnPage page;
  auto stopped_at =
      for_each_record(reader, span, [&](const KeyName& name, ByteView key, ByteView stored) {
        const auto opened = storage::open_record(key, stored, record_version_max);
        if (opened || opened.error().code == ErrorCode::storage_newer_format) {
          page.known.push_back({mark_of(stored), name});
        } else {
          page.faulty.push_back(name);
        }
        return page.known.size() + page.faulty.size() < copy_limit::own;
      });
  if (!stopped_at) return std::unexpected(stopped_at.error());
  page.stopped_at = *std::move(stopped_at);
  // All of its promises, as they are few and small.
  const auto promises =
      walk_span(reader, seen_part(span, page.stopped_at), {EntryKind::promise},
                [&](const KeyName& name, const storage::KeyValue& entry) -> Result<bool> {
                  const auto promised = open_promise(entry.key, entry.value);
                  if (promised) return true;
                  if (promised.error().code != ErrorCode::storage_corrupt) {
                    return std::unexpected(promised.error());
                  }
                  page.faulty.push_back(name);
                  return true;
                });
  if (!promises) return std::unexpected(promises.error());
  return page;
}

Result<Bytes> copy_records(storage::BlockingReader& reader, const CopyRequest& request,
                           std::optional<KeyName>& faulty) {
  const std::unordered_set<RecordMark> known(request.known.begin(), request.known.end());
  std::unordered_set<RecordMark> met;
  CopyReply reply;
  std::size_t bytes = 0;
  bool has_no_room = false;
  auto stopped_at = for_each_record(
      reader, request.span, [&](const KeyName& name, ByteView key, ByteView stored) {
        if (!storage::open_record(key, stored, record_version_max)) {
          faulty = name;
          stored = {};
        } else if (known.contains(mark_of(stored))) {
          met.insert(mark_of(stored));
          return true;
        }
        bytes += name.packed.size() + stored.size();
        has_no_room = bytes > copy_limit::bytes && !reply.records.empty();
        if (has_no_room) return false;
        reply.records.push_back({name, Bytes(stored)});
        return bytes < copy_limit::bytes && reply.records.size() < copy_limit::records;
      });
  if (!stopped_at) return std::unexpected(stopped_at.error());
  reply.stopped_at = has_no_room ? place_of(reply.records.back().key) : *std::move(stopped_at);
  std::ranges::copy_if(request.known, std::back_inserter(reply.missing),
                       [&met](RecordMark mark) { return !met.contains(mark); });
  Bytes body;
  encode(reply, body);
  return body;
}

Result<CopiedPage> open_copies(ByteView body) {
  auto reply = decode_copy_reply(body);
  if (!reply) return std::unexpected(std::move(reply.error()));
  CopiedPage page{.purge_floor = reply->purge_floor,
                  .records = {},
                  .faulty = {},
                  .missing = std::move(reply->missing),
                  .stopped_at = std::move(reply->stopped_at)};
  page.records.reserve(reply->records.size());
  for (CopiedRecord& copied : reply->records) {
    if (copied.stored.empty()) {
      page.faulty.push_back(std::move(copied.key));
      continue;
    }
    const SharedBytes stored(std::move(copied.stored));
    auto opened = open_stored(copied.key, stored.view(), stored);
    if (!opened) return std::unexpected(std::move(opened.error()));
    page.records.push_back({{mark_of(stored.view()), std::move(copied.key)},
                            std::move(opened->record),
                            stored.size()});
  }
  return page;
}

}  // namespace grey::cluster
