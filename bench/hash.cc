// What a hash takes, and what it costs the code behind it: some processors lower their clock for
// wide instructions, and raise it again only much later (ADR 0041). No profile shows that, since
// everything becomes slower alike. So a chain of multiplications, whose cycles are always the same,
// is timed between the hashes, and by itself in the same round.
#include <xxhash.h>
#ifdef __x86_64__
#define XXH_DISPATCH_DISABLE_REPLACE
#include <xxh_x86dispatch.h>
#endif

#include <cstdio>
#include <vector>

#include "base/clock.h"
#include "base/hash.h"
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
  double chain_ns = 0;
  double chain_ratio = 0;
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

void run_chain() {
  std::uint64_t product = 3;
  for (int i = 0; i < 20'000; ++i) {
    product *= product;
    asm volatile("" : "+r"(product));
  }
}

Round measure(Hash hash, ByteView bytes) {
  constexpr int settling_steps = 200, steps = 400;  // the clock follows within 2 ms
  const SystemClock clock;
  Round round;
  for (int step = -settling_steps; step < steps; ++step) {
    const MonotonicTime began = clock.now();
    hash(bytes);
    const MonotonicTime hashed = clock.now();
    run_chain();
    if (step < 0) continue;
    round.chain_ns += static_cast<double>((clock.now() - hashed).count()) / steps;
    round.hash_ns += static_cast<double>((hashed - began).count()) / steps;
  }
  return round;
}

void report(const Subject& subject, ByteView bytes) {
  std::vector<Round> rounds(21);
  for (Round& round : rounds) {
    const Round idle = measure([](ByteView) {}, bytes);
    round = measure(subject.hash, bytes);
    round.hash_ns -= idle.hash_ns;
    round.chain_ratio = round.chain_ns / idle.chain_ns;
  }
  std::printf("%s, %zu bytes\n", subject.name, bytes.size());
  print_row("the hash, ns", spread(rounds, &Round::hash_ns));
  print_row("other code's time, over that without a hash", spread(rounds, &Round::chain_ratio));
}

}  // namespace
}  // namespace grey::bench

int main() {
  for (const std::size_t size : {512u, 16u << 10}) {
    for (const auto& subject : grey::bench::subjects) report(subject, grey::Bytes(size, 'x'));
  }
}
