// Runs a row: starts its systems, fills them, and then lets them take turns, round by round, each
// round beginning with another one.
#pragma once
#include <unistd.h>

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "bench/compare/run/row_plan.h"
#include "bench/compare/run/system.h"

namespace grey::compare {

struct RunOptions {
  Programs programs;
  std::optional<Programs> before = {};    // an earlier build's: only Grey takes part then, and it
  std::string directory;                  // of data and logs; later rows write over them
  std::string failures_directory;         // keeps the logs of systems that failed
  std::vector<std::string> without = {};  // systems
  /// With `before`: both builds have their turn at the same time, so that whatever the host does
  /// meets them alike (Bulej et al., "Duet benchmarking", ICPE 2020). Only processor time counts.
  bool is_duet = false;
  std::uint64_t keys = Shape().keys;
  /// So often all systems are started anew, each time beginning with another one: where its files
  /// and its memory happen to lie is luck that a process keeps (Kalibera and Jones, "Rigorous
  /// benchmarking in reasonable time", ISMM 2013).
  std::size_t starts = 1;
  int rounds = 5;  // after each start
  /// At most, for the systems of a target that is_undecided() with `rounds` as its lead.
  int further_rounds = 0;
  Duration warm_up = std::chrono::milliseconds(500);
  Duration measured = std::chrono::seconds(1);
  std::function<void(const std::string&)> progress = [](const std::string&) {};
  std::function<void()> sync_disks = ::sync;  // between turns

  /// Several starts have no further rounds: each is to count alike.
  int rounds_max() const noexcept { return starts == 1 ? rounds + further_rounds : rounds; }
};

/// `kinds` has all systems that the plan names. One that fails, or loses a process, is named in
/// Row::problems, with where its logs are kept, and has no figures from that round to the next
/// start; the others go on. Blocks.
Row run_row(const RowPlan& plan, std::span<const SystemKind> kinds, const RunOptions& options);

}  // namespace grey::compare
