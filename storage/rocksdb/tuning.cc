#include "storage/rocksdb/tuning.h"

#include <rocksdb/cache.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/sst_partitioner.h>
#include <rocksdb/table.h>

#include <algorithm>

#include "storage/rocksdb/file_checksum.h"
#include "storage/rocksdb/giving_way.h"
#include "storage/rocksdb/memtable.h"
#include "storage/rocksdb/notes.h"

namespace grey::storage {
namespace {

void tune_safety(rocksdb::Options& to) {
  to.paranoid_checks = true;
  // RocksDB's own log has nothing in it since there is a journal, but for data that earlier builds
  // wrote. Its end may be cut short: that is what a crash leaves of a write that nobody was told
  // of. Damage before the end would lose acknowledged writes: refused, where the default
  // (point-in-time) would silently drop everything behind it.
  to.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  to.track_and_verify_wals_in_manifest = true;  // a synced log that vanished or shrank is noticed
  // Of whole table files, because the checksums of blocks leave some bytes out.
  to.file_checksum_gen_factory = file_checksums();
  // What is in memory is in the journal, too: closing need not write it, and after a failure must
  // not.
  to.avoid_flush_during_shutdown = true;
  // Errors are for the node to see, not to be retried underneath it.
  to.max_bgerror_resume_count = 0;
}

void tune_memory(rocksdb::Options& to, const RocksDbOptions& from) {
  // One is filled while the other is written. Fewer and larger ones make fewer tables that a read
  // has to look into, and fewer merges.
  to.max_write_buffer_number = 2;
  to.write_buffer_size =
      from.memtable_bytes_max / static_cast<std::size_t>(to.max_write_buffer_number);
  to.min_write_buffer_number_to_merge = 1;
  to.max_open_files = from.open_files_max;
  to.memtable_factory = memtables(from.hashed_after, to.write_buffer_size);
  to.allow_concurrent_memtable_write = false;  // there is one committer

  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(from.block_cache_bytes);
  // Index and filter blocks live in the cache, so that they are part of the budget.
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10, false));
  // In parts of a few KiB. The filter of a whole table takes much of a shard of the cache: where
  // two of them met in one, each read brought back half a megabyte.
  table.partition_filters = true;
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  // The lists of those parts never leave the cache. With the defaults a key of 4 KiB fills a part
  // and is spelled out in full, so each list was as large as the whole index.
  table.metadata_block_size = 8u << 10;
  table.index_block_restart_interval = 8;
  table.block_size = 16u << 10;
  table.format_version = 5;
  // XXH3 takes twice as long in a build for any x86-64, such as Debian's.
  table.checksum = rocksdb::kxxHash64;
  to.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
}

// How often an entry is written anew is most of what a put costs among millions of keys (ADR 0039).
void tune_levels(rocksdb::Options& to, const RocksDbOptions& from) {
  // A merge with the next level writes all of that anew, so it is to be worth it: that level is
  // about as large as what comes. Each table more is one more for reads to look into.
  constexpr int flushes_a_merge = 8;
  to.level0_file_num_compaction_trigger = flushes_a_merge;
  to.max_bytes_for_level_base =
      flushes_a_merge * std::min<std::uint64_t>(to.write_buffer_size, from.journal_bytes_max);
  to.level_compaction_dynamic_level_bytes = true;
  // A key's first byte tells its kind. A table with the end of one kind and the beginning of
  // another overlaps all that lies between, changed or not.
  to.sst_partitioner_factory = rocksdb::NewSstPartitionerFixedPrefixFactory(1);
  // The default goes by bytes, so it merges small entries that compress well again and again; the
  // time goes by entries. Not kRoundRobin: it can lose track of the newest version of a key before
  // RocksDB 11.1 (pull request 14436).
  to.compaction_pri = rocksdb::kOldestSmallestSeqFirst;
  // The first levels are rewritten soon; below them LZ4 pays for itself.
  to.compression_per_level = {rocksdb::kNoCompression, rocksdb::kNoCompression,
                              rocksdb::kLZ4Compression};
  to.target_file_size_base = from.table_bytes;
}

void tune_background(rocksdb::Options& to, const RocksDbOptions& from) {
  to.max_background_jobs = from.background_jobs_max;
  to.listeners.push_back(std::make_shared<JobsGiveWay>());
  // Merges read their input in pieces of this size, where it would be block by block. Larger ones
  // do not stay in the processor's cache until they are used.
  to.compaction_readahead_size = 256u << 10;
  to.bytes_per_sync = 1u << 20;
  to.avoid_unnecessary_blocking_io = true;
  // No background thread that wakes up only to print statistics.
  to.stats_dump_period_sec = 0;
  to.stats_persist_period_sec = 0;
  to.info_log = std::make_shared<Notes>(from.on_note);
}

}  // namespace

rocksdb::Options tuned(const RocksDbOptions& options) {
  rocksdb::Options to;
  tune_safety(to);
  tune_memory(to, options);
  tune_levels(to, options);
  tune_background(to, options);
  return to;
}

}  // namespace grey::storage
