// Three nodes under three times the load that they can take: how much of the peak is still carried
// out in time, whether everything that was refused was told so, and how soon the nodes are well
// again. Real processes, real disks; an open loop of puts to the key's first replica, each with a
// deadline counted from when it was due, so that waiting is never left out.
//
// The generator shares the machine with the nodes. So it always runs the schedule of three times
// the load, and burns for each put that the load does not ask for what sending it would have taken:
// what is left to the nodes is the same at every load. The peak drifts with whatever else the
// machine does: each round under three times the load is compared with the rounds at the peak's
// load right before and after it.
//
// Exit status 0 only if, in the median, four fifths of the peak are left, the nodes are well within
// five seconds of the load's end, and every put was answered, refused as overloaded, or ran into
// its deadline.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>
#include <vector>
#include "apps/flags/flags.h"

#include "apps/dev_cluster/dev_cluster.h"
#include "base/check.h"
#include "base/clock.h"
#include "bench/node_options.h"
#include "bench/open_loop.h"
#include "bench/spread.h"

namespace grey::bench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct Shape {
  NodeOptions nodes;
  std::string config;  // YAML for the nodes
  std::size_t value_bytes = 100;
  std::uint64_t keys = 0;
  int rounds = 5;
  int phase_s = 5;
  bool json = false;
};

constexpr double share_wanted = 0.8;
constexpr double recovery_s_wanted = 5;

struct Round {
  double share = 0;    // of the peak, under three times the load
  double p99_ms = 0;   // of what was carried out under that load
  double refused = 0;  // share of what was offered that was answered overloaded
  double expired = 0;  // share of what was offered that ran into its deadline
  double recovery_s = 0;
};

void must(const Status& status) {
  if (status) return;
  std::fprintf(stderr, "overload_bench: %s\n", status.error().message().c_str());
  std::exit(9);
}

// The greatest goodput that any load brings.
double find_peak(OpenLoop& loop, const Shape& shape, double guess) {
  double best = 0;
  double load = guess * 0.8;
  int worse = 0;
  while (worse < 3) {
    const Tally tally = loop.run(load, 3, seconds(std::max(2, shape.phase_s / 2)));
    const double goodput = tally.goodput();
    std::fprintf(stderr, "  offered %8.0f/s  carried out %8.0f/s\n", load, goodput);
    worse = goodput > best * 1.02 ? 0 : worse + 1;
    best = std::max(best, goodput);
    load *= 1.25;
  }
  return best;
}

// The peak has moved meanwhile, and perhaps far: new keys get cheaper when their ranges become busy
// (ADR 0033). A load that is carried out nearly whole is not the peak.
double find_peak_near(OpenLoop& loop, const Shape& shape, double last) {
  const auto goodput_at = [&](double load) {
    std::this_thread::sleep_for(milliseconds(500));
    return loop.run(load, 3, seconds(shape.phase_s)).goodput();
  };
  double load = last, best = goodput_at(load);
  do {
    load *= 1.25;
    best = std::max(best, goodput_at(load));
  } while (best > 0.9 * load);
  return best;
}

// Half the peak from here on: the end of the first quarter of a second in which all of it is
// carried out.
double time_to_recover(OpenLoop& loop, double peak) {
  constexpr Duration window = milliseconds(250);
  for (int i = 1; i <= 80; ++i) {
    const Tally tally = loop.run(peak / 2, 6, window);
    if (tally.in_time >= tally.offered * 99 / 100) return i * 0.25;
  }
  return 20;
}

int run(const Shape& shape) {
  std::string directory = std::filesystem::temp_directory_path() / "grey-bench-XXXXXX";
  GREY_CHECK(::mkdtemp(directory.data()) != nullptr);
  std::vector<Round> rounds;
  Tally total;
  double peak = 0;
  {
    auto cluster = dev::DevCluster::make({.greyd = shape.nodes.greyd,
                                          .directory = directory,
                                          .transport = shape.nodes.transport,
                                          .extra_config = shape.config});
    if (!cluster) must(std::unexpected(cluster.error()));
    must(cluster->start_all());
    std::vector<std::string> endpoints;
    for (const auto& node : cluster->nodes()) {
      must(cluster->wait_until_listening(node.id));
      endpoints.push_back("127.0.0.1:" + std::to_string(node.port));
    }
    auto loop = OpenLoop::connect(endpoints, shape.value_bytes, shape.keys);
    if (!loop) must(std::unexpected(loop.error()));
    OpenLoop& generator = **loop;
    const double guess = generator.closed_loop_rate(256, seconds(3));
    std::fprintf(stderr, "closed loop of 256: %.0f puts/s\n", guess);
    if (guess < 1) must(fail(ErrorCode::no_quorum, "no put was carried out"));
    (void)generator.run(2 * guess, 1, seconds(2));  // what a put costs the generator
    std::this_thread::sleep_for(seconds(1));
    double found = find_peak(generator, shape, guess);
    const auto at_peak = [&] {
      const double now = find_peak_near(generator, shape, found);
      found = std::max(found, now);
      return now;
    };
    double before = at_peak();
    for (int i = 0; i < shape.rounds; ++i) {
      const Tally tally = generator.run(3 * found, 1, seconds(shape.phase_s));
      Round round;
      const auto offered = static_cast<double>(tally.offered);
      round.p99_ms = tally.percentile_ms(0.99);
      round.refused = static_cast<double>(tally.overloaded) / offered;
      round.expired = static_cast<double>(tally.expired) / offered;
      round.recovery_s = time_to_recover(generator, found);
      const double after = at_peak();
      peak = (before + after) / 2;
      before = after;
      round.share = tally.goodput() / peak;
      rounds.push_back(round);
      total.add(tally);
      std::fprintf(stderr,
                   "round %d of %d: %.0f of %.0f/s, %.0f %%; the generator took %.2f processors\n",
                   i + 1, shape.rounds, tally.goodput(), peak, round.share * 100,
                   std::chrono::duration<double>(tally.processor) / tally.length);
    }
  }
  std::filesystem::remove_all(directory);

  const Spread share = spread(rounds, &Round::share);
  const Spread recovery = spread(rounds, &Round::recovery_s);
  const bool held = share.median >= share_wanted && recovery.median <= recovery_s_wanted &&
                    total.other == 0 && total.unanswered() == 0;
  nlohmann::json json = {{"peak_per_s", peak},
                         {"offered", total.offered},
                         {"carried_out_in_time", total.in_time},
                         {"overloaded", total.overloaded},
                         {"not_sent", total.not_sent},
                         {"expired", total.expired},
                         {"other", total.other},
                         {"unanswered", total.unanswered()},
                         {"rounds", shape.rounds},
                         {"held", held}};
  for (const Round& round : rounds) {
    json["each"].push_back({{"goodput_share", round.share}, {"p99_ms", round.p99_ms}});
  }
  const auto row = [&](const char* what, const char* name, Spread s, double scale) {
    json[name] = {{"median", s.median}, {"least", s.least}, {"most", s.most}};
    if (!shape.json) {
      std::printf("  %-46s %8.1f   (%.1f to %.1f)\n", what, s.median * scale, s.least * scale,
                  s.most * scale);
    }
  };
  if (!shape.json) {
    std::printf("peak %.0f puts/s of %zu bytes; then three times that, %d rounds of %d s (range)\n",
                peak, shape.value_bytes, shape.rounds, shape.phase_s);
  }
  row("carried out in time, % of the peak", "goodput_share", share, 100);
  row("refused as overloaded, % of what was offered", "refused_share",
      spread(rounds, &Round::refused), 100);
  row("ran into the deadline, % of what was offered", "expired_share",
      spread(rounds, &Round::expired), 100);
  row("p99 of what was carried out, ms", "p99_ms", spread(rounds, &Round::p99_ms), 1);
  row("seconds until half the peak is served whole", "recovery_s", recovery, 1);
  if (shape.json) {
    std::printf("%s\n", json.dump(2).c_str());
  } else {
    std::printf("  of %llu puts: not sent %llu, other ends %llu (%s), never ended %llu\n",
                static_cast<unsigned long long>(total.offered),
                static_cast<unsigned long long>(total.not_sent),
                static_cast<unsigned long long>(total.other),
                std::string(error_name(total.other_code)).c_str(),
                static_cast<unsigned long long>(total.unanswered()));
  }
  return held ? 0 : 10;
}

}  // namespace
}  // namespace grey::bench

int main(int argc, char** argv) {
  grey::Flags flags("overload_bench: three times the load that three nodes can take");
  grey::bench::Shape shape;
  shape.nodes.add_to(flags);
  flags.add("--node-config", &shape.config, "YAML appended to the nodes' configuration");
  flags.add("--bytes", &shape.value_bytes, "of each value");
  flags.add("--keys", &shape.keys,
            "that the puts go round in; 0: each has a new one, and compactions come and go");
  flags.add("--rounds", &shape.rounds, "of overload", {.is_positive = true});
  flags.add("--seconds", &shape.phase_s, "of each round");
  flags.add("--json", &shape.json, "print one JSON object");
  if (const auto status = flags.parse(argc, argv)) return *status;
  return grey::bench::run(shape);
}
