// The process's environment. For programs: libraries are told what they need.
#pragma once
#include <cstdlib>
#include <optional>
#include <string>

namespace grey {

/// None if it is not set. Thread-safe as long as nobody changes the environment, which our programs
/// do only before they have threads.
inline std::optional<std::string> environment_variable(const std::string& name) {
  const char* const text = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
  return text == nullptr ? std::nullopt : std::optional<std::string>(text);
}

}  // namespace grey
