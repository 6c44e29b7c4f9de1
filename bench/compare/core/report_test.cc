#include "bench/compare/core/report.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "bench/compare/core/wording.h"

namespace grey::compare {
namespace {

Contestant contestant(std::string id, const std::vector<double>& per_second) {
  Contestant out{.id = id, .name = "the " + id};
  for (const double value : per_second) {
    out.rounds.push_back({.measures = {{measure::per_second, value}, {measure::p50_us, 100}}});
  }
  return out;
}

Row two_systems() {
  return {.id = "put",
          .title = "put | 100 B",
          .contestants = {contestant("grey", {400, 900, 500}), contestant("etcd", {100, 300, 100})},
          .targets = {{measure::per_second, "grey", "etcd", Bound::at_least, 4},
                      {measure::p50_us, "grey", "etcd", Bound::at_most, 0.5},
                      {measure::per_second, "grey", "nobody", Bound::at_least, 1},
                      {measure::per_second, "grey", "", Bound::at_least, 450}}};
}

TEST(Spread, MedianOfOddAndEvenCounts) {
  EXPECT_EQ(spread_of(std::vector<double>{3, 1, 2}), (Spread{2, 1, 3, 3}));
  EXPECT_EQ(spread_of(std::vector<double>{4, 1, 2, 3}), (Spread{2.5, 1, 4, 4}));
  EXPECT_EQ(spread_of(std::vector<double>{}), Spread{});
}

/// Each start's rounds have its rank, counted down, but for an outlier.
Row row_of_ranks(std::size_t starts, std::size_t rounds) {
  Row row{.id = "row",
          .title = {},
          .contestants = {{.id = "a", .name = "A"}},
          .targets = {{measure::per_second, "a", "", Bound::at_least, 1}},
          .starts = starts};
  std::vector<Sample>& samples = row.contestants[0].rounds;
  for (std::size_t rank = starts; rank > 0; --rank) {
    samples.insert(samples.end(), rounds - 1, {{{measure::per_second, static_cast<double>(rank)}}});
    samples.push_back({{{measure::per_second, 500}}});
  }
  return row;
}

// The ranks are those of the sign test's tables.
TEST(Spread, TheMedianIsKnownBetterWithMoreStartsAndNotWithMoreRounds) {
  const auto between = [](const Row& row) { return found(row, row.targets[0]).median_between; };
  EXPECT_EQ(between(row_of_ranks(1, 100)), std::nullopt);
  EXPECT_EQ(between(row_of_ranks(5, 100)), std::nullopt);
  EXPECT_EQ(between(row_of_ranks(6, 3)), std::pair(1.0, 6.0));
  EXPECT_EQ(between(row_of_ranks(20, 3)), std::pair(6.0, 15.0));
  EXPECT_EQ(between(row_of_ranks(100, 3)), std::pair(40.0, 61.0));
  Row with_gap = row_of_ranks(20, 3);
  with_gap.contestants[0].rounds[7] = {};
  EXPECT_EQ(between(with_gap), std::nullopt);
}

TEST(Spread, TheMediansIntervalIsToldToPeopleAndToPrograms) {
  Report report;
  report.rows = {row_of_ranks(9, 3)};
  EXPECT_TRUE(to_markdown(report).contains("7.00 (1.00–500); median 2.00–8.00 at 95 %"));
  EXPECT_EQ(
      nlohmann::json::parse(to_json(report))["rows"][0]["targets"][0]["found"]["median_between"],
      nlohmann::json({2.0, 8.0}));
}

TEST(Pauses, SayHowLateAThousandthOfAllMomentsIs) {
  using std::chrono::milliseconds;
  const Pauses pauses =
      pauses_of({milliseconds(1), milliseconds(8), milliseconds(6)}, milliseconds(2000));
  EXPECT_DOUBLE_EQ(pauses.share, 0.0075);
  EXPECT_EQ(pauses.longest, milliseconds(8));
  // A thousandth are 2 ms: the first 2 of the longest, and none of the next.
  EXPECT_EQ(pauses.wait_p999, milliseconds(6));
  EXPECT_EQ(
      in_words(pauses),
      "0.75 % of the time; up to 8.00 ms at once; one moment in 1,000 waits for 6.00 ms or longer");
  EXPECT_EQ(pauses_of({milliseconds(1)}, milliseconds(2000)).wait_p999, Duration());
  EXPECT_EQ(pauses_of({}, milliseconds(2000)).share, 0);
}

TEST(Ratios, AreTakenWithinARound) {
  const Row row = two_systems();
  // 4, 3 and 5; the ratio of the medians would be 5.
  EXPECT_EQ(found(row, row.targets[0]), (Spread{4, 3, 5, 3}));
  EXPECT_TRUE(is_met(row, row.targets[0]));
  EXPECT_FALSE(is_met(row, row.targets[1]));
  EXPECT_EQ(found(row, row.targets[3]), (Spread{500, 400, 900, 3}));
}

// As with ten million keys, where one turn of five set off a large compaction.
TEST(Afterwards, WorkOfOneRoundIsSpreadOverTheOperationsOfAll) {
  Contestant grey = contestant("grey", {200, 200, 100, 200, 300});
  for (Sample& round : grey.rounds) round.measures[measure::afterwards_cpu_us] = 0;
  grey.rounds[2].measures[measure::afterwards_cpu_us] = 340;
  grey.rounds.emplace_back();  // one that failed
  Report report;
  report.rows.push_back({.id = "keys", .title = "", .contestants = {grey}});
  EXPECT_TRUE(to_markdown(report).contains("| 34.0 |"));
  EXPECT_TRUE(to_page(report).contains("34.0 ("));
  const auto json = nlohmann::json::parse(to_json(report));
  EXPECT_EQ(json["rows"][0]["systems"][0]["afterwards_cpu_us"]["mean"], 34);
}

TEST(Verdict, SaysWhetherRoundsDisagree) {
  const Row row = two_systems();  // 4 in the median, from 3 to 5
  const auto verdict_for = [&](double value) {
    Target target = row.targets[0];
    target.value = value;
    return verdict(row, target);
  };
  EXPECT_EQ(verdict_for(3), "met");
  EXPECT_EQ(verdict_for(4), "met in 2 of 3 rounds");
  EXPECT_EQ(verdict_for(4.5), "missed in 2 of 3 rounds");
  EXPECT_EQ(verdict_for(5.5), "missed");
}

// The figures of a real run, in which compactions went on through two of the neighbour's turns.
TEST(Verdict, IsNotWonByHinderingTheOther) {
  Row row{.id = "keys",
          .title = "",
          .contestants = {contestant("many", {12039, 14731, 12806, 6367, 9342}),
                          contestant("few", {13621, 19791, 19757, 7895, 11030})}};
  const auto verdict_for = [&](Bound bound, double value) {
    return verdict(row, {measure::per_second, "many", "few", bound, value});
  };
  const auto hinder = [&](Contestant& whom, double percent) {
    for (const std::size_t round : {3u, 4u})
      whom.rounds[round].measures[measure::others_percent] = percent;
  };
  hinder(row.contestants[0], 60);
  hinder(row.contestants[1], harmless_percent);
  EXPECT_EQ(verdict_for(Bound::at_least, 0.8), "met in 3 of 5 rounds");
  hinder(row.contestants[1], 60);
  EXPECT_EQ(verdict_for(Bound::at_least, 0.8), "flattered by disturbed rounds");
  EXPECT_EQ(verdict_for(Bound::at_most, 0.85), "flattered by disturbed rounds");
  EXPECT_EQ(verdict_for(Bound::at_least, 0.6), "met in 3 of 5 rounds");
  EXPECT_EQ(verdict_for(Bound::at_most, 0.9), "met in 3 of 5 rounds");
  EXPECT_EQ(verdict_for(Bound::at_least, 0.9), "missed");
}

TEST(Verdict, NeedsEveryRoundOfBoth) {
  for (const std::size_t who : {0u, 1u}) {
    Row row = two_systems();
    row.contestants[who].rounds[1] = {};
    EXPECT_FALSE(is_met(row, row.targets[0]));
    EXPECT_EQ(verdict(row, row.targets[0]), "rounds are missing");
  }
}

TEST(Limits, AreToldBesideTheTargetsAndAreNone) {
  Report report;
  report.rows = {two_systems()};
  EXPECT_EQ(to_markdown(report).find("of the limit"), std::string::npos);
  report.rows[0].limits = {{measure::per_second, "etcd", "grey", Bound::at_least, 0.5}};
  EXPECT_NE(
      to_markdown(report).find("| the etcd | throughput ≥ 0.5x the grey | 0.25 (0.20–0.33) |"),
      std::string::npos);
  EXPECT_NE(to_page(report).find("0.25 (0.20–0.33)"), std::string::npos);
  const auto row = nlohmann::json::parse(to_json(report))["rows"][0];
  EXPECT_EQ(row["limits"][0]["found"]["median"], 0.25);
  EXPECT_EQ(row["targets"].size(), 4u);
}

TEST(Ratios, LeaveOutRepeatedTurnsWhichAreKeptForPrograms) {
  Row row = two_systems();
  row.contestants[1].repeated.push_back({{{measure::per_second, 1}}});
  EXPECT_EQ(found(row, row.targets[0]), (Spread{4, 3, 5, 3}));
  auto json = nlohmann::json::parse(
      to_json({.started = {}, .environment = {}, .settings = {}, .rows = {row}, .notes = {}}));
  EXPECT_EQ(json["rows"][0]["systems"][1]["repeated"][0][measure::per_second], 1);
}

TEST(Ratios, LeaveOutRoundsThatOneMissed) {
  Row row = two_systems();
  row.contestants[1].rounds[0].measures.clear();
  EXPECT_EQ(found(row, row.targets[0]), (Spread{4, 3, 5, 2}));
  row.contestants[1].rounds[1].measures[measure::per_second] = 0;
  EXPECT_EQ(found(row, row.targets[0]), (Spread{5, 5, 5, 1}));
}

TEST(Ratios, NothingMeasuredIsNotMet) {
  const Row row = two_systems();
  EXPECT_EQ(found(row, row.targets[2]).rounds, 0u);
  EXPECT_FALSE(is_met(row, row.targets[2]));
  EXPECT_EQ(verdict(row, row.targets[2]), "not measured");
}

TEST(Wording, Figures) {
  EXPECT_EQ(figure(0.0712), "0.071");
  EXPECT_EQ(figure(0.75), "0.75");
  EXPECT_EQ(figure(1.836), "1.84");
  EXPECT_EQ(figure(84.26), "84.3");
  EXPECT_EQ(figure(100), "100");
  EXPECT_EQ(figure(14'023), "14,000");
  EXPECT_EQ(figure(1'234'567), "1,230,000");
  EXPECT_EQ(figure(Spread{1.5, 1.25, 2, 3}), "1.50 (1.25–2.00)");
  EXPECT_EQ(figure(Spread{1.5, 1.5, 1.5, 1}), "1.50");
  EXPECT_EQ(figure(Spread{}), "–");
}

TEST(Wording, Bounds) {
  EXPECT_EQ(bound(4), "4");
  EXPECT_EQ(bound(1.0 / 3), "0.333");
  EXPECT_EQ(bound(2e6), "2,000,000");
}

TEST(Wording, Targets) {
  const Row row = two_systems();
  EXPECT_EQ(in_words(row, row.targets[0]), "throughput ≥ 4x the etcd");
  EXPECT_EQ(in_words(row, row.targets[1]), "p50 ≤ 0.5x the etcd");
  EXPECT_EQ(in_words(row, row.targets[3]), "throughput ≥ 450 a second");
}

TEST(Wording, TargetsOfSeveralSystemsSayWhoseTheyAre) {
  Row row = two_systems();
  row.targets[3].of = "etcd";
  EXPECT_EQ(in_words(row, row.targets[0]), "the grey: throughput ≥ 4x the etcd");
  EXPECT_EQ(in_words(row, row.targets[3]), "the etcd: throughput ≥ 450 a second");
}

TEST(Json, HasEverySampleAndVerdict) {
  Report report{.started = "now",
                .environment = {{"kernel", "6"}},
                .settings = {},
                .rows = {two_systems()},
                .notes = {}};
  const auto json = nlohmann::json::parse(to_json(report));
  EXPECT_EQ(json["environment"]["kernel"], "6");
  const auto& row = json["rows"][0];
  EXPECT_EQ(row["systems"][1]["rounds"][1]["per_second"], 300);
  EXPECT_EQ(row["systems"][0]["per_second"]["median"], 500);
  EXPECT_EQ(row["targets"][0]["found"]["least"], 3);
  EXPECT_EQ(row["targets"][0]["met"], true);
  EXPECT_EQ(row["targets"][0]["rounds"], nlohmann::json({{"met", 2}, {"missed", 1}}));
  EXPECT_TRUE(row["targets"][2]["found"].is_null());
  EXPECT_FALSE(row["targets"][2].contains("met"));
}

TEST(Markdown, EscapesWhatWouldEndACell) {
  const std::string text = to_markdown({.started = {},
                                        .environment = {},
                                        .settings = {},
                                        .rows = {two_systems()},
                                        .notes = {"noisy"}});
  EXPECT_NE(
      text.find(
          "| put \\| 100 B | throughput ≥ 4x the etcd | 4.00 (3.00–5.00) | met in 2 of 3 rounds |"),
      std::string::npos);
  EXPECT_NE(text.find("- noisy\n"), std::string::npos);
}

TEST(Page, IsWholeAndNamesEverySystem) {
  Row row = two_systems();
  row.contestants[0].rounds[0].curve_us.assign(curve_percents().size(), 250);
  row.contestants[1].name = "<etcd>";
  const std::string page =
      to_page({.started = {}, .environment = {}, .settings = {}, .rows = {row}, .notes = {}});
  EXPECT_NE(page.find("id=\"put-throughput\""), std::string::npos);
  EXPECT_NE(page.find("id=\"put-latency\""), std::string::npos);
  EXPECT_NE(page.find("&lt;etcd&gt;"), std::string::npos);
  EXPECT_EQ(page.find("<etcd>"), std::string::npos);
  EXPECT_TRUE(page.ends_with("</html>\n"));
}

}  // namespace
}  // namespace grey::compare
