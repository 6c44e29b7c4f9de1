// Runs a workload against a cluster: first the keys, then operations either at a rate, whatever the
// cluster does (an open loop), or a fixed number at a time (a closed one).
//
// Thread-safety: one thread calls; load() and run(), once each, block it until they have ended.
#pragma once
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include <boost/system/error_code.hpp>

#include <grey/sync_client.h>

#include "apps/load/core/results.h"
#include "apps/load/core/workload.h"
#include "base/clock.h"

namespace grey::load {

struct BenchOptions {
  const Mix* mix = nullptr;  // required
  std::uint64_t keys = 10'000;
  std::size_t value_bytes = 100;
  std::string prefix = "bench/";
  /// Operations a second, due at equal distances; 0: a closed loop, where the next one is due when
  /// one has ended. (What a closed loop did not send while the cluster stood still is not seen.)
  double rate = 0;
  /// Under way at once: of an open loop a limit, beyond which operations wait here and are late; at
  /// most the client's operations_max.
  std::size_t outstanding = 16;
  Duration warm_up{};
  Duration duration = std::chrono::seconds(10);
  std::uint64_t seed = 1;
  const Clock* clock = nullptr;  // required
  /// Called now and then on the calling thread: what is done, of how much.
  std::function<void(std::uint64_t done, std::uint64_t of)> load_progress = {};
  std::function<void(Duration done, Duration of)> run_progress = {};
};

struct LoadFailure {
  std::string key;
  boost::system::error_code error;
  std::string detail;
};

class BenchRun {
 public:
  /// `client` outlives it.
  BenchRun(SyncClient& client, BenchOptions options);
  ~BenchRun() { wait_for_all(); }
  BenchRun(const BenchRun&) = delete;
  BenchRun& operator=(const BenchRun&) = delete;

  /// Writes every key once. Ends with the first failure; nothing if there is none.
  std::optional<LoadFailure> load();
  /// Returns when the last operation has ended, by its timeout at the latest.
  Results run();

 private:
  struct Operation {
    Step step;
    Duration due{};
    Duration sent{};
  };

  bool is_closed_loop() const noexcept { return options_.rate <= 0; }
  Duration end() const noexcept { return options_.warm_up + options_.duration; }
  void begin_closed_loop();
  void send_at_rate();
  /// Sends the workload's next step, which is counted as under way already. `lock` holds mutex_.
  void send_next(std::unique_lock<std::mutex> lock, Duration due, Duration now);
  void send(const Operation& operation);
  void modify(const Operation& operation, std::string value, unsigned tries);
  void ended(const Operation& operation, const boost::system::error_code& error);
  std::string new_value();
  Duration since_start() const { return options_.clock->now() - started_; }
  /// Of an open loop.
  Duration due_at(std::uint64_t number) const;
  void wait_until(Duration moment);
  /// False if `limit` comes before there is room for one more.
  bool wait_for_room(std::unique_lock<std::mutex>& lock, Duration limit);
  void wait_for_all();
  void tell_progress();

  SyncClient& client_;
  const BenchOptions options_;
  MonotonicTime started_{};
  Duration told_{};
  std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  std::size_t under_way_ = 0;
  Values values_;
  Steps steps_;
  Inserted inserted_;
  Account account_;
};

}  // namespace grey::load
