#include "cluster/repair/key_compare.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace grey::cluster {

KeyList key_list_of(const RecordPage& page) {
  KeyList list;
  list.keys.reserve(page.records.size());
  for (const ListedRecord& record : page.records) {
    if (record.digest) list.keys.push_back({key_word(record.place.name), sum_word(record.digest)});
  }
  list.stopped_at = page.stopped_at;
  return list;
}

KeyComparison::KeyComparison(const std::vector<Span>& spans, std::uint64_t epoch, RangeToken range)
    : epoch_(epoch), range_(range) {
  for (const Span& span : spans) spans_.push_back({span, {}, {}});
}

std::vector<RecordSpan> KeyComparison::wanted() const {
  const auto count = std::min(spans_.size(), repair_limit::key_spans);
  return {spans_.begin(), spans_.begin() + static_cast<std::ptrdiff_t>(count)};
}

KeysRequest KeyComparison::ask(std::vector<RecordPage> own) {
  GREY_CHECK(!own.empty() && own.size() <= spans_.size());
  KeysRequest request{epoch_, range_, {}};
  asked_.clear();
  for (std::size_t i = 0; i < own.size(); ++i) {
    const auto& stop = own[i].stopped_at;
    asked_.push_back({stop ? spans_[i].until(*stop) : spans_[i], std::move(own[i].records)});
    request.spans.push_back(asked_.back().span);
  }
  return request;
}

Status KeyComparison::take(const KeysReply& reply) {
  if (reply.lists.empty() || reply.lists.size() > asked_.size()) {
    return fail(ErrorCode::bad_envelope, "answer to KEYS has a wrong number of lists");
  }
  for (std::size_t i = 0; i < reply.lists.size(); ++i) {
    const auto& stop = reply.lists[i].stopped_at;
    if (stop && !asked_[i].span.contains(stop->token, stop->name)) {
      return fail(ErrorCode::bad_envelope, "answer to KEYS stops where it was not asked");
    }
  }
  std::vector<RecordSpan> left;
  for (std::size_t i = 0; i < reply.lists.size(); ++i) {
    Asked& asked = asked_[i];
    // As far as both lists go.
    const RecordSpan whole = std::move(spans_.front());
    spans_.pop_front();
    if (const auto& stop = reply.lists[i].stopped_at) asked.span = asked.span.until(*stop);
    if (!(asked.span == whole)) {
      left.push_back(whole.behind({asked.span.tokens.last, asked.span.up_to}));
    }
    compare(asked, reply.lists[i]);
  }
  spans_.insert(spans_.begin(), left.begin(), left.end());
  asked_.clear();
  return {};
}

void KeyComparison::compare(const Asked& asked, const KeyList& theirs) {
  std::vector<std::pair<KeyHashes, const RecordPlace*>> own;
  for (const ListedRecord& record : asked.own) {
    const RecordPlace& place = record.place;
    if (!record.digest || !asked.span.contains(place.token, place.name)) continue;
    own.emplace_back(KeyHashes{key_word(place.name), sum_word(record.digest)}, &place);
  }
  std::vector<KeyHashes> other = theirs.keys;
  std::sort(own.begin(), own.end());
  std::sort(other.begin(), other.end());
  auto mine = own.begin();
  auto his = other.begin();
  while (mine != own.end() || his != other.end()) {
    const bool has_own = mine != own.end() && (his == other.end() || mine->first.key <= his->key);
    const bool has_other = his != other.end() && (!has_own || mine->first.key == his->key);
    if (!has_own || !has_other || mine->first.record != his->record) {
      differences_.push_back({has_own ? mine->first.key : his->key, asked.span.tokens,
                              has_own ? std::optional(*mine->second) : std::nullopt, has_other,
                              has_own ? mine->first.record : 0, has_other ? his->record : 0});
    }
    if (has_own) ++mine;
    if (has_other) ++his;
  }
}

}  // namespace grey::cluster
