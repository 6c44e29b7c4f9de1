#include <nlohmann/json.hpp>

#include "bench/compare/core/wording.h"

namespace grey::compare {

namespace {

using nlohmann::ordered_json;

ordered_json json_of(const Spread& spread) {
  if (spread.rounds == 0) return nullptr;
  ordered_json out = {{"median", spread.median}, {"least", spread.least}, {"most", spread.most}};
  if (spread.median_between) out["median_between"] = *spread.median_between;
  return out;
}

ordered_json json_of(const Contestant& contestant) {
  ordered_json out = {{"id", contestant.id}, {"name", contestant.name}};
  for (const Column& column : columns) {
    const Spread spread = spread_of(contestant, column.measure);
    if (spread.rounds == 0) continue;
    ordered_json& told = out[column.measure] = json_of(spread);
    if (column.average == Average::mean) told["mean"] = mean_of(contestant, column.measure);
  }
  out["rounds"] = ordered_json::array();
  for (const Sample& sample : contestant.rounds) out["rounds"].push_back(sample.measures);
  for (const Sample& sample : contestant.repeated) out["repeated"].push_back(sample.measures);
  return out;
}

ordered_json json_of(const Row& row, const Target& target) {
  ordered_json out = {{"text", in_words(row, target)},
                      {"measure", target.measure},
                      {"of", target.of},
                      {"against", target.against},
                      {"bound", target.bound == Bound::at_least ? "at_least" : "at_most"},
                      {"value", target.value},
                      {"found", json_of(found(row, target))}};
  if (found(row, target).rounds > 0) {
    out["met"] = is_met(row, target);
    const Score score = score_of(row, target);
    out["rounds"] = {{"met", score.met}, {"missed", score.missed}};
  }
  return out;
}

ordered_json json_of(const Pairs& pairs) {
  ordered_json out = ordered_json::object();
  for (const auto& [name, value] : pairs) out[name] = value;
  return out;
}

}  // namespace

std::string to_json(const Report& report) {
  ordered_json out = {{"started", report.started},
                      {"environment", json_of(report.environment)},
                      {"settings", json_of(report.settings)},
                      {"notes", report.notes},
                      {"rows", ordered_json::array()}};
  for (const Row& row : report.rows) {
    ordered_json json = {{"id", row.id},
                         {"title", row.title},
                         {"starts", row.starts},
                         {"targets", ordered_json::array()},
                         {"limits", ordered_json::array()},
                         {"systems", ordered_json::array()},
                         {"problems", row.problems}};
    for (const Target& target : row.targets) json["targets"].push_back(json_of(row, target));
    for (const Target& limit : row.limits) json["limits"].push_back(json_of(row, limit));
    for (const Contestant& contestant : row.contestants) {
      json["systems"].push_back(json_of(contestant));
    }
    out["rows"].push_back(std::move(json));
  }
  return out.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace grey::compare
