// What the replicas' answers about one key say together, and what a read may do with them: rules 6
// and 19. Whoever acts on it (Operation) and whoever only tells it (EXPLAIN) ask here. Pure.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>

#include "cluster/register/record.h"

namespace grey::cluster {

/// The records in granted answers to one question, at most one of each replica. Refers to them.
class Answers {
 public:
  /// `floor`: the largest purge floor that any answer has told (rule 6).
  explicit Answers(const Ballot& floor) noexcept : floor_(floor) {}
  void add(const Record& reported) noexcept { records_[count_++] = &reported; }

  std::size_t count() const noexcept { return count_; }
  /// The record that at least `quorum` answers report at one ballot; null if there is none. There
  /// may be newer ones beside it.
  const Record* agreed(std::size_t quorum) const noexcept;
  /// The same, only if no answer reports a newer one. After a PREPARE that is what counts: nothing
  /// is above it then.
  const Record* agreed_newest(std::size_t quorum) const noexcept;
  /// The record with the largest ballot, as it was reported; there is an answer.
  const Record& newest() const;
  /// The same, to derive a proposal from: of a tombstone that may be purged it makes what a replica
  /// says that has purged it. The tombstone's own ballot would claim that nothing came after it,
  /// but all that did may be purged, too.
  Record newest_to_build_on() const;
  /// How many answers report the ballot of `record`, one of theirs.
  std::size_t count_like(const Record& record) const noexcept;

 private:
  bool may_be_purged(const Record& record) const noexcept;
  Ballot effective_ballot(const Record& record) const noexcept;

  std::array<const Record*, ReplicaSet::capacity> records_{};
  std::size_t count_ = 0;
  Ballot floor_;
};

/// What a read can do with the answers that it has.
struct ReadOutlook {
  enum class Kind : std::uint8_t {
    no_quorum,  // fewer than a majority: nothing yet
    agreed,     // `record` is its answer
    expired,    // `record` is agreed, and its end has to be chosen before it is gone
    split       // a majority, not alike: a copy of the newest has to be chosen first
  };
  Kind kind = Kind::no_quorum;
  const Record* record = nullptr;  // split: the newest. One of the answers' own
};

/// `needed`: how many replicas must report the same, at least a majority.
ReadOutlook judge_read(const Answers& answers, std::size_t needed, std::size_t majority,
                       std::uint64_t unix_time_ms);

}  // namespace grey::cluster
