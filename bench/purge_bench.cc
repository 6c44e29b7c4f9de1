// What removed keys cost a disk: three real nodes, a number of keys that are removed and written
// again without a pause, and the size of the data directories against the size of what is alive
// (the keys and values themselves, on every node). By default the keys come back under their old
// names; with --new-names under new ones, which is what fills a disk that keeps the traces of old
// ones.
//
// Prints a line now and then. Exit status 0 only if no operation failed and the directories are at
// most 20 % larger than what is alive when all is quiet at the end.
#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include "apps/flags/flags.h"

#include <grey/sync_client.h>

#include "apps/dev_cluster/dev_cluster.h"
#include "base/check.h"
#include "base/clock.h"
#include "base/random.h"
#include "bench/node_options.h"

namespace grey::bench {
namespace {

constexpr double excess_max = 0.20;
constexpr std::size_t nodes = 3;

struct Shape {
  NodeOptions nodes;
  double minutes = 60;
  std::size_t keys = 100'000;
  std::size_t value_bytes = 4096;
  std::size_t outstanding = 64;
  int tombstone_age_s = 120;  // greyd's default
  bool new_names = false;
  int report_s = 30;
};

void must(const Status& status) {
  if (status) return;
  std::fprintf(stderr, "purge_bench: %s\n", status.error().message().c_str());
  std::exit(9);
}

/// Removes keys one after the other and writes each again when a quarter of all others have been
/// removed after it. A fixed number of operations is outstanding.
class Churn {
 public:
  Churn(SyncClient& client, const Shape& shape) : client_(client), shape_(shape) {}

  void fill() {
    for (std::size_t i = 0; i < shape_.keys; ++i) put(i, 0);
    wait();
  }
  void run_until(const Clock& clock, MonotonicTime end) {
    while (clock.now() < end) {
      remove(removed_ % shape_.keys, removed_ / shape_.keys);
      ++removed_;
      if (removed_ - written_ > shape_.keys / 4) write_next();
    }
  }
  /// Every key is there again.
  void finish() {
    while (written_ < removed_) write_next();
    wait();
  }
  std::uint64_t operations() const { return 2 * written_; }
  /// How many operations have failed, by what was said of them.
  std::map<std::string, std::uint64_t> failures() const {
    const std::scoped_lock lock(mutex_);
    return failures_;
  }
  std::uint64_t key_bytes() const { return key(0, written_ / shape_.keys).size(); }

 private:
  void write_next() {
    put(written_ % shape_.keys, written_ / shape_.keys + 1);
    ++written_;
  }
  std::string key(std::size_t number, std::uint64_t life) const {
    char name[48];
    std::snprintf(name, sizeof name, "churn/%08zu/%08llu", number,
                  static_cast<unsigned long long>(shape_.new_names ? life : 0));
    return name;
  }
  void put(std::size_t number, std::uint64_t life) {
    begin();
    // Nothing that compression could make smaller.
    std::string value(shape_.value_bytes, '\0');
    for (char& c : value) c = static_cast<char>(random_.next());
    client_.async().async_put(key(number, life), std::move(value),
                              [this](boost::system::error_code outcome, const WriteResult& result) {
                                end(outcome, result.detail);
                              });
  }
  void remove(std::size_t number, std::uint64_t life) {
    begin();
    client_.async().async_remove(
        key(number, life), [this](boost::system::error_code outcome, const WriteResult& result) {
          end(outcome, result.detail);
        });
  }
  void begin() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return under_way_ < shape_.outstanding; });
    ++under_way_;
  }
  void end(boost::system::error_code outcome, const std::string& detail) {
    const std::scoped_lock lock(mutex_);
    if (outcome) ++failures_[outcome.message() + ": " + detail];
    --under_way_;
    changed_.notify_all();
  }
  void wait() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return under_way_ == 0; });
  }

  SyncClient& client_;
  const Shape& shape_;
  Random random_{1};
  std::uint64_t removed_ = 0;
  std::uint64_t written_ = 0;  // again
  mutable std::mutex mutex_;   // guards all below
  std::condition_variable changed_;
  std::size_t under_way_ = 0;
  std::map<std::string, std::uint64_t> failures_;
};

std::uint64_t size_of(const dev::DevCluster& cluster) {
  std::uint64_t bytes = 0;
  for (const auto& node : cluster.nodes()) {
    std::error_code gone;  // files come and go
    for (const auto& file : std::filesystem::recursive_directory_iterator(node.data_dir, gone)) {
      const std::uint64_t size = file.is_regular_file(gone) ? file.file_size(gone) : 0;
      if (!gone) bytes += size;
    }
  }
  return bytes;
}

double report(const char* when, const dev::DevCluster& cluster, const Shape& shape,
              const Churn& churn) {
  const auto alive =
      static_cast<double>(nodes * shape.keys * (shape.value_bytes + churn.key_bytes()));
  const auto stored = static_cast<double>(size_of(cluster));
  const double excess = stored / alive - 1;
  std::printf("%-12s %10llu operations  alive %8.1f MiB  directories %8.1f MiB  %+6.1f %%\n", when,
              static_cast<unsigned long long>(churn.operations()), alive / (1 << 20),
              stored / (1 << 20), 100 * excess);
  std::fflush(stdout);
  return excess;
}

int run_on(dev::DevCluster& cluster, const Shape& shape) {
  Options options;
  for (const auto& node : cluster.nodes()) {
    options.seeds.push_back("127.0.0.1:" + std::to_string(node.port));
  }
  options.timeout = std::chrono::seconds(60);
  SyncClient client(options);
  const SystemClock clock;
  Churn churn(client, shape);
  churn.fill();
  report("filled", cluster, shape, churn);
  const MonotonicTime began = clock.now();
  const MonotonicTime end =
      began + std::chrono::duration_cast<Duration>(
                  std::chrono::duration<double, std::ratio<60>>(shape.minutes));
  for (MonotonicTime next = began; next < end;) {
    next = std::min(end, next + std::chrono::seconds(shape.report_s));
    churn.run_until(clock, next);
    const auto passed = std::chrono::duration_cast<std::chrono::seconds>(clock.now() - began);
    report((std::to_string(passed.count()) + " s").c_str(), cluster, shape, churn);
  }
  churn.finish();
  // The last ranges are purged, and the device is given back what is free.
  double excess = 0;
  for (int minute = 0; minute < 2 + 2 * shape.tombstone_age_s / 60 + 3; ++minute) {
    std::this_thread::sleep_for(std::chrono::minutes(1));
    excess = report("quiet", cluster, shape, churn);
    if (excess <= excess_max) break;
  }
  const auto failures = churn.failures();
  for (const auto& [why, count] : failures) {
    std::printf("%llu operations failed: %s\n", static_cast<unsigned long long>(count),
                why.c_str());
  }
  return failures.empty() && excess <= excess_max ? 0 : 10;
}

int run(const Shape& shape) {
  std::string directory = std::filesystem::temp_directory_path() / "grey-bench-XXXXXX";
  GREY_CHECK(::mkdtemp(directory.data()) != nullptr);
  int status = 9;
  {
    auto cluster = dev::DevCluster::make(
        {.greyd = shape.nodes.greyd,
         .directory = directory,
         .nodes = nodes,
         .transport = shape.nodes.transport,
         .extra_config =
             "purge: {tombstone_age: " + std::to_string(shape.tombstone_age_s) + "s}\n"});
    if (!cluster) must(std::unexpected(cluster.error()));
    must(cluster->start_all());
    status = run_on(*cluster, shape);
  }
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  return status;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("purge_bench: what removed keys cost a disk");
  grey::bench::Shape shape;
  shape.nodes.add_to(flags);
  flags.add("--minutes", &shape.minutes, "of removing and writing",
            {.environment = "GREY_PURGE_MINUTES"});
  flags.add("--keys", &shape.keys, "how many at a time", {.is_positive = true});
  flags.add("--value-bytes", &shape.value_bytes, "of each value");
  flags.add("--outstanding", &shape.outstanding, "operations at once", {.is_positive = true});
  flags.add("--tombstone-age", &shape.tombstone_age_s, "purge.tombstone_age, in seconds");
  flags.add("--new-names", &shape.new_names, "keys come back under other names");
  flags.add("--report", &shape.report_s, "seconds between two lines", {.is_positive = true});
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
