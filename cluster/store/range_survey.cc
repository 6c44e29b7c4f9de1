#include "cluster/store/range_survey.h"

#include "cluster/register/record_codec.h"
#include "cluster/repair/span.h"
#include "cluster/store/sealed_head.h"
#include "cluster/store/stored_record.h"

namespace grey::cluster {

namespace {

// Not by its head alone: votes rest on it (ADR 0046).
Result<Ballot> accepted_in(ByteView key, ByteView stored) {
  const auto opened = open_whole(key, stored);
  if (!opened) return std::unexpected(opened.error());
  return ballot_of_record(opened->bytes);
}

}  // namespace

RangeSurvey::RangeSurvey(const Arc& range, const Ballot& range_promise)
    : range_promise_(range_promise) {
  for (const Span& span : spans_of(range)) {
    ahead_.push_back(record_storage_bounds(span.first, span.last));
    ahead_.push_back(promise_storage_bounds(span.first, span.last));
  }
}

Status RangeSurvey::read_page(storage::BlockingReader& reader) {
  constexpr std::size_t entries_max = 4096, bytes_max = 1u << 20;
  auto& [first, end] = ahead_.back();
  const auto page = reader.scan(first, end, entries_max, bytes_max);
  if (!page) return std::unexpected(page.error());
  for (const auto& [key, stored] : page->entries) {
    weight_ += scan_weight_of(stored.size());
    if (Status taken = take(key, stored); !taken) return taken;
  }
  if (page->more && !page->entries.empty()) {
    first = page->entries.back().key + '\0';
  } else {
    ahead_.pop_back();
  }
  return {};
}

Status RangeSurvey::take(ByteView key, ByteView stored) {
  const bool is_record = key.starts_with(record_key_prefix);
  const auto name = is_record ? parse_record_storage_key(key) : parse_promise_storage_key(key);
  if (!name) return std::unexpected(name.error());
  const auto ballot = is_record ? accepted_in(key, stored) : open_promise(key, stored);
  if (!ballot) return std::unexpected(ballot.error());
  ballots_.note(name->token, *ballot, range_promise_);
  return {};
}

}  // namespace grey::cluster
