#include "apps/greyctl/core/repair_report.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "apps/greyctl/core/duration.h"
#include "apps/greyctl/core/table.h"
#include "apps/greyctl/core/text.h"
#include "apps/tree_copy/report.h"

namespace grey::ctl {

namespace {

using std::chrono::milliseconds;

std::uint64_t number_at(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

ReplicaPair pair_of(std::uint32_t node, const Json& range) {
  const auto state = range.find("state");
  return {.range = number_at(range, "range"),
          .node = node,
          .peer = static_cast<std::uint32_t>(number_at(range, "peer")),
          .state = state != range.end() && state->is_string() ? state->get<std::string>() : unsaid,
          .in_sync_for = milliseconds(number_at(range, "in_sync_ms")),
          .leaves_different = number_at(range, "leaves_different"),
          .keys_left = number_at(range, "keys_left")};
}

/// Two nodes and all ranges of which both have a replica.
struct NodePair {
  std::size_t ranges = 0;
  std::size_t in_sync = 0;
  std::uint64_t leaves_different = 0;
  std::uint64_t keys_left = 0;
  milliseconds in_sync_for = milliseconds::max();  // the shortest of them
};

std::map<std::pair<std::uint32_t, std::uint32_t>, NodePair> by_nodes(const RepairState& state) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, NodePair> nodes;
  for (const ReplicaPair& pair : state.pairs) {
    NodePair& sum = nodes[std::minmax(pair.node, pair.peer)];
    ++sum.ranges;
    sum.in_sync += pair.in_sync() ? 1 : 0;
    sum.leaves_different += pair.leaves_different;
    sum.keys_left += pair.keys_left;
    sum.in_sync_for = std::min(sum.in_sync_for, pair.in_sync_for);
  }
  return nodes;
}

std::string token_text(std::uint64_t token) {
  char text[17];
  std::snprintf(text, sizeof text, "%016llx", static_cast<unsigned long long>(token));
  return text;
}

std::string since(bool in_sync, milliseconds for_so_long) {
  return in_sync ? show_duration(for_so_long) : unsaid;
}

std::uint64_t moved(const RepairView& view) {
  return view.now.bytes_moved - std::min(view.first.bytes_moved, view.now.bytes_moved);
}

std::uint64_t moved_bytes_per_s(const RepairView& view) {
  const auto ms = static_cast<std::uint64_t>(view.elapsed.count());
  return ms == 0 ? 0 : moved(view) * 1000 / ms;
}

/// At the pace at which replicas have come into sync so far.
std::optional<milliseconds> time_until_in_sync(const RepairView& view) {
  const std::size_t before = view.first.in_sync();
  const std::size_t now = view.now.in_sync();
  if (now <= before) return std::nullopt;
  return view.elapsed * static_cast<std::int64_t>(view.now.pairs.size() - now) /
         static_cast<std::int64_t>(now - before);
}

std::string keys_text(const RepairState& state) {
  const auto bytes = state.bytes_left();
  return std::to_string(state.keys_left()) + " keys to go" +
         (bytes && *bytes > 0 ? " (" + tree_copy::show_bytes(*bytes) + ")" : "");
}

std::string table_of_nodes(const RepairState& state) {
  Table table({{"NODES"},
               {"RANGES", Align::right},
               {"IN SYNC", Align::right},
               {"FOR", Align::right},
               {"LEAVES THAT DIFFER", Align::right},
               {"KEYS TO GO", Align::right}});
  for (const auto& [nodes, sum] : by_nodes(state)) {
    table.add({std::to_string(nodes.first) + " and " + std::to_string(nodes.second),
               std::to_string(sum.ranges), std::to_string(sum.in_sync),
               since(sum.in_sync == sum.ranges, sum.in_sync_for),
               std::to_string(sum.leaves_different), std::to_string(sum.keys_left)});
  }
  return table.to_string();
}

std::string table_of_ranges(const RepairState& state) {
  Table table({{"RANGE UP TO"},
               {"NODES"},
               {"STATE"},
               {"FOR", Align::right},
               {"LEAVES THAT DIFFER", Align::right},
               {"KEYS TO GO", Align::right}});
  for (const ReplicaPair& pair : state.pairs) {
    table.add({token_text(pair.range),
               std::to_string(pair.node) + " and " + std::to_string(pair.peer),
               show_bytes_as_text(pair.state, true), since(pair.in_sync(), pair.in_sync_for),
               std::to_string(pair.leaves_different), std::to_string(pair.keys_left)});
  }
  return table.to_string();
}

std::string repair_text(const RepairView& view, bool with_ranges) {
  const RepairState& now = view.now;
  std::string out = (with_ranges ? table_of_ranges(now) : table_of_nodes(now)) + "\n";
  for (const std::uint32_t node : now.silent) {
    out += "node " + std::to_string(node) + " does not answer: what it compares is not known\n";
  }
  out += "repair has moved " + tree_copy::show_bytes(now.bytes_moved) +
         " since the nodes started, " + std::to_string(now.records_sent) + " records among it\n";
  if (now.done()) return out + "in sync: every range with all of its replicas\n";
  return out + "not in sync: " + progress_line(view) + "\n";
}

Json pair_json(const ReplicaPair& pair) {
  return {{"range", token_text(pair.range)},
          {"nodes", {pair.node, pair.peer}},
          {"state", pair.state},
          {"in_sync_s", static_cast<double>(pair.in_sync_for.count()) / 1000},
          {"leaves_different", pair.leaves_different},
          {"keys_left", pair.keys_left}};
}

Json repair_json(const RepairView& view) {
  const RepairState& now = view.now;
  const auto bytes_left = now.bytes_left();
  const auto left = time_until_in_sync(view);
  return {{"schema", "grey/repair/1"},
          {"in_sync", now.done()},
          {"in_sync_s", static_cast<double>(now.in_sync_for().count()) / 1000},
          {"replicas_compared", now.pairs.size()},
          {"replicas_in_sync", now.in_sync()},
          {"keys_left", now.keys_left()},
          {"bytes_left", bytes_left ? Json(*bytes_left) : Json()},
          {"bytes_moved", now.bytes_moved},
          {"records_sent", now.records_sent},
          {"took_s", static_cast<double>(view.elapsed.count()) / 1000},
          {"bytes_moved_meanwhile", moved(view)},
          {"bytes_per_s", moved_bytes_per_s(view)},
          {"left_s", left ? Json(static_cast<double>(left->count()) / 1000) : Json()},
          {"silent", now.silent}};
}

}  // namespace

std::size_t RepairState::in_sync() const {
  return static_cast<std::size_t>(std::ranges::count_if(pairs, &ReplicaPair::in_sync));
}

std::uint64_t RepairState::keys_left() const {
  return std::accumulate(pairs.begin(), pairs.end(), std::uint64_t{0},
                         [](std::uint64_t sum, const auto& pair) { return sum + pair.keys_left; });
}

std::optional<std::uint64_t> RepairState::bytes_left() const {
  if (records_sent == 0) return std::nullopt;
  return keys_left() * value_bytes_sent / records_sent;
}

milliseconds RepairState::in_sync_for() const {
  if (!done()) return milliseconds(0);
  return std::ranges::min_element(pairs, {}, &ReplicaPair::in_sync_for)->in_sync_for;
}

RepairState repair_state_of(const ClusterReport& report) {
  RepairState state;
  for (const NodeReport& row : report.nodes) {
    if (!row.answered) {
      state.silent.push_back(row.node.id);
      continue;
    }
    const Json counters = row.document.value("counters", Json::object());
    state.bytes_moved += number_at(counters, "repair_bytes");
    state.records_sent += number_at(counters, "repair_records_taught");
    state.value_bytes_sent += number_at(counters, "repair_value_bytes_taught");
    const auto ranges = row.document.find("ranges");
    if (ranges == row.document.end() || !ranges->is_array()) continue;
    for (const Json& range : *ranges) {
      if (range.is_object()) state.pairs.push_back(pair_of(row.node.id, range));
    }
  }
  std::ranges::sort(state.pairs, {}, [](const ReplicaPair& pair) {
    return std::tuple(pair.range, pair.node, pair.peer);
  });
  return state;
}

std::string progress_line(const RepairView& view) {
  const RepairState& now = view.now;
  std::string out = std::to_string(now.in_sync()) + " of " + std::to_string(now.pairs.size()) +
                    " replicas compared are in sync, " + keys_text(now);
  if (view.elapsed > milliseconds(0)) {
    out += ", " + tree_copy::show_bytes(moved_bytes_per_s(view)) + "/s";
  }
  if (const auto left = time_until_in_sync(view)) out += ", left " + show_duration(*left);
  return out;
}

std::string print_repair(const RepairView& view, OutputFormat format, bool with_ranges) {
  switch (format) {
    case OutputFormat::table:
      return repair_text(view, with_ranges);
    case OutputFormat::raw:
      return view.now.done() ? "in sync\n" : "not in sync\n";
    case OutputFormat::json:
    case OutputFormat::ndjson:
      break;
  }
  Json document = repair_json(view);
  if (with_ranges) {
    document["ranges"] = Json::array();
    for (const ReplicaPair& pair : view.now.pairs) document["ranges"].push_back(pair_json(pair));
  }
  return dump(document, format);
}

}  // namespace grey::ctl
