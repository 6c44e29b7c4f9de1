#include "bench/compare/core/wording.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include "base/seconds.h"

namespace grey::compare {

namespace {

std::string name_of(const char* measure) {
  const std::string name = measure;
  if (name == measure::per_second) return "throughput";
  if (name == measure::p50_us) return "p50";
  if (name == measure::p99_us) return "p99";
  if (name == measure::p999_us) return "p99.9";
  if (name == measure::servers_cpu_us) return "CPU of the servers per operation";
  if (name == measure::generator_cpu_us) return "CPU of the client per operation";
  if (name == measure::system_calls) return "system calls per operation";
  if (name == measure::share_of_peak) return "part of the peak";
  return name;
}

std::string unit_of(const std::string& measure) {
  if (measure == measure::per_second) return " a second";
  return measure.ends_with("_us") ? " µs" : "";
}

std::string name_in(const Row& row, const std::string& id) {
  const Contestant* contestant = row.find(id);
  return contestant == nullptr ? id : contestant->name;
}

std::string goal_of(const Row& row, const Target& target) {
  std::string out = name_of(target.measure);
  out += target.bound == Bound::at_least ? " ≥ " : " ≤ ";
  out += bound(target.value);
  if (target.against.empty()) return out + unit_of(target.measure);
  return out + "x " + name_in(row, target.against);
}

}  // namespace

std::string figure(double value) {
  const double size = std::abs(value);
  if (size < 99.95) {
    char out[32];
    std::snprintf(out, sizeof out, "%.*f", size < 0.1 ? 3 : size < 9.995 ? 2 : 1, value);
    return out;
  }
  const double unit = std::pow(10, std::floor(std::log10(size)) - 2);
  std::string digits = std::to_string(std::llround(std::round(size / unit) * unit));
  for (std::size_t i = digits.size(); i > 3; i -= 3) digits.insert(i - 3, ",");
  return (value < 0 ? "-" : "") + digits;
}

std::string bound(double value) {
  if (value >= 1000) return figure(value);
  char out[32];
  std::snprintf(out, sizeof out, "%.3g", value);
  return out;
}

static std::string with_spread(const std::string& average, const Spread& spread) {
  if (spread.rounds == 0) return "–";
  if (spread.rounds == 1) return average;
  return average + " (" + figure(spread.least) + "–" + figure(spread.most) + ")";
}

std::string figure(const Spread& spread) {
  std::string out = with_spread(figure(spread.median), spread);
  if (const auto& between = spread.median_between) {
    out += "; median " + figure(between->first) + "–" + figure(between->second) + " at 95 %";
  }
  return out;
}

std::string cell(const Contestant& contestant, const Column& column) {
  const Spread spread = spread_of(contestant, column.measure);
  if (spread.rounds == 0) return "";
  const bool is_mean = column.average == Average::mean;
  return figure(is_mean ? mean_of(contestant, column.measure) : spread.median);
}

std::string cell_with_spread(const Contestant& contestant, const Column& column) {
  return with_spread(cell(contestant, column), spread_of(contestant, column.measure));
}

std::string in_words(const Row& row, const Target& target) {
  const bool is_alone =
      std::ranges::all_of(row.targets, [&](const Target& other) { return other.of == target.of; });
  return (is_alone ? "" : name_in(row, target.of) + ": ") + goal_of(row, target);
}

bool is_told(const Contestant& contestant, std::span<const Column> shown, const char* required) {
  return std::ranges::any_of(shown, [&](const Column& column) {
    const bool counts = required == nullptr || column.measure == std::string(required);
    return counts && spread_of(contestant, column.measure).rounds > 0;
  });
}

std::string in_words(const Pauses& pauses) {
  const auto ms = [](Duration time) { return figure(in_milliseconds(time)) + " ms"; };
  return figure(pauses.share * 100) + " % of the time; up to " + ms(pauses.longest) +
         " at once; one moment in 1,000 waits for " + ms(pauses.wait_p999) + " or longer";
}

std::string verdict(const Row& row, const Target& target) {
  if (found(row, target).rounds == 0) return "not measured";
  if (!is_complete(row, target)) return "rounds are missing";
  const Score score = score_of(row, target);
  const auto unless_in_all = [all = score.met + score.missed](int rounds) -> std::string {
    if (rounds == all) return "";
    return " in " + std::to_string(rounds) + " of " + std::to_string(all) + " rounds";
  };
  if (is_met(row, target)) return "met" + unless_in_all(score.met);
  if (keeps_to(target, found(row, target).median)) return "flattered by disturbed rounds";
  return "missed" + unless_in_all(score.missed);
}

std::vector<std::vector<std::string>> limit_lines(const Report& report) {
  std::vector<std::vector<std::string>> lines;
  for (const Row& row : report.rows) {
    for (const Target& limit : row.limits) {
      lines.push_back(
          {row.title, name_in(row, limit.of), goal_of(row, limit), figure(found(row, limit))});
    }
  }
  return lines;
}

}  // namespace grey::compare
