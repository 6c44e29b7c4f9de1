#include "apps/greyctl/core/bench_report.h"

#include <cmath>

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/table.h"
#include "apps/greyctl/core/text.h"
#include "apps/tree_copy/report.h"
#include "base/seconds.h"

namespace grey::ctl {

namespace {

using load::Histogram;
using load::Interval;
using load::Results;
using tree_copy::show;

std::vector<std::string> row_of(std::string name, std::uint64_t failed, const Histogram& latency) {
  std::vector<std::string> row = {std::move(name), std::to_string(latency.count()),
                                  std::to_string(failed), show(latency.mean())};
  for (const auto& [percent, unused] : told_percentiles) {
    row.push_back(show(latency.percentile(percent)));
  }
  row.push_back(show(latency.longest()));
  return row;
}

std::string bench_text(const BenchReport& report) {
  const Results& results = report.results;
  std::vector<Column> columns = {
      {"latency"}, {"succeeded", Align::right}, {"failed", Align::right}, {"mean", Align::right}};
  for (const auto& [unused, name] : told_percentiles) columns.push_back({name, Align::right});
  columns.push_back({"slowest", Align::right});
  Table table(std::move(columns));
  std::size_t used = 0;
  for (std::size_t i = 0; i < load::kinds; ++i) {
    const load::KindResults& kind = results.by_kind[i];
    if (kind.latency.count() + kind.failed == 0) continue;
    ++used;
    table.add(row_of(std::string(load::kind_name(static_cast<load::Kind>(i))), kind.failed,
                     kind.latency));
  }
  if (used != 1) table.add(row_of("all", results.failed(), results.latency));
  std::string out = report.workload + ": " + report.about + "\n";
  out += std::to_string(report.keys) + " keys of " + tree_copy::show_bytes(report.value_bytes) +
         ", " + report.distribution + "; " +
         (report.is_open_loop()
              ? "open loop, " + show_rounded(report.rate) + " a second"
              : "closed loop, " + std::to_string(report.outstanding) + " outstanding") +
         "; " + show(results.measured) + " after " + show(report.warm_up) + " of warm-up\n\n";
  out += table.to_string();
  out += "\nthroughput " + show_rounded(results.per_second()) + " a second";
  if (report.is_open_loop()) out += " of " + show_rounded(report.rate) + " offered";
  out += "\n";
  for (const auto& [code, count] : results.errors) {
    out += "failed: " + std::to_string(count) + " " + std::string(error_name(code)) + " (" +
           std::string(error_text(code)) + ")\n";
  }
  if (results.failed() > 0) {
    out += "failed after " + show(results.failed_latency.percentile(50)) + " (p50), " +
           show(results.failed_latency.longest()) + " (slowest)\n";
  }
  if (results.conflicts > 0) {
    out += std::to_string(results.conflicts) +
           " compare-and-swaps met a newer value and began again\n";
  }
  for (const std::string& warning : warnings_of(report)) out += "note: " + warning + "\n";
  return out;
}

Json latency_json(const Histogram& latency) {
  Json out = {{"count", latency.count()}, {"mean_ms", in_milliseconds(latency.mean())}};
  for (const auto& [percent, name] : told_percentiles) {
    out[std::string(name) + "_ms"] = in_milliseconds(latency.percentile(percent));
  }
  out["max_ms"] = in_milliseconds(latency.longest());
  return out;
}

Json bench_json(const BenchReport& report) {
  const Results& results = report.results;
  Json errors = Json::object();
  for (const auto& [code, count] : results.errors) errors[std::string(error_name(code))] = count;
  Json operations = Json::object();
  for (std::size_t i = 0; i < load::kinds; ++i) {
    const load::KindResults& kind = results.by_kind[i];
    if (kind.latency.count() + kind.failed == 0) continue;
    operations[std::string(load::kind_name(static_cast<load::Kind>(i)))] = {
        {"failed", kind.failed}, {"latency", latency_json(kind.latency)}};
  }
  Json intervals = Json::array();
  for (std::size_t i = 0; i < results.intervals.size(); ++i) {
    const Interval& interval = results.intervals[i];
    intervals.push_back({{"at_s", in_seconds(results.interval) * static_cast<double>(i)},
                         {"ok", interval.ok},
                         {"failed", interval.failed},
                         {"latency", latency_json(interval.latency)}});
  }
  Json environment = Json::object();
  for (const auto& [name, value] : report.environment) environment[name] = value;
  Json out = {{"schema", "grey/bench/1"},
              {"workload", report.workload},
              {"loop", report.is_open_loop() ? "open" : "closed"},
              {"rate", report.rate},
              {"outstanding_max", report.outstanding},
              {"keys", report.keys},
              {"value_bytes", report.value_bytes},
              {"distribution", report.distribution},
              {"seed", report.seed},
              {"started", report.started},
              {"warm_up_s", in_seconds(report.warm_up)},
              {"measured_s", in_seconds(results.measured)}};
  put_bytes(out, "prefix", report.prefix);
  out["operations_per_second"] = results.per_second();
  out["failed"] = results.failed();
  out["unknown_outcomes"] = results.unknown();
  out["late_sends"] = results.late;
  out["unsent"] = results.unsent;
  out["reads_of_absent_keys"] = results.absent;
  out["conflicts"] = results.conflicts;
  out["errors"] = errors;
  out["latency"] = latency_json(results.latency);
  out["failed_latency"] = latency_json(results.failed_latency);
  out["operations"] = operations;
  out["interval_s"] = in_seconds(results.interval);
  out["intervals"] = intervals;
  out["environment"] = environment;
  return out;
}

}  // namespace

ExitCode exit_code_of(const BenchReport& report) {
  if (report.results.unknown() > 0) return ExitCode::outcome_unknown;
  const bool whole = report.results.failed() == 0 && report.results.unsent == 0;
  return whole ? ExitCode::ok : ExitCode::degraded;
}

std::vector<std::string> warnings_of(const BenchReport& report) {
  const Results& results = report.results;
  std::vector<std::string> out;
  if (!report.is_open_loop()) {
    out.emplace_back(
        "a closed loop sends nothing while it waits, so its latencies do not say what users would "
        "have felt; --rate does");
  }
  if (results.late > 0) {
    out.push_back(std::to_string(results.late) +
                  " operations were sent more than 1 ms later than due; the wait is in their "
                  "latency");
  }
  if (results.unsent > 0) {
    out.push_back(std::to_string(results.unsent) +
                  " operations were due and never sent: the cluster did not keep up with the rate "
                  "(or --outstanding is too low), and true latencies are longer than these");
  }
  if (results.absent > 0) {
    out.push_back(std::to_string(results.absent) + " reads found no key");
  }
  if (results.latency.count() > 0 && results.latency.count() < 10'000) {
    out.emplace_back("fewer than 10000 operations: p99.99 is the slowest of them");
  }
  return out;
}

std::string print_bench(const BenchReport& report, OutputFormat format) {
  if (is_json(format)) return dump(bench_json(report), format);
  if (format == OutputFormat::table) return bench_text(report);
  return std::to_string(static_cast<std::uint64_t>(report.results.per_second())) + "\n";
}

}  // namespace grey::ctl
