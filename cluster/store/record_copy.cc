#include "cluster/store/record_copy.h"

#include <algorithm>
#include <iterator>
#include <unordered_set>
#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/store/stored_record.h"
#include "storage/record_frame.h"

namespace grey::cluster {

namespace {

// A job must not keep one of the engine's threads, or much memory, for long.
constexpr std::size_t copy_scan_bytes_max = 1u << 20;
constexpr std::size_t read_bytes_max = 8u << 20;
constexpr std::size_t promises_at_once = 1'000;

/// The stored keys of one kind in `span`: [first, last).
template <typename KeyOf>
std::pair<Bytes, Bytes> bounds_in(const RecordSpan& span, std::pair<Bytes, Bytes> bounds,
                                  KeyOf key_of) {
  const auto just_behind = [&](const Bytes& name, Token token) {
    return key_of(KeyName{ShortBytes(name), token}) + '\0';
  };
  if (!span.after.empty()) bounds.first = just_behind(span.after, span.tokens.first);
  if (!span.up_to.empty()) bounds.second = just_behind(span.up_to, span.tokens.last);
  return bounds;
}

/// Calls `visit(key, stored)` for each record of the span, in order, until it returns false or much
/// has been read; returns where it stopped then.
template <typename Visit>
Result<std::optional<RecordPlace>> for_each_record(storage::BlockingReader& reader,
                                                   const RecordSpan& span, Visit visit) {
  auto [first, last] = bounds_in(span, record_storage_bounds(span.tokens.first, span.tokens.last),
                                 record_storage_key);
  std::size_t bytes = 0;
  while (true) {
    const auto page = reader.scan(first, last, copy_limit::records, copy_scan_bytes_max);
    if (!page) return std::unexpected(page.error());
    for (std::size_t i = 0; i < page->entries.size(); ++i) {
      const auto& [key, stored] = page->entries[i];
      auto name = parse_record_storage_key(key);
      if (!name) continue;
      bytes += stored.size();
      const bool goes_on = visit(*name, key, stored) && bytes < read_bytes_max;
      const bool is_last = i + 1 == page->entries.size() && !page->more;
      if (!goes_on && !is_last) return place_of(*name);
    }
    if (!page->more || page->entries.empty()) return std::nullopt;
    first = page->entries.back().key + '\0';
  }
}

/// The same for the promises of its keys; all of them, as they are few and small.
template <typename Visit>
Status for_each_promise(storage::BlockingReader& reader, const RecordSpan& span, Visit visit) {
  auto [first, last] = bounds_in(span, promise_storage_bounds(span.tokens.first, span.tokens.last),
                                 promise_storage_key);
  while (true) {
    const auto page = reader.scan(first, last, promises_at_once, copy_scan_bytes_max);
    if (!page) return std::unexpected(page.error());
    for (const auto& [key, stored] : page->entries) {
      auto name = parse_promise_storage_key(key);
      if (!name) continue;
      const auto opened = storage::open_record(key, stored, 1);
      if (!opened && opened.error().code != ErrorCode::storage_corrupt) {
        return std::unexpected(opened.error());
      }
      const auto promised = opened ? decode_promise(opened->payload)
                                   : Result<Ballot>(fail(ErrorCode::storage_corrupt));
      if (!visit(*std::move(name), promised)) return {};
    }
    if (!page->more || page->entries.empty()) return {};
    first = page->entries.back().key + '\0';
  }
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
  const Status promises = for_each_promise(reader, seen_part(span, page.stopped_at),
                                           [&](KeyName name, const Result<Ballot>& promised) {
                                             if (!promised) page.faulty.push_back(std::move(name));
                                             return true;
                                           });
  if (!promises) return std::unexpected(promises.error());
  // Whatever is not mended goes, so a key's sound record is asked for if its promise is not sound.
  for (const KeyName& key : page.faulty) {
    const auto record = reader.get(record_storage_key(key));
    if (!record) return std::unexpected(record.error());
    if (*record && (*record)->size() >= storage::record_frame_bytes) {
      const RecordMark mark = mark_of(**record);
      std::erase_if(page.known, [mark](const KnownRecord& own) { return own.mark == mark; });
    }
  }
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
          return false;
        }
        if (known.contains(mark_of(stored))) {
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
  if (faulty) return fail(ErrorCode::storage_corrupt, "a record here cannot be read either");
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
                  .missing = std::move(reply->missing),
                  .stopped_at = std::move(reply->stopped_at)};
  page.records.reserve(reply->records.size());
  for (CopiedRecord& copied : reply->records) {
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
