// Programs that measure something by themselves, and print it.
#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace grey::compare {

/// Quoted, so that a shell takes it as it is.
std::string shell_word(std::string_view text);

/// Runs a command of the shell to its end. What it has printed, as JSON; null if that was none. Its
/// exit status is not looked at: benchmarks say by it whether they have kept their own limits.
nlohmann::json output_of(const std::string& command);

}  // namespace grey::compare
