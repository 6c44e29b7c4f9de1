// Every system that takes part, and how it is run.
#pragma once
#include <vector>

#include "bench/compare/run/system.h"

namespace grey::compare {

const std::vector<SystemKind>& system_kinds();

}  // namespace grey::compare
