// What a node's memory does under attack, and what an honest client notices: ten clients that never
// read while 1 GiB of requests is offered, ten that send a message of 64 MiB at once, one frozen
// replica under full write load, many keys of 4 KiB. Real processes; a new cluster for each round;
// medians and range.
//
// Exit status 0 only if no node's resident memory was ever beyond its budget + 64 MiB.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <string>
#include <thread>
#include <vector>
#include "apps/flags/flags.h"

#include <grey/sync_client.h>
#include <nlohmann/json.hpp>

#include "apps/dev_cluster/dev_cluster.h"
#include "apps/load/put_load.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/seconds.h"
#include "bench/node_options.h"
#include "bench/spread.h"
#include "bench/yield_processor.h"
#include "tests/unruly/process_memory.h"
#include "tests/unruly/raw_client.h"

namespace grey::bench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using unruly::RawClient;
using Clients = std::vector<std::unique_ptr<RawClient>>;

constexpr std::uint64_t mib = 1 << 20;
constexpr std::uint64_t own_bytes = 64 * mib;
constexpr std::size_t attackers = 10;

struct Shape {
  NodeOptions nodes;
  int rounds = 5;
  int seconds_each = 5;
  bool json = false;
};

struct Figures {
  double budget_mib = 0;
  double resident_mib = 0;  // the most of any node
  double idle_p99_ms = 0;
  double attacked_p99_ms = 0;
  double times_idle = 0;    // the second in terms of the first
  double attack_mib_s = 0;  // that the attackers were answered for, if they are
  double refusals_s = 0;    // of what they sent
  double failed = 0;        // operations of the honest client
};

void must(const Status& status) {
  if (status) return;
  std::fprintf(stderr, "memory_bench: %s\n", status.error().message().c_str());
  std::exit(9);
}

/// A cluster in a directory of its own, and an honest client.
class Lab {
 public:
  Lab(const Shape& shape, std::uint64_t budget_bytes, std::uint64_t value_bytes)
      : budget_(budget_bytes), cluster_(make(shape, budget_bytes, value_bytes)) {
    must(cluster_.start_all());
    client_ = connect();
    boost::system::error_code ec;
    client_->put("large", std::string(256 << 10, 'L'), ec);
    GREY_CHECK(!ec);
  }
  ~Lab() {
    client_.reset();
    std::error_code ignored;
    for (const auto& node : cluster_.nodes()) (void)cluster_.kill(node.id);
    std::filesystem::remove_all(directory_, ignored);
  }
  Lab(const Lab&) = delete;
  Lab& operator=(const Lab&) = delete;

  std::unique_ptr<SyncClient> connect() const {
    Options options;
    options.tenant = "test";
    for (const auto& node : cluster_.nodes()) {
      options.seeds.push_back("127.0.0.1:" + std::to_string(node.port));
    }
    return std::make_unique<SyncClient>(options);
  }
  Clients attack_with(std::size_t count) {
    Clients clients;
    for (std::size_t i = 0; i < count; ++i) {
      clients.push_back(RawClient::connect(cluster_.nodes().front().port, i + 1));
      GREY_CHECK(clients.back() != nullptr);
    }
    return clients;
  }
  /// The 99th percentile of an honest client's puts and gets, one after the other, in ms.
  double p99(Duration how_long, double& failed) {
    std::vector<double> took;
    const MonotonicTime end = clock_.now() + how_long;
    for (int i = 0; clock_.now() < end; ++i) {
      const std::string key = "honest/" + std::to_string(i % 100);
      boost::system::error_code ec;
      const MonotonicTime start = clock_.now();
      if (i % 2 == 0) {
        client_->put(key, "value", ec);
      } else {
        client_->get(key, ec);
      }
      took.push_back(in_milliseconds(clock_.now() - start));
      failed += ec && ec != errc::not_found;
    }
    GREY_CHECK(!took.empty());
    std::sort(took.begin(), took.end());
    return took[took.size() * 99 / 100];
  }
  double resident_mib() const {
    std::uint64_t most = 0;
    for (const auto& node : cluster_.nodes()) {
      most = std::max(most, unruly::process_memory(node.pid, "VmHWM"));
    }
    return static_cast<double>(most) / mib;
  }

  const SystemClock clock_;
  const std::uint64_t budget_;
  std::string directory_;
  dev::DevCluster cluster_;
  std::unique_ptr<SyncClient> client_;

 private:
  dev::DevCluster make(const Shape& shape, std::uint64_t budget, std::uint64_t value_bytes) {
    directory_ = std::filesystem::temp_directory_path() / "grey-bench-XXXXXX";
    GREY_CHECK(::mkdtemp(directory_.data()) != nullptr);
    auto made =
        dev::DevCluster::make({.greyd = shape.nodes.greyd,
                               .directory = directory_,
                               .transport = shape.nodes.transport,
                               .extra_config = "memory: {budget_bytes: " + std::to_string(budget) +
                                               "}\nlimits: {connections: 100, value_bytes: " +
                                               std::to_string(value_bytes) + "}\n"});
    if (!made) must(std::unexpected(made.error()));
    return *std::move(made);
  }
};

/// Ten clients offer 1 GiB of writes and ask for 1 GiB of answers, and read nothing.
Figures never_read(const Shape& shape) {
  Lab lab(shape, 128 * mib, mib);
  Figures figures{.budget_mib = 128};
  figures.idle_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  const Clients clients = lab.attack_with(attackers);
  const SharedBytes value(Bytes(64 << 10, 'v'));
  for (int round = 0; round < 41; ++round) {  // not all at once: most would be refused, and small
    for (const auto& client : clients) {
      for (int i = 0; i < 10; ++i) (void)client->get("large", 1u << 20);
    }
    for (int i = 0; i < 20; ++i) unruly::pump(clients, false);
  }
  for (int i = 0; i < 1640; ++i) {
    for (const auto& client : clients) {
      (void)client->put("unread/" + std::to_string(i), value);
      client->send();
    }
  }
  for (int i = 0; i < 500; ++i) unruly::pump(clients, false);  // until they have stalled
  figures.attacked_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  figures.resident_mib = lab.resident_mib();
  return figures;
}

/// Ten clients send a value of 64 MiB, all at once, again and again.
Figures huge_messages(const Shape& shape) {
  Lab lab(shape, 1536 * mib, 64 * mib);
  Figures figures{.budget_mib = 1536};
  figures.idle_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  const Clients clients = lab.attack_with(attackers);
  const SharedBytes value(Bytes(64 * mib, 'c'));
  std::atomic<bool> over = false;
  std::thread attack([&] {
    yield_processor();
    std::vector<std::uint64_t> sent(clients.size());
    while (!over) {
      for (std::size_t i = 0; i < clients.size(); ++i) {
        if (clients[i]->answer_count() < sent[i]) continue;
        if (clients[i]->put("huge/" + std::to_string(i), value)) ++sent[i];
      }
      unruly::pump(clients, true);
    }
  });
  figures.attacked_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  over = true;
  attack.join();
  double written = 0;
  for (const auto& client : clients) {
    for (const auto& [code, count] : client->answers()) {
      (code == ErrorCode::ok ? written : figures.refusals_s) += static_cast<double>(count);
    }
  }
  figures.attack_mib_s = 64 * written / shape.seconds_each;
  figures.refusals_s /= shape.seconds_each;
  figures.resident_mib = lab.resident_mib();
  return figures;
}

/// Writes as fast as the cluster takes them, while one replica stands still. The writer is a client
/// of its own: an honest one does not wait behind a full window of somebody else.
Figures frozen_replica(const Shape& shape) {
  Lab lab(shape, 128 * mib, mib);
  Figures figures{.budget_mib = 128};
  const auto writer = lab.connect();
  load::PutLoad load(*writer, {.outstanding = 64, .value_bytes = 32 << 10, .clock = &lab.clock_});
  load.start();
  figures.idle_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  must(lab.cluster_.freeze(3));
  figures.attacked_p99_ms = lab.p99(seconds(2 * shape.seconds_each), figures.failed);
  must(lab.cluster_.thaw(3));
  std::this_thread::sleep_for(seconds(2));
  load.stop();
  figures.failed += static_cast<double>(load.failed());
  figures.resident_mib = lab.resident_mib();
  return figures;
}

/// Keys of nearly the greatest length that differ at their ends only: no index can shorten them.
Figures long_keys(const Shape& shape) {
  constexpr std::uint64_t keys = 64'000;
  Lab lab(shape, 128 * mib, mib);
  Figures figures{.budget_mib = 128};
  figures.idle_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  const auto writer = lab.connect();
  load::PutLoad load(*writer,
                     {.prefix = std::string(4070, 'k'), .outstanding = 32, .clock = &lab.clock_});
  load.start();
  if (!load.wait_for_more(keys, seconds(600))) {
    must(fail(ErrorCode::deadline_exceeded, "the long keys were not written in ten minutes"));
  }
  figures.attacked_p99_ms = lab.p99(seconds(shape.seconds_each), figures.failed);
  load.stop();
  figures.failed += static_cast<double>(load.failed());
  figures.resident_mib = lab.resident_mib();
  return figures;
}

struct Scenario {
  const char* name;
  const char* idle;  // what the first latency is of
  std::function<Figures(const Shape&)> run;
};

struct Row {
  const char* name;
  double Figures::* member;
};

constexpr Row rows[] = {
    {"budget_mib", &Figures::budget_mib},   {"resident_mib", &Figures::resident_mib},
    {"idle_p99_ms", &Figures::idle_p99_ms}, {"attacked_p99_ms", &Figures::attacked_p99_ms},
    {"times_idle", &Figures::times_idle},   {"attack_mib_s", &Figures::attack_mib_s},
    {"refusals_s", &Figures::refusals_s},   {"failed", &Figures::failed}};

int run(const Shape& shape, const std::string& only) {
  const Scenario scenarios[] = {
      {"never_read", "idle", never_read},
      {"huge_messages", "idle", huge_messages},
      {"long_keys", "idle", long_keys},
      {"frozen_replica", "under full write load, all replicas up", frozen_replica}};
  nlohmann::json out;
  bool bounded = true;
  for (const Scenario& scenario : scenarios) {
    if (!only.empty() && only != scenario.name) continue;
    std::vector<Figures> rounds;
    for (int round = 0; round < shape.rounds; ++round) {
      rounds.push_back(scenario.run(shape));
      Figures& last = rounds.back();
      last.times_idle = last.attacked_p99_ms / last.idle_p99_ms;
      bounded = bounded && last.resident_mib <= last.budget_mib + own_bytes / mib;
      std::fprintf(stderr, "%s: round %d of %d done\n", scenario.name, round + 1, shape.rounds);
    }
    if (!shape.json) std::printf("%s (idle: %s)\n", scenario.name, scenario.idle);
    for (const Row& row : rows) {
      const Spread figure = spread(rounds, row.member);
      out[scenario.name][row.name] = {
          {"median", figure.median}, {"least", figure.least}, {"most", figure.most}};
      if (!shape.json) print_row(row.name, figure);
    }
  }
  if (shape.json) std::printf("%s\n", out.dump(2).c_str());
  return bounded ? 0 : 10;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("memory_bench: a node's memory, and an honest client's latency, under attack");
  grey::bench::Shape shape;
  std::string only;
  shape.nodes.add_to(flags);
  flags.add("--rounds", &shape.rounds, "of each scenario", {.is_positive = true});
  flags.add("--seconds", &shape.seconds_each, "of each measurement");
  flags.add("--only", &only, "this scenario",
            {.choices = {"never_read", "huge_messages", "long_keys", "frozen_replica"}});
  flags.add("--json", &shape.json, "one JSON object");
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape, only);
}
