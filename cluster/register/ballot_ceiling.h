// An upper bound on what each key of a range has promised or accepted, in constant space. Nearly
// all ballots are the home's, and its next one is above them. The few keys that somebody has raised
// beyond the home (rule 18) are kept apart, so that they do not spoil the bound for all others.
//
// The invariant: of(token) is at least every ballot that was noted for that token.
//
// Pure; not thread-safe.
#pragma once
#include <algorithm>
#include <bitset>
#include <cstdint>

#include "cluster/register/ballot.h"

namespace grey::cluster {

class BallotCeiling {
 public:
  /// `range_promise` tells what is usual; a wrong one makes the bound loose, never false.
  void note(std::uint64_t token, const Ballot& ballot, const Ballot& range_promise) noexcept {
    if (ballot.same_interval(range_promise) || ballot < range_promise) {
      if (ballot > usual_) usual_ = ballot;
      return;
    }
    if (raised_ <= usual_) is_raised_.reset();  // the home has overtaken them
    raised_ = std::max(raised_, ballot);
    is_raised_.set(token % slots);
  }
  void note_all_of(const BallotCeiling& other) noexcept {
    usual_ = std::max(usual_, other.usual_);
    raised_ = std::max(raised_, other.raised_);
    is_raised_ |= other.is_raised_;
  }

  const Ballot& of(std::uint64_t token) const noexcept {
    return is_raised_[token % slots] ? of_all() : usual_;
  }
  const Ballot& of_all() const noexcept { return std::max(usual_, raised_); }

 private:
  static constexpr std::size_t slots = 128;

  Ballot usual_;
  std::bitset<slots> is_raised_;
  Ballot raised_;
};

}  // namespace grey::cluster
