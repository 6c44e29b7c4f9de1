#include "apps/flags/numbers.h"

#include <CLI/CLI.hpp>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>

namespace grey {
namespace {

template <typename Number>
std::optional<Number> number_of(const std::string& text) {
  Number number{};
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

// Narrower types are CLI11's business: it does notice what does not fit into them.
template <typename Integer>
std::string refuse_unless_whole(const std::string& text) {
  const auto number = number_of<Integer>(text);
  if (!number) {
    return "'" + text + "' is not a whole number " +
           (std::is_signed_v<Integer> ? "of 64 bits" : "from 0 to 2^64 - 1");
  }
  const std::string plain = std::to_string(*number);
  return text == plain ? "" : "'" + text + "' could be octal; write " + plain + " if you mean that";
}

std::string refuse_unless_finite(const std::string& text) {
  const auto number = number_of<double>(text);
  return number && std::isfinite(*number) ? "" : "'" + text + "' is not a number";
}

}  // namespace

void require_plain_numbers(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    const std::string shown = option->get_type_name();  // an option has no other trace of its type
    const std::string type = shown.substr(0, shown.find(':'));
    if (type == "UINT") option->check(refuse_unless_whole<std::uint64_t>);
    if (type == "INT") option->check(refuse_unless_whole<std::int64_t>);
    if (type == "FLOAT") option->check(refuse_unless_finite);
  }
  for (CLI::App* command : app.get_subcommands(nullptr)) require_plain_numbers(*command);
}

std::string refuse_unless_positive(const std::string& text) {
  return number_of<double>(text).value_or(0) > 0 ? "" : "'" + text + "' is not a number above 0";
}

}  // namespace grey
