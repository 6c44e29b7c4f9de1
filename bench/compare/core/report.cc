#include "bench/compare/core/report.h"

#include <algorithm>
#include <boost/math/distributions/binomial.hpp>
#include <cmath>
#include <limits>
#include <optional>

#include "base/check.h"

namespace grey::compare {

const std::vector<double>& curve_percents() {
  static const std::vector<double> percents = [] {
    constexpr int steps = 40;
    constexpr double nines = 3;
    std::vector<double> out;
    for (int i = 0; i <= steps; ++i) out.push_back(100 * (1 - std::pow(10, -nines * i / steps)));
    return out;
  }();
  return percents;
}

// By ranks alone: each value is below the true median as a coin falls heads (Le Boudec, Performance
// Evaluation of Computer and Communication Systems, theorem 2.1).
static std::optional<std::pair<double, double>> median_between(std::vector<double> values) {
  constexpr double risk_on_each_side = 0.025;
  const boost::math::binomial heads(static_cast<double>(values.size()), 0.5);
  std::size_t rank = 0;
  while (cdf(heads, static_cast<double>(rank)) <= risk_on_each_side) ++rank;
  if (rank == 0) return std::nullopt;
  std::ranges::sort(values);
  return std::pair(values[rank - 1], values[values.size() - rank]);
}

Spread spread_of(std::vector<double> values) {
  if (values.empty()) return {};
  std::sort(values.begin(), values.end());
  const std::size_t middle = values.size() / 2;
  const double median =
      values.size() % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
  return {median, values.front(), values.back(), values.size()};
}

const Contestant* Row::find(const std::string& contestant) const noexcept {
  const auto it =
      std::ranges::find_if(contestants, [&](const Contestant& c) { return c.id == contestant; });
  return it == contestants.end() ? nullptr : &*it;
}

static std::vector<double> values_of(const Contestant& contestant, const std::string& measure) {
  std::vector<double> values;
  for (const Sample& sample : contestant.rounds) {
    const auto it = sample.measures.find(measure);
    if (it != sample.measures.end()) values.push_back(it->second);
  }
  return values;
}

Spread spread_of(const Contestant& contestant, const std::string& measure) {
  return spread_of(values_of(contestant, measure));
}

double mean_of(const Contestant& contestant, const std::string& measure) {
  double cost = 0, operations = 0;
  for (const Sample& sample : contestant.rounds) {
    const auto each = sample.measures.find(measure);
    const auto rate = sample.measures.find(measure::per_second);
    if (each == sample.measures.end() || rate == sample.measures.end()) continue;
    cost += each->second * rate->second;
    operations += rate->second;
  }
  return operations > 0 ? cost / operations : 0;
}

bool was_hindered(const Sample& turn) {
  const auto taken = turn.measures.find(measure::others_percent);
  return taken != turn.measures.end() && taken->second > harmless_percent;
}

/// `if_hindered`, if any, stands for the ratio to a turn that the other systems took much of.
static std::vector<double> ratios_of(const Row& row, const Target& target,
                                     std::optional<double> if_hindered) {
  const Contestant* of = row.find(target.of);
  if (of == nullptr) return {};
  if (target.against.empty()) return values_of(*of, target.measure);
  const Contestant* against = row.find(target.against);
  if (against == nullptr) return {};
  std::vector<double> ratios;
  for (std::size_t i = 0; i < std::min(of->rounds.size(), against->rounds.size()); ++i) {
    const auto& mine = of->rounds[i].measures;
    const auto& theirs = against->rounds[i].measures;
    const auto a = mine.find(target.measure);
    const auto b = theirs.find(target.measure);
    if (a != mine.end() && b != theirs.end() && b->second > 0) {
      const double ratio = a->second / b->second;
      ratios.push_back(was_hindered(against->rounds[i]) ? if_hindered.value_or(ratio) : ratio);
    }
  }
  return ratios;
}

Spread found(const Row& row, const Target& target) {
  const std::vector<double> ratios = ratios_of(row, target, std::nullopt);
  Spread spread = spread_of(ratios);
  if (!is_complete(row, target)) return spread;
  GREY_CHECK(ratios.size() % row.starts == 0);
  const auto rounds = static_cast<std::ptrdiff_t>(ratios.size() / row.starts);
  std::vector<double> of_starts;
  for (auto first = ratios.begin(); first != ratios.end(); first += rounds) {
    of_starts.push_back(spread_of({first, first + rounds}).median);
  }
  spread.median_between = median_between(std::move(of_starts));
  return spread;
}

bool keeps_to(const Target& target, double value) noexcept {
  return target.bound == Bound::at_least ? value >= target.value : value <= target.value;
}

bool is_complete(const Row& row, const Target& target) {
  const std::size_t rounds = ratios_of(row, target, std::nullopt).size();
  if (rounds == 0) return false;
  const Contestant& of = *row.find(target.of);
  const Contestant& against = target.against.empty() ? of : *row.find(target.against);
  const auto has_all = [&](const Contestant& one) {
    return values_of(one, target.measure).size() == one.rounds.size();
  };
  return has_all(of) && has_all(against) &&
         rounds == std::min(of.rounds.size(), against.rounds.size());
}

static std::vector<double> judged_ratios_of(const Row& row, const Target& target) {
  const double worst =
      target.bound == Bound::at_least ? 0 : std::numeric_limits<double>::infinity();
  return ratios_of(row, target, worst);
}

bool is_met(const Row& row, const Target& target) {
  return is_complete(row, target) &&
         keeps_to(target, spread_of(judged_ratios_of(row, target)).median);
}

Score score_of(const Row& row, const Target& target) {
  Score score;
  for (const double ratio : judged_ratios_of(row, target)) {
    ++(keeps_to(target, ratio) ? score.met : score.missed);
  }
  return score;
}

bool is_undecided(const Row& row, const Target& target, int lead) {
  const Score score = score_of(row, target);
  return is_complete(row, target) && std::abs(score.met - score.missed) < lead;
}

}  // namespace grey::compare
