#include "apps/greyctl/core/rebuild_report.h"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <string_view>

#include "apps/greyctl/core/duration.h"
#include "apps/tree_copy/report.h"

namespace grey::ctl {

namespace {

constexpr std::string_view waits_for_prefix = "recovery_waits_for_node_";

double share_done(const RebuildState& state) {
  if (state.parts_lost == 0) return state.done() ? 1 : 0;
  const auto parts_left = static_cast<double>(std::min(state.parts_left, state.parts_lost));
  return 1 - parts_left / static_cast<double>(state.parts_lost);
}

std::uint64_t bytes_per_s(const RebuildView& view) {
  const auto ms = static_cast<std::uint64_t>(view.elapsed.count());
  return ms == 0 ? 0 : (view.now.bytes - std::min(view.first.bytes, view.now.bytes)) * 1000 / ms;
}

std::string counted(std::uint64_t count, const char* noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string nodes_text(const std::vector<std::uint32_t>& nodes) {
  std::string out = nodes.size() == 1 ? "node " : "nodes ";
  for (const std::uint32_t node : nodes) {
    out += (node == nodes.front() ? "" : ", ") + std::to_string(node);
  }
  return out;
}

std::string time_left(const RebuildView& view) {
  const double done = share_done(view.now) - share_done(view.first);
  if (done <= 0) return "";
  const double left_ms =
      static_cast<double>(view.elapsed.count()) * (1 - share_done(view.now)) / done;
  return "  left " + show_duration(std::chrono::milliseconds(static_cast<std::int64_t>(left_ms)));
}

}  // namespace

RebuildState rebuild_state_of(const Json& document) {
  RebuildState state;
  const auto counters = document.find("counters");
  if (counters == document.end() || !counters->is_object()) return state;
  const auto number = [&](const char* name) -> std::uint64_t {
    const auto found = counters->find(name);
    return found != counters->end() && found->is_number_unsigned() ? found->get<std::uint64_t>()
                                                                   : 0;
  };
  state.ranges_lost = number("recovery_ranges_lost");
  state.ranges_left = number("recovery_ranges_left");
  state.ranges_held_up = number("recovery_ranges_held_up");
  state.parts_lost = number("recovery_parts_lost");
  state.parts_left = number("recovery_parts_left");
  state.keys_left = number("recovery_keys_left");
  state.keys_held_up = number("recovery_keys_held_up");
  state.records = number("recovered_records");
  state.bytes = number("recovered_bytes");
  for (const auto& [name, count] : counters->items()) {
    if (!std::string_view(name).starts_with(waits_for_prefix)) continue;
    std::uint32_t node = 0;
    const char* const digits = name.data() + waits_for_prefix.size();
    std::from_chars(digits, name.data() + name.size(), node);
    if (node != 0) state.waits_for.push_back(node);
  }
  return state;
}

std::string progress_line(const RebuildView& view) {
  constexpr std::size_t bar_width = 28;
  const RebuildState& now = view.now;
  const double done = share_done(now);
  std::string bar(static_cast<std::size_t>(done * bar_width), '#');
  bar.resize(bar_width, '.');
  char percent[16];
  std::snprintf(percent, sizeof percent, "%3.0f %%", done * 100);
  const std::uint64_t ranges_done = now.ranges_lost - std::min(now.ranges_left, now.ranges_lost);
  std::string out = "[" + bar + "] " + percent + "  " + std::to_string(ranges_done) + "/" +
                    std::to_string(now.ranges_lost) + " ranges  " +
                    tree_copy::show_bytes(now.bytes) + "  " +
                    tree_copy::show_bytes(bytes_per_s(view)) + "/s" + time_left(view);
  if (!now.waits_for.empty()) out += "  waits for " + nodes_text(now.waits_for);
  return out;
}

std::string print_rebuild(const RebuildView& view, OutputFormat format) {
  const RebuildState& now = view.now;
  if (is_json(format)) {
    return dump({{"schema", "grey/rebuild/1"},
                 {"node", view.node},
                 {"complete", now.done()},
                 {"ranges_left", now.ranges_left},
                 {"ranges_held_up", now.ranges_held_up},
                 {"keys_left", now.keys_left},
                 {"keys_held_up", now.keys_held_up},
                 {"records", now.records},
                 {"bytes", now.bytes},
                 {"took_s", static_cast<double>(view.elapsed.count()) / 1000},
                 {"bytes_per_s", bytes_per_s(view)},
                 {"waits_for", now.waits_for}},
                format);
  }
  const std::string node = "node " + std::to_string(view.node);
  const std::string way_out = "`greyd accept-loss --help` tells how to go on with what is left.\n";
  if (now.is_over() && now.ranges_left > 0) {
    return node + " has no vote in " + counted(now.ranges_left, "range") +
           ", and cannot get it back" +
           (now.waits_for.empty() ? "" : ": the same is lost at " + nodes_text(now.waits_for)) +
           ".\n" + way_out;
  }
  if (now.is_over() && !now.done()) {
    return node + " votes in all of its ranges, but not on " + counted(now.keys_held_up, "key") +
           " that another node cannot read either.\nIts log names them: look for \"cannot be "
           "mended\".\n" +
           way_out;
  }
  if (!now.done()) {
    std::string out = node + " has no vote yet " +
                      (now.ranges_left > 0 ? "in " + counted(now.ranges_left, "range")
                                           : "on " + counted(now.keys_left, "key"));
    if (!now.waits_for.empty()) out += "; it waits for " + nodes_text(now.waits_for);
    return out + "\n";
  }
  if (view.first.done()) return node + " has all of its data and votes everywhere\n";
  return node + " has its data back and votes everywhere: " + std::to_string(now.records) +
         " records, " + tree_copy::show_bytes(now.bytes) + ", in " + show_duration(view.elapsed) +
         "\n";
}

}  // namespace grey::ctl
