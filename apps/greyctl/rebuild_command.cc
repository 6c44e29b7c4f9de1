// rebuild: a node whose disk was lost, or went back to an older state, gets its data from the
// others.
#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <thread>

#include "apps/greyctl/commands.h"
#include "apps/greyctl/core/cluster_report.h"
#include "apps/greyctl/core/rebuild_report.h"
#include "apps/greyctl/dev_control.h"
#include "apps/greyctl/progress_line.h"
#include "base/clock.h"

namespace grey::ctl {

namespace {

using boost::system::error_code;

constexpr std::chrono::milliseconds rebuild_look_interval{500};
/// What is held up is tried again every second, and goes on when the other node's loss is accepted.
constexpr std::chrono::milliseconds held_up_patience{3'000};
constexpr std::chrono::milliseconds look_timeout{3'000};

struct RebuildArguments {
  std::uint32_t node = 0;
  std::string dev_dir = "./grey-dev";
  bool no_wait = false;
};

std::optional<RebuildState> look_at(SyncClient& client, std::uint32_t node) {
  error_code error;
  const StatusResult status = client.status(node, error, {.timeout = look_timeout});
  if (error) return std::nullopt;
  return rebuild_state_of(decode_document(status.document));
}

/// A node of `greyctl dev` is replaced there: true if that is what runs at the endpoint.
Result<bool> replace_in_dev(const RebuildArguments& arguments, const std::string& endpoint,
                            OutputFormat format) {
  const auto nodes = ask_dev(arguments.dev_dir, "status", OutputFormat::json);
  if (!nodes || nodes->code != ExitCode::ok) return false;
  const Json answer = Json::parse(nodes->text, nullptr, false);
  if (!answer.is_object() || !answer.contains("nodes")) return false;
  const auto is_it = [&](const Json& node) {
    return node.value("id", 0u) == arguments.node && node.value("endpoint", "") == endpoint;
  };
  if (std::ranges::none_of(answer["nodes"], is_it)) return false;
  const auto replaced =
      ask_dev(arguments.dev_dir, "replace " + std::to_string(arguments.node), OutputFormat::table);
  if (!replaced) return std::unexpected(replaced.error());
  if (!is_json(format)) std::fputs(replaced->text.c_str(), stderr);
  if (replaced->code != ExitCode::ok) return fail(ErrorCode::storage_io, "it was not replaced");
  return true;
}

Problem advice_for(const NodeView& node) {
  const std::string id = std::to_string(node.id);
  return {.code = ErrorCode::connect_timeout,
          .what = "node " + id + " (" + node.endpoint + ") does not answer",
          .advice =
              "If its disk is lost, or was restored from a backup: on its machine, with an "
              "empty data directory or the restored one,\n"
              "    greyd init --replace --config FILE --node " +
              id + "\n    greyd run --config FILE --node " + id +
              "\nThen run this again: it shows how the data come back. If the disk is sound, "
              "only start the node."};
}

ExitCode run_rebuild(const Context& context, const RebuildArguments& arguments) {
  const auto client = context.connect();
  if (!client) return context.report(client.error());
  error_code error;
  const ClusterView cluster = (*client)->cluster(error);
  if (error) {
    return context.report(explain(code_of(error), cluster.detail, context.situation("rebuild")));
  }
  const auto node = std::ranges::find(cluster.nodes, arguments.node, &NodeView::id);
  if (node == cluster.nodes.end()) {
    return context.report(
        Problem{.code = ErrorCode::usage,
                .what = "there is no node " + std::to_string(arguments.node) + " in the cluster",
                .advice = "`greyctl status` shows its nodes."});
  }
  auto first = look_at(**client, node->id);
  if (!first) {
    const auto replaced = replace_in_dev(arguments, node->endpoint, context.format());
    if (!replaced) return context.report(replaced.error());
    if (!*replaced) return context.report(advice_for(*node));
  }

  const SystemClock clock;
  const MonotonicTime began = clock.now();
  RebuildView view{.node = node->id, .first = first.value_or(RebuildState()), .now = {}};
  view.now = view.first;
  ProgressLine progress(context.format());
  MonotonicTime heard = began;
  MonotonicTime moved = began;
  while (!first || !view.now.done()) {
    if (arguments.no_wait && first) break;
    if (first && view.now.is_over() && heard - moved >= held_up_patience) break;
    std::this_thread::sleep_for(rebuild_look_interval);
    const auto state = look_at(**client, node->id);
    view.elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(clock.now() - began);
    if (state) {
      if (!first) view.first = *(first = state);
      heard = clock.now();
      if (state->parts_left != view.now.parts_left || !state->is_over()) moved = heard;
      view.now = *state;
      progress.show(progress_line(view));
    } else if (clock.now() - heard > context.settings().timeout) {
      return context.report(advice_for(*node));  // it has ended again, and goes on when it is back
    }
  }
  return context.print({.out = print_rebuild(view, context.format())},
                       view.now.done() ? ExitCode::ok : ExitCode::degraded);
}

}  // namespace

void add_rebuild_command(CLI::App& app, Run& chosen) {
  CLI::App* command =
      app.add_subcommand("rebuild", "Bring a node's lost data back, and wait until it votes again");
  const auto arguments = std::make_shared<RebuildArguments>();
  command->add_option("NODE", arguments->node, "its number")->required();
  command->add_flag("--no-wait", arguments->no_wait, "only say how far it is");
  command
      ->add_option("--data-dir", arguments->dev_dir,
                   "of a `greyctl dev`: its node is given an empty disk and started")
      ->capture_default_str();
  command->footer(R"(Examples:
  greyctl rebuild 2                  what to do, and then how far it is
  greyctl rebuild 2 --no-wait -o json
A node whose disk was replaced gives no vote until it has everything back; the others go on meanwhile.
It may be interrupted, and so may any of the nodes: what is there already is not sent again.
Exit status 0: the node votes everywhere. 1: there is no such node. 2: it does not answer; what to do
is said. 9: it is not done: with --no-wait, or because another node has lost the same ranges or keys
(`greyd accept-loss --help`).)");
  command->callback([&chosen, arguments] {
    chosen = [arguments](const Context& context) { return run_rebuild(context, *arguments); };
  });
}

}  // namespace grey::ctl
