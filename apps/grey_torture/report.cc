#include "apps/grey_torture/report.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <nlohmann/json.hpp>
#include "base/seconds.h"

namespace grey::torture {

namespace {

/// All stretches of one name together.
struct Row {
  std::string name;
  std::uint64_t times = 0;
  std::uint64_t harmed = 0;
  double per_s_before = 0;  // these two on average
  double per_s = 0;
  Silence everybody{};  // the longest of all; the total on average
  Silence worst_home{};
  Duration recovery{};  // the longest
};

void add(Silence& all, const Silence& one) {
  all.longest = std::max(all.longest, one.longest);
  all.total += one.total;
}

std::vector<Row> rows_of(const RunReport& report) {
  std::vector<Row> rows;
  const auto add_row = [&](std::string_view name) {
    Row row{.name = std::string(name)};
    for (const Stretch& stretch : report.stretches) {
      if (stretch.name != name) continue;
      ++row.times;
      row.harmed += stretch.harmed;
      row.per_s_before += stretch.per_s_before;
      row.per_s += stretch.per_s;
      add(row.everybody, stretch.silences.everybody);
      add(row.worst_home, stretch.silences.worst_home);
      row.recovery = std::max(row.recovery, stretch.recovery);
    }
    if (row.times == 0) return;
    const auto times = static_cast<std::int64_t>(row.times);
    row.per_s_before /= static_cast<double>(times);
    row.per_s /= static_cast<double>(times);
    row.everybody.total /= times;
    row.worst_home.total /= times;
    rows.push_back(std::move(row));
  };
  add_row(no_fault);
  for (const Fault& fault : all_faults()) add_row(fault.name);
  add_row(two_faults);
  return rows;
}

std::string shown(const Silence& silence) {
  if (silence.longest == Duration::zero()) return "-";
  char text[64];
  std::snprintf(text, sizeof text, "%.1f (%.1f)", in_seconds(silence.longest),
                in_seconds(silence.total));
  return text;
}

std::string line(const char* format, auto... values) {
  char text[256];
  std::snprintf(text, sizeof text, format, values...);
  return text;
}

nlohmann::ordered_json silence_json(const Silence& silence) {
  return {{"longest_s", in_seconds(silence.longest)}, {"mean_total_s", in_seconds(silence.total)}};
}

unsigned long long number(std::uint64_t value) { return value; }

}  // namespace

std::string table_of(const RunReport& report) {
  std::string out = line("%-13s %5s %9s  %11s  %13s %13s %9s\n", "", "", "processes,",
                         "operations/s", "no success,", "the same of", "whole");
  out += line("%-13s %5s %9s  %6s %6s  %13s %13s %9s\n", "fault", "times", "packets,", "before",
              "during", "s: longest", "the worst", "again");
  out += line("%-13s %5s %9s  %6s %6s  %13s %13s %9s\n", "", "", "calls", "", "", "(mean total)",
              "home node", "after s");
  for (const Row& row : rows_of(report)) {
    const bool is_calm = row.name == no_fault;
    const std::string before = is_calm ? "" : line("%.0f", row.per_s_before);
    const std::string harmed = is_calm ? "" : std::to_string(row.harmed);
    const std::string recovery = is_calm ? "" : line("%.1f", in_seconds(row.recovery));
    out += line("%-13s %5llu %9s  %6s %6.0f  %13s %13s %9s\n", row.name.c_str(), number(row.times),
                harmed.c_str(), before.c_str(), row.per_s, shown(row.everybody).c_str(),
                shown(row.worst_home).c_str(), recovery.c_str());
  }
  const OperationCounts& counts = report.counts;
  out += line(
      "\n%llu operations in %.0f s; unknown outcomes %llu, refused %llu, reads without "
      "answer %llu\n",
      number(counts.operations), in_seconds(report.length), number(counts.unknown),
      number(counts.not_applied), number(counts.unanswered));
  out += line("%llu histories of keys checked: %zu violations, %zu undecided\n",
              number(report.findings.keys), report.findings.violations.size(),
              report.findings.undecided.size());
  if (report.final_reads_unanswered > 0) {
    out += line("%llu keys could not be read when all faults were over\n",
                number(report.final_reads_unanswered));
  }
  for (const auto* texts :
       {&report.findings.violations, &report.findings.undecided, &report.failures}) {
    for (const std::string& text : *texts) out += "\n" + text + "\n";
  }
  for (const std::string& name : report.never_fired) out += "never fired: " + name + "\n";
  return out;
}

std::string json_of(const RunReport& report) {
  nlohmann::ordered_json faults;
  for (const Row& row : rows_of(report)) {
    faults[row.name] = {{"times", row.times},
                        {"harmed", row.harmed},
                        {"operations_per_s_before", row.per_s_before},
                        {"operations_per_s", row.per_s},
                        {"no_success", silence_json(row.everybody)},
                        {"no_success_worst_home", silence_json(row.worst_home)},
                        {"recovery_longest_s", in_seconds(row.recovery)}};
  }
  const nlohmann::ordered_json out = {{"seed", report.seed},
                                      {"nodes", report.nodes},
                                      {"seconds", in_seconds(report.length)},
                                      {"operations", report.counts.operations},
                                      {"outcomes_unknown", report.counts.unknown},
                                      {"refused", report.counts.not_applied},
                                      {"reads_unanswered", report.counts.unanswered},
                                      {"histories", report.findings.keys},
                                      {"violations", report.findings.violations},
                                      {"undecided", report.findings.undecided},
                                      {"failures", report.failures},
                                      {"final_reads_unanswered", report.final_reads_unanswered},
                                      {"never_fired", report.never_fired},
                                      {"obstacles", report.obstacles},
                                      {"faults", faults}};
  return out.dump(2) + "\n";
}

}  // namespace grey::torture
