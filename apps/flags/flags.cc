#include "apps/flags/flags.h"

#include <CLI/CLI.hpp>
#include <type_traits>

#include "apps/flags/numbers.h"

namespace grey {
namespace {

template <typename Value>
CLI::Option& declare(CLI::App& app, const std::string& name, Value& value) {
  if constexpr (std::is_same_v<Value, bool>) {
    return *app.add_flag(name, value);
  } else {
    CLI::Option& option = *app.add_option(name, value)->capture_default_str();
    if (option.get_default_str() == "[]") option.default_str("");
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
  require_plain_numbers(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }
  return std::nullopt;
}

}  // namespace grey
