// dev: a cluster of real nodes on this machine, for as long as the command runs.
#include <stdlib.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <utility>

#include "apps/dev_cluster/dev_cluster.h"
#include "apps/greyctl/commands.h"
#include "apps/greyctl/core/dev_buttons.h"
#include "apps/greyctl/core/dev_report.h"
#include "apps/greyctl/dev_control.h"
#include "apps/greyctl/dev_directory.h"
#include "apps/greyctl/dev_secrets.h"
#include "apps/greyctl/dev_session.h"

namespace grey::ctl {

namespace {

using dev::DevCluster;

struct DevArguments {
  std::size_t nodes = 3;
  std::string data_dir = "./grey-dev";
  bool temporary = false;
  std::uint16_t first_port = 7400;
  std::string transport = "auto";
  std::string encryption = "off";
  std::string greyd;
};

/// Where it is installed beside this program, else where it is built.
std::string find_greyd() {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path here = fs::read_symlink("/proc/self/exe", error).parent_path();
  const fs::path beside = here / "greyd";
  return fs::is_regular_file(beside, error) ? beside : here.parent_path() / "greyd" / "greyd";
}

DevReport dev_report_of(const DevCluster& cluster, const DevDirectory& directory,
                        const std::string& cluster_id) {
  DevReport report{.cluster_id = cluster_id,
                   .directory = directory.path(),
                   .endpoints = cluster.endpoints(),
                   .temporary = directory.is_temporary(),
                   .secret_file = {},
                   .nodes = {}};
  for (const DevCluster::Node& node : cluster.nodes()) {
    report.nodes.push_back({node.id, "127.0.0.1:" + std::to_string(node.port), node.pid,
                            node.data_dir, node.log_file});
  }
  return report;
}

Problem start_problem(const Error& error, const DevArguments& arguments) {
  Problem problem = problem_of(error);
  switch (error.code) {
    case ErrorCode::address_in_use:
      problem.code = ErrorCode::usage;
      problem.what = error.detail + " is in use";
      problem.advice =
          "Does another `greyctl dev` run? --first-port says where the ports begin; 0 "
          "takes free ones.";
      break;
    case ErrorCode::storage_locked:
      problem.code = ErrorCode::usage;
      problem.advice = "Stop it, or use another --data-dir, or --temporary.";
      break;
    case ErrorCode::file_error:
      if (::access(arguments.greyd.c_str(), X_OK) != 0) {
        problem.advice = "--greyd says where the node program is.";
      }
      break;
    default:
      break;
  }
  return problem;
}

ExitCode run_dev(const Context& context, DevArguments arguments) {
  const Signals signals;
  if (arguments.greyd.empty()) arguments.greyd = find_greyd();
  auto directory = arguments.temporary ? DevDirectory::make_temporary()
                                       : DevDirectory::open(arguments.data_dir, arguments.nodes);
  if (!directory) return context.report(start_problem(directory.error(), arguments));
  dev::DevClusterOptions options;
  options.greyd = arguments.greyd;
  options.directory = directory->path();
  options.nodes = arguments.nodes;
  options.first_port = arguments.first_port;
  options.transport = arguments.transport;
  if (!context.settings().cluster_id.empty()) options.cluster_id = context.settings().cluster_id;
  options.extra_config = "limits: {value_bytes: 16777216}\n";
  options.partitions = true;
  const std::string cluster_id = options.cluster_id;
  std::string secret_file;
  if (arguments.encryption != "off") {
    // The nodes are to use the files that everybody is told of.
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread reads the environment
    for (const char* name : {"GREY_PEER_SECRET", "GREY_CLIENT_SECRET"}) ::unsetenv(name);
    auto settings = encrypt_dev(directory->path(), arguments.encryption);
    if (!settings) return context.report(start_problem(settings.error(), arguments));
    options.extra_config += settings->yaml;
    secret_file = settings->client_secret_file;
  }
  auto cluster = DevCluster::make(std::move(options));
  if (!cluster) return context.report(start_problem(cluster.error(), arguments));
  if (const Status started = cluster->start_all(); !started) {
    return context.report(start_problem(started.error(), arguments));
  }
  DevReport report = dev_report_of(*cluster, *directory, cluster_id);
  report.secret_file = secret_file;
  const ExitCode printed = context.print({.out = print_dev(report, context.format())});
  if (printed != ExitCode::ok) return printed;
  DevSession session(*cluster, signals, context.format());
  const ExitCode code = session.run(directory->path());
  session.stop();
  return code;
}

/// A button, pressed for the one that runs.
ExitCode press(const Context& context, const std::string& directory, const std::string& line) {
  const auto answer = ask_dev(directory, line, context.format());
  if (!answer) {
    Problem problem = problem_of(answer.error());
    problem.advice = "--data-dir says which one: the directory that it told when it started.";
    return context.report(problem);
  }
  const bool ok = answer->code == ExitCode::ok;
  return context.print(ok ? Printed{.out = answer->text} : Printed{.out = {}, .err = answer->text},
                       answer->code);
}

void add_buttons(CLI::App& dev, Run& chosen, const std::shared_ptr<DevArguments>& arguments) {
  for (const ButtonName& name : button_names()) {
    if (name.button == Button::help) continue;  // that is --help
    CLI::App* command = dev.add_subcommand(name.name, name.help);
    const auto words = std::make_shared<std::vector<std::string>>();
    const std::string argument = name.argument;
    if (!argument.empty()) {
      command->add_option(argument, *words, argument == "N" ? "the node" : "such as 1,2 3")
          ->required()
          ->expected(1, argument == "N" ? 1 : 15);
    }
    command->callback([&chosen, arguments, words, line = std::string(name.name)] {
      chosen = [arguments, words, line](const Context& context) {
        std::string whole = line;
        for (const std::string& word : *words) whole += " " + word;
        return press(context, arguments->data_dir, whole);
      };
    });
  }
}

}  // namespace

void add_dev_command(CLI::App& app, Run& chosen) {
  CLI::App* command = app.add_subcommand("dev", "Run a cluster on this machine until Ctrl-C");
  const auto arguments = std::make_shared<DevArguments>();
  command->add_option("--nodes", arguments->nodes, "how many nodes")
      ->check(CLI::Range(1, 15))
      ->capture_default_str();
  CLI::Option* data_dir =
      command->add_option("--data-dir", arguments->data_dir, "data, logs and configuration; kept")
          ->capture_default_str();
  command->add_flag("--temporary", arguments->temporary, "keep nothing")->excludes(data_dir);
  command->add_option("--first-port", arguments->first_port, "of node 1; 0: any free ones")
      ->capture_default_str();
  command->add_option("--transport", arguments->transport, "of the nodes (GREY_TRANSPORT)")
      ->check(CLI::IsMember({"auto", "io_uring", "asio"}))
      ->envname("GREY_TRANSPORT")
      ->capture_default_str();
  command
      ->add_option("--encryption", arguments->encryption,
                   "of the nodes, with secrets made in --data-dir (GREY_ENCRYPTION)")
      ->check(CLI::IsMember({"off", "offered", "required"}))
      ->envname("GREY_ENCRYPTION")
      ->capture_default_str();
  command->add_option("--greyd", arguments->greyd,
                      "the node program (default: the one that came with greyctl)");
  command->footer(R"(Examples:
  greyctl dev                        nodes at 127.0.0.1:7400, 7401 and 7402, where greyctl looks
  greyctl dev --temporary --first-port 0
  greyctl dev kill 2                 ends a node of the one that runs; what else there is:
                                     type `help` where it runs
  greyctl dev partition 1,2 3        cuts node 3 off; `greyctl dev heal` ends that
For one with another --data-dir give that, too. Values may have up to 16 MiB. With -o json the nodes are one document on stdout, and what happens
later is lines of JSON on stderr.
Exit status 0 after Ctrl-C or SIGTERM; 9 if a node did not start, or all have ended.)");
  add_buttons(*command, chosen, arguments);
  command->callback([&chosen, command, arguments] {
    if (!command->get_subcommands().empty()) return;  // it has chosen already
    chosen = [arguments](const Context& context) { return run_dev(context, *arguments); };
  });
}

}  // namespace grey::ctl
