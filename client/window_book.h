// What nodes have told about ballots, and the window that a new submission gets from it
// (register.md, rule 15): from the last ballot of the range's home, so that its one-round path
// stays open, to some rounds above the highest seen, so that a few competitors fit in.
//
// Any lower end is safe. The later it is, the more records RESOLVE can tell to be older than a
// write; so what a home says of one range counts for the others of its shard, too (ADR 0053).
//
// Only for its owner's thread.
#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "cluster/ring/token.h"
#include "protocol/homes_messages.h"

namespace grey::client {

class WindowBook {
 public:
  /// How far above the highest round seen a window reaches. RESOLVE goes above the window, so wide
  /// windows would drive rounds up.
  static constexpr std::uint64_t rounds_ahead = 64;

  /// Begins anew for a topology whose ranges end at these tokens, which rise. Rounds seen are kept,
  /// and homes unless the epoch or the ranges are others.
  void reset(std::uint64_t epoch, std::span<const cluster::Token> range_ends);
  void note_round(std::uint64_t round) noexcept;
  void note_hint(std::size_t range, const protocol::WireHint& hint);
  void note_homes(const protocol::HomesReply& homes);
  protocol::WireWindow window(std::size_t range) const;

 private:
  struct Range {
    cluster::Token end = 0;
    protocol::WireBallot home;  // zero: not known
  };
  /// A process of a node that has answered HOMES.
  struct Process {
    std::uint64_t incarnation = 0;
    std::vector<std::uint64_t> sequences;  // the highest told, by shard
    std::size_t shard_of(const Range& range) const noexcept;
  };

  void note_home(Range& range, const protocol::WireBallot& home);

  std::uint64_t epoch_ = 0;
  std::uint64_t highest_round_ = 0;
  std::vector<Range> ranges_;
  std::map<NodeId, Process> processes_;
};

}  // namespace grey::client
