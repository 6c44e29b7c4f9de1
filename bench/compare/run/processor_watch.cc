#include "bench/compare/run/processor_watch.h"

#include <atomic>
#include <thread>
#include <utility>

#include "bench/compare/core/report.h"
#include "bench/processors.h"

namespace grey::compare {
namespace {

// Interrupts take less.
constexpr Duration pause_min = std::chrono::microseconds(100);

std::vector<Duration> watch(unsigned processor, Duration length) {
  bench::take_processor(processor);
  std::vector<Duration> pauses;
  const SystemClock clock;
  const MonotonicTime begin = clock.now();
  for (MonotonicTime last = begin; last - begin < length;) {
    const MonotonicTime now = clock.now();
    if (now - last >= pause_min) pauses.push_back(now - last);
    last = now;
  }
  return pauses;
}

}  // namespace

Pauses watch_processors(Duration length) {
  const auto processors = static_cast<unsigned>(bench::allowed_processors().size());
  std::vector<std::vector<Duration>> seen(processors);
  {
    std::vector<std::jthread> watchers;
    for (unsigned i = 0; i < processors; ++i) {
      watchers.emplace_back([&, i] { seen[i] = watch(i, length); });
    }
  }
  std::vector<Duration> all;
  for (const auto& pauses : seen) all.insert(all.end(), pauses.begin(), pauses.end());
  return pauses_of(all, length * processors);
}

std::optional<double> core_to_core_ns() {
  if (bench::allowed_processors().size() < 2) return std::nullopt;
  constexpr int trips = 500;
  struct alignas(128) {
    std::atomic<unsigned> holder = 0;
  } line;
  std::vector<double> trips_ns;
  const auto play = [&](unsigned self) {
    bench::take_processor(self);
    const SystemClock clock;
    MonotonicTime last = clock.now();
    for (int trip = 0; trip < trips; ++trip) {
      while (line.holder != self) continue;
      if (self == 0) {
        const MonotonicTime before = std::exchange(last, clock.now());
        trips_ns.push_back(std::chrono::duration<double, std::nano>(last - before).count());
      }
      line.holder = 1 - self;
    }
  };
  {
    const std::jthread first(play, 0), second(play, 1);
  }
  return spread_of(std::move(trips_ns)).median;
}

}  // namespace grey::compare
