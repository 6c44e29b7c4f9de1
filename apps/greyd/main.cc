// greyd: one node of a Grey cluster.
#include <fcntl.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <string>

#include "apps/greyd/daemon.h"
#include "apps/greyd/node_secrets.h"
#include "apps/greyd/peer_check.h"
#include "base/environment.h"
#include "base/whole_file.h"
#include "cluster/config/load.h"
#include "cluster/config/setting.h"

namespace {

using grey::cluster::LoadedConfig;
using grey::cluster::Setting;
using grey::cluster::SettingLayer;

constexpr const char* footer = R"(Examples:
  greyd init --config grey.yaml --node 1     give node 1's data directory its identity, once
  greyd init --replace --config grey.yaml --node 1     the same after its disk was lost
  greyd run --config grey.yaml --node 1      run it until SIGTERM
  greyd check --config grey.yaml --node 1    say whether the configuration is sound
  greyd check --explain ...                  say also each value and who gave it
  greyd accept-loss --help                   if several replicas have lost the same data
  greyd secret --out peer.secret             make a secret, in a file that only its owner can read

Each value comes from the first that gives it: flag, GREY_* variable, file, default.
Exit status: 0 ok, 1 wrong use or configuration, 9 the node failed; of check --peers: 2 a peer does
not answer, 3 one refuses this node.)";

constexpr const char* accept_loss_footer =
    R"(A node that has lost data gets them back from the other replicas by itself. If one of those has lost
the same, it waits for ever: the two may have acknowledged writes that nobody has any more. Its log
says so and names the keys, and `greyctl rebuild N` ends with 9.

With --yes, whatever is held up at this node now goes on with the newest records that any replica
can still read. ACKNOWLEDGED WRITES MAY BE UNDONE: keys may have older values again, be gone, or be
back after their removal. This cannot be taken back, so first put back any disk or backup that is
left (`greyd init --replace` keeps its data).

Run it on the machine of each node that is held up, while all nodes run:
  greyd accept-loss --config grey.yaml --node 2 --yes
  greyctl rebuild 2
Exit status: 0 the node has answered, 1 wrong use, 9 it does not answer.)";

int exit_status(const grey::Status& status) {
  if (status) return 0;
  const auto code = static_cast<int>(status.error().code);
  return code >= static_cast<int>(grey::ErrorCode::config_syntax) ? 1 : 9;
}

int report(const grey::Status& status) {
  if (!status) std::fprintf(stderr, "greyd: %s\n", status.error().message().c_str());
  return exit_status(status);
}

// What one subcommand is told.
struct Command {
  CLI::App* app = nullptr;
  std::string config_path = {};
  SettingLayer flags = {};
  bool explain = false;
  bool ask_peers = false;

  void add_to(CLI::App& program, const char* name, const char* text) {
    app = program.add_subcommand(name, text);
    app->add_option("-c,--config", config_path,
                    "the cluster's configuration file (YAML) (GREY_CONFIG)");
    for (const Setting& setting : grey::cluster::settings()) {
      if (setting.flag.empty()) continue;
      app->add_option_function<std::string>(
          setting.flag,
          [this, &setting](const std::string& given) {
            flags[setting.path] = {given, setting.flag};
          },
          setting.help + " (" + setting.environment + ")");
    }
  }

  grey::Result<LoadedConfig> load() {
    if (config_path.empty()) config_path = grey::environment_variable("GREY_CONFIG").value_or("");
    if (config_path.empty()) {
      return grey::fail(grey::ErrorCode::usage,
                        "which configuration? give --config FILE or GREY_CONFIG");
    }
    const auto text = grey::read_config_file(config_path);
    if (!text) return std::unexpected(text.error());
    const SettingLayer layers[] = {flags,
                                   grey::cluster::layer_of_environment(grey::environment_variable)};
    return grey::cluster::load_config(*text, config_path, layers);
  }
};

void print_explained(const LoadedConfig& loaded) {
  std::size_t path_width = 0;
  std::size_t value_width = 0;
  for (const auto& setting : loaded.settings) {
    path_width = std::max(path_width, setting.path.size());
    value_width = std::max(value_width, setting.value.size());
  }
  for (const auto& setting : loaded.settings) {
    std::printf("%-*s  %-*s  %s\n", static_cast<int>(path_width), setting.path.c_str(),
                static_cast<int>(value_width), setting.value.c_str(), setting.source.c_str());
  }
}

// A supervisor may start a program without the three standard descriptors. The next files opened
// would get their numbers, and the log would be written into a database.
void hold_standard_descriptors() {
  int descriptor = ::open("/dev/null", O_RDWR);
  while (descriptor >= 0 && descriptor <= STDERR_FILENO) descriptor = ::open("/dev/null", O_RDWR);
  if (descriptor > STDERR_FILENO) ::close(descriptor);
}

}  // namespace

int main(int argc, char** argv) {
  hold_standard_descriptors();
  auto secrets = grey::greyd::take_environment_secrets();
  CLI::App app{"greyd: one node of a Grey cluster"};
  app.footer(footer);
  app.require_subcommand(1);
  Command init, run, check, accept_loss;
  std::string secret_file;
  bool replaces = false;
  bool is_confirmed = false;
  init.add_to(app, "init", "Give an empty data directory its identity");
  init.app->add_flag("--replace", replaces,
                     "for a node of a running cluster whose disk was lost or went back to an older "
                     "state: its data come back from the other nodes");
  run.add_to(app, "run", "Run the node until SIGTERM or SIGINT");
  check.add_to(app, "check", "Check the configuration and say nothing if it is sound");
  check.app->add_flag("--peers", check.ask_peers,
                      "ask the other nodes whether they let this one in");
  check.app->add_flag("--explain", check.explain, "print every value and who gave it");
  accept_loss.add_to(app, "accept-loss", "Go on without data that several replicas have lost");
  accept_loss.app->add_flag("--yes", is_confirmed, "acknowledged writes may be undone");
  accept_loss.app->footer(accept_loss_footer);
  CLI::App* secret = app.add_subcommand("secret", "Make a secret for security.*_secret_file");
  secret->add_option("--out", secret_file, "the file to make; default: print it");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }

  if (secret->parsed()) return report(grey::greyd::print_new_secret(secret_file));

  if (accept_loss.app->parsed()) {
    if (!is_confirmed) {
      std::fprintf(stderr, "%s\n\ngreyd: nothing was done, as --yes is missing\n",
                   accept_loss_footer);
      return 1;
    }
    const auto loaded = accept_loss.load();
    return report(loaded ? grey::greyd::accept_loss(loaded->config)
                         : std::unexpected(loaded.error()));
  }

  Command& chosen = init.app->parsed() ? init : run.app->parsed() ? run : check;
  auto loaded = chosen.load();
  if (!loaded) return report(std::unexpected(loaded.error()));
  if (&chosen == &init) return report(grey::greyd::initialise(loaded->config, replaces));
  if (secrets) secrets = grey::greyd::complete_secrets(loaded->config, *std::move(secrets));
  if (!secrets) return report(std::unexpected(secrets.error()));
  if (&chosen == &run) {
    return exit_status(grey::greyd::run(loaded->config, *secrets));
  }
  if (check.explain) print_explained(*loaded);
  if (check.ask_peers) {
    const auto answers = grey::greyd::ask_peers(loaded->config, *secrets);
    if (!answers) return report(std::unexpected(answers.error()));
    return grey::greyd::report_peers(*answers);
  }
  return 0;
}
