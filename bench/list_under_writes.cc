// A listing of many keys while others write: three real nodes, real disks, a new cluster. Keys that
// exist from before to after are listed exactly once, and nothing that was never written is; else
// the exit status is 10. Prints how long each listing took, and what was written meanwhile.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>
#include "apps/flags/flags.h"

#include <grey/sync_client.h>

#include "apps/dev_cluster/dev_cluster.h"
#include "apps/load/list_check.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/seconds.h"
#include "bench/node_options.h"

namespace grey::bench {
namespace {

struct Shape {
  NodeOptions nodes;
  std::size_t keys = 100'000;
  std::size_t page_keys = 1000;
  bool values = false;
  int rounds = 5;
};

void must(const Status& status) {
  if (status) return;
  std::fprintf(stderr, "list_under_writes_bench: %s\n", status.error().message().c_str());
  std::exit(9);
}

bool print(const char* what, const load::ListCheckReport& report) {
  std::printf("  %-14s %8.2f s  %8.0f keys/s  %5zu pages  %7llu writes meanwhile\n", what,
              in_seconds(report.took),
              static_cast<double>(report.listed + report.passing) / in_seconds(report.took),
              report.pages, static_cast<unsigned long long>(report.writes));
  std::printf(
      "  %-14s %zu existed throughout, %zu that came or went; missing %zu, repeated %zu, "
      "never written %zu%s%s\n",
      "", report.listed, report.passing, report.missing, report.repeated, report.strangers,
      report.error.empty() ? "" : "; ", report.error.c_str());
  std::fflush(stdout);
  return report.holds();
}

int run_on(dev::DevCluster& cluster, const Shape& shape) {
  Options options;
  for (const auto& node : cluster.nodes()) {
    options.seeds.push_back("127.0.0.1:" + std::to_string(node.port));
  }
  options.timeout = std::chrono::seconds(60);
  SyncClient client(options);
  const SystemClock clock;
  load::ListCheck check(
      client,
      {.keys = shape.keys, .page_keys = shape.page_keys, .values = shape.values, .clock = &clock});
  const MonotonicTime started = clock.now();
  if (const std::string error = check.fill(); !error.empty()) {
    std::fprintf(stderr, "list_under_writes_bench: filling: %s\n", error.c_str());
    return 9;
  }
  std::printf("%zu keys written in %.1f s; pages of %zu%s\n", shape.keys,
              in_seconds(clock.now() - started), shape.page_keys, shape.values ? ", values" : "");
  bool holds = print("quiet", check.list());
  check.start_writes();
  std::vector<double> took;
  for (int round = 0; round < shape.rounds; ++round) {
    const load::ListCheckReport report = check.list();
    holds = print("under writes", report) && holds;
    took.push_back(in_seconds(report.took));
  }
  check.stop_writes();
  std::ranges::sort(took);
  std::printf("median under writes: %.2f s (%.2f to %.2f)\n", took[took.size() / 2], took.front(),
              took.back());
  return holds ? 0 : 10;
}

int run(const Shape& shape) {
  std::string directory = std::filesystem::temp_directory_path() / "grey-bench-XXXXXX";
  GREY_CHECK(::mkdtemp(directory.data()) != nullptr);
  int code = 9;
  {
    auto cluster = dev::DevCluster::make(
        {.greyd = shape.nodes.greyd, .directory = directory, .transport = shape.nodes.transport});
    if (!cluster) must(std::unexpected(cluster.error()));
    must(cluster->start_all());
    code = run_on(*cluster, shape);
  }
  std::filesystem::remove_all(directory);
  return code;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("list_under_writes_bench: listings of many keys while others write");
  grey::bench::Shape shape;
  shape.nodes.add_to(flags);
  flags.add("--keys", &shape.keys, "that exist throughout");
  flags.add("--page", &shape.page_keys, "keys of a page", {.is_positive = true});
  flags.add("--values", &shape.values, "list the values, too");
  flags.add("--rounds", &shape.rounds, "listings under writes", {.is_positive = true});
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
