// bench: how fast the cluster is, as its users would feel it.
#include <sys/utsname.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <memory>
#include <set>
#include <utility>

#include "apps/greyctl/commands.h"
#include "apps/greyctl/core/bench_report.h"
#include "apps/greyctl/core/duration.h"
#include "apps/load/bench_run.h"
#include "apps/tree_copy/report.h"

namespace grey::ctl {

namespace {

using boost::system::error_code;

// What is under way at most must fit the client's own limit of operations.
constexpr std::size_t outstanding_max = 4000;
constexpr std::size_t closed_loop_outstanding = 16;
// The names have their ten digits besides.
constexpr std::size_t prefix_bytes_max = 256;

struct BenchArguments {
  std::string workload = "ycsb-a";
  double rate = 0;
  std::size_t outstanding = 0;
  std::uint64_t keys = 10'000;
  std::size_t value_bytes = 1000;
  std::string prefix = "bench/";
  std::string duration = "10s";
  std::string warm_up = "2s";
  std::uint64_t seed = 1;
  bool skip_load = false;
  std::string report;
};

/// One line on a terminal's stderr, drawn over.
class Line {
 public:
  void show(const std::string& text) {
    if (::isatty(STDERR_FILENO) == 0) return;
    std::fprintf(stderr, "\r\033[K%s", text.c_str());
    drawn_ = true;
  }
  ~Line() {
    if (drawn_) std::fputs("\r\033[K", stderr);
  }

 private:
  bool drawn_ = false;
};

std::string utc_now() {
  const auto now = static_cast<std::time_t>(SystemClock().unix_time_ns() / 1'000'000'000);
  std::tm parts{};
  ::gmtime_r(&now, &parts);
  char out[32];
  std::strftime(out, sizeof out, "%Y-%m-%dT%H:%M:%SZ", &parts);
  return out;
}

std::string processor() {
  std::ifstream file("/proc/cpuinfo");
  std::string model = "unknown";
  for (std::string line; std::getline(file, line);) {
    const auto colon = line.find(": ");
    if (line.starts_with("model name") && colon != std::string::npos) {
      model = line.substr(colon + 2);
      break;
    }
  }
  return std::to_string(::sysconf(_SC_NPROCESSORS_ONLN)) + " x " + model;
}

std::string kernel() {
  utsname name{};
  if (::uname(&name) != 0) return "unknown";
  return std::string(name.sysname) + " " + name.release + " " + name.machine;
}

std::vector<std::pair<std::string, std::string>> environment_of(const Context& context,
                                                                const ClusterView& cluster) {
  std::string endpoints;
  for (const NodeView& node : cluster.nodes) {
    endpoints += (endpoints.empty() ? "" : ", ") + node.endpoint;
    if (!node.connected) endpoints += " (not connected)";
  }
  return {{"greyctl", GREY_VERSION},
          {"kernel of the client", kernel()},
          {"processor of the client", processor()},
          {"cluster", cluster.cluster_id},
          {"nodes' version", cluster.server_version},
          {"nodes", endpoints},
          {"replicas of each key", std::to_string(cluster.replication_factor)},
          {"tenant", context.settings().tenant},
          {"encryption", context.settings().secret_file.empty() ? "none asked for" : "on"},
          {"timeout of an operation", tree_copy::show(context.settings().timeout)}};
}

Result<load::BenchOptions> options_of(const BenchArguments& arguments, const Clock& clock) {
  load::BenchOptions options;
  options.mix = load::find_workload(arguments.workload);
  if (options.mix == nullptr) {
    return fail(ErrorCode::usage, "there is no workload '" + arguments.workload + "'");
  }
  const auto duration = parse_duration(arguments.duration);
  if (!duration) return std::unexpected(duration.error());
  options.duration = *duration;
  if (arguments.warm_up != "0" && arguments.warm_up != "0s") {
    const auto warm_up = parse_duration(arguments.warm_up);
    if (!warm_up) return std::unexpected(warm_up.error());
    options.warm_up = *warm_up;
  }
  if (arguments.prefix.size() > prefix_bytes_max) {
    return fail(ErrorCode::usage, "--prefix is longer than " + std::to_string(prefix_bytes_max));
  }
  options.keys = arguments.keys;
  options.value_bytes = arguments.value_bytes;
  options.prefix = arguments.prefix;
  options.rate = arguments.rate;
  options.seed = arguments.seed;
  options.outstanding = arguments.outstanding > 0 ? arguments.outstanding
                        : arguments.rate > 0      ? outstanding_max
                                                  : closed_loop_outstanding;
  options.clock = &clock;
  return options;
}

BenchReport bench_report_of(const load::BenchOptions& options) {
  return {.workload = std::string(options.mix->name),
          .about = std::string(options.mix->help),
          .distribution = std::string(load::distribution_name(options.mix->distribution)),
          .rate = options.rate,
          .outstanding = options.outstanding,
          .keys = options.keys,
          .value_bytes = options.value_bytes,
          .prefix = options.prefix,
          .seed = options.seed,
          .warm_up = options.warm_up,
          .started = utc_now()};
}

ExitCode run_bench(const Context& context, const BenchArguments& arguments) {
  const SystemClock clock;
  auto options = options_of(arguments, clock);
  if (!options) return context.report(options.error());
  const auto file_problem = [&] {
    return context.report(Error{ErrorCode::file_error, "cannot write " + arguments.report});
  };
  // Before the work, not after it.
  if (!arguments.report.empty() && !std::ofstream(arguments.report, std::ios::app)) {
    return file_problem();
  }
  const auto client = context.connect();
  if (!client) return context.report(client.error());
  error_code error;
  const ClusterView cluster = (*client)->cluster(error);
  if (error) {
    return context.report(explain(code_of(error), cluster.detail, context.situation("bench")));
  }
  if (options->value_bytes > cluster.value_bytes_max) {
    return context.report(Error{
        ErrorCode::usage,
        "the nodes take values of up to " + std::to_string(cluster.value_bytes_max) + " bytes"});
  }
  Line line;
  options->load_progress = [&](std::uint64_t done, std::uint64_t of) {
    line.show("load  " + std::to_string(done) + "/" + std::to_string(of) + " keys");
  };
  options->run_progress = [&](Duration done, Duration of) {
    line.show("run   " + tree_copy::show(done) + " of " + tree_copy::show(of));
  };
  BenchReport report = bench_report_of(*options);
  report.environment = environment_of(context, cluster);
  load::BenchRun bench(**client, *std::move(options));
  if (!arguments.skip_load) {
    if (const auto failure = bench.load()) {
      line.show("");
      return context.report(explain(code_of(failure->error), failure->detail,
                                    context.situation("bench, writing the keys", failure->key)));
    }
  }
  report.results = bench.run();
  line.show("");
  if (!arguments.report.empty()) {
    std::ofstream file(arguments.report, std::ios::trunc | std::ios::binary);
    file << bench_page(report);
    file.close();
    if (!file) return file_problem();
  }
  return context.print({.out = print_bench(report, context.format())}, exit_code_of(report));
}

std::set<std::string> workload_names() {
  std::set<std::string> out;
  for (const load::Mix& mix : load::workloads()) out.emplace(mix.name);
  return out;
}

std::string footer() {
  std::string out = "Workloads (YCSB's, and two simple ones):\n";
  for (const load::Mix& mix : load::workloads()) {
    std::string name(mix.name);
    name.resize(8, ' ');
    out += "  " + name + std::string(mix.help) + ", " +
           std::string(load::distribution_name(mix.distribution)) + "\n";
  }
  return out + R"(Scans of ycsb-e list up to 100 keys around one, with their values.
Examples:
  greyctl bench --workload ycsb-a --rate 2000 --duration 30s --report ycsb-a.html
  greyctl bench --workload get --outstanding 64 -o json | jq .latency
With --rate, operations are due at equal distances whatever the cluster does, and their latency counts
from then: what a stall delays is in the figures. Without it a closed loop keeps --outstanding under
way; it finds the highest throughput, and its latencies flatter.
Writes the keys first, and leaves them there. Failed operations are counted by their error.
Exit status 8: the outcome of a write is unknown; 9: operations failed, or were due and never sent.)";
}

}  // namespace

void add_bench_command(CLI::App& app, Run& chosen) {
  CLI::App* command = app.add_subcommand("bench", "Measure throughput and latencies under load");
  const auto arguments = std::make_shared<BenchArguments>();
  command->add_option("--workload", arguments->workload, "what to do, see below")
      ->check(CLI::IsMember(workload_names()))
      ->capture_default_str();
  command->add_option("--rate", arguments->rate, "open loop: operations a second")
      ->check(CLI::Range(0.1, 10'000'000.0));
  command
      ->add_option("--outstanding", arguments->outstanding,
                   "under way at once (default: 16; with --rate the limit: 4000)")
      ->check(CLI::Range(std::size_t{1}, outstanding_max));
  command->add_option("--keys", arguments->keys, "how many")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000}))
      ->capture_default_str();
  command->add_option("--value-bytes", arguments->value_bytes, "of each value")
      ->check(CLI::Range(std::size_t{0}, std::size_t{64} << 20))
      ->capture_default_str();
  command->add_option("--prefix", arguments->prefix, "of the keys")->capture_default_str();
  command->add_option("--duration", arguments->duration, "what is measured")->capture_default_str();
  command->add_option("--warm-up", arguments->warm_up, "before that; 0: none")
      ->capture_default_str();
  command->add_option("--seed", arguments->seed, "same seed, same operations")
      ->capture_default_str();
  command->add_flag("--skip-load", arguments->skip_load, "the keys are there from an earlier run");
  command->add_option("--report", arguments->report, "write an HTML page with plots, too");
  command->footer(footer());
  command->callback([&chosen, arguments] {
    chosen = [arguments](const Context& context) { return run_bench(context, *arguments); };
  });
}

}  // namespace grey::ctl
