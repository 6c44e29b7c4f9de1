// Rows of the catalogue of metrics that a simulated node cannot move, because its transport, engine
// or process is not the real one. tests/cluster/metrics_test.cc moves them; all others are moved by
// cluster/node/metric_exercises_test.cc. A row in neither fails the tests.
#pragma once
#include <array>
#include <string_view>

namespace grey::cluster::testing {

inline constexpr std::array<std::string_view, 18> moved_by_processes = {
    "grey_storage_commit_queue_bytes",
    "grey_storage_reads_queued",
    "grey_storage_reader_threads",
    "grey_storage_device_bound",
    "grey_storage_memtable_bytes",
    "grey_storage_block_cache_bytes",
    "grey_storage_table_bytes",
    "grey_storage_keys",
    "grey_storage_compaction_pending_bytes",
    "grey_peer_round_trip_seconds",
    "grey_transport_received_bytes_total",
    "grey_transport_sent_bytes_total",
    "grey_transport_receives_total",
    "grey_transport_sends_total",
    "grey_transport_accepts_total",
    "grey_transport_accept_pauses_total",
    "grey_transport_system_calls_total",
    "grey_transport_buffer_shortages_total",
};

}  // namespace grey::cluster::testing
