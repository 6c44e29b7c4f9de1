// What a number on a command line may look like, for programs that use CLI11 themselves.
#pragma once
#include <string>

namespace CLI {  // NOLINT(readability-identifier-naming): CLI11's
class App;
}

namespace grey {

/// Has every numeric option of `app` and its commands refuse all but finite decimal numbers that
/// fit. CLI11 takes "010" for 8, "" for 0, "-1" for the largest count, and finds "nan" within any
/// range. Call it when all options are there; one with a unit is checked after its conversion.
void require_plain_numbers(CLI::App& app);

/// For Option::check(). CLI::PositiveNumber answers with all 309 digits of the largest double.
std::string refuse_unless_positive(const std::string& text);

}  // namespace grey
