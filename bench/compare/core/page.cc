#include <algorithm>
#include <cmath>
#include <span>

#include "apps/html/chart.h"
#include "apps/html/page.h"
#include "bench/compare/core/wording.h"

namespace grey::compare {

namespace {

using html::cells;
using html::Chart;
using html::escape_html;
using html::Line;

std::string colour(std::size_t i) { return "c" + std::to_string(i % 5 + 1); }

/// Each system over the rounds: what the machine did to all of them, and what is a system's own.
Chart throughput_chart(const Row& row) {
  Chart chart{.id = row.id + "-throughput",
              .title = "Operations a second, by round",
              .x_name = "round",
              .x = {},
              .y = {}};
  double most = 0;
  std::size_t rounds = 0;
  for (std::size_t i = 0; i < row.contestants.size(); ++i) {
    Line line{.name = row.contestants[i].name, .colour = colour(i), .values = {}};
    for (const Sample& sample : row.contestants[i].rounds) {
      const auto it = sample.measures.find(measure::per_second);
      line.values.push_back(it == sample.measures.end() ? std::nullopt
                                                        : std::optional<double>(it->second));
      most = std::max(most, line.values.back().value_or(0));
    }
    rounds = std::max(rounds, line.values.size());
    chart.lines.push_back(std::move(line));
  }
  for (Line& line : chart.lines) line.values.resize(rounds);
  chart.x.low = 0.5;
  chart.x.high = static_cast<double>(rounds) + 0.5;
  for (std::size_t i = 1; i <= rounds; ++i) {
    chart.at.push_back(static_cast<double>(i));
    chart.x.ticks.push_back({static_cast<double>(i), std::to_string(i)});
  }
  chart.y = html::linear_axis(most, "");
  return chart;
}

/// In seconds at each of curve_percents(), the median of the rounds; empty without any.
std::vector<double> median_curve(const Contestant& contestant) {
  std::vector<double> out;
  for (std::size_t i = 0; i < curve_percents().size(); ++i) {
    std::vector<double> values;
    for (const Sample& sample : contestant.rounds) {
      if (i < sample.curve_us.size()) values.push_back(sample.curve_us[i] / 1e6);
    }
    if (values.empty()) return {};
    out.push_back(spread_of(std::move(values)).median);
  }
  return out;
}

/// Latency by percentile, with as much room for each further nine as for the one before.
Chart latency_chart(const Row& row) {
  Chart chart{.id = row.id + "-latency",
              .title = "Latency: the part of all operations that were faster",
              .x_name = "percentile",
              .x = {.low = 0, .high = 3},
              .y = {}};
  chart.x.ticks = {{0, "0 %"}, {std::log10(2), "50 %"}, {1, "90 %"}, {2, "99 %"}, {3, "99.9 %"}};
  for (const double percent : curve_percents()) {
    chart.at.push_back(-std::log10(1 - percent / 100));
  }
  double least = 1, most = 0;
  for (std::size_t i = 0; i < row.contestants.size(); ++i) {
    const std::vector<double> curve = median_curve(row.contestants[i]);
    if (curve.empty()) continue;
    least = std::min(least, curve.front());
    most = std::max(most, curve.back());
    chart.lines.push_back({.name = row.contestants[i].name,
                           .colour = colour(i),
                           .values = {curve.begin(), curve.end()}});
  }
  chart.y = html::duration_axis(std::max(least, 1e-7), std::max(most, 1e-6));
  return chart;
}

bool has(const Row& row, const char* measure) {
  return std::ranges::any_of(row.contestants, [&](const Contestant& contestant) {
    return spread_of(contestant, measure).rounds > 0;
  });
}

std::string table(const std::vector<std::string>& head,
                  const std::vector<std::vector<std::string>>& rows) {
  std::string out =
      "<div class=\"scroll\"><table><thead>" + cells("th", head) + "</thead><tbody>\n";
  for (const auto& row : rows) out += cells("td", row);
  return out + "</tbody></table></div>\n";
}

std::string table_of_systems(const Row& row, std::span<const Column> shown, const char* required) {
  std::vector<std::string> head = {""};
  for (const Column& column : shown) {
    if (has(row, column.measure)) head.emplace_back(column.title);
  }
  std::vector<std::vector<std::string>> lines;
  for (const Contestant& contestant : row.contestants) {
    if (!is_told(contestant, shown, required)) continue;
    lines.push_back({contestant.name});
    for (const Column& column : shown) {
      if (has(row, column.measure)) {
        lines.back().push_back(cell_with_spread(contestant, column));
      }
    }
  }
  return table(head, lines);
}

std::string section(const Row& row) {
  std::string out = "<h2 id=\"" + escape_html(row.id) + "\">" + escape_html(row.title) + "</h2>\n";
  for (const std::string& problem : row.problems) {
    out += "<p class=\"note\">" + escape_html(problem) + "</p>\n";
  }
  out += table_of_systems(row, columns, nullptr) + "<br>\n";
  if (has(row, measure::node_us)) {
    out += table_of_systems(row, stage_columns, measure::node_us) + "<br>\n";
  }
  if (!has(row, measure::per_second)) return out;
  out += "<div class=\"charts\">\n" + html::draw(throughput_chart(row));
  if (const Chart latencies = latency_chart(row); !latencies.lines.empty()) {
    out += html::draw(latencies);
  }
  return out + "</div>\n";
}

}  // namespace

std::string to_page(const Report& report) {
  std::size_t met = 0, measured = 0;
  std::vector<std::vector<std::string>> targets;
  for (const Row& row : report.rows) {
    for (const Target& target : row.targets) {
      measured += found(row, target).rounds > 0 ? 1 : 0;
      met += is_met(row, target) ? 1 : 0;
      targets.push_back(
          {row.title, in_words(row, target), figure(found(row, target)), verdict(row, target)});
    }
  }
  std::string out = html::page_head("Grey beside its peers");
  out += "<h1>Grey beside its peers</h1>\n<p class=\"soft\">" + escape_html(report.started) +
         ". Medians of the rounds (means where a column says so), with the least and the most; "
         "ratios are taken within a round."
         "</p>\n<div class=\"tiles\">\n" +
         html::tile(std::to_string(met), "targets met") +
         html::tile(std::to_string(measured - met), "missed", measured > met) + "</div>\n";
  for (const std::string& note : report.notes) {
    out += "<p class=\"note\">" + escape_html(note) + "</p>\n";
  }
  out += "<h2>Targets</h2>\n" + table({"what", "target", "found", ""}, targets);
  if (const auto limits = limit_lines(report); !limits.empty()) {
    out += "<h2>What the machine leaves room for</h2>\n" +
           table({"what", "limit", "Grey's target", "found of the limit"}, limits);
  }
  for (const Row& row : report.rows) out += section(row);
  out += "<h2>Settings</h2>\n" + html::pairs("settings", report.settings);
  out += "<h2>Environment</h2>\n" + html::pairs("environment", report.environment);
  return out + "</body>\n</html>\n";
}

}  // namespace grey::compare
