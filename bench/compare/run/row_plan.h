// One row of the comparison: a load, who takes part, and the targets.
#pragma once
#include <boost/algorithm/string/replace.hpp>
#include <string>
#include <vector>

#include "bench/compare/core/wording.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

struct RowPlan {
  std::string id;
  std::string title;  // may have {keys} in it: see title_of()
  Shape shape;
  std::vector<std::string> systems;  // in the order in which they are told
  std::vector<Target> targets;
  bool is_long = false;             // only with --long
  double time_factor = 1;           // of the measured time: less will do for what is steady
  std::vector<Target> limits = {};  // as Row has them
};

/// With the number of its keys filled in.
inline std::string title_of(const RowPlan& plan) {
  return boost::replace_all_copy(plan.title, "{keys}",
                                 figure(static_cast<double>(plan.shape.keys)));
}

}  // namespace grey::compare
