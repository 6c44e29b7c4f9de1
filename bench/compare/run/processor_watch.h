// What the host of a virtual machine does to its processors, as far as that can be seen from
// within.
#pragma once
#include <optional>

#include "bench/compare/core/pauses.h"

namespace grey::compare {

/// Keeps all processors busy and looks at the clock: when that jumps, they were not there. Blocks
/// for `length`.
Pauses watch_processors(Duration length);

/// How long a cache line takes from the first processor to the second and back, a reading of the
/// clock included: several times as long while they share no cache. None with a single processor.
std::optional<double> core_to_core_ns();

}  // namespace grey::compare
