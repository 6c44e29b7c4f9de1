#include "apps/greyctl/core/copy_report.h"

#include "apps/greyctl/core/json.h"
#include "apps/greyctl/core/table.h"
#include "apps/greyctl/core/text.h"
#include "base/seconds.h"

namespace grey::ctl {

namespace {

constexpr std::size_t listed_max = 20;

std::uint64_t per_second(std::uint64_t count, Duration took) {
  const double s = in_seconds(took);
  return s > 0 ? static_cast<std::uint64_t>(static_cast<double>(count) / s) : 0;
}

std::string items_of(const CopyReport& report) { return report.lines ? "keys" : "files"; }

void list(std::string& out, const char* title, const std::vector<std::string>& lines) {
  for (std::size_t i = 0; i < lines.size() && i < listed_max; ++i) {
    out += std::string(title) + show_bytes_as_text(lines[i], true) + "\n";
  }
  if (lines.size() > listed_max) {
    out += std::string(title) + "and " + std::to_string(lines.size() - listed_max) + " more\n";
  }
}

std::string copy_text(const CopyReport& report) {
  using tree_copy::show;
  using tree_copy::show_bytes;
  const tree_copy::Report& done = report.done;
  const auto number = [](std::uint64_t n) { return std::to_string(n); };
  const std::string items = items_of(report);
  Table table({{report.command}, {"", Align::right}});
  table.add({items, number(done.files) + " of " + number(report.files_expected)});
  table.add({"bytes", show_bytes(done.bytes)});
  table.add({"operations", number(done.operations)});
  table.add({"failed", number(done.errors)});
  table.add({"of these unknown outcomes", number(done.unknowns)});
  table.add({"mismatches", number(done.mismatches + report.missing.size())});
  table.add({"left out", number(report.left_out.size())});
  table.add({"took", show(done.took)});
  table.add({items + " per second", number(per_second(done.files, done.took))});
  table.add({"bytes per second", show_bytes(per_second(done.bytes, done.took))});
  table.add({"p50", show(done.percentile(0.5))});
  table.add({"p99", show(done.percentile(0.99))});
  table.add({"slowest", show(done.slowest())});
  std::string out = table.to_string();
  list(out, "failed: ", done.failures);
  list(out, "not in the directory: ", report.missing);
  list(out, "left out: ", report.left_out);
  const std::string head = report.command + " of " + report.place + ": ";
  return out + head +
         (exit_code_of(report) == ExitCode::ok ? "complete" : "INCOMPLETE, see above") + "\n";
}

Json copy_json(const CopyReport& report) {
  const tree_copy::Report& done = report.done;
  return {{"schema", "grey/copy/1"},
          {"command", report.command},
          {report.lines ? "file" : "directory", report.place},
          {"prefix", report.prefix},
          {"complete", exit_code_of(report) == ExitCode::ok},
          {items_of(report) + "_expected", report.files_expected},
          {items_of(report), done.files},
          {"bytes", done.bytes},
          {"operations", done.operations},
          {"errors", done.errors},
          {"unknown_outcomes", done.unknowns},
          {"mismatches", done.mismatches + report.missing.size()},
          {"took_s", in_seconds(done.took)},
          {"p50_ms", in_milliseconds(done.percentile(0.5))},
          {"p99_ms", in_milliseconds(done.percentile(0.99))},
          {"slowest_ms", in_milliseconds(done.slowest())},
          {"failures", done.failures},
          {"missing", report.missing},
          {"left_out", report.left_out}};
}

}  // namespace

ExitCode exit_code_of(const CopyReport& report) {
  if (report.done.unknowns > 0) return ExitCode::outcome_unknown;
  const bool whole = report.done.files == report.files_expected && report.missing.empty();
  return whole && report.done.clean() ? ExitCode::ok : ExitCode::degraded;
}

std::string print_copy(const CopyReport& report, OutputFormat format) {
  if (is_json(format)) return dump(copy_json(report), format);
  if (format == OutputFormat::table) return copy_text(report);
  return exit_code_of(report) == ExitCode::ok ? "complete\n" : "incomplete\n";
}

}  // namespace grey::ctl
