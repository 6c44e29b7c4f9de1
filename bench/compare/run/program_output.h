// Programs that measure something by themselves, and print it.
#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/error.h"

namespace grey::compare {

/// Runs the program arguments[0] to its end, and returns the JSON object that it has printed. Any
/// exit status will do: benchmarks say by it whether they have kept their own limits. If a signal
/// killed it, or it printed no such object, this fails with file_error and says how it ended.
Result<nlohmann::json> figures_of(const std::vector<std::string>& arguments);

}  // namespace grey::compare
