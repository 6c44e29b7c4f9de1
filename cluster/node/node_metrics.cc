#include "cluster/node/node_metrics.h"

#include <chrono>
#include <numeric>

#include "base/seconds.h"

namespace grey::cluster {

namespace {

using enum metrics::Kind;
using Figures = const NodeFigures&;
using Out = metrics::Family&;

double value_of(auto figure) { return static_cast<double>(figure); }

/// The sum of a figure over all of the server's connections.
double sum_of(Figures node, std::uint64_t protocol::SessionStats::* figure) {
  return value_of(std::accumulate(
      node.sessions.begin(), node.sessions.end(), std::uint64_t{0},
      [figure](std::uint64_t sum, const auto& session) { return sum + session.*figure; }));
}

metrics::Labels of_peer(const PeerView& peer) { return {{"peer", std::to_string(peer.node)}}; }

/// A figure of each pool of the memory budget that is reserved from (the engine bounds its own).
void for_each_pool(Figures node, Out out,
                   std::uint64_t (flowcontrol::MemoryBudget::*figure)(flowcontrol::Pool)
                       const noexcept) {
  using flowcontrol::Pool;
  for (const Pool pool : {Pool::ingress, Pool::messages, Pool::egress, Pool::state}) {
    out.add({{"pool", std::string(flowcontrol::pool_name(pool))}},
            value_of((node.budget.*figure)(pool)));
  }
}

/// `first`: 1 leaves out those that purged their range.
void add_by_outcome(Out out, const char* label, std::size_t first,
                    const RangePurges::Outcomes& counts) {
  for (std::size_t i = first; i < counts.size(); ++i) {
    out.add({{label, std::string(outcome_name(static_cast<PurgeOutcome>(i)))}},
            value_of(counts[i]));
  }
}

/// Calls `show` with the labels and the view of each lane to each peer.
void for_each_lane(Figures node, auto show) {
  for (const PeerView& peer : node.peers) {
    for (const protocol::Lane lane :
         {protocol::Lane::control, protocol::Lane::data, protocol::Lane::bulk}) {
      metrics::Labels labels = of_peer(peer);
      labels.emplace_back("lane", protocol::lane_name(lane));
      show(labels, peer.lane(lane));
    }
  }
}

// One row each: name, kind, labels, help, and how it is read. In groups, in the order in which
// docs/metrics.md shows them.
constexpr NodeMetric table[] = {
    // ---- the node ----
    {{"grey_node_info", gauge, "node,cluster,version,transport,storage",
      "Always 1; which node this is and what it runs on"},
     [](Figures n, Out out) {
       out.add({{"node", std::to_string(n.node)},
                {"cluster", n.cluster_id},
                {"version", n.server_version},
                {"transport", n.transport_name},
                {"storage", n.storage_name}},
               1);
     }},
    {{"grey_node_serving", gauge, "", "1 while the node takes up requests"},
     [](Figures n, Out out) { out.add(n.state == "serving"); }},
    {{"grey_node_draining", gauge, "", "1 from SIGTERM until the end of the process"},
     [](Figures n, Out out) { out.add(n.state == "stopping"); }},
    {{"grey_node_incarnation", gauge, "", "How many times the node was started on its data"},
     [](Figures n, Out out) { out.add(value_of(n.incarnation)); }},
    {{"grey_node_uptime_seconds", gauge, "", "Since this start"},
     [](Figures n, Out out) { out.add(in_seconds(n.uptime)); }},
    {{"grey_topology_epoch", gauge, "", "The configured cluster.epoch"},
     [](Figures n, Out out) { out.add(value_of(n.epoch)); }},
    {{"grey_topology_nodes", gauge, "", "Nodes in the configured topology"},
     [](Figures n, Out out) { out.add(value_of(n.topology_nodes)); }},
    {{"grey_loop_delay_seconds", histogram, "",
      "How late a timer ran that is due every 200 ms: how long the event loop kept others waiting"},
     [](Figures n, Out out) { out.add(n.loop_delay); }},
    {{"grey_shard_handovers_total", counter, "",
      "Requests for ranges of another shard of this node, handed over to it"},
     [](Figures n, Out out) { out.add(value_of(n.handed_over)); }},

    // ---- clients' operations ----
    {{"grey_operation_seconds", histogram, "kind,outcome",
      "From when the operation was let in to its answer"},
     [](Figures n, Out out) { n.operations.add_latencies_to(out); }},
    {{"grey_operations_in_flight", gauge, "", "Operations that this node coordinates now"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().in_flight())); }},
    {{"grey_bad_requests_total", counter, "",
      "Requests of clients that could not be understood or named no valid tenant"},
     [](Figures n, Out out) { out.add(value_of(n.operations.bad_requests())); }},
    {{"grey_slow_operations_total", counter, "",
      "Operations that took log.slow_operation_ms or longer"},
     [](Figures n, Out out) { out.add(value_of(n.operations.slow())); }},

    // ---- listings ----
    {{"grey_listing_pages_total", counter, "",
      "Pages of listings that clients asked this node for"},
     [](Figures n, Out out) { out.add(value_of(n.listing.listings)); }},
    {{"grey_listing_pages_refused_total", counter, "",
      "Pages refused because too many waited, or for too long"},
     [](Figures n, Out out) { out.add(value_of(n.listing.refused)); }},
    {{"grey_listing_pages_failed_total", counter, "",
      "Pages that could not be made for another reason"},
     [](Figures n, Out out) { out.add(value_of(n.listing.failed)); }},
    {{"grey_listing_keys_total", counter, "", "Keys returned in pages of listings"},
     [](Figures n, Out out) { out.add(value_of(n.listing.keys)); }},
    {{"grey_listing_names_total", counter, "", "Names that pages were decided from"},
     [](Figures n, Out out) { out.add(value_of(n.listing.names)); }},
    {{"grey_listing_names_undecided_total", counter, "",
      "Names that the replicas did not agree on, so that the key was read"},
     [](Figures n, Out out) { out.add(value_of(n.listing.undecided)); }},
    {{"grey_listing_reads_total", counter, "", "Keys read for listings, also for their values"},
     [](Figures n, Out out) { out.add(value_of(n.listing.reads)); }},
    {{"grey_listing_scans_total", counter, "",
      "Scans that this node asked of replicas, its own included"},
     [](Figures n, Out out) { out.add(value_of(n.listing.scans)); }},
    {{"grey_listing_scans_lost_total", counter, "", "Of these, those without an answer"},
     [](Figures n, Out out) { out.add(value_of(n.listing.scans_lost)); }},
    {{"grey_scans_total", counter, "", "Scans of names that this node's replica was asked for"},
     [](Figures n, Out out) { out.add(value_of(n.store.scanner().counters().scans)); }},
    {{"grey_scans_failed_total", counter, "", "Scans that the storage engine could not read"},
     [](Figures n, Out out) { out.add(value_of(n.store.scanner().counters().failed)); }},
    {{"grey_scan_answer_bytes_total", counter, "",
      "Names and what is known of them in answers to scans"},
     [](Figures n, Out out) { out.add(value_of(n.store.scanner().counters().bytes)); }},

    // ---- admission ----
    {{"grey_admission_limit", gauge, "",
      "Operations of clients that may be in service at once, as found by their delays"},
     [](Figures n, Out out) { out.add(value_of(n.admission.limit())); }},
    {{"grey_admission_in_service", gauge, "",
      "Operations of clients that were let in and are not answered"},
     [](Figures n, Out out) { out.add(value_of(n.admission.in_service())); }},
    {{"grey_admission_waiting", gauge, "", "Operations of clients that wait to be let in"},
     [](Figures n, Out out) { out.add(value_of(n.admission.waiting())); }},
    {{"grey_admitted_total", counter, "", "Operations of clients that were let in"},
     [](Figures n, Out out) { out.add(value_of(n.admission.counters().started)); }},
    {{"grey_admitted_after_waiting_total", counter, "",
      "Of those, the ones that had to wait for it"},
     [](Figures n, Out out) { out.add(value_of(n.admission.counters().waited)); }},
    {{"grey_admission_wait_seconds_total", counter, "", "What these have waited, together"},
     [](Figures n, Out out) { out.add(in_seconds(n.admission.counters().wait_total)); }},
    {{"grey_refused_total", counter, "reason",
      "Operations answered overloaded before they were begun: would have waited too long (delay), "
      "the queue was full (full), too little time was left (deadline)"},
     [](Figures n, Out out) {
       const breaker::AdmissionCounters& counters = n.admission.counters();
       out.add({{"reason", "delay"}}, value_of(counters.refused_delay));
       out.add({{"reason", "full"}}, value_of(counters.refused_full));
       out.add({{"reason", "deadline"}}, value_of(counters.refused_deadline));
     }},
    {{"grey_expired_waiting_total", counter, "",
      "Operations whose deadline passed while they waited to be let in"},
     [](Figures n, Out out) { out.add(value_of(n.admission.counters().expired)); }},
    {{"grey_abandoned_waiting_total", counter, "",
      "Operations that nobody wanted any more when their turn came"},
     [](Figures n, Out out) { out.add(value_of(n.admission.counters().abandoned)); }},
    {{"grey_bulk_requests_total", counter, "",
      "Requests on bulk lanes carried out, one for each look at the sockets"},
     [](Figures n, Out out) { out.add(value_of(n.bulk.counters().done)); }},
    {{"grey_bulk_requests_refused_total", counter, "",
      "Requests on bulk lanes answered overloaded"},
     [](Figures n, Out out) { out.add(value_of(n.bulk.counters().refused)); }},
    {{"grey_bulk_requests_waiting", gauge, "", "Requests on bulk lanes that wait for their turn"},
     [](Figures n, Out out) { out.add(value_of(n.bulk.waiting())); }},

    // ---- coordinator ----
    {{"grey_operations_started_total", counter, "", "Operations taken up by the coordinator"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().started)); }},
    {{"grey_operations_finished_total", counter, "", "Operations that ended, in whatever way"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().finished)); }},
    {{"grey_one_round_writes_total", counter, "",
      "Writes that were applied in one round under the promise of their range"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().fast_writes)); }},
    {{"grey_prepare_rounds_total", counter, "", "Rounds of PREPARE for single keys"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().prepares)); }},
    {{"grey_read_rounds_total", counter, "", "Rounds of READ"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().read_rounds)); }},
    {{"grey_wider_reads_total", counter, "",
      "Reads that asked more than a majority: it did not agree, or not soon"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().wider_reads)); }},
    {{"grey_hedges_withheld_total", counter, "",
      "Times that a late read asked no more replicas: its own were busy, and hedges had not "
      "helped"},
     [](Figures n, Out out) {
       out.add(value_of(n.store.coordinator().counters().hedges_withheld));
     }},
    {{"grey_wider_writes_total", counter, "",
      "Writes of a home whose first majority took longer than usual"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().wider_writes)); }},
    {{"grey_shared_writes_total", counter, "",
      "Writes that waited for their key and needed no round of their own: overtaken, or a failed "
      "CAS"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().shared_writes)); }},
    {{"grey_paced_writes_total", counter, "",
      "Writes that waited until the values of others had reached the replicas"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().paced_writes)); }},
    {{"grey_paced_cold_operations_total", counter, "",
      "Operations that waited until this node's device had read the keys of others"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().paced_cold)); }},
    {{"grey_outcomes_unknown_total", counter, "", "Operations whose outcome stayed unknown"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().unknown)); }},
    {{"grey_expiry_writes_total", counter, "",
      "Expiry writes chosen for operations that met an expired value"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().expiry_writes)); }},
    {{"grey_stale_reads_total", counter, "", "Stale reads (level one) answered"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().stale_reads)); }},
    {{"grey_level_all_unmet_total", counter, "",
      "Operations of level all that not all replicas answered or accepted"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().all_unmet)); }},
    {{"grey_async_answers_total", counter, "", "Async writes answered before they were chosen"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().async_answers)); }},
    {{"grey_async_unsettled_total", counter, "",
      "Of those, writes that ended without being known to be applied"},
     [](Figures n, Out out) {
       out.add(value_of(n.store.coordinator().counters().async_unsettled));
     }},
    {{"grey_async_under_way", gauge, "", "Async writes that were answered and are not chosen yet"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().answered_early())); }},
    {{"grey_home_ranges", gauge, "", "Ranges whose promise this node holds"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().homes_held())); }},
    {{"grey_range_promises_total", counter, "", "Promises of ranges that this node acquired"},
     [](Figures n, Out out) {
       out.add(value_of(n.store.coordinator().counters().range_promises));
     }},
    {{"grey_range_promises_lost_total", counter, "", "Promises of ranges that went to other nodes"},
     [](Figures n, Out out) {
       out.add(value_of(n.store.coordinator().counters().range_promises_lost));
     }},

    // ---- replica ----
    {{"grey_replica_requests_total", counter, "",
      "Requests to this node's replica, its own included"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().requests)); }},
    {{"grey_replica_changes_total", counter, "", "Changes of registers, promises included"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().changes)); }},
    {{"grey_replica_commits_total", counter, "", "Batches of changes given to the storage engine"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().commits)); }},
    {{"grey_replica_commit_seconds", histogram, "",
      "From giving a batch to the storage engine to its being on stable storage"},
     [](Figures n, Out out) { out.add(n.store.replica().counters().commit_latency); }},
    {{"grey_replica_cache_hits_total", counter, "", "Key states found in memory"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().cache_hits)); }},
    {{"grey_replica_cache_misses_total", counter, "", "Key states read from the storage engine"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().cache_misses)); }},
    {{"grey_replica_unread_accepts_total", counter, "",
      "Writes of keys whose state was neither in memory nor read"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().unread_accepts)); }},
    {{"grey_replica_names_spared_total", counter, "",
      "Those of them that left the index alone, since it was known to have the name"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().names_spared)); }},
    {{"grey_replica_written_names_bytes", gauge, "", "Memory of the names that are known so"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().written_names_bytes())); }},
    {{"grey_replica_busy_ranges", gauge, "",
      "Ranges that take such writes, and have no sums for repair meanwhile"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().busy_ranges())); }},
    {{"grey_replica_cached_bytes", gauge, "", "Memory of the key states that are cached"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().cached_bytes())); }},
    {{"grey_replica_faulty_records_total", counter, "", "Records that failed their checksum"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().faulty_records)); }},

    // ---- repair ----
    {{"grey_repair_hints_total", counter, "",
      "Records that a replica has missed, as far as is known"},
     [](Figures n, Out out) { out.add(value_of(n.store.repairer().counters().hints)); }},
    {{"grey_repair_keys_checked_total", counter, "", "Keys whose replicas were compared"},
     [](Figures n, Out out) { out.add(value_of(n.store.repairer().counters().keys_checked)); }},
    {{"grey_repair_keys_healed_total", counter, "",
      "Keys whose replicas differed and are alike now"},
     [](Figures n, Out out) { out.add(value_of(n.store.repairer().counters().keys_healed)); }},
    {{"grey_repair_keys_waiting", gauge, "", "Keys that are still to be compared"},
     [](Figures n, Out out) { out.add(value_of(n.store.repairer().hints_waiting())); }},
    {{"grey_repair_ranges_compared_total", counter, "",
      "Ranges compared with another replica's, from their sums"},
     [](Figures n, Out out) { out.add(value_of(n.sweeps.counters().ranges_compared)); }},
    {{"grey_repair_ranges_different_total", counter, "", "Of those, ranges that differed"},
     [](Figures n, Out out) { out.add(value_of(n.sweeps.counters().ranges_different)); }},
    {{"grey_repair_ranges_open", gauge, "",
      "Ranges not known to be in sync with one of their other replicas"},
     [](Figures n, Out out) { out.add(value_of(n.sweeps.pairs() - n.sweeps.in_sync())); }},
    {{"grey_repair_comparison_bytes_total", counter, "", "What the comparisons of ranges said"},
     [](Figures n, Out out) { out.add(value_of(n.sweeps.counters().bytes)); }},

    // ---- purge ----
    {{"grey_purge_tombstones_dropped_total", counter, "",
      "Traces of removed keys that this node's replica has cleared away"},
     [](Figures n, Out out) { out.add(value_of(n.store.tombstones().counters().dropped)); }},
    {{"grey_purge_ranges", gauge, "", "Ranges with traces of removed keys that are to be purged"},
     [](Figures n, Out out) { out.add(value_of(n.store.tombstones().waiting().size())); }},
    {{"grey_purge_ranges_held_up", gauge, "why", "Of those, ranges whose purge came to nothing"},
     [](Figures n, Out out) { add_by_outcome(out, "why", 1, n.purges.held_up()); }},
    {{"grey_purges_total", counter, "outcome", "Purges of ranges that this node began"},
     [](Figures n, Out out) { add_by_outcome(out, "outcome", 0, n.purges.ended()); }},

    // ---- scrub ----
    {{"grey_scrub_passes_total", counter, "what",
      "How often everything was read and checked: what replicas have stored, and the files of the "
      "storage engine"},
     [](Figures n, Out out) {
       out.add({{"what", "records"}}, value_of(n.scrub.passes));
       out.add({{"what", "files"}}, value_of(n.engine.scrub_passes));
     }},
    {{"grey_scrub_bytes_total", counter, "what", "Read and checked"},
     [](Figures n, Out out) {
       out.add({{"what", "records"}}, value_of(n.scrub.bytes));
       out.add({{"what", "files"}}, value_of(n.engine.scrub_bytes));
     }},
    {{"grey_scrub_entries_total", counter, "", "Entries of replicas that were checked"},
     [](Figures n, Out out) { out.add(value_of(n.scrub.entries)); }},
    {{"grey_scrub_findings_total", counter, "kind", "Of those, entries that fail their checksum"},
     [](Figures n, Out out) {
       for (std::size_t i = 0; i < n.scrub.findings.size(); ++i) {
         out.add({{"kind", std::string(scrubbed_kind_names[i])}}, value_of(n.scrub.findings[i]));
       }
     }},

    // ---- storage engine ----
    {{"grey_storage_commits_total", counter, "", "Commits that the storage engine has completed"},
     [](Figures n, Out out) { out.add(value_of(n.engine.commits)); }},
    {{"grey_storage_commits_refused_total", counter, "",
      "Commits refused because the queue or the device was full"},
     [](Figures n, Out out) { out.add(value_of(n.engine.commits_refused)); }},
    {{"grey_storage_log_writes_total", counter, "",
      "Writes to the log, each of one or more commits"},
     [](Figures n, Out out) { out.add(value_of(n.engine.groups)); }},
    {{"grey_storage_syncs_total", counter, "", "Syncs of the log"},
     [](Figures n, Out out) { out.add(value_of(n.engine.syncs)); }},
    {{"grey_storage_commit_bytes_total", counter, "", "Keys and values in commits"},
     [](Figures n, Out out) { out.add(value_of(n.engine.commit_bytes)); }},
    {{"grey_storage_commit_queue_bytes", gauge, "", "Commits that wait for the log"},
     [](Figures n, Out out) { out.add(value_of(n.engine.queued_commit_bytes)); }},
    {{"grey_storage_gets_total", counter, "", "Point reads asked of the storage engine"},
     [](Figures n, Out out) { out.add(value_of(n.engine.gets)); }},
    {{"grey_storage_scans_total", counter, "", "Scans asked of the storage engine"},
     [](Figures n, Out out) { out.add(value_of(n.engine.scans)); }},
    {{"grey_storage_reads_queued", gauge, "", "Reads that wait for a reader"},
     [](Figures n, Out out) { out.add(value_of(n.engine.queued_reads)); }},
    {{"grey_storage_reader_threads", gauge, "",
      "Threads for reads; they are made when all are at work, and stay"},
     [](Figures n, Out out) { out.add(value_of(n.engine.reader_threads)); }},
    {{"grey_storage_device_bound", gauge, "",
      "1 if the last reads of the storage engine have mostly waited for the device"},
     [](Figures n, Out out) { out.add(value_of(n.engine.is_device_bound)); }},
    {{"grey_storage_memtable_bytes", gauge, "", "Written and not yet in a table file"},
     [](Figures n, Out out) { out.add(value_of(n.engine.memtable_bytes)); }},
    {{"grey_storage_block_cache_bytes", gauge, "", "Blocks of table files in memory"},
     [](Figures n, Out out) { out.add(value_of(n.engine.block_cache_bytes)); }},
    {{"grey_storage_table_bytes", gauge, "", "Live table files on the device"},
     [](Figures n, Out out) { out.add(value_of(n.engine.table_bytes)); }},
    {{"grey_storage_keys", gauge, "",
      "Entries in the storage engine, estimated; two for each key, and one for each open promise "
      "or tombstone"},
     [](Figures n, Out out) { out.add(value_of(n.engine.keys_estimated)); }},
    {{"grey_storage_compaction_pending_bytes", gauge, "",
      "What compaction has before it, estimated"},
     [](Figures n, Out out) { out.add(value_of(n.engine.compaction_pending_bytes)); }},

    // ---- connections of clients and nodes to this node ----
    {{"grey_connections", gauge, "", "Connections to this node that are open"},
     [](Figures n, Out out) { out.add(value_of(n.connections)); }},
    {{"grey_connections_accepted_total", counter, "", "Connections accepted"},
     [](Figures n, Out out) { out.add(value_of(n.server.accepted)); }},
    {{"grey_connections_refused_total", counter, "", "Connections refused at a limit"},
     [](Figures n, Out out) { out.add(value_of(n.server.refused)); }},
    {{"grey_connections_closed_total", counter, "reason", "Connections that ended, by error name"},
     [](Figures n, Out out) {
       for (const auto& [code, count] : n.server.closed_by_code) {
         out.add({{"reason", std::string(error_name(code))}}, value_of(count));
       }
     }},
    {{"grey_requests_unanswered", gauge, "", "Requests taken in and not answered yet"},
     [](Figures n, Out out) { out.add(sum_of(n, &protocol::SessionStats::requests_unanswered)); }},
    {{"grey_connections_held_bytes", gauge, "",
      "Received and not released: credit that senders lack"},
     [](Figures n, Out out) { out.add(sum_of(n, &protocol::SessionStats::credit_bytes_held)); }},
    {{"grey_connections_window_bytes", gauge, "", "Receive windows granted, together"},
     [](Figures n, Out out) { out.add(sum_of(n, &protocol::SessionStats::window_bytes)); }},
    {{"grey_connections_withheld_bytes", gauge, "",
      "Credit that could be granted anew and is not yet, or not to who does not read"},
     [](Figures n, Out out) {
       out.add(sum_of(n, &protocol::SessionStats::credit_bytes_withheld));
     }},

    // ---- memory ----
    {{"grey_memory_limit_bytes", gauge, "pool", "Shares of the memory budget"},
     [](Figures n, Out out) { for_each_pool(n, out, &flowcontrol::MemoryBudget::limit); }},
    {{"grey_memory_used_bytes", gauge, "pool", "Reserved of each share now"},
     [](Figures n, Out out) { for_each_pool(n, out, &flowcontrol::MemoryBudget::used); }},
    {{"grey_memory_used_max_bytes", gauge, "pool", "The most that was ever reserved at once"},
     [](Figures n, Out out) { for_each_pool(n, out, &flowcontrol::MemoryBudget::used_max); }},
    {{"grey_memory_refusals_total", counter, "pool",
      "Reservations that did not fit: requests and connections refused"},
     [](Figures n, Out out) { for_each_pool(n, out, &flowcontrol::MemoryBudget::refusals); }},
    {{"grey_operation_bytes", gauge, "", "Keys and values that operations under way came with"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().operation_bytes())); }},
    {{"grey_operations_refused_total", counter, "",
      "Operations beyond the number or the bytes that the coordinator has room for"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().counters().refused)); }},
    {{"grey_reply_value_bytes", gauge, "",
      "Values in answers of replicas that operations under way keep"},
     [](Figures n, Out out) { out.add(value_of(n.store.coordinator().reply_value_bytes())); }},
    {{"grey_replies_dropped_total", counter, "",
      "Answers of replicas that there was no room for; their operations ended as overloaded"},
     [](Figures n, Out out) {
       out.add(value_of(n.store.coordinator().counters().replies_dropped));
     }},
    {{"grey_replica_requests_waiting", gauge, "",
      "Requests to this node's replica that wait for the storage engine"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().waiting())); }},
    {{"grey_replica_requests_refused_total", counter, "",
      "Requests to this node's replica refused to bound what waits"},
     [](Figures n, Out out) { out.add(value_of(n.store.replica().counters().overloaded)); }},

    // ---- peers ----
    {{"grey_peer_up", gauge, "peer", "1 while the peer's control and data lanes are established"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) out.add(of_peer(peer), peer.up);
     }},
    {{"grey_peer_health", gauge, "peer,health",
      "1 for what the failure detector makes of the peer: unknown, normal, suspect or "
      "presumed_dead"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) {
         for (const PeerHealth health : {PeerHealth::unknown, PeerHealth::normal,
                                         PeerHealth::suspect, PeerHealth::presumed_dead}) {
           metrics::Labels labels = of_peer(peer);
           labels.emplace_back("health", health_name(health));
           out.add(labels, peer.verdict.health == health);
         }
       }
     }},
    {{"grey_peer_phi", gauge, "peer",
      "How much the peer's silence speaks against it: 1 and more is suspect, 8 presumed dead"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) out.add(of_peer(peer), peer.verdict.phi);
     }},
    {{"grey_peer_connections_total", counter, "peer,lane", "Connections to the peer so far"},
     [](Figures n, Out out) {
       for_each_lane(n, [&](const metrics::Labels& labels, const LaneView& lane) {
         out.add(labels, value_of(lane.state.connections));
       });
     }},
    {{"grey_peer_calls_outstanding", gauge, "peer,lane",
      "Calls to the peer that are not answered yet"},
     [](Figures n, Out out) {
       for_each_lane(n, [&](const metrics::Labels& labels, const LaneView& lane) {
         out.add(labels, value_of(lane.calls_outstanding));
       });
     }},
    {{"grey_peer_sent_frames_total", counter, "peer,lane", "Frames sent to the peer"},
     [](Figures n, Out out) {
       for_each_lane(n, [&](const metrics::Labels& labels, const LaneView& lane) {
         out.add(labels, value_of(lane.traffic.frames_sent));
       });
     }},
    {{"grey_peer_sent_bytes_total", counter, "peer,lane", "Bytes of frames sent to the peer"},
     [](Figures n, Out out) {
       for_each_lane(n, [&](const metrics::Labels& labels, const LaneView& lane) {
         out.add(labels, value_of(lane.traffic.bytes_sent));
       });
     }},
    {{"grey_peer_messages_not_sent_total", counter, "peer",
      "Messages of the register that found no room in the queues to the peer"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) out.add(of_peer(peer), value_of(peer.not_sent));
     }},
    {{"grey_peer_breaker_open", gauge, "peer", "1 while the peer's circuit breaker is not closed"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) {
         out.add(of_peer(peer), peer.breaker != breaker::BreakerState::closed);
       }
     }},
    {{"grey_peer_breaker_opened_total", counter, "peer", "Times the circuit breaker opened"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) out.add(of_peer(peer), value_of(peer.breaker_opened));
     }},
    {{"grey_peer_breaker_refused_total", counter, "peer",
      "Messages of the register not sent because of the breaker"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) out.add(of_peer(peer), value_of(peer.breaker_refused));
     }},
    {{"grey_peer_round_trip_seconds", gauge, "peer",
      "Round trip of the last PING on the control lane; absent before it"},
     [](Figures n, Out out) {
       for (const PeerView& peer : n.peers) {
         const Duration round_trip = peer.lane(protocol::Lane::control).state.round_trip;
         if (round_trip > Duration{0}) out.add(of_peer(peer), in_seconds(round_trip));
       }
     }},

    // ---- transport ----
    {{"grey_transport_received_bytes_total", counter, "", "Bytes received, of all connections"},
     [](Figures n, Out out) { out.add(value_of(n.transport.bytes_received)); }},
    {{"grey_transport_sent_bytes_total", counter, "", "Bytes sent, of all connections"},
     [](Figures n, Out out) { out.add(value_of(n.transport.bytes_sent)); }},
    {{"grey_transport_receives_total", counter, "", "Pieces received"},
     [](Figures n, Out out) { out.add(value_of(n.transport.receives)); }},
    {{"grey_transport_sends_total", counter, "", "Gathered sends"},
     [](Figures n, Out out) { out.add(value_of(n.transport.sends)); }},
    {{"grey_transport_accepts_total", counter, "", "Sockets accepted"},
     [](Figures n, Out out) { out.add(value_of(n.transport.accepts)); }},
    {{"grey_transport_accept_pauses_total", counter, "",
      "Times accepting rested because descriptors or memory ran out"},
     [](Figures n, Out out) { out.add(value_of(n.transport.accept_pauses)); }},
    {{"grey_transport_system_calls_total", counter, "", "System calls of the ring (io_uring only)"},
     [](Figures n, Out out) { out.add(value_of(n.transport.system_calls)); }},
    {{"grey_transport_buffer_shortages_total", counter, "",
      "Receives that found no free buffer; usual with large messages (io_uring only)"},
     [](Figures n, Out out) { out.add(value_of(n.transport.buffer_shortages)); }},
};

}  // namespace

std::span<const NodeMetric> node_metrics() { return table; }

std::vector<metrics::Family> read_node_metrics(const NodeFigures& figures) {
  std::vector<metrics::Family> out;
  out.reserve(std::size(table));
  for (const NodeMetric& row : table)
    row.read(figures, out.emplace_back(metrics::Family{row.about}));
  return out;
}

}  // namespace grey::cluster
