// What is compared with what, under which load, and the targets. The table of the project's goals
// as a program.
#pragma once
#include <vector>

#include "bench/compare/run/row_plan.h"

namespace grey::compare {

const std::vector<RowPlan>& row_plans();

}  // namespace grey::compare
