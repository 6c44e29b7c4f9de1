#include "apps/flags/flags.h"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <type_traits>

namespace grey {
namespace {

// CLI11 takes "-1" for the largest number of 64 bits.
std::string refuse_minus(const std::string& text) {
  return text.contains('-') ? text + " is not a count" : "";
}

// CLI::PositiveNumber answers with all 309 digits of the largest double.
std::string refuse_unless_positive(const std::string& text) {
  return std::strtod(text.c_str(), nullptr) > 0 ? "" : text + " is not a number above 0";
}

template <typename Value>
CLI::Option& declare(CLI::App& app, const std::string& name, Value& value) {
  if constexpr (std::is_same_v<Value, bool>) {
    return *app.add_flag(name, value);
  } else {
    CLI::Option& option = *app.add_option(name, value)->capture_default_str();
    if constexpr (std::is_unsigned_v<Value>) option.check(refuse_minus);
    return option;
  }
}

void impose(const FlagRules& rules, CLI::Option& option) {
  option.required(rules.is_required)->envname(rules.environment);
  if (rules.is_positive) option.check(refuse_unless_positive, "POSITIVE");
  if (rules.range) option.check(CLI::Range(rules.range->first, rules.range->second));
  if (!rules.choices.empty()) option.check(CLI::IsMember(rules.choices));
}

}  // namespace

Flags::Flags(std::string description, std::string footer)
    : description_(std::move(description)), footer_(std::move(footer)) {}

void Flags::add(std::string name, Variable variable, std::string help, FlagRules rules) {
  flags_.push_back({std::move(name), variable, std::move(help), std::move(rules)});
}

std::optional<int> Flags::parse(int argc, const char* const* argv) const {
  CLI::App app(description_);
  app.footer(footer_);
  for (const Flag& flag : flags_) {
    std::visit(
        [&](auto* value) {
          impose(flag.rules, *declare(app, flag.name, *value).description(flag.help));
        },
        flag.variable);
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }
  return std::nullopt;
}

}  // namespace grey
