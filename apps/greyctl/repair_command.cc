// repair status: whether all replicas hold the same, and how far repair is. Nothing starts it: the
// nodes compare and mend their ranges by themselves, all the time.
#include <memory>
#include <thread>

#include "apps/greyctl/commands.h"
#include "apps/greyctl/core/duration.h"
#include "apps/greyctl/core/repair_report.h"
#include "apps/greyctl/node_reports.h"
#include "apps/greyctl/progress_line.h"
#include "base/clock.h"

namespace grey::ctl {

namespace {

constexpr std::chrono::milliseconds look_interval{250};

struct RepairArguments {
  bool with_ranges = false;
  std::chrono::milliseconds wait{};
};

ExitCode run_repair_status(const Context& context, const RepairArguments& arguments) {
  const auto client = context.connect();
  if (!client) return context.report(client.error());
  const auto look = [&]() -> std::expected<RepairState, Problem> {
    const auto report = ask_nodes(context, **client, "repair status", true);
    if (!report) return std::unexpected(report.error());
    return repair_state_of(*report);
  };
  auto first = look();
  if (!first) return context.report(first.error());
  RepairView view{.first = *first, .now = *first};
  const SystemClock clock;
  const MonotonicTime began = clock.now();
  ProgressLine progress(context.format());
  while (view.elapsed < arguments.wait && !view.now.done()) {
    progress.show(progress_line(view));
    std::this_thread::sleep_for(look_interval);
    auto now = look();
    if (!now) return context.report(now.error());
    view.now = *std::move(now);
    view.elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(clock.now() - began);
  }
  return context.print({.out = print_repair(view, context.format(), arguments.with_ranges)},
                       view.now.done() ? ExitCode::ok : ExitCode::degraded);
}

}  // namespace

void add_repair_command(CLI::App& app, Run& chosen) {
  CLI::App* repair = app.add_subcommand("repair", "How replicas are kept alike");
  repair->require_subcommand(1);
  CLI::App* command = repair->add_subcommand(
      "status", "Show whether all replicas hold the same, and how far repair is");
  const auto arguments = std::make_shared<RepairArguments>();
  command->add_flag("--ranges", arguments->with_ranges, "each range, not only each two nodes");
  command
      ->add_option_function<std::string>(
          "--wait",
          [arguments](const std::string& text) {
            const auto wait = parse_duration(text);
            if (!wait) throw CLI::ValidationError("--wait", wait.error().message());
            arguments->wait = *wait;
          },
          "until every range is in sync, for so long at most (2m)")
      ->type_name("DURATION");
  command->footer(R"(Examples:
  greyctl repair status
  greyctl repair status --wait 5m                after a node has come back
  greyctl repair status --ranges -o json | jq '.ranges[] | select(.state != "in_sync")'
Nodes compare their ranges by themselves: when a peer comes back, and every few hours. There is
nothing to start. While clients write, a range may differ for a moment.
Exit status 0: all replicas were alike when they were last compared. 9: some were not, or a node is
away.)");
  command->callback([&chosen, arguments] {
    chosen = [arguments](const Context& context) { return run_repair_status(context, *arguments); };
  });
}

}  // namespace grey::ctl
