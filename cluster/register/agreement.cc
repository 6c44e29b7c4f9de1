#include "cluster/register/agreement.h"

#include "base/check.h"

namespace grey::cluster {

// Rule 6: a tombstone at or below the largest purge floor seen may have been dropped elsewhere.
// That is not true of absence: a replica may have answered before it learnt what was removed later
// on.
bool Answers::may_be_purged(const Record& record) const noexcept {
  return record.kind == RecordKind::tombstone && record.ballot <= floor_;
}

Ballot Answers::effective_ballot(const Record& record) const noexcept {
  return may_be_purged(record) ? floor_ : record.ballot;
}

std::size_t Answers::count_like(const Record& record) const noexcept {
  const Ballot ballot = effective_ballot(record);
  std::size_t same = 0;
  for (std::size_t i = 0; i < count_; ++i) {
    same += effective_ballot(*records_[i]) == ballot ? 1 : 0;
  }
  return same;
}

const Record* Answers::agreed(std::size_t quorum) const noexcept {
  for (std::size_t i = 0; i < count_; ++i) {
    if (count_like(*records_[i]) >= quorum) return records_[i];
  }
  return nullptr;
}

const Record* Answers::agreed_newest(std::size_t quorum) const noexcept {
  if (count_ == 0) return nullptr;
  const Record& record = newest();
  return count_like(record) >= quorum ? &record : nullptr;
}

const Record& Answers::newest() const {
  GREY_CHECK(count_ > 0);
  const Record* newest = records_[0];
  for (std::size_t i = 1; i < count_; ++i) {
    const Record& record = *records_[i];
    if (effective_ballot(record) > effective_ballot(*newest)) newest = &record;
  }
  return *newest;
}

Record Answers::newest_to_build_on() const {
  const Record& record = newest();
  if (!may_be_purged(record)) return record;
  Record absent;
  absent.ballot = floor_;
  return absent;
}

// A majority must report the same ballot; a third, higher reply does not matter.
ReadOutlook judge_read(const Answers& answers, std::size_t needed, std::size_t majority,
                       std::uint64_t unix_time_ms) {
  using Kind = ReadOutlook::Kind;
  if (const Record* agreed = answers.agreed(needed)) {
    return {agreed->expired(unix_time_ms) ? Kind::expired : Kind::agreed, agreed};
  }
  if (answers.count() < majority) return {};
  return {Kind::split, &answers.newest()};
}

}  // namespace grey::cluster
