// One look at all that is stored of a range: how high its ballots go, and how much there is.
#pragma once
#include <cstdint>
#include <utility>
#include <vector>

#include "cluster/register/ballot_ceiling.h"
#include "cluster/ring/ring.h"
#include "storage/engine.h"

namespace grey::cluster {

/// What it costs to come by an entry in a scan, in small entries.
constexpr std::uint64_t scan_weight_of(std::size_t bytes) noexcept { return 1 + bytes / 1024; }

/// Sees every record and promise that does not change meanwhile. One thread's at a time.
class RangeSurvey {
 public:
  RangeSurvey(const Arc& range, const Ballot& range_promise);

  bool finished() const noexcept { return ahead_.empty(); }
  /// A job of the engine. Fails if an entry cannot be read: it may hold any ballot.
  Status read_page(storage::BlockingReader& reader);

  /// Of what has been read so far.
  const BallotCeiling& ballots() const noexcept { return ballots_; }
  std::uint64_t weight() const noexcept { return weight_; }

 private:
  Status take(ByteView key, ByteView stored);

  const Ballot range_promise_;
  std::vector<std::pair<Bytes, Bytes>> ahead_;  // bounds of engine keys
  BallotCeiling ballots_;
  std::uint64_t weight_ = 0;
};

}  // namespace grey::cluster
