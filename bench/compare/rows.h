// What is compared with what, under which load, and the targets. The table of the project's goals
// as a program.
#pragma once
#include <string>
#include <vector>

#include "bench/compare/core/report.h"
#include "bench/compare/load/shape.h"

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

const std::vector<RowPlan>& row_plans();

}  // namespace grey::compare
