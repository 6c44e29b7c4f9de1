// What it costs to sum up records for repair: accepts per second of a replica on RocksDB with and
// without leaves, and the time and memory of the leaves alone with ten million keys.
#include <benchmark/benchmark.h>
#include <time.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/random.h"
#include "base/seconds.h"
#include "cluster/ring/token.h"
#include "cluster/store/replica.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "storage/testing/temporary_directory.h"
#include "transport/select/make_transport.h"

namespace grey::cluster {
namespace {

/// The ring in 256 equal parts.
std::vector<Arc> arcs() {
  std::vector<Arc> arcs;
  for (Token part = 0; part < 256; ++part) {
    arcs.push_back({(part << 56) - 1, ((part + 1) << 56) - 1});
  }
  return arcs;
}

/// Clients that keep a replica busy: fills it, lets it rest until its leaves are counted, and then
/// measures.
class Accepts {
 public:
  Accepts(Replica& replica, transport::RunnableTransport& loop) : replica_(replica), loop_(loop) {}

  void start() {
    drive(2 * keys, [this] { wait_for_counts(0); });  // most keys exist from then on
  }
  double seconds() const { return seconds_; }
  double cpu_seconds() const { return cpu_seconds_; }

  static constexpr std::uint64_t measured = 300'000;

 private:
  static constexpr std::uint64_t outstanding = 256;
  static constexpr std::uint64_t keys = 100'000;

  static double cpu_now() {
    timespec now{};
    ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
  }

  void wait_for_counts(std::uint64_t pages_before) {
    loop_.schedule_after(std::chrono::seconds(1), [this, pages_before] {
      const std::uint64_t pages = replica_.leaves().counters().pages;
      if (pages != pages_before) return wait_for_counts(pages);
      const MonotonicTime began = loop_.now();
      const double cpu_before = cpu_now();
      drive(measured, [this, began, cpu_before] {
        seconds_ = in_seconds(loop_.now() - began);
        cpu_seconds_ = cpu_now() - cpu_before;
        loop_.stop();
      });
    });
  }

  void drive(std::uint64_t count, Task done) {
    left_ = count;
    under_way_ = 0;
    done_ = std::move(done);
    for (std::uint64_t i = 0; i < outstanding; ++i) accept();
  }

  void accept() {
    --left_;
    ++under_way_;
    const Bytes key = "key" + std::to_string(random_.below(keys));
    const Token token = token_of("tenant", key);
    Record record;
    record.ballot = {1, ++round_, 1, 1, 1};
    record.kind = RecordKind::value;
    record.operation = {{1, 1}, round_};
    record.value = value_;
    replica_.handle({1, token | (~Token{0} >> 8), KeyName::make("tenant", key, token),
                     AcceptRequest{std::move(record)}},
                    [this](const ReplicaReply& reply) {
                      if (!reply.granted) std::abort();
                      --under_way_;
                      if (left_ > 0) return accept();
                      if (under_way_ == 0) std::exchange(done_, nullptr)();
                    });
  }

  Replica& replica_;
  transport::RunnableTransport& loop_;
  const SharedBytes value_ = SharedBytes::copy_of(Bytes(100, 'v'));
  Random random_{1};
  std::uint64_t round_ = 0;
  std::uint64_t left_ = 0;
  std::uint64_t under_way_ = 0;
  Task done_;
  double seconds_ = 0;
  double cpu_seconds_ = 0;
};

void accepts(benchmark::State& state) {
  storage::TemporaryDirectory directory;
  auto loop = transport::make_transport(transport::TransportKind::automatic);
  if (!loop || !storage::RocksDbEngine::create(directory / "db")) std::abort();
  auto engine = storage::RocksDbEngine::open(directory / "db", {}, *loop->transport);
  if (!engine) std::abort();
  ReplicaOptions options;
  if (state.range(0) != 0) options.ranges = arcs();
  Replica replica(options, {}, *loop->transport, **engine, [](const Error&) { std::abort(); });
  Accepts load(replica, *loop->transport);
  replica.open([&](const Status& status) {
    if (!status) std::abort();
    load.start();
  });
  for (auto _ : state) {
    loop->transport->run();
    state.SetIterationTime(load.seconds());
  }
  state.counters["us"] = load.seconds() * 1e6 / Accepts::measured;
  state.counters["cpu_us"] = load.cpu_seconds() * 1e6 / Accepts::measured;
}
BENCHMARK(accepts)->ArgName("leaves")->Arg(0)->Arg(1)->Iterations(1)->UseManualTime()->Unit(
    benchmark::kMillisecond);

void changes_of_ten_million_keys(benchmark::State& state) {
  constexpr std::size_t keys = 10'000'000;
  Random random(1);
  std::vector<Token> tokens(keys);
  for (Token& token : tokens) token = random.next();
  std::sort(tokens.begin(), tokens.end());
  const auto name_of = [](Token token) {
    return Bytes(reinterpret_cast<const char*>(&token), sizeof token);
  };
  LeafTree tree(Arc{0, 0});
  std::vector<Token> changed;
  while (tree.wants_count()) {
    auto ahead = tree.begin_count();
    while (ahead) {
      RecordPage page;
      const Token first = ahead->tokens.first + (ahead->after.empty() ? 0 : 1);
      for (auto at = std::lower_bound(tokens.begin(), tokens.end(), first);
           at != tokens.end() && *at <= ahead->tokens.last; ++at) {
        page.records.push_back({{*at, name_of(*at)}, {*at, 1}});
        if (page.records.size() < 256) continue;
        page.stopped_at = page.records.back().place;
        break;
      }
      ahead = tree.take_page(page, changed);
    }
  }
  if (tree.sum().keys != keys) std::abort();
  for (auto _ : state) {
    const Token token = tokens[random.below(keys)];
    benchmark::DoNotOptimize(tree.replace(token, "k", {token, 1}, {token, 1}));
  }
  state.counters["bytes_a_key"] = static_cast<double>(tree.memory_bytes()) / keys;
}
BENCHMARK(changes_of_ten_million_keys);

}  // namespace
}  // namespace grey::cluster
