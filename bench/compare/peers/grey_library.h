// Load through the client library: has a build's grey-compare-client make it.
#pragma once
#include <string>
#include <vector>

#include "bench/compare/run/system.h"

namespace grey::compare {

/// Puts and gets; `is_blocking`: with a thread for each that is under way. Fails if the program is
/// missing, or does not fit this one.
Status drive_library(const Programs& programs, const std::vector<std::string>& endpoints,
                     bool is_blocking, const Shape& shape, Meter& meter);

}  // namespace grey::compare
