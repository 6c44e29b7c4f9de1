// grey-torture: real nodes under real faults, real clients, and a verdict on what they saw.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <string>

#include "apps/flags/numbers.h"
#include "apps/grey_torture/run.h"
#include "base/clock.h"
#include "base/random.h"

namespace {

using namespace grey;
using namespace grey::torture;
namespace fs = std::filesystem;

constexpr const char* explanation = R"(
Starts a cluster on this machine, lets clients work on a few hundred keys, and strikes one node after
the other, sometimes two at once. Every key's history is checked for linearizability, the last reads
of each through every node included.

Where the machine allows it each node has a network of its own, in which packets are really lost or
late; that needs root (or user namespaces) and /dev/net/tun. What is not possible here is said at the
start and left out.

Examples:
  grey-torture --minutes 60                          everything, for an hour
  grey-torture --rounds 2 --faults kill,loss         only these, twice each
  grey-torture --seed 7 --json > report.json         the same order of faults every time

The table at the end says for each kind of fault how often it struck, how many operations a second
succeeded before and meanwhile, and how long none did (silences under 0.1 s are none).

Exit status: 0 all is well, 1 wrong use or no cluster, 3 something is open (a history could not be
decided, a fault never fired: give it more minutes), 10 a violation, a node that ended without reason,
or a cluster that did not recover. Then histories, data and logs stay, and their names are printed.)";

struct Arguments {
  double minutes = 5;
  std::size_t rounds = 0;
  double fault_seconds = 6;
  std::vector<std::string> faults;
  bool json = false;
  std::string data_dir;
  Rig::Settings rig;
};

std::atomic<bool> interrupted{false};
static_assert(std::atomic<bool>::is_always_lock_free);

std::string help_text() {
  std::string text = "Faults:\n";
  for (const Fault& fault : all_faults()) {
    text += "  " + std::string(fault.name) + std::string(14 - fault.name.size(), ' ') +
            std::string(fault.what) + "\n";
  }
  return text + explanation;
}

int complain(const std::string& what) {
  std::fprintf(stderr, "grey-torture: %s\n", what.c_str());
  return 1;
}

constexpr const char* running_prefix = "grey-torture-running-";

/// Of runs that were killed. Theirs are named by their process.
void remove_leftovers() {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(fs::temp_directory_path(), ignored)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(running_prefix)) continue;
    const std::string process = name.substr(std::string(running_prefix).size());
    if (!fs::exists("/proc/" + process, ignored)) fs::remove_all(entry.path(), ignored);
  }
}

/// All that are possible, or those that were asked for.
Result<std::vector<FaultKind>> chosen_kinds(const std::vector<std::string>& names, const Rig& rig) {
  std::vector<FaultKind> kinds;
  for (const Fault& fault : all_faults()) {
    const bool is_wanted = names.empty() || std::ranges::count(names, fault.name) > 0;
    if (!is_wanted) continue;
    if (rig.allows(fault.means)) {
      kinds.push_back(fault.kind);
    } else if (!names.empty()) {
      return fail(ErrorCode::usage, "this machine does not allow " + std::string(fault.name));
    } else {
      std::fprintf(stderr, "left out: %s\n", std::string(fault.name).c_str());
    }
  }
  return kinds;
}

Result<RunReport> run(const Arguments& arguments, const Clock& clock) {
  auto rig = Rig::make(arguments.rig, clock);
  if (!rig) return std::unexpected(rig.error());
  for (const std::string& obstacle : (*rig)->obstacles()) {
    std::fprintf(stderr, "%s\n", obstacle.c_str());
  }
  auto kinds = chosen_kinds(arguments.faults, **rig);
  if (!kinds) return std::unexpected(kinds.error());
  const std::uint64_t seed = arguments.rig.seed;
  std::fprintf(stderr, "%u nodes, %zu kinds of fault, --seed %llu\n", arguments.rig.nodes,
               kinds->size(), static_cast<unsigned long long>(seed));
  const auto duration = [](double seconds) {
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
  };
  Run one(**rig, clock,
          {.seed = seed,
           .length = duration(arguments.minutes * 60),
           .rounds = arguments.rounds,
           .fault_length = duration(arguments.fault_seconds),
           .kinds = *std::move(kinds),
           .file_prefix = "grey-torture-" + std::to_string(seed) + "-",
           .is_interrupted = [] { return interrupted.load(); }});
  return one.go();
}

int run_in_directory(Arguments arguments) {
  const bool is_temporary = arguments.data_dir.empty();
  fs::path directory = arguments.data_dir;
  if (is_temporary) {
    remove_leftovers();
    directory = fs::temp_directory_path() / (running_prefix + std::to_string(::getpid()));
  }
  arguments.rig.directory = directory.string();
  const SystemClock clock;
  const auto report = run(arguments, clock);
  if (report) {
    std::fputs((arguments.json ? json_of(*report) : table_of(*report)).c_str(), stdout);
  } else {
    complain(report.error().message());
  }
  std::error_code error;
  if (report && !report->is_wrong()) {
    if (is_temporary) fs::remove_all(directory, error);
    return report->is_open() ? 3 : 0;
  }
  if (is_temporary) {
    const fs::path kept =
        fs::temp_directory_path() / ("grey-torture-failed-" + std::to_string(::getpid()));
    fs::rename(directory, kept, error);
    if (!error) directory = kept;
  }
  std::fprintf(stderr, "data and logs are in %s\n", directory.c_str());
  return report ? 10 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app{"grey-torture: real nodes under real faults, and a verdict on what clients saw"};
  app.footer(help_text());
  Arguments arguments;
  Rig::Settings& rig = arguments.rig;
  rig.greyd =
      (fs::read_symlink("/proc/self/exe").parent_path().parent_path() / "greyd" / "greyd").string();
  rig.fault_layer = FAULT_LAYER;
  rig.seed = system_seed() % 1'000'000;
  app.add_option("--minutes", arguments.minutes, "how long faults go on")
      ->check(refuse_unless_positive, "POSITIVE")
      ->capture_default_str();
  app.add_option("--rounds", arguments.rounds,
                 "in place of --minutes: until every fault has struck so often")
      ->check(refuse_unless_positive, "POSITIVE");
  app.add_option("--seed", rig.seed, "decides which fault strikes whom and when; default: any");
  app.add_option("--nodes", rig.nodes, "of the cluster")
      ->check(CLI::Range(3, 9))
      ->capture_default_str();
  app.add_option("--faults", arguments.faults, "only these, separated by commas; default: all")
      ->delimiter(',')
      ->check([](const std::string& name) {
        return fault_named(name) ? std::string() : "there is no fault '" + name + "'";
      });
  app.add_option("--fault-seconds", arguments.fault_seconds, "how long one lasts, on average")
      ->check(CLI::Range(0.5, 600.0))
      ->capture_default_str();
  app.add_flag("--plain", rig.plain, "no network of its own; needs no rights");
  app.add_flag("--json", arguments.json, "the report as JSON, in place of the table");
  app.add_option("--data-dir", arguments.data_dir,
                 "keep the cluster's data and logs here; default: a temporary one");
  app.add_option("--greyd", rig.greyd, "the node program")->capture_default_str();
  app.add_option("--fault-layer", rig.fault_layer, "what is loaded into nodes to make disks fail");
  app.add_option("--transport", rig.transport, "of the nodes: auto, io_uring or asio")
      ->envname("GREY_TRANSPORT")
      ->capture_default_str();
  require_plain_numbers(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }
  std::signal(SIGINT, [](int) { interrupted = true; });
  std::signal(SIGTERM, [](int) { interrupted = true; });
  return run_in_directory(std::move(arguments));
}
