// config explain: where greyctl's own settings come from.
#include <cstdlib>

#include "apps/greyctl/commands.h"
#include "apps/greyctl/core/config_report.h"

namespace grey::ctl {

namespace {

ExitCode run_config_explain(const Context& context) {
  // Not environment_variable(), whose copy of the secret nobody would wipe.
  const char* secret = std::getenv("GREY_CLIENT_SECRET");  // NOLINT(concurrency-mt-unsafe)
  const bool has_secret = secret != nullptr && *secret != '\0';
  return context.print({.out = print_settings(context.settings(), has_secret, context.format())});
}

}  // namespace

void add_config_command(CLI::App& app, Run& chosen) {
  CLI::App* config = app.add_subcommand("config", "greyctl's own settings");
  config->require_subcommand(1);
  CLI::App* command =
      config->add_subcommand("explain", "Show each setting, its value, and who gave it");
  command->footer(R"(Examples:
  greyctl config explain
  greyctl --tenant shop config explain -o json | jq '.settings[] | select(.source != "default")'
  greyctl config explain -o raw       as variables, for a shell
Each setting comes from the first that gives it: flag, environment, configuration file, default. Asks
no node. `greyd check --explain` tells the same of a node's settings.)");
  command->callback([&chosen] { chosen = run_config_explain; });
}

}  // namespace grey::ctl
