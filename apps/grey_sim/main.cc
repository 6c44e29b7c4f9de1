// grey-sim: runs simulated clusters from seeds and checks what their clients saw.
#include <CLI/CLI.hpp>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <fstream>
#include <string>

#include "apps/flags/numbers.h"
#include "apps/grey_sim/totals.h"
#include "apps/progress_line/progress_line.h"
#include "base/clock.h"
#include "base/seconds.h"
#include "sim/lincheck/formats/formats.h"
#include "sim/linearizability.h"

namespace {

using namespace grey;

constexpr const char* footer = R"(Examples:
  grey-sim --seed 42                      one run, in full
  grey-sim --seeds 2000 --profile hostile two thousand runs from seed 1
  grey-sim --seeds 2000 --json            the same, totals as one JSON object
  grey-sim --stack full --seed 42         nodes and clients as they are, over connections
  grey-sim --seed 42 --history run.jsonl  also what the clients saw, for grey-lincheck
  grey-sim --seeds 100 --hashes           equal in every build: make determinism
  grey-sim --seed 42 --shrink             of a run that fails: the smallest that still does
  grey-sim --seed 42 --without crash,loss --operations 30 --trace

--stack messages joins the nodes' stores by a network that loses, repeats and reorders messages;
--stack full runs whole nodes and the client library over simulated connections and disks.
Profiles: calm, hostile, contention, wide (five to nine nodes) and busy (replicas accept without
reading); of the messages also expiry, repair, purge, memory, home, cramped, swamped, forgetful,
evicting, rotting, twofold, mistrusted, stranded and leaves; of the full stack also listing, shards,
homes, congested (overload, slow links), crowded (the same with faults), single (one node), ailing
(disks), detours (clients reach one node only), absence (a node stays away), sparse (every fault, but
seldom), and failover- with kill, vanish, freeze, drain, cut or isolate.
A run is replayed exactly by its stack, seed and profile: same events, same hash. The history of a run
that violates something is left in the working directory; grey-lincheck draws it.
--without leaves out some of: crash, sync-crash, pause, partition, disk, stall, loss, duplicate,
delay, clock, ttl, async, level, repair, purge, home.
Exit status: 0 all is well, 1 wrong use, 10 a violation was found.)";

struct Arguments {
  std::uint64_t first = 1;
  std::uint64_t count = 0;
  std::string stack = "messages";
  std::string profile = "hostile";
  std::string history_file;
  bool json = false;
  bool hashes = false;
  bool trace = false;
  bool shrink = false;
  sim::Reduction reduction = {};
};

/// What both kinds of run have in common.
struct Verdict {
  std::uint64_t event_hash = 0;
  std::string violation;
  sim::History history;
  std::string trace = {};
};

template <typename Report>
Result<Verdict> noted(Result<Report> run, sim::Totals& totals) {
  if (!run) return std::unexpected(run.error());
  totals.add(*run);
  return Verdict{run->event_hash, run->violation, std::move(run->history)};
}

sim::RunOptions options_of(const Arguments& arguments, std::uint64_t seed) {
  return {.seed = seed,
          .profile = arguments.profile,
          .reduction = arguments.reduction,
          .trace = arguments.trace,
          .bugs = {}};
}

Result<Verdict> run_one(const Arguments& arguments, std::uint64_t seed, sim::Totals& totals) {
  if (arguments.stack == "full") {
    return noted(sim::full_stack::run_full_stack({seed, arguments.profile}), totals);
  }
  auto run = sim::run_simulation(options_of(arguments, seed));
  std::string trace = run ? std::move(run->trace) : std::string();
  auto verdict = noted(std::move(run), totals);
  if (verdict) verdict->trace = std::move(trace);
  return verdict;
}

/// Says so if it cannot be written.
bool write_history(const sim::History& history, const std::string& path) {
  std::ofstream file(path, std::ios::binary);
  file << lincheck::write_history(sim::records_of(history)) << std::flush;
  if (!file) std::fprintf(stderr, "grey-sim: cannot write %s\n", path.c_str());
  return !!file;
}

/// The command for the smallest run that still fails; found at once if that is wanted.
void tell_smaller(const Arguments& arguments, std::uint64_t seed) {
  const std::string command =
      "grey-sim --profile " + arguments.profile + " --seed " + std::to_string(seed);
  if (arguments.shrink) {
    const sim::Reduction smaller = sim::shrink(options_of(arguments, seed));
    std::fprintf(stderr, "smaller: %s%s --trace\n", command.c_str(), smaller.flags().c_str());
  } else if (arguments.reduction.empty()) {
    std::fprintf(stderr, "to find out what it needs: %s --shrink\n", command.c_str());
  }
}

void tell_violation(const Arguments& arguments, std::uint64_t seed, const Verdict& run) {
  const auto number = static_cast<unsigned long long>(seed);
  std::fprintf(stderr, "seed %llu: %s\nreplay: grey-sim --stack %s --profile %s --seed %llu%s\n",
               number, run.violation.c_str(), arguments.stack.c_str(), arguments.profile.c_str(),
               number, arguments.reduction.flags().c_str());
  if (arguments.stack == "messages") tell_smaller(arguments, seed);
  const std::string path = "grey-sim-" + arguments.stack + "-" + arguments.profile + "-" +
                           std::to_string(seed) + ".jsonl";
  if (!arguments.history_file.empty() || !write_history(run.history, path)) return;
  std::fprintf(stderr, "history: grey-lincheck %s --html violation.html\n", path.c_str());
}

std::string progress(std::uint64_t done, std::uint64_t count, std::uint64_t violations,
                     Duration elapsed) {
  const double left = std::chrono::duration<double, std::ratio<60>>(elapsed).count() *
                      static_cast<double>(count - done) / static_cast<double>(done);
  char text[120];
  std::snprintf(text, sizeof text, "%llu of %llu seeds, %llu violations, %.0f min left",
                static_cast<unsigned long long>(done), static_cast<unsigned long long>(count),
                static_cast<unsigned long long>(violations), std::ceil(left));
  return text;
}

void print(const nlohmann::ordered_json& summary) {
  for (const auto& [name, value] : summary.items()) {
    if (!value.is_object()) std::printf("%-20s %s\n", name.c_str(), value.dump().c_str());
  }
  for (const char* group : {"outcomes", "faults"}) {
    if (!summary.contains(group)) continue;
    for (const auto& [name, value] : summary[group].items()) {
      std::printf("%-8s %-22s %s\n", group, name.c_str(), value.dump().c_str());
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app{"grey-sim: simulated clusters, from seeds, with every history checked"};
  app.footer(footer);
  Arguments arguments;
  auto* seed = app.add_option("--seed", arguments.first, "the first (or only) seed");
  app.add_option("--seeds", arguments.count, "how many seeds; default 1 with --seed, else 100");
  app.add_option("--stack", arguments.stack, "messages or full")
      ->check(CLI::IsMember({"messages", "full"}))
      ->capture_default_str();
  app.add_option("--profile", arguments.profile, "see below")->capture_default_str();
  app.add_option("--history", arguments.history_file,
                 "write what the clients did and saw, for grey-lincheck; one seed only");
  app.add_flag("--json", arguments.json, "totals as JSON");
  app.add_flag("--hashes", arguments.hashes, "each run's event hash, and no totals")
      ->excludes("--json");
  app.add_flag("--trace", arguments.trace,
               "every message of the run, a line each; of messages, and one seed only");
  app.add_flag("--shrink", arguments.shrink, "of a run that fails: what can it go without?");
  app.add_option("--without", arguments.reduction.without, "kinds of fault and more, see below")
      ->delimiter(',')
      ->check(CLI::IsMember(sim::reducible()));
  app.add_option("--operations", arguments.reduction.operations_max, "at most; 0: as drawn");
  app.add_option("--clients", arguments.reduction.clients_max, "at most; 0: as drawn");
  require_plain_numbers(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }
  if (arguments.count == 0) arguments.count = seed->count() > 0 ? 1 : 100;
  if ((!arguments.history_file.empty() || arguments.trace) && arguments.count != 1) {
    std::fprintf(stderr, "grey-sim: --history and --trace are of one run: give one --seed\n");
    return 1;
  }
  const bool is_reduced = !arguments.reduction.empty() || arguments.trace || arguments.shrink;
  if (is_reduced && arguments.stack != "messages") {
    std::fprintf(stderr,
                 "grey-sim: --trace, --shrink, --without, --operations and --clients are for "
                 "--stack messages\n");
    return 1;
  }

  const SystemClock clock;
  ProgressLine line(clock);
  sim::Totals totals;
  for (std::uint64_t i = 0; i < arguments.count; ++i) {
    const std::uint64_t number = arguments.first + i;
    const auto run = run_one(arguments, number, totals);
    if (!run) {
      std::fprintf(stderr, "grey-sim: %s\n", run.error().message().c_str());
      return 1;
    }
    std::fputs(run->trace.c_str(), stdout);
    if (!run->violation.empty()) {
      line.clear();
      tell_violation(arguments, number, *run);
    }
    line.show(
        [&] { return progress(i + 1, arguments.count, totals.violations(), line.elapsed()); });
    if (!arguments.history_file.empty() && !write_history(run->history, arguments.history_file)) {
      return 1;
    }
    if (arguments.hashes || (arguments.count == 1 && !arguments.json)) {
      std::printf("seed %llu event hash %016llx\n", static_cast<unsigned long long>(number),
                  static_cast<unsigned long long>(run->event_hash));
    }
  }
  line.clear();
  const double wall_s = in_seconds(line.elapsed());
  const auto summary = totals.to_json(wall_s);
  if (arguments.json) {
    std::printf("%s\n", summary.dump(2).c_str());
  } else if (!arguments.hashes) {
    print(summary);
  }
  return totals.violations() == 0 ? 0 : 10;
}
