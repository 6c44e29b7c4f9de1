// Rows that other programs of bench/ measure: the control lane beside a full bulk lane, and three
// times the load that three nodes can take. `folder` is where those programs are.
#pragma once
#include <string>

#include "bench/compare/run/runner.h"

namespace grey::compare {

Row run_lanes(const std::string& folder, const RunOptions& options);
Row run_overload(const std::string& folder, const RunOptions& options);

}  // namespace grey::compare
