// Runs a row: starts its systems, fills them, and then lets them take turns, round by round, each
// round beginning with another one.
#pragma once
#include <functional>
#include <optional>
#include <string>

#include "bench/compare/peers/system.h"
#include "bench/compare/rows.h"

namespace grey::compare {

struct RunOptions {
  Programs programs;
  std::optional<Programs> before = {};    // an earlier build's: only Grey takes part then, and it
  std::string directory;                  // of data and logs; each row empties it
  std::vector<std::string> without = {};  // systems
  /// With `before`: both builds have their turn at the same time, so that whatever the host does
  /// meets them alike (Bulej et al., "Duet benchmarking", ICPE 2020). Only processor time counts.
  bool is_duet = false;
  std::uint64_t keys = Shape().keys;
  int rounds = 5;
  Duration warm_up = std::chrono::milliseconds(500);
  Duration measured = std::chrono::seconds(1);
  std::function<void(const std::string&)> progress = [](const std::string&) {};
};

/// A system that fails is named in Row::problems and missing in the rounds; the others go on.
Row run_row(const RowPlan& plan, const RunOptions& options);

/// Rows that other programs of bench/ measure: the control lane beside a full bulk lane, and three
/// times the load that three nodes can take. `folder` is where those programs are.
Row run_lanes(const std::string& folder, const RunOptions& options);
Row run_overload(const std::string& folder, const RunOptions& options);

}  // namespace grey::compare
