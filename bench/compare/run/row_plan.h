// One row of the comparison: a load, who takes part, and the targets.
#pragma once
#include <string>
#include <vector>

#include "bench/compare/core/report.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

struct RowPlan {
  std::string id;
  std::string title;
  Shape shape;
  std::vector<std::string> systems;  // in the order in which they are told
  std::vector<Target> targets;
  bool is_long = false;             // only with --long
  double time_factor = 1;           // of the measured time: less will do for what is steady
  std::vector<Target> limits = {};  // as Row has them
};

}  // namespace grey::compare
