// grey-compare: Grey and its peers side by side on this machine, in the same minutes, under the
// same load. Prints the tables, and writes compare.json, compare.md and compare.html.
//
// Exit status 0 if every target was measured in every round, whatever was found, else 9; 10 with
// --strict and a target missed.
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "apps/flags/numbers.h"
#include "base/seconds.h"
#include "bench/compare/core/wording.h"
#include "bench/compare/environment.h"
#include "bench/compare/rows.h"
#include "bench/compare/run/other_programs.h"
#include "bench/compare/run/own_network.h"
#include "bench/compare/run/processor_watch.h"
#include "bench/compare/run/runner.h"
#include "bench/compare/systems.h"
#include "bench/processors.h"

namespace grey::compare {
namespace {

namespace fs = std::filesystem;

struct Arguments {
  std::string output = "build/compare";
  std::vector<std::string> only;
  std::vector<std::string> without;
  std::string before;
  std::string etcd = Programs().etcd;
  std::string redis = Programs().redis;
  std::uint64_t keys = Shape().keys;
  std::size_t starts = 1;
  int rounds = 5;
  int further_rounds = 6;
  double seconds = 1;
  bool is_duet = false;
  bool with_long = false;
  bool in_host_network = false;
  bool strict = false;
};

// Rows that other programs measure stand among the others by their names.
constexpr const char* control_row = "control";
constexpr const char* overload_row = "overload";

std::set<std::string> row_names() {
  std::set<std::string> out = {control_row, overload_row};
  for (const RowPlan& plan : row_plans()) out.insert(plan.id);
  return out;
}

std::set<std::string> system_names() {
  std::set<std::string> out;
  for (const SystemKind& kind : system_kinds()) out.insert(kind.id);
  return out;
}

/// One line on a terminal's stderr, drawn over.
void show_progress(const std::string& text) {
  if (::isatty(STDERR_FILENO) != 0) {
    std::fprintf(stderr, "\r\033[K%s", text.c_str());
  } else if (!text.empty()) {
    std::fprintf(stderr, "%s\n", text.c_str());
  }
}

bool write(const fs::path& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary | std::ios::trunc);
  file << text;
  file.close();
  if (!file) std::fprintf(stderr, "grey-compare: cannot write %s\n", path.c_str());
  return static_cast<bool>(file);
}

/// How each system that took part was run.
Pairs settings_of(const std::vector<Row>& rows) {
  Pairs out;
  for (const SystemKind& kind : system_kinds()) {
    const bool took_part = std::ranges::any_of(rows, [&](const Row& row) {
      return row.id != overload_row && row.find(kind.id) != nullptr;
    });
    if (took_part) out.emplace_back(kind.name, kind.settings);
  }
  return out;
}

bool save(const Report& report, const fs::path& output) {
  return write(output / "compare.json", to_json(report)) &&
         write(output / "compare.md", to_markdown(report)) &&
         write(output / "compare.html", to_page(report));
}

/// A run takes a quarter of an hour: one that is cut off leaves the rows that it has.
void save_unfinished(Report report, const fs::path& output) {
  report.notes.push_back("Unfinished: the run has got no further than the row " +
                         report.rows.back().id + ".");
  save(report, output);
}

void run_rows(const Arguments& arguments, const RunOptions& options,
              const std::string& bench_folder, const std::function<void(Row)>& take) {
  const auto wanted = [&](const std::string& id) {
    return arguments.only.empty() || std::ranges::count(arguments.only, id) > 0;
  };
  for (const RowPlan& plan : row_plans()) {
    const bool named = !arguments.only.empty();
    if (!wanted(plan.id) || (plan.is_long && !named && !arguments.with_long)) continue;
    take(run_row(plan, system_kinds(), options));
  }
  if (options.before) return;
  if (wanted(control_row)) take(run_lanes(bench_folder, options));
  if (wanted(overload_row)) take(run_overload(bench_folder, options));
}

Programs programs_in(const fs::path& build) {
  return {.greyd = build / "apps/greyd/greyd", .folder = build / "bench/compare"};
}

int run(const Arguments& arguments) {
  if (!arguments.in_host_network && paces(congestion_control())) {
    if (const Status entered = enter_own_network(); !entered) {
      std::fprintf(stderr, "grey-compare: stays with BBR: %s\n", entered.error().detail.c_str());
    }
  }
  const fs::path program = fs::read_symlink("/proc/self/exe");
  const fs::path build = program.parent_path().parent_path().parent_path();
  const fs::path output = fs::absolute(arguments.output);
  fs::create_directories(output);
  RunOptions options;
  options.programs = programs_in(build);
  options.programs.etcd = fs::absolute(arguments.etcd);
  options.programs.redis = fs::absolute(arguments.redis);
  if (!arguments.before.empty()) options.before = programs_in(fs::absolute(arguments.before));
  options.is_duet = arguments.is_duet;
  options.directory = output / "grey-compare-data";  // is removed: no name of the user's
  options.failures_directory = output / "grey-compare-failures";
  fs::remove_all(options.failures_directory);  // they belong to the report that this one replaces
  options.without = arguments.without;
  options.keys = arguments.keys;
  options.starts = arguments.starts;
  options.rounds = arguments.rounds;
  options.further_rounds = arguments.further_rounds;
  options.measured =
      std::chrono::duration_cast<Duration>(std::chrono::duration<double>(arguments.seconds));
  options.progress = show_progress;

  Report report{.started = utc_now(),
                .environment = describe_environment(output, options.programs),
                .settings = {},
                .rows = {},
                .notes = warnings_about(output)};
  char measured[64];
  std::snprintf(measured, sizeof measured, "%d, %g s each after %g s of warm-up", arguments.rounds,
                arguments.seconds, in_seconds(options.warm_up));
  report.environment.emplace_back("rounds", measured);
  report.environment.emplace_back("rounds of a close target, at most",
                                  std::to_string(options.rounds_max()));
  report.environment.emplace_back("starts", std::to_string(arguments.starts));
  if (arguments.is_duet) {
    bench::take_processor(bench::allowed_processors().size() - 1);  // two are not equally fast
    report.notes.emplace_back(
        "A duet: two builds shared one processor. Throughput and latency are not those of either.");
  }
  report.environment.emplace_back("keys", std::to_string(arguments.keys));
  run_rows(arguments, options, build / "bench", [&](Row row) {
    report.rows.push_back(std::move(row));
    report.settings = settings_of(report.rows);
    save_unfinished(report, output);
  });
  show_progress("looking how often the processors are not there");
  report.environment.emplace_back("taken by the host",
                                  in_words(watch_processors(std::chrono::seconds(3))));
  show_progress("");
  fs::remove_all(options.directory);

  std::fputs(to_markdown(report).c_str(), stdout);
  std::fflush(stdout);  // or what follows lands in the middle of it, where both go to one file
  if (!save(report, output)) return 9;
  std::fprintf(stderr, "%s/compare.html, .md, .json\n", output.c_str());
  bool all_met = true, all_measured = true;
  for (const Row& row : report.rows) {
    for (const Target& target : row.targets) {
      all_met = all_met && is_met(row, target);
      all_measured = all_measured && is_complete(row, target);
    }
  }
  if (!all_measured) return 9;
  return arguments.strict && !all_met ? 10 : 0;
}

std::string footer() {
  std::string out = "Rows:\n";
  for (const RowPlan& plan : row_plans()) {
    std::string name = plan.id;
    name.resize(22, ' ');
    out += "  " + name + title_of(plan) + (plan.is_long ? " (--long)" : "") + "\n";
  }
  return out +
         "  control               the control lane beside a full bulk lane (lanes_bench)\n"
         "  overload              three times the load that the nodes can take (overload_bench)";
}

}  // namespace
}  // namespace grey::compare

int main(int argc, char** argv) {
  CLI::App app{"grey-compare: Grey and its peers, side by side on this machine"};
  grey::compare::Arguments arguments;
  app.add_option("--output", arguments.output, "folder for results, and for data meanwhile")
      ->capture_default_str();
  app.add_option("--only", arguments.only, "only these rows")
      ->check(CLI::IsMember(grey::compare::row_names()))
      ->delimiter(',');
  app.add_option("--without", arguments.without, "systems that stay away, with their targets")
      ->check(CLI::IsMember(grey::compare::system_names()))
      ->delimiter(',');
  app.add_option("--before", arguments.before,
                 "another build folder: Grey as it is there takes turns with this one, and the "
                 "peers stay away. For whoever makes it faster")
      ->check(CLI::ExistingDirectory);
  app.add_flag("--duet", arguments.is_duet,
               "both builds run at once on one processor, and only processor time is "
               "compared: tells a few per cent from noise")
      ->needs("--before");
  app.add_option("--etcd", arguments.etcd, "the program, if another one than Debian's")
      ->check(CLI::ExistingFile)
      ->capture_default_str();
  app.add_option("--redis", arguments.redis, "the same of Redis, or of a fork of it")
      ->check(CLI::ExistingFile)
      ->capture_default_str();
  app.add_option(
         "--rounds", arguments.rounds,
         "of every row. Default: 5; with one start, up to 11 for a target on which they disagree")
      ->check(CLI::Range(1, 1000));
  app.add_option("--starts", arguments.starts,
                 "so often systems are started anew for that many rounds (not those of control and "
                 "overload). From six on the median's interval is told")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  app.add_option("--seconds", arguments.seconds, "that each system is measured for in a round")
      ->check(CLI::Range(0.1, 3600.0))
      ->capture_default_str();
  app.add_option("--keys", arguments.keys,
                 "of the stores; 500000 are more than a node keeps in memory")
      ->check(CLI::Range(1000, 1'000'000'000))
      ->capture_default_str();
  app.add_flag("--long", arguments.with_long, "the rows that are marked so, too");
  app.add_flag("--host-network", arguments.in_host_network,
               "stay in the machine's network although it has BBR, which holds up large messages");
  app.add_flag("--strict", arguments.strict, "exit status 10 if a target is missed");
  app.footer(grey::compare::footer());
  grey::require_plain_numbers(app);
  CLI11_PARSE(app, argc, argv);
  if (app.count("--rounds") > 0) arguments.further_rounds = 0;
  return grey::compare::run(arguments);
}
