// How a node's memory budget is divided: every bound of a node that is counted in bytes, worked out
// from the settings, so that all of them together fit. docs/architecture.md ("Memory and
// back-pressure") has the table.
//
//   10 %  receive windows          10 %  large messages arriving    10 %  answers to be sent
//   10 %  waiting for peers        10 %  values peers answered with
//   40 %  storage engine           10 %  state
//
// Pure.
#pragma once
#include <cstdint>

#include "base/error.h"
#include "cluster/config/node_config.h"
#include "flowcontrol/memory_budget.h"

namespace grey::cluster {

/// What each shard of a node has: with `cores` of them all figures are of one, but for the engine's
/// caches, which they share.
struct MemoryPlan {
  flowcontrol::MemoryBudget::Bytes pools{};

  // Receive windows. Half a window is the most of a frame that is held beside it, so two thirds of
  // the share are granted.
  std::uint64_t client_window_bytes_min = 0;
  std::uint64_t client_window_bytes_max = 0;
  std::uint64_t node_window_bytes = 0;          // data and bulk lane, each
  std::uint64_t node_control_window_bytes = 0;  // control lane
  std::uint64_t node_windows_bytes = 0;         // of all nodes together; clients leave them

  // Messages and answers; what clients leave for nodes.
  std::uint64_t message_bytes_max = 0;
  std::uint64_t messages_spare_bytes = 0;
  std::uint64_t answers_spare_bytes = 0;
  std::uint64_t work_spare_bytes = 0;
  std::uint64_t output_bytes_high = 0;  // of one connection: no new credit
  std::uint64_t output_bytes_max = 0;   // of one connection: no new requests
  std::uint32_t answer_reserve_bytes = 0;
  std::uint32_t request_reserve_bytes = 0;

  // Operations that this node coordinates: they outlive the connections that asked for them.
  std::uint64_t operations_max = 0;
  std::uint64_t operation_bytes = 0;  // what came with them: windows and large messages

  // One link to a peer: what waits on its lanes, in messages of one frame (queues) and in larger
  // ones (streams). Large values go over the bulk lane.
  std::uint64_t peer_queue_bytes = 0;        // data lane
  std::uint64_t peer_data_stream_bytes = 0;  // data lane
  std::uint64_t peer_stream_bytes = 0;       // bulk lane
  std::uint64_t peer_other_bytes = 0;        // the control lane's of both kinds, the bulk queue
  std::uint64_t large_value_bytes_min = 0;

  // Values of writes on their way to replicas that the links have room for.
  std::uint64_t small_values_bytes = 0;
  std::uint64_t large_values_bytes = 0;

  std::uint64_t reply_values_bytes = 0;  // values in answers of replicas, at the coordinator

  // State.
  std::uint64_t replica_cache_bytes = 0;
  std::uint64_t marks_bytes = 0;        // of keys that their home may not write in one round
  std::uint64_t connections_bytes = 0;  // that idle ones keep

  // Engine; the first three of the whole node.
  std::uint64_t block_cache_bytes = 0;
  std::uint64_t memtable_bytes = 0;
  std::uint64_t read_results_bytes = 0;
  std::uint64_t uncommitted_bytes = 0;
  std::uint64_t written_names_bytes = 0;  // the replica's, of what the index has
};

/// Fails with config_bad_value if the limits in `config` cannot all be kept at once; the
/// detail says which one, and what to change it to.
Result<MemoryPlan> plan_memory(const NodeConfig& config);

}  // namespace grey::cluster
