#include "bench/compare/run/other_programs.h"

#include "bench/compare/run/program_output.h"

namespace grey::compare {

namespace {

using nlohmann::json;

std::string seconds_of(const RunOptions& options) {
  return std::to_string(std::max<std::int64_t>(1, options.measured / std::chrono::seconds(1)));
}

Sample latencies_of(const json& phase) {
  return {.measures = {{measure::p50_us, phase.at("p50_us")},
                       {measure::p99_us, phase.at("p99_us")},
                       {measure::p999_us, phase.at("p999_us")}}};
}

}  // namespace

Row run_lanes(const std::string& folder, const RunOptions& options) {
  Row row{.id = "control",
          .title = "PING on the control lane while bulk is saturated",
          .contestants = {{.id = "busy", .name = "beside full bulk"},
                          {.id = "idle", .name = "idle"},
                          {.id = "spinning", .name = "no bulk, processors kept busy"}},
          .targets = {{measure::p999_us, "busy", "idle", Bound::at_most, 3}},
          .limits = {{measure::p999_us, "spinning", "idle", Bound::at_most, 3}}};
  for (int round = 0; round < options.rounds_max(); ++round) {
    if (round >= options.rounds && !is_undecided(row, row.targets[0], options.rounds)) break;
    options.progress("control: round " + std::to_string(round + 1));
    const Result<json> found = figures_of(
        {folder + "/lanes_bench", "--json", "--rounds", "1", "--seconds", seconds_of(options)});
    if (!found) {
      row.problems.push_back(found.error().message());
      for (Contestant& contestant : row.contestants) contestant.rounds.emplace_back();
      break;
    }
    row.contestants[0].rounds.push_back(latencies_of(found->at("bulk_lane_full")));
    row.contestants[1].rounds.push_back(latencies_of(found->at("idle")));
    row.contestants[2].rounds.push_back(latencies_of(found->at("processors_busy")));
  }
  return row;
}

Row run_overload(const std::string& folder, const RunOptions& options) {
  constexpr double deadline_us = 1e6;  // of overload_bench's puts
  Row row{.id = "overload",
          .title = "three times the load that three nodes can take",
          .contestants = {{.id = "grey", .name = "Grey"}},
          .targets = {{measure::share_of_peak, "grey", "", Bound::at_least, 0.85},
                      {measure::p99_us, "grey", "", Bound::at_most, deadline_us}}};
  options.progress("overload: overload_bench");
  // The keys of all other rows. With new ones the peak triples in the middle of the rounds.
  const Result<json> found =
      figures_of({folder + "/overload_bench", "--json", "--rounds", std::to_string(options.rounds),
                  "--seconds", seconds_of(options), "--keys", std::to_string(options.keys)});
  if (!found) {
    row.problems.push_back(found.error().message());
    return row;
  }
  for (const json& round : found->at("each")) {
    row.contestants[0].rounds.push_back(
        {.measures = {{measure::share_of_peak, round.at("goodput_share")},
                      {measure::p99_us, round.at("p99_ms").get<double>() * 1000}}});
  }
  return row;
}

}  // namespace grey::compare
