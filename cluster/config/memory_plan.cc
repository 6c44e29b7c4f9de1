#include "cluster/config/memory_plan.h"

#include <algorithm>
#include <bit>
#include <string>

#include "protocol/messages.h"

namespace grey::cluster {

namespace {

using flowcontrol::Pool;

constexpr std::uint64_t kib = 1024;
constexpr std::uint64_t mib = 1024 * kib;

// A value's key, its envelope and what it is called on the way.
constexpr std::uint64_t message_overhead_bytes = 64 * kib;
// However small values may be: pages of listings, the status.
constexpr std::uint64_t message_bytes_min = 4 * mib;
// Places for connections that have not said HELLO (rpc::ServerOptions::handshakes_max).
constexpr std::uint64_t handshakes = 64;
// An operation with what a coordinator, a replica and the links keep of it, without its value.
constexpr std::uint32_t request_bytes = 6 * kib;
// What a connection keeps when it does nothing: 11 KiB at first, 21 KiB once it was busy
// (measured).
constexpr std::uint64_t idle_connection_bytes = 24 * kib;

std::uint64_t percent_of(std::uint64_t budget, std::uint64_t percent) {
  return budget / 100 * percent;
}

MemoryPlan divide(std::uint64_t budget, std::uint64_t peers, std::uint64_t value_bytes_max) {
  MemoryPlan plan;
  const std::uint64_t tenth = percent_of(budget, 10);
  const std::uint64_t engine = percent_of(budget, 40);
  const auto pool = [&plan](Pool which) -> std::uint64_t& {
    return plan.pools[static_cast<std::size_t>(which)];
  };

  pool(Pool::ingress) = tenth * 2 / 3;
  plan.client_window_bytes_min = 16 * kib;
  plan.client_window_bytes_max = 1 * mib;
  if (peers > 0) {
    plan.node_window_bytes =
        std::clamp(std::bit_floor(pool(Pool::ingress) / (8 * peers)), 64 * kib, 1 * mib);
    plan.node_control_window_bytes = 64 * kib;
    plan.node_windows_bytes = peers * (2 * plan.node_window_bytes + plan.node_control_window_bytes);
  }

  pool(Pool::messages) = tenth;
  plan.messages_spare_bytes = tenth / 2;
  // A compare-and-swap may carry two values.
  plan.message_bytes_max = std::min<std::uint64_t>(
      protocol::limit::message_bytes,
      std::max(2 * value_bytes_max, message_bytes_min) + message_overhead_bytes);

  pool(Pool::egress) = tenth;
  plan.answers_spare_bytes = tenth / 4;
  plan.output_bytes_max = tenth / 16;
  plan.output_bytes_high = tenth / 64;
  plan.answer_reserve_bytes =
      static_cast<std::uint32_t>(std::min<std::uint64_t>(64 * kib, tenth / 512));

  const std::uint64_t link = tenth / std::max<std::uint64_t>(peers, 1);
  plan.peer_other_bytes = link / 64;
  plan.peer_queue_bytes = std::min(8 * mib, link / 16);
  plan.peer_data_stream_bytes = std::min(mib / 2, link / 32);
  plan.peer_stream_bytes =
      link - 3 * plan.peer_other_bytes - plan.peer_queue_bytes - plan.peer_data_stream_bytes;
  plan.large_value_bytes_min = plan.peer_data_stream_bytes / 2;
  // A value takes two of the links. Half of a bulk lane is left to repair, and to a third replica
  // that is behind.
  const std::uint64_t pairs = std::max<std::uint64_t>(peers / 2, 1);
  plan.small_values_bytes = pairs * plan.peer_queue_bytes;
  plan.large_values_bytes = pairs * plan.peer_stream_bytes / 2;
  plan.reply_values_bytes = tenth;

  pool(Pool::engine) = engine;
  plan.block_cache_bytes = engine / 4;
  plan.memtable_bytes = engine / 4;
  plan.written_names_bytes = engine / 5;
  // The loops take them within a turn; beyond it readers only wait for that.
  plan.read_results_bytes = engine / 20;
  // An eighth at most, and once more in the write that joins several. Each of three homes has a
  // value under way here, and may send its next before that is durable.
  plan.uncommitted_bytes = std::min(std::max(32 * mib, 6 * value_bytes_max), engine / 8);

  // The rest: caches, work and what connections keep.
  const std::uint64_t state = budget - 5 * tenth - engine;
  plan.marks_bytes = state / 50;
  plan.replica_cache_bytes = state / 2 - plan.marks_bytes;
  pool(Pool::state) = state / 4;
  plan.connections_bytes = state / 4;
  plan.work_spare_bytes = pool(Pool::state) / 4;
  plan.request_reserve_bytes = request_bytes;
  plan.operations_max = pool(Pool::state) / request_bytes;
  plan.operation_bytes = pool(Pool::ingress) + pool(Pool::messages);
  return plan;
}

std::uint64_t peers_of(const NodeConfig& config) {
  return config.topology.nodes.empty() ? 0 : config.topology.nodes.size() - 1;
}

// Of one shard. They all get the same part: which ranges are busy changes, the budget does not.
MemoryPlan plan_of(const NodeConfig& config, std::uint64_t budget_bytes) {
  MemoryPlan plan = divide(budget_bytes / config.cores, peers_of(config), config.value_bytes_max);
  plan.block_cache_bytes *= config.cores;
  plan.memtable_bytes *= config.cores;
  plan.read_results_bytes *= config.cores;
  return plan;
}

// How much of `what` a plan has room for.
struct Room {
  const char* setting;  // what could be lowered instead; null: nothing
  std::string what;
  std::uint64_t wanted;
  std::uint64_t there;
};

// The first that does not fit; null setting and nothing wanted if all do.
Room find_shortage(const MemoryPlan& plan, const NodeConfig& config) {
  const auto pool = [&plan](Pool which) { return plan.pools[static_cast<std::size_t>(which)]; };
  const std::uint64_t clients = (config.connections_max + config.cores - 1) / config.cores;
  const std::uint64_t taken =
      2 * plan.node_windows_bytes + handshakes * plan.client_window_bytes_min;
  const std::uint64_t windows = pool(Pool::ingress) > taken ? pool(Pool::ingress) - taken : 0;
  const std::uint64_t value = config.value_bytes_max + message_overhead_bytes;
  const Room rooms[] = {
      {nullptr, "the receive windows of the other nodes", taken, pool(Pool::ingress)},
      {"limits.connections", "connections with a receive window of 16 KiB each", clients,
       windows / plan.client_window_bytes_min},
      {"limits.connections", "connections", clients,
       plan.connections_bytes / idle_connection_bytes},
      {"limits.value_bytes", "bytes of a value that arrives", value,
       pool(Pool::messages) - plan.messages_spare_bytes},
      {"limits.value_bytes", "bytes of a value that waits for a peer", value,
       plan.peer_stream_bytes},
      {"limits.value_bytes", "bytes of a value that is answered", value,
       pool(Pool::egress) - plan.answers_spare_bytes},
      {"limits.value_bytes", "bytes of a value that is written", value, pool(Pool::engine) / 8},
      {"limits.value_bytes", "bytes of values in two answers of replicas", 2 * value,
       plan.reply_values_bytes},
  };
  for (const Room& room : rooms) {
    if (room.wanted > room.there) return room;
  }
  return {nullptr, "", 0, 0};
}

// The smallest budget, in steps of 16 MiB, with which everything fits.
std::uint64_t sufficient_budget(const NodeConfig& config) {
  std::uint64_t low = config.memory_budget_bytes / (16 * mib);
  std::uint64_t high = (std::uint64_t{1} << 44) / (16 * mib);
  while (low + 1 < high) {
    const std::uint64_t middle = (low + high) / 2;
    (find_shortage(plan_of(config, middle * 16 * mib), config).wanted == 0 ? high : low) = middle;
  }
  return high * 16 * mib;
}

}  // namespace

Result<MemoryPlan> plan_memory(const NodeConfig& config) {
  const MemoryPlan plan = plan_of(config, config.memory_budget_bytes);
  const Room shortage = find_shortage(plan, config);
  if (shortage.wanted == 0) return plan;
  std::string advice = "raise memory.budget_bytes to " + std::to_string(sufficient_budget(config));
  if (shortage.setting != nullptr) advice += std::string(", or lower ") + shortage.setting;
  const std::string where =
      config.cores > 1 ? " in each of its " + std::to_string(config.cores) + " shards" : "";
  return fail(ErrorCode::config_bad_value,
              "memory.budget_bytes " + std::to_string(config.memory_budget_bytes) +
                  " has room for " + std::to_string(shortage.there) + " of " +
                  std::to_string(shortage.wanted) + " " + shortage.what + where + ": " + advice);
}

}  // namespace grey::cluster
