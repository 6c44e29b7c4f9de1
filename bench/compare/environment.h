// Where and on what a comparison was made.
#pragma once
#include <string>

#include "bench/compare/core/report.h"
#include "bench/compare/run/system.h"

namespace grey::compare {

/// "2026-03-01T12:00:00Z".
std::string utc_now();
/// Kernel, processor, memory, the disk under `directory`, versions of what is compared.
Pairs describe_environment(const std::string& directory, const Programs& programs);
/// What makes the figures doubtful: a disk that is none, other work on the machine.
std::vector<std::string> warnings_about(const std::string& directory);

}  // namespace grey::compare
