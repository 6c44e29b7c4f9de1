// What memory costs on this machine, and what fetching ahead gains (base/prefetch.h): objects at
// random places are read one after the other, each read waiting for the one before it, as the
// look-ups of a request do. The time is that of one object.
#include <benchmark/benchmark.h>

#include <array>
#include <cstdint>
#include <vector>

#include "base/prefetch.h"
#include "base/random.h"

namespace grey {
namespace {

/// As large as what a replica keeps of a key.
struct Object {
  static constexpr std::size_t lines = 5;
  std::array<std::array<std::uint64_t, cache_line_bytes / sizeof(std::uint64_t)>, lines> words;
};

/// The numbers are __builtin_prefetch's.
enum class Fetched { not_at_all = 0, to_second_level = 2, to_first_level = 3 };

template <Fetched fetched>
[[gnu::always_inline]] inline void fetch(const Object& object) {
  if constexpr (fetched != Fetched::not_at_all) {
    constexpr int level = static_cast<int>(fetched);
    for (const auto& line : object.words) __builtin_prefetch(&line, 0, level);
    __builtin_prefetch(&object.words.back().back(), 0, level);
  }
}

template <Fetched fetched>
void objects(benchmark::State& state) {
  const auto mib = static_cast<std::size_t>(state.range(0));
  const std::vector<Object> memory((mib << 20) / sizeof(Object));
  std::array<std::size_t, fetched_together_max> places{};
  Random random(1);
  std::uint64_t zero = 0;  // which the processor cannot know
  while (state.KeepRunningBatch(places.size())) {
    for (std::size_t& place : places) {
      place = (random.next() + zero) % memory.size();
      fetch<fetched>(memory[place]);
    }
    for (const std::size_t place : places) {
      for (std::size_t line = 0; line < Object::lines; ++line) {
        zero = memory[place + zero].words[line][0];
      }
    }
  }
  benchmark::DoNotOptimize(zero);
}

void sizes(benchmark::internal::Benchmark* measured) {
  measured->ArgName("MiB")->Arg(1)->Arg(16)->Arg(256);
}

BENCHMARK(objects<Fetched::not_at_all>)->Apply(sizes);
BENCHMARK(objects<Fetched::to_first_level>)->Apply(sizes);
BENCHMARK(objects<Fetched::to_second_level>)->Apply(sizes);

}  // namespace
}  // namespace grey
