#include "cluster/store/record_scan.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "cluster/register/record_codec.h"
#include "cluster/store/sealed_head.h"
#include "cluster/store/span_walk.h"

namespace grey::cluster {

namespace {

// A job must not keep one of the engine's threads, or much memory, for long.
constexpr std::size_t page_bytes_max = 4u << 20;

/// Adds the record if it is a value, or cannot be read.
void list(ByteView key, const RecordPlace& place, ByteView stored, std::vector<ListedRecord>& out) {
  const auto opened = open_head(key, stored);
  if (opened && is_tombstone(opened->bytes)) return;
  out.push_back(
      {place, opened ? record_digest(place.name, opened->bytes, opened->version) : Digest{}});
}

/// Shows `visit` the records of `span` in order, as open_head() takes them, until it has had enough
/// (false) or many bytes have been read. Returns the last one if there may be more.
template <typename Visit>
Result<std::optional<RecordPlace>> visit_records(storage::BlockingReader& reader,
                                                 const RecordSpan& span, std::size_t entries_max,
                                                 Visit visit) {
  std::size_t bytes = 0;
  const auto take = [&](const KeyName& name, storage::KeyValue& entry) -> Result<bool> {
    const auto stored = read_to_head(reader, entry.key, std::move(entry.value));
    if (!stored) return std::unexpected(stored.error());
    if (!*stored) return true;
    bytes += (*stored)->size();
    const Result<bool> goes_on = visit(entry.key, place_of(name), **stored);
    if (!goes_on) return std::unexpected(goes_on.error());
    return *goes_on && bytes < page_bytes_max;
  };
  return walk_span(reader, span, {EntryKind::record, entries_max, record_beginning_bytes}, take);
}

}  // namespace

Result<RecordPage> scan_records(storage::BlockingReader& reader, const RecordSpan& span,
                                std::size_t records_max) {
  RecordPage page;
  auto stopped =
      visit_records(reader, span, records_max,
                    [&](ByteView key, const RecordPlace& place, ByteView stored) -> Result<bool> {
                      list(key, place, stored, page.records);
                      return page.records.size() < records_max;
                    });
  if (!stopped) return std::unexpected(std::move(stopped.error()));
  page.stopped_at = *std::move(stopped);
  return page;
}

void list_records(storage::Engine& engine, std::vector<RecordSpan> spans, std::size_t records_max,
                  std::move_only_function<void(Result<std::vector<RecordPage>>)> done) {
  auto pages = std::make_shared<std::vector<RecordPage>>();
  engine.run(
      [pages, spans = std::move(spans),
       records_max](storage::BlockingReader& reader) -> Result<Bytes> {
        std::size_t left = records_max;
        for (const RecordSpan& span : spans) {
          auto page = scan_records(reader, span, left);
          if (!page) return std::unexpected(std::move(page.error()));
          left -= page->records.size();
          pages->push_back(*std::move(page));
          if (left == 0 || pages->back().stopped_at) break;
        }
        return Bytes();
      },
      [pages, done = std::move(done)](Result<Bytes> read) mutable {
        if (!read) return done(std::unexpected(std::move(read.error())));
        done(std::move(*pages));
      });
}

// A record that cannot be read may be anything, so nothing can be said of the whole.
static Result<StatePage> scan_states(storage::BlockingReader& reader, const RecordSpan& span,
                                     const Ballot& fence, std::size_t& bytes_left) {
  StatePage page;
  auto stopped = visit_records(
      reader, span, repair_limit::keys,
      [&](ByteView key, const RecordPlace& place, ByteView stored) -> Result<bool> {
        const auto opened = open_head(key, stored);
        if (!opened) return std::unexpected(opened.error());
        const auto ballot = ballot_of_record(opened->bytes);
        if (!ballot) return std::unexpected(ballot.error());
        RecordState& state = page.records.emplace_back(place, RecordState::is_newer);
        if (*ballot <= fence) {
          const Digest digest = record_digest(place.name, opened->bytes, opened->version);
          state.record = digest ? std::max(sum_word(digest), RecordState::word_min)
                                : RecordState::is_tombstone;
        }
        constexpr std::size_t overhead_bytes = 18;
        bytes_left -= std::min(bytes_left, place.name.size() + overhead_bytes);
        return bytes_left > 0;
      });
  if (!stopped) return std::unexpected(std::move(stopped.error()));
  page.stopped_at = *std::move(stopped);
  return page;
}

void list_states(storage::Engine& engine, const StatesRequest& request,
                 std::move_only_function<void(Result<StatesReply>)> done) {
  auto reply = std::make_shared<StatesReply>();
  engine.run(
      [reply, request](storage::BlockingReader& reader) -> Result<Bytes> {
        std::size_t bytes_left = repair_limit::states_bytes;
        for (const RecordSpan& span : request.spans) {
          auto page = scan_states(reader, span, request.fence, bytes_left);
          if (!page) return std::unexpected(std::move(page.error()));
          reply->pages.push_back(*std::move(page));
          if (bytes_left == 0 || reply->pages.back().stopped_at) break;
        }
        return Bytes();
      },
      [reply, done = std::move(done)](Result<Bytes> read) mutable {
        if (!read) return done(std::unexpected(std::move(read.error())));
        done(std::move(*reply));
      });
}

}  // namespace grey::cluster
