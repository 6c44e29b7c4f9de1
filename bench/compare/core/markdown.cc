#include "bench/compare/core/wording.h"

namespace grey::compare {

namespace {

std::string line(const std::vector<std::string>& cells) {
  std::string out = "|";
  for (const std::string& cell : cells) {
    out += ' ';
    for (const char c : cell) out += c == '|' ? std::string("\\|") : std::string(1, c);
    out += " |";
  }
  return out + "\n";
}

std::string targets_of(const Report& report) {
  std::string out = "| what | target | found (least–most) | |\n|---|---|---|---|\n";
  for (const Row& row : report.rows) {
    bool first = true;
    for (const Target& target : row.targets) {
      out += line({first ? row.title : "", in_words(row, target), figure(found(row, target)),
                   verdict(row, target)});
      first = false;
    }
  }
  return out;
}

std::string limits_of(const Report& report) {
  std::string lines;
  for (const auto& cells : limit_lines(report)) lines += line(cells);
  if (lines.empty()) return "";
  return "| what | limit | Grey's target | found of the limit |\n|---|---|---|---|\n" + lines +
         "\n";
}

/// A line for each system that has the measure `required`; null: that has any.
std::string systems_of(const Report& report, std::span<const Column> shown, const char* required) {
  std::vector<std::string> head = {"what", "system"};
  std::string rule = "|---|---|";
  for (const Column& column : shown) {
    head.emplace_back(column.title);
    rule += "---:|";
  }
  std::string lines;
  for (const Row& row : report.rows) {
    bool first = true;
    for (const Contestant& contestant : row.contestants) {
      if (!is_told(contestant, shown, required)) continue;
      std::vector<std::string> cells = {first ? row.title : "", contestant.name};
      for (const Column& column : shown) cells.push_back(cell(contestant, column));
      lines += line(cells);
      first = false;
    }
  }
  return lines.empty() ? "" : line(head) + rule + "\n" + lines + "\n";
}

}  // namespace

std::string to_markdown(const Report& report) {
  std::string out = targets_of(report) + "\n" + limits_of(report);
  out += systems_of(report, columns, nullptr);
  out += systems_of(report, stage_columns, measure::node_us);
  for (const auto& [name, value] : report.environment) out += "- " + name + ": " + value + "\n";
  for (const std::string& note : report.notes) out += "- " + note + "\n";
  for (const Row& row : report.rows) {
    for (const std::string& problem : row.problems) out += "- " + row.id + ": " + problem + "\n";
  }
  return out;
}

}  // namespace grey::compare
