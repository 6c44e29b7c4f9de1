// What a hash takes, and what it costs the code behind it: some processors lower their clock for
// wide instructions, and raise it again only much later (ADR 0041). Other guests of the same
// core can lower it, too: so the hashes take turns, and rounds are compared with one without any.
#include <xxhash.h>
#ifdef __x86_64__
#define XXH_DISPATCH_DISABLE_REPLACE
#include <xxh_x86dispatch.h>
#endif

#include <cstdio>
#include <vector>

#include "base/clock.h"
#include "base/hash.h"
#include "bench/clock_rate.h"
#include "bench/spread.h"

namespace grey::bench {
namespace {

using Hash = void (*)(ByteView);

struct Subject {
  const char* name;
  Hash hash;
};

struct Round {
  double hash_ns = 0;
  double clock_ghz = 0;
  double clock_ratio = 0;
};

void keep(std::uint64_t value) { asm volatile("" : : "r"(value)); }

constexpr Subject subjects[] = {
    {"XXH3, Grey's", [](ByteView bytes) { keep(xxh3_64(bytes)); }},
    {"XXH3, for any processor",
     [](ByteView bytes) { keep(XXH3_64bits(bytes.data(), bytes.size())); }},
#ifdef __x86_64__
    {"XXH3, as xxHash chooses",
     [](ByteView bytes) {
       keep(XXH3_64bits_dispatch(bytes.data(), bytes.size()));
       if (__builtin_cpu_supports("avx")) asm volatile("vzeroupper" ::: "memory");
     }},
#endif
    {"CRC-32", [](ByteView bytes) { keep(crc32(0, bytes)); }},
    {"CRC-32C", [](ByteView bytes) { keep(crc32c(0, bytes)); }}};

Round measure(Hash hash, ByteView bytes) {
  const SystemClock clock;
  std::vector<Round> steps(4000);  // the clock follows within the first few hundred
  for (Round& step : steps) {
    const MonotonicTime began = clock.now();
    hash(bytes);
    step.hash_ns = std::chrono::duration<double, std::nano>(clock.now() - began).count();
    step.clock_ghz = clock_ghz();
  }
  return {spread(steps, &Round::hash_ns).median, spread(steps, &Round::clock_ghz).median};
}

void report(ByteView bytes) {
  std::vector<std::vector<Round>> rounds(std::size(subjects));
  for (int number = 0; number < 41; ++number) {
    for (std::size_t i = 0; i < rounds.size(); ++i) {
      const Round without = measure([](ByteView) {}, bytes);
      const Round with = measure(subjects[i].hash, bytes);
      rounds[i].push_back(
          {with.hash_ns - without.hash_ns, with.clock_ghz, with.clock_ghz / without.clock_ghz});
    }
  }
  for (std::size_t i = 0; i < rounds.size(); ++i) {
    std::printf("%s, %zu bytes\n", subjects[i].name, bytes.size());
    print_row("the hash, ns", spread(rounds[i], &Round::hash_ns));
    print_row("the clock between hashes, GHz", spread(rounds[i], &Round::clock_ghz));
    print_row("that, over the clock without any", spread(rounds[i], &Round::clock_ratio));
  }
}

}  // namespace
}  // namespace grey::bench

int main() {
  for (const std::size_t size : {512u, 16u << 10}) grey::bench::report(grey::Bytes(size, 'x'));
}
