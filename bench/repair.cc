// What it takes to bring a node up to date that was away while some of many keys were written: time
// from its return to "in sync", and bytes on the wire between it and the others, beside what a
// comparison with a hash tree of fixed depth would have to stream. Real processes; hints are
// switched off, so everything is found by comparing.
//
// Exit status 0 only if the median time is at most 5 s, and the bytes are within 1.3 times the
// changed records + 1 KiB for each leaf that differed + 256 KiB, for each peer compared.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <set>
#include <string>
#include <thread>
#include <vector>
#include "apps/flags/flags.h"

#include <grey/sync_client.h>

#include "apps/dev_cluster/dev_cluster.h"
#include "apps/load/core/workload.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/random.h"
#include "base/seconds.h"
#include "bench/node_options.h"
#include "bench/prefill.h"
#include "bench/spread.h"
#include "cluster/ring/token.h"
#include "protocol/node_status.h"

namespace grey::bench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint32_t victim = 3;
constexpr const char* tenant = "bench";

struct Shape {
  NodeOptions nodes;
  std::uint64_t keys = 1'000'000;
  std::uint64_t changed = 1'000;
  std::size_t value_bytes = 100;
  int rounds = 5;
};

struct Figures {
  double converged_s = 0;
  double moved_kib = 0;       // on the wire, between the node and its peers
  double leaves = 0;          // that differed, of all comparisons with it
  double allowed_kib = 0;     // see above
  double fixed_tree_kib = 0;  // of the same changes, for each peer compared as many times
};

[[noreturn]] void give_up(const std::string& why) {
  std::fprintf(stderr, "repair_bench: %s\n", why.c_str());
  std::exit(9);
}

void must(const Status& status) {
  if (!status) give_up(status.error().message());
}

/// What the nodes say, added up as this benchmark needs it.
struct Look {
  bool in_sync = false;
  std::uint64_t wire_bytes = 0;  // bulk lanes to and from the victim
  std::uint64_t leaves = 0;      // that have differed
};

std::uint64_t figure(const protocol::NamedFigures& figures, std::string_view name) {
  const auto found = std::ranges::find(figures, name, &protocol::NamedFigures::value_type::first);
  return found == figures.end() ? 0 : found->second;
}

class Scene {
 public:
  explicit Scene(const Shape& shape)
      : shape_(shape), directory_(make_directory()), cluster_(make()), client_(options(cluster_)) {
    fill();
    must(cluster_.start_all());
    wait_until_in_sync();
  }
  ~Scene() {
    for (const auto& node : cluster_.nodes()) (void)cluster_.terminate(node.id);
    std::filesystem::remove_all(directory_);
  }

  Figures round() {
    must(cluster_.terminate(victim));
    const std::vector<std::string> names = write_some();
    const Look before = look();
    const MonotonicTime began = clock_.now();
    must(cluster_.start(victim));
    const Look after = wait_until_in_sync();
    Figures figures;
    figures.converged_s = in_seconds(clock_.now() - began);
    figures.moved_kib = static_cast<double>(after.wire_bytes - before.wire_bytes) / 1024;
    figures.leaves = static_cast<double>(after.leaves - before.leaves);
    const double records = static_cast<double>(names.size() * record_bytes());
    constexpr int peers = 2;
    figures.allowed_kib = (peers * (1.3 * records + 256 * 1024) + 1024 * figures.leaves) / 1024;
    figures.fixed_tree_kib = peers * fixed_tree_bytes(names) / 1024;
    return figures;
  }

 private:
  static std::string make_directory() {
    std::string directory = std::filesystem::temp_directory_path() / "grey-bench-XXXXXX";
    GREY_CHECK(::mkdtemp(directory.data()) != nullptr);
    return directory;
  }
  dev::DevCluster make() const {
    auto cluster = dev::DevCluster::make({.greyd = shape_.nodes.greyd,
                                          .directory = directory_,
                                          .transport = shape_.nodes.transport,
                                          .extra_config = "repair: {hint_bytes: 0}\n"});
    if (!cluster) must(std::unexpected(cluster.error()));
    return *std::move(cluster);
  }
  static Options options(const dev::DevCluster& cluster) {
    Options options;
    options.tenant = tenant;
    options.timeout = seconds(30);
    for (const auto& node : cluster.nodes()) {
      options.seeds.push_back("127.0.0.1:" + std::to_string(node.port));
    }
    return options;
  }

  void fill() const {
    Prefill what{.tenant = tenant, .keys = shape_.keys, .value_bytes = shape_.value_bytes};
    if (::isatty(STDERR_FILENO) != 0) {
      what.progress = [keys = shape_.keys](std::uint64_t done) {
        std::fprintf(stderr, "\rfilling: %llu of %llu keys%s",
                     static_cast<unsigned long long>(done), static_cast<unsigned long long>(keys),
                     done == keys ? "\n" : "");
      };
    }
    must(prefill(cluster_, what));
  }

  /// Name, value, and what a record has beside them: ballots, operation, hash.
  std::size_t record_bytes() const { return shape_.value_bytes + 10 + 110; }

  /// New values for keys drawn at random.
  std::vector<std::string> write_some() {
    std::set<std::string> names;
    while (names.size() < std::min(shape_.changed, shape_.keys)) {
      names.insert(load::key_name("", random_.below(shape_.keys)));
    }
    boost::system::error_code error;
    for (const std::string& name : names) {
      client_.put(name, std::string(shape_.value_bytes, static_cast<char>('a' + random_.below(26))),
                  error);
      if (error) give_up(name + ": " + error.message());
    }
    return {names.begin(), names.end()};
  }

  /// A tree of 2^15 leaves over the ring: all of its hashes, and every record of the leaves that
  /// differ.
  double fixed_tree_bytes(const std::vector<std::string>& names) const {
    constexpr int depth = 15;
    constexpr double hash_bytes = 16;
    std::set<std::uint64_t> leaves;
    for (const std::string& name : names)
      leaves.insert(cluster::token_of(tenant, name) >> (64 - depth));
    const double records_a_leaf = static_cast<double>(shape_.keys) / (1 << depth);
    return 2 * (1 << depth) * hash_bytes + static_cast<double>(leaves.size()) * records_a_leaf *
                                               static_cast<double>(record_bytes());
  }

  Look look() {
    Look out{.in_sync = true};
    for (const auto& node : cluster_.nodes()) {
      boost::system::error_code error;
      const StatusResult status =
          client_.status(node.id, error, {.timeout = seconds(2), .ranges = true});
      const auto document = protocol::decode_status(status.document);
      if (error || !document) {
        out.in_sync = false;
        continue;
      }
      out.leaves += figure(document->counters, "repair_leaves_different");
      for (const protocol::PeerStatus& peer : document->peers) {
        // The victim's own figures are the same bytes once more.
        if (node.id == victim || peer.node != victim) continue;
        out.wire_bytes += figure(peer.figures, "bulk_bytes_sent");
        out.wire_bytes += figure(peer.figures, "bulk_bytes_received");
      }
      const auto is_open = [](const auto& range) { return range.state != "in_sync"; };
      out.in_sync = out.in_sync && std::ranges::none_of(document->ranges, is_open);
    }
    return out;
  }

  Look wait_until_in_sync() {
    const MonotonicTime patience = clock_.now() + std::chrono::minutes(10);
    while (clock_.now() < patience) {
      if (const Look now = look(); now.in_sync) return now;
      std::this_thread::sleep_for(milliseconds(20));
    }
    give_up("the replicas do not become alike");
  }

  const Shape& shape_;
  SystemClock clock_;
  Random random_{1};
  const std::string directory_;
  dev::DevCluster cluster_;
  SyncClient client_;
};

int run(const Shape& shape) {
  std::vector<Figures> rounds;
  {
    Scene scene(shape);
    for (int i = 0; i < shape.rounds; ++i) {
      rounds.push_back(scene.round());
      std::fprintf(stderr, "round %d of %d: %.2f s\n", i + 1, shape.rounds,
                   rounds.back().converged_s);
    }
  }
  std::printf("%llu keys of %zu bytes, %llu of them written while a node was away\n",
              static_cast<unsigned long long>(shape.keys), shape.value_bytes,
              static_cast<unsigned long long>(shape.changed));
  const auto median_of = [&](const char* name, double Figures::* member) {
    const Spread figure = spread(rounds, member);
    print_row(name, figure);
    return figure.median;
  };
  const double converged_s = median_of("in sync after its return, s", &Figures::converged_s);
  const double moved = median_of("moved for it, both ways, all frames, KiB", &Figures::moved_kib);
  const double allowed = median_of("  allowed, KiB", &Figures::allowed_kib);
  median_of("leaves that differed, both peers", &Figures::leaves);
  median_of("a tree of fixed depth 15 would stream, KiB", &Figures::fixed_tree_kib);
  return converged_s <= 5 && moved <= allowed ? 0 : 10;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("repair_bench: a node that was away is brought up to date");
  grey::bench::Shape shape;
  shape.nodes.add_to(flags);
  flags.add("--keys", &shape.keys, "how many there are", {.is_positive = true});
  flags.add("--changed", &shape.changed, "written while the node is away");
  flags.add("--bytes", &shape.value_bytes, "of each value");
  flags.add("--rounds", &shape.rounds, "with the same data", {.is_positive = true});
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
