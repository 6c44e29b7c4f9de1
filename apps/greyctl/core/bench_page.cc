#include <algorithm>
#include <cmath>
#include <cstdio>

#include "apps/greyctl/core/bench_report.h"
#include "apps/greyctl/core/text.h"
#include "apps/html/chart.h"
#include "apps/html/page.h"
#include "apps/tree_copy/report.h"
#include "base/seconds.h"

namespace grey::ctl {

namespace {

using load::Histogram;
using load::Interval;
using load::Results;
using tree_copy::show;

std::string tiles(const BenchReport& report) {
  const Results& results = report.results;
  std::string out = "<div class=\"tiles\" id=\"summary\">\n";
  out += html::tile(show_rounded(results.per_second()), "operations a second");
  if (report.is_open_loop()) out += html::tile(show_rounded(report.rate), "offered a second");
  out += html::tile(show(results.latency.percentile(50)), "p50");
  out += html::tile(show(results.latency.percentile(99)), "p99");
  out += html::tile(show(results.latency.percentile(99.9)), "p99.9");
  out += html::tile(show(results.latency.longest()), "slowest");
  out += html::tile(std::to_string(results.failed()), "failed", results.failed() > 0);
  out += html::tile(std::to_string(results.unknown()), "unknown outcomes", results.unknown() > 0);
  return out + "</div>\n";
}

std::vector<std::string> latency_row(std::string name, std::uint64_t failed, const Histogram& of) {
  std::vector<std::string> row = {std::move(name), std::to_string(of.count()),
                                  std::to_string(failed), show(of.shortest()), show(of.mean())};
  for (const auto& [percent, unused] : told_percentiles)
    row.push_back(show(of.percentile(percent)));
  row.push_back(show(of.longest()));
  return row;
}

/// The kinds of operation that occurred.
std::vector<std::size_t> kinds_of(const Results& results) {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < load::kinds; ++i) {
    if (results.by_kind[i].latency.count() + results.by_kind[i].failed > 0) out.push_back(i);
  }
  return out;
}

std::string kind_name(std::size_t kind) {
  return std::string(load::kind_name(static_cast<load::Kind>(kind)));
}

std::string latency_table(const Results& results) {
  std::vector<std::string> head = {"", "succeeded", "failed", "fastest", "mean"};
  for (const auto& [unused, name] : told_percentiles) head.emplace_back(name);
  head.emplace_back("slowest");
  std::string out = "<div class=\"scroll\"><table id=\"percentiles\"><thead>" +
                    html::cells("th", head) + "</thead><tbody>\n";
  const auto kinds = kinds_of(results);
  for (const std::size_t kind : kinds) {
    const load::KindResults& of = results.by_kind[kind];
    out += html::cells("td", latency_row(kind_name(kind), of.failed, of.latency));
  }
  if (kinds.size() != 1) {
    out += html::cells("td", latency_row("all", results.failed(), results.latency));
  }
  return out + "</tbody></table></div>\n";
}

std::string error_table(const Results& results) {
  if (results.errors.empty()) return "<p id=\"errors\" class=\"soft\">None.</p>\n";
  std::string out = "<div class=\"scroll\"><table id=\"errors\" class=\"pairs\"><tbody>\n";
  for (const auto& [code, count] : results.errors) {
    out += html::cells("td", {std::string(error_name(code)),
                              std::to_string(count) + ": " + std::string(error_text(code))});
  }
  return out + "</tbody></table></div>\n";
}

html::Axis time_axis(const Results& results) {
  html::Axis axis = html::linear_axis(in_seconds(results.measured), "");
  axis.high = std::max(in_seconds(results.measured), 1e-9);
  std::erase_if(axis.ticks, [&](const html::Tick& tick) { return tick.at > axis.high * 1.0001; });
  return axis;
}

std::vector<double> middles(const Results& results) {
  std::vector<double> out;
  for (std::size_t i = 0; i < results.intervals.size(); ++i) {
    out.push_back((static_cast<double>(i) + 0.5) * in_seconds(results.interval));
  }
  return out;
}

/// Of the last interval, which may be shorter, as of the others.
double length_of(const Results& results, std::size_t i) {
  const double from = static_cast<double>(i) * in_seconds(results.interval);
  return std::max(1e-9,
                  std::min(in_seconds(results.interval), in_seconds(results.measured) - from));
}

html::Chart throughput_chart(const BenchReport& report) {
  const Results& results = report.results;
  html::Chart chart{.id = "throughput",
                    .title = "Throughput over time, operations a second",
                    .x_name = "seconds",
                    .x = time_axis(results),
                    .y = {},
                    .at = middles(results)};
  html::Line ok{.name = "succeeded", .colour = "c1", .values = {}, .filled = true};
  html::Line failed{.name = "failed", .colour = "cbad", .values = {}, .filled = true};
  double most = report.rate;
  for (std::size_t i = 0; i < results.intervals.size(); ++i) {
    const Interval& interval = results.intervals[i];
    ok.values.emplace_back(static_cast<double>(interval.ok) / length_of(results, i));
    failed.values.emplace_back(static_cast<double>(interval.failed) / length_of(results, i));
    most = std::max({most, *ok.values.back(), *failed.values.back()});
    chart.tips.push_back(show_rounded(chart.at[i]) + " s: " + show_rounded(*ok.values.back()) +
                         " a second succeeded, " + show_rounded(*failed.values.back()) + " failed");
  }
  chart.y = html::linear_axis(most, "");
  if (report.is_open_loop()) {
    chart.lines.push_back(
        {.name = "offered",
         .colour = "c5",
         .values = std::vector<std::optional<double>>(results.intervals.size(), report.rate)});
  }
  chart.lines.push_back(std::move(ok));
  if (results.failed() > 0) chart.lines.push_back(std::move(failed));
  return chart;
}

html::Axis latency_axis(const Results& results) {
  return html::duration_axis(in_seconds(results.latency.percentile(1)),
                             in_seconds(results.latency.longest()));
}

html::Chart latency_chart(const Results& results) {
  html::Chart chart{.id = "latency",
                    .title = "Latency over time, by when operations were due",
                    .x_name = "seconds",
                    .x = time_axis(results),
                    .y = latency_axis(results),
                    .at = middles(results)};
  html::Line p50{.name = "p50", .colour = "c1", .values = {}};
  html::Line p99{.name = "p99", .colour = "c2", .values = {}};
  html::Line slowest{.name = "slowest", .colour = "cbad", .values = {}};
  for (std::size_t i = 0; i < results.intervals.size(); ++i) {
    const Histogram& latency = results.intervals[i].latency;
    const auto value = [&](Duration of) {
      return latency.count() == 0 ? std::nullopt : std::optional<double>(in_seconds(of));
    };
    p50.values.push_back(value(latency.percentile(50)));
    p99.values.push_back(value(latency.percentile(99)));
    slowest.values.push_back(value(latency.longest()));
    chart.tips.push_back(show_rounded(chart.at[i]) + " s: p50 " + show(latency.percentile(50)) +
                         ", p99 " + show(latency.percentile(99)) + ", slowest " +
                         show(latency.longest()));
  }
  chart.lines = {std::move(slowest), std::move(p99), std::move(p50)};
  return chart;
}

/// Latency by percentile, with as much room for each further nine as for the one before.
html::Chart distribution_chart(const Results& results) {
  const double nines = std::clamp(
      std::ceil(std::log10(std::max<double>(10, static_cast<double>(results.latency.count())))),
      1.0, 6.0);
  html::Chart chart{.id = "distribution",
                    .title = "Latency distribution: the part of all operations that were faster",
                    .x_name = "percentile",
                    .x = {.low = 0, .high = nines},
                    .y = latency_axis(results)};
  chart.x.ticks = {{0, "0 %"}, {std::log10(2), "50 %"}};
  constexpr const char* names[] = {"90 %", "99 %", "99.9 %", "99.99 %", "99.999 %", "99.9999 %"};
  for (int i = 1; i <= static_cast<int>(nines); ++i) {
    chart.x.ticks.push_back({static_cast<double>(i), names[i - 1]});
  }
  constexpr int steps = 120;
  for (int i = 0; i <= steps; ++i) chart.at.push_back(nines * i / steps);
  const auto percent_at = [](double at) { return 100 * (1 - std::pow(10, -at)); };
  const auto add = [&](const std::string& name, const std::string& colour, const Histogram& of) {
    if (of.count() == 0) return;
    html::Line line{.name = name, .colour = colour, .values = {}};
    for (const double at : chart.at)
      line.values.emplace_back(in_seconds(of.percentile(percent_at(at))));
    chart.lines.push_back(std::move(line));
  };
  int colour = 1;
  for (const std::size_t kind : kinds_of(results)) {
    add(kind_name(kind), "c" + std::to_string(colour++), results.by_kind[kind].latency);
  }
  for (const double at : chart.at) {
    char percent[32];
    std::snprintf(percent, sizeof percent, "%.6g %% took at most ", percent_at(at));
    chart.tips.push_back(percent + show(results.latency.percentile(percent_at(at))));
  }
  return chart;
}

std::vector<std::pair<std::string, std::string>> settings_of(const BenchReport& report) {
  const Results& results = report.results;
  return {{"workload", report.workload + ": " + report.about},
          {"distribution", report.distribution},
          {"loop", report.is_open_loop()
                       ? "open, " + show_rounded(report.rate) + " a second, at most " +
                             std::to_string(report.outstanding) + " outstanding"
                       : "closed, " + std::to_string(report.outstanding) + " outstanding"},
          {"keys", std::to_string(report.keys)},
          {"value", tree_copy::show_bytes(report.value_bytes)},
          {"key prefix", show_bytes_as_text(report.prefix, true)},
          {"warm-up", show(report.warm_up)},
          {"measured", show(results.measured)},
          {"seed", std::to_string(report.seed)},
          {"late sends", std::to_string(results.late)},
          {"due and never sent", std::to_string(results.unsent)},
          {"reads of absent keys", std::to_string(results.absent)},
          {"compare-and-swaps repeated", std::to_string(results.conflicts)}};
}

}  // namespace

std::string bench_page(const BenchReport& report) {
  const Results& results = report.results;
  std::string out = html::page_head("Grey: " + report.workload);
  out += "<h1>" + html::escape_html(report.workload) + "</h1>\n<p class=\"soft\">" +
         html::escape_html(report.about + ". " + report.started) + "</p>\n";
  out += tiles(report);
  for (const std::string& warning : warnings_of(report)) {
    out += "<p class=\"note\">" + html::escape_html(warning) + ".</p>\n";
  }
  out += "<h2>Latency</h2>\n" + latency_table(results);
  out += "<h2>Over time</h2>\n<div class=\"charts\">\n" + html::draw(throughput_chart(report));
  if (results.latency.count() > 0) {
    out += html::draw(latency_chart(results)) + html::draw(distribution_chart(results));
  }
  out += "</div>\n<h2>Errors</h2>\n" + error_table(results);
  out += "<h2>Configuration</h2>\n" + html::pairs("configuration", settings_of(report));
  out += "<h2>Environment</h2>\n" + html::pairs("environment", report.environment);
  return out + "</body>\n</html>\n";
}

}  // namespace grey::ctl
