// What a large copy costs, by how far its target lies behind its source within a page: as the C
// library does it, and as the echoes of the benchmarks do (steady_copy.h).
#include <benchmark/benchmark.h>

#include <cstddef>

#include "base/bytes.h"
#include "bench/steady_copy.h"

namespace grey::bench {
namespace {

void copy_plainly(ByteView from, char* to) { from.copy(to, from.size()); }

void copy_64_kib(benchmark::State& state, void (*copy)(ByteView, char*)) {
  constexpr std::size_t size_bytes = 64u << 10;
  const auto distance_bytes = static_cast<std::size_t>(state.range(0));
  Bytes memory(2 * size_bytes + distance_bytes, '\0');
  for (std::size_t i = 0; i < size_bytes; ++i) memory[i] = static_cast<char>(1 + i % 127);
  const ByteView from(memory.data(), size_bytes);
  char* const to = memory.data() + size_bytes + distance_bytes;
  while (state.KeepRunning()) {
    copy(from, to);
    benchmark::ClobberMemory();
  }
  if (ByteView(to, size_bytes) != from) state.SkipWithError("the copy differs from its source");
}

void at_some_distances(benchmark::internal::Benchmark* runs) {
  runs->ArgName("distance_bytes")->Arg(0)->Arg(16)->Arg(31)->Arg(32)->Arg(2064);
}

BENCHMARK_CAPTURE(copy_64_kib, plainly, copy_plainly)->Apply(at_some_distances);
BENCHMARK_CAPTURE(copy_64_kib, steadily, copy_steadily)->Apply(at_some_distances);

}  // namespace
}  // namespace grey::bench
