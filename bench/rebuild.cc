// How fast a node that has lost its disk gets its data back: on an idle cluster, against the rate
// at which the same data are imported into a cluster of one node; and while clients work, with what
// they notice. Real processes, real disks.
//
// Exit status 0 only if, in the median of the rounds, the idle rate is at least 60 % of the
// import's, the rate under load at least 10 MB/s, and the clients' p99 meanwhile at most twice what
// it was before; and if no operation has failed.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <string>
#include <thread>
#include <vector>
#include "apps/flags/flags.h"

#include <grey/sync_client.h>

#include "apps/dev_cluster/dev_cluster.h"
#include "apps/load/bench_run.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/seconds.h"
#include "bench/node_options.h"
#include "bench/spread.h"
#include "protocol/node_status.h"

namespace grey::bench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr double idle_share_min = 0.6;
constexpr double loaded_mb_s_min = 10;
constexpr double latency_growth_max = 2;

struct Shape {
  NodeOptions nodes;
  std::uint64_t keys = 20'000;
  std::size_t value_bytes = 16u << 10;
  double rate = 500;  // operations a second, under load
  int seconds = 5;    // of load that are measured, before and during a rebuild
  int rounds = 5;
};

struct Figures {
  double import_mb_s = 0;  // into one node
  double idle_mb_s = 0;
  double idle_share = 0;  // of the import
  double loaded_mb_s = 0;
  double p99_before_ms = 0;
  double p99_during_ms = 0;
  double p99_growth = 0;
  std::uint64_t failed = 0;  // operations
};

void must(const Status& status) {
  if (status) return;
  std::fprintf(stderr, "rebuild_bench: %s\n", status.error().message().c_str());
  std::exit(9);
}

/// A cluster in a directory of its own, with a client and the data in it.
class Scene {
 public:
  Scene(const Shape& shape, std::size_t nodes)
      : shape_(shape),
        directory_(make_directory()),
        cluster_(make(nodes)),
        client_(options(cluster_)) {
    must(cluster_.start_all());
    load::BenchRun run(client_, run_options());
    const MonotonicTime began = clock_.now();
    if (const auto failure = run.load()) {
      must(fail(ErrorCode::storage_io, failure->key + ": " + failure->error.message()));
    }
    import_bytes_per_s_ = bytes() / in_seconds(clock_.now() - began);
  }
  ~Scene() {
    for (const auto& node : cluster_.nodes()) (void)cluster_.terminate(node.id);
    std::filesystem::remove_all(directory_);
  }

  double bytes() const { return static_cast<double>(shape_.keys * shape_.value_bytes); }
  double import_bytes_per_s() const { return import_bytes_per_s_; }

  /// Gives a node an empty disk; returns when it votes everywhere again, with bytes a second.
  double rebuild(std::uint32_t node) {
    must(cluster_.replace(node));
    const MonotonicTime began = clock_.now();
    must(cluster_.start(node));
    std::uint64_t copied = 0;
    while (!is_whole(node, copied)) std::this_thread::sleep_for(milliseconds(20));
    return static_cast<double>(copied) / in_seconds(clock_.now() - began);
  }

  load::Results work(Duration duration) {
    load::BenchOptions options = run_options();
    options.rate = shape_.rate;
    options.warm_up = seconds(1);
    options.duration = duration;
    load::BenchRun run(client_, options);
    return run.run();
  }

 private:
  static std::string make_directory() {
    std::string directory = std::filesystem::temp_directory_path() / "grey-bench-XXXXXX";
    GREY_CHECK(::mkdtemp(directory.data()) != nullptr);
    return directory;
  }
  dev::DevCluster make(std::size_t nodes) const {
    auto cluster = dev::DevCluster::make({.greyd = shape_.nodes.greyd,
                                          .directory = directory_,
                                          .nodes = nodes,
                                          .transport = shape_.nodes.transport});
    if (!cluster) must(std::unexpected(cluster.error()));
    return *std::move(cluster);
  }
  static Options options(const dev::DevCluster& cluster) {
    Options options;
    for (const auto& node : cluster.nodes()) {
      options.seeds.push_back("127.0.0.1:" + std::to_string(node.port));
    }
    return options;
  }
  load::BenchOptions run_options() const {
    load::BenchOptions options;
    options.mix = load::find_workload("ycsb-a");
    options.keys = shape_.keys;
    options.value_bytes = shape_.value_bytes;
    options.outstanding = 32;
    options.clock = &clock_;
    return options;
  }
  bool is_whole(std::uint32_t node, std::uint64_t& copied) {
    boost::system::error_code error;
    const StatusResult status = client_.status(node, error, {.timeout = seconds(2)});
    if (error) return false;
    const auto document = protocol::decode_status(status.document);
    if (!document) return false;
    const auto figure = [&](std::string_view name) -> std::uint64_t {
      const auto found =
          std::ranges::find(document->counters, name, &protocol::NamedFigures::value_type::first);
      return found == document->counters.end() ? 0 : found->second;
    };
    copied = figure("recovered_bytes");
    return figure("recovered_ranges") > 0 && figure("recovery_ranges_left") == 0;
  }

  const Shape& shape_;
  SystemClock clock_;
  const std::string directory_;
  dev::DevCluster cluster_;
  SyncClient client_;
  double import_bytes_per_s_ = 0;
};

double p99_ms(const load::Results& results) {
  return in_seconds(results.latency.percentile(99)) * 1e3;
}

Figures round(Scene& three, const Shape& shape) {
  constexpr double mb = 1e6;
  Figures figures;
  figures.import_mb_s = Scene(shape, 1).import_bytes_per_s() / mb;
  figures.idle_mb_s = three.rebuild(2) / mb;
  figures.idle_share = figures.idle_mb_s / figures.import_mb_s;

  const load::Results before = three.work(seconds(shape.seconds));
  // Not the other way round: a node ends with the thread that has started it.
  load::Results during;
  std::thread working([&] { during = three.work(seconds(shape.seconds)); });
  figures.loaded_mb_s = three.rebuild(3) / mb;
  working.join();
  if (three.bytes() < figures.loaded_mb_s * mb * shape.seconds) {
    must(fail(ErrorCode::usage, "the rebuild was over before the load: more --keys are needed"));
  }
  figures.p99_before_ms = p99_ms(before);
  figures.p99_during_ms = p99_ms(during);
  figures.p99_growth = figures.p99_during_ms / figures.p99_before_ms;
  figures.failed = before.failed() + during.failed();
  return figures;
}

int run(const Shape& shape) {
  std::vector<Figures> rounds;
  Scene three(shape, 3);
  for (int i = 0; i < shape.rounds; ++i) {
    rounds.push_back(round(three, shape));
    std::fprintf(stderr, "round %d of %d: %.0f MB/s idle, %.0f under load\n", i + 1, shape.rounds,
                 rounds.back().idle_mb_s, rounds.back().loaded_mb_s);
  }
  std::printf("%llu values of %zu bytes, %.0f operations a second under load\n",
              static_cast<unsigned long long>(shape.keys), shape.value_bytes, shape.rate);
  const auto median_of = [&](const char* name, double Figures::* member) {
    const Spread figure = spread(rounds, member);
    print_row(name, figure);
    return figure.median;
  };
  median_of("import into one node, MB/s", &Figures::import_mb_s);
  median_of("rebuild, idle cluster, MB/s", &Figures::idle_mb_s);
  const double idle_share = median_of("  of the import", &Figures::idle_share);
  const double loaded_mb_s = median_of("rebuild under load, MB/s", &Figures::loaded_mb_s);
  median_of("clients' p99 before it, ms", &Figures::p99_before_ms);
  median_of("clients' p99 meanwhile, ms", &Figures::p99_during_ms);
  const double growth = median_of("  times what it was", &Figures::p99_growth);
  std::uint64_t failed = 0;
  for (const Figures& figures : rounds) failed += figures.failed;
  std::printf("  failed operations %36llu\n", static_cast<unsigned long long>(failed));
  const bool good = idle_share >= idle_share_min && loaded_mb_s >= loaded_mb_s_min &&
                    growth <= latency_growth_max && failed == 0;
  return good ? 0 : 10;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("rebuild_bench: how fast a lost disk is replaced");
  grey::bench::Shape shape;
  shape.nodes.add_to(flags);
  flags.add("--keys", &shape.keys, "how many values");
  flags.add("--bytes", &shape.value_bytes, "of each value");
  flags.add("--rate", &shape.rate, "operations a second under load");
  flags.add("--seconds", &shape.seconds, "of load, before and during a rebuild");
  flags.add("--rounds", &shape.rounds, "with the same data", {.is_positive = true});
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
