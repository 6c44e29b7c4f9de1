#include "bench/compare/peers/program_output.h"

#include <cstdio>

namespace grey::compare {

std::string shell_word(std::string_view text) {
  std::string word = "'";
  for (const char letter : text) word += letter == '\'' ? "'\\''" : std::string(1, letter);
  return word + "'";
}

nlohmann::json output_of(const std::string& command) {
  std::FILE* pipe = ::popen(("exec " + command).c_str(), "re");
  if (pipe == nullptr) return nullptr;
  std::string text;
  char buffer[4096];
  while (const std::size_t size = std::fread(buffer, 1, sizeof buffer, pipe)) {
    text.append(buffer, size);
  }
  ::pclose(pipe);
  nlohmann::json parsed = nlohmann::json::parse(text, nullptr, false);
  return parsed.is_discarded() ? nlohmann::json() : parsed;
}

}  // namespace grey::compare
