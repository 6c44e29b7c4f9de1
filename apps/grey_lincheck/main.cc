// grey-lincheck: says of a recorded history whether it is linearizable, and shows where it is not.
#include <CLI/CLI.hpp>
#include <cstdio>
#include <map>
#include <string>

#include "apps/flags/numbers.h"
#include "apps/grey_lincheck/files.h"
#include "apps/progress_line/progress_line.h"
#include "base/clock.h"
#include "sim/lincheck/checker.h"
#include "sim/lincheck/formats/formats.h"
#include "sim/lincheck/report/report.h"

namespace {

using namespace grey;
using namespace grey::lincheck;
using namespace grey::lincheck_program;

constexpr const char* footer =
    R"(A history is linearizable if every operation can be given one instant between its invocation and
its answer, so that a store that does them one at a time in that order would have answered the same.
Each key is judged by itself.

Formats, guessed from the first line unless --format says which:
  json    Grey's own, one operation a line (`grey-sim --seed 42 --history FILE` writes one):
            {"process":3,"op":"put","key":"k","value":"7","outcome":"ok","invoke_ns":10,"return_ns":25}
            {"process":4,"op":"get","key":"k","outcome":"ok","seen":"7","invoke_ns":20,"return_ns":30}
          op: get, put, delete, cas, append; outcome: ok, failed, not_applied, unknown
  jepsen  Jepsen's log of one register, in which :info means "took effect at some time, or never":
            INFO  jepsen.util - 3 :ok :cas [1 3]
  edn-kv  a store of strings with :get, :put and :append, one event a line:
            {:process 0, :type :invoke, :f :append, :key "0", :value "x"}

Examples:
  grey-lincheck history.jsonl
  grey-lincheck etcd.log --html violation.html    also draws the operations that contradict one another
  zcat run.log.gz | grep jepsen.util | grey-lincheck - --json

Exit status: 0 linearizable, 1 not linearizable, 2 wrong use or unreadable input,
3 undecided within the limits (raise them, or give every write its own value).)";

std::map<std::string, Format> formats() {
  return {{"json", Format::json}, {"jepsen", Format::jepsen}, {"edn-kv", Format::edn_kv}};
}

struct Arguments {
  std::string file;
  std::string format;
  std::string html;
  bool json = false;
  double seconds_max = 120;
  std::uint64_t memory_max = std::uint64_t{1} << 30;
};

enum ExitStatus { linearizable = 0, not_linearizable = 1, unusable = 2, undecided = 3 };

int complain(const std::string& what) {
  std::fprintf(stderr, "grey-lincheck: %s\n", what.c_str());
  return unusable;
}

void add_options(CLI::App& app, Arguments& arguments) {
  app.add_option("FILE", arguments.file, "the history; - is standard input")->required();
  app.add_option("--format", arguments.format, "json, jepsen or edn-kv; default: by the first line")
      ->check(CLI::IsMember({"json", "jepsen", "edn-kv"}));
  app.add_option("--html", arguments.html, "write a page with a picture of the operations");
  app.add_flag("--json", arguments.json, "the verdict as one JSON object");
  const std::map<std::string, double> units = {{"s", 1}, {"m", 60}, {"h", 3600}};
  app.add_option("--time-limit", arguments.seconds_max, "for the search: 30s, 10m, 2h")
      ->transform(CLI::AsNumberWithUnit(units))
      ->default_str("2m");
  app.add_option("--memory-limit", arguments.memory_max, "for the search: 512MB, 4GB")
      ->transform(CLI::AsSizeValue(false))
      ->default_str("1GB");
}

CheckResult check_within(const Arguments& arguments, const History& history) {
  const SystemClock clock;
  ProgressLine line(clock);
  Limits limits{.steps_max = ~std::uint64_t{0},
                .configurations_max = 1U << 24,
                .memory_max = arguments.memory_max};
  limits.go_on = [&](const Progress& progress) {
    const std::chrono::duration<double> taken = line.elapsed();
    line.show([&] {
      char text[120];
      std::snprintf(text, sizeof text, "checking: key %zu of %zu, %.0f %% of it, %.0f s",
                    progress.keys_done + 1, progress.keys, progress.part_of_key * 100,
                    taken.count());
      return std::string(text);
    });
    return taken.count() < arguments.seconds_max;
  };
  return check(history, limits);
}

void print(const Report& report) {
  const CheckResult& result = report.result;
  const char* const text = result.verdict == Verdict::linearizable       ? "linearizable"
                           : result.verdict == Verdict::not_linearizable ? "not linearizable"
                                                                         : "undecided";
  std::printf("%s: %s (%zu operations on %zu %s)\n", report.file.c_str(), text,
              report.history.operations().size(), result.keys, result.keys == 1 ? "key" : "keys");
  if (result.undecided_keys > 0) {
    std::printf("%zu of them could not be decided within --time-limit and --memory-limit\n",
                result.undecided_keys);
  }
  for (const Violation& violation : result.violations) {
    std::printf("\n%s", render(report.history, violation).c_str());
  }
}

int run(const Arguments& arguments) {
  const auto text = read_file(arguments.file, arguments.memory_max);
  if (!text) return complain(text.error().detail);
  const std::string name = arguments.file == "-" ? "standard input" : arguments.file;
  const auto guessed = guess_format(*text);
  if (arguments.format.empty() && !guessed) {
    return complain(name + ":1: no history in a known format (say which with --format)");
  }
  const Format format = arguments.format.empty() ? *guessed : formats().at(arguments.format);
  const auto history = read_history(*text, format, name);
  if (!history) return complain(history.error().detail);
  if (history->operations().empty()) return complain(name + ":1: there is no operation in it");

  const CheckResult result = check_within(arguments, *history);
  Report report{*history, result, name, {}};
  for (const auto& [format_name, of] : formats()) {
    if (of == format) report.format = format_name;
  }
  if (arguments.json) {
    std::fputs(json_report(report).c_str(), stdout);
  } else {
    print(report);
  }
  if (!arguments.html.empty()) {
    const Status written = write_file(arguments.html, html_report(report));
    if (!written) return complain(written.error().detail);
  }
  switch (result.verdict) {
    case Verdict::linearizable:
      return linearizable;
    case Verdict::not_linearizable:
      return not_linearizable;
    case Verdict::undecided:
      break;
  }
  return undecided;
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app{"grey-lincheck: is this recorded history linearizable?"};
  app.footer(footer);
  Arguments arguments;
  add_options(app, arguments);
  require_plain_numbers(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : unusable;
  }
  return run(arguments);
}
