// The storage engine of real nodes: RocksDB behind threads of its own. One committer thread makes
// one synced write of everything that is queued (group commit), to a journal of ours (journal.h);
// another writes large values to files of their own, past the journal (large_puts.h); those of some
// size stay in the journal (kept_values.h), where a cleaner makes room; a few readers
// serve gets and scans; completions travel to the executor in bundles. Memory is bounded by the
// options below. A failed fsync, corruption found by a write and a broken device end the engine's
// service (health()).
//
// Opening and destroying block: they are for the start and the end of a node. Destroying drains:
// every queued commit is still written and synced, but no callback comes any more.
//
// Thread-safety: all methods are for the executor's thread. Further executors, one for each thread,
// reach the same database through ports of their own: they share its threads, its group commits
// and its limits.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/clock.h"
#include "storage/engine.h"
#include "transport/executor.h"

namespace rocksdb {
class FileSystem;
}

namespace grey::storage {

class Mailbox;

/// How the files of a database are read and checked in the background.
struct FileScrubOptions {
  Duration interval = std::chrono::hours(24 * 7);  // all of them once in this time
  Duration first_after = std::chrono::minutes(1);
  std::uint64_t bytes_per_second_min = 1u << 20;  // more if the interval asks for it
};

struct RocksDbOptions {
  // What the engine may hold in memory; the sum is its part of the node's budget.
  std::size_t block_cache_bytes = 64u << 20;       // data, index and filter blocks that are cached
  std::size_t memtable_bytes_max = 64u << 20;      // written, not yet in a table file
  std::size_t commit_queue_bytes_max = 64u << 20;  // commits beyond it are refused: overloaded
  std::size_t read_results_bytes_max = 64u
                                       << 20;  // read, not yet delivered; readers wait beyond it
  std::size_t reads_queued_max = 16384;        // reads beyond it are refused: overloaded

  std::size_t group_bytes_max = 8u << 20;  // of one write to the journal (one commit may be larger)
  /// About so much of the journal may be needed before RocksDB is told to write its tables; four
  /// times as much of values that stay there. Bounds what it takes on the device, and the time that
  /// a start takes after a crash.
  std::uint64_t journal_bytes_max = 64u << 20;
  /// Commits that add data are refused (storage_full) while the device has less than this left:
  /// room for what is in memory and for compaction.
  std::uint64_t free_bytes_min = 128u << 20;
  /// How often it looks whether most of what it stores is old, and could be given back.
  Duration space_check_interval = std::chrono::minutes(1);
  /// How often it looks whether values that stay in the journal are still in use.
  Duration value_check_interval = std::chrono::milliseconds(500);
  std::size_t reader_threads = 2;
  /// Those of run_small(): so many reads may wait for the device at once. Made when needed.
  std::size_t small_reader_threads = 32;
  int background_jobs_max = 2;
  int open_files_max = 512;
  /// Beside those, so many files of the journal may stay open from one read of a value to the next,
  /// for about a value_check_interval (kept_reader.h). The default will do for 8 GiB of them.
  std::size_t open_journal_files_max = 1024;
  /// Where most keys begin with this, and then a hash, a change finds its place in memory soonest.
  char hashed_after = '\0';
  /// About so large do table files get. Smaller ones are for tests.
  std::uint64_t table_bytes = 64u << 20;
  FileScrubOptions scrub = {};

  /// Called on the executor's thread with each error of RocksDB's own background work.
  std::function<void(const Error&)> on_background_error = {};
  /// Called there, too, with each file that is found to be damaged (storage_corrupt: open the
  /// database anew by way of damaged_tables.h) or not to be readable (storage_io).
  std::function<void(const Error&)> on_bad_file = {};
  /// Gets RocksDB's and the engine's remarks, a line each. Called on any thread, with RocksDB's
  /// locks held, until the engine is gone: it must not wait for a device, nor call the engine.
  std::function<void(std::string_view)> on_note = {};
  /// The file system underneath; null for the machine's. Tests inject faults here.
  std::shared_ptr<rocksdb::FileSystem> file_system = {};
};

class RocksDbEngine final : public Engine {
 public:
  /// Makes an empty database in the directory `path`, which is empty or does not exist yet.
  /// Apart from open(), so that a database that vanished is noticed and never starts afresh: a
  /// replica that forgot its promises must not vote. Fails with not_empty, storage_read_only,
  /// storage_full, storage_io.
  static Status create(const std::string& path, const RocksDbOptions& options = {});

  /// Opens the database in `path`, recovering its log. Fails with storage_uninitialised (none
  /// there), storage_locked, storage_corrupt, storage_read_only, storage_full, storage_io.
  static Result<std::unique_ptr<RocksDbEngine>> open(const std::string& path,
                                                     const RocksDbOptions& options,
                                                     transport::Executor& executor);
  ~RocksDbEngine() override;
  /// Destroys the engine, but first writes to tables what only the journal has: that takes less
  /// time than the next start would spend on it. Fails as a commit does; nothing is lost then, and
  /// the next start replays the journal.
  static Status close_with_checkpoint(std::unique_ptr<RocksDbEngine> engine);
  RocksDbEngine(const RocksDbEngine&) = delete;
  RocksDbEngine& operator=(const RocksDbEngine&) = delete;

  void commit(WriteBatch batch, Durability durability, CommitCallback done) override;
  void put_large(Bytes key, ValueJob make, CommitCallback done) override;
  void get(ByteView key, const Snapshot* snapshot, GetCallback done) override;
  void scan(ByteView first, ByteView last, std::size_t entries_max, std::size_t bytes_max,
            const Snapshot* snapshot, ScanCallback done) override;
  void run(ReadJob job, JobCallback done) override;
  bool is_device_bound() const override;
  void run_small(ReadJob job, JobCallback done) override;
  std::vector<Peeked> peek(std::span<const Bytes> keys, std::size_t value_bytes_max) override;
  std::unique_ptr<Snapshot> snapshot() override;
  std::string_view name() const override { return "rocksdb"; }
  EngineCounters counters() const override;

  /// The error that ended the engine's service (a failed fsync or log write, corruption, a broken
  /// device): every commit fails with it until the engine is opened again. A commit refused with
  /// storage_full while this is sound can be tried again when there is room.
  /// Thread-safe.
  Status health() const;

  /// The same database for another executor, whose thread makes all calls to it; its completions
  /// come there, those of commit() in the order of its own calls. It is made and destroyed on that
  /// thread (or while nothing runs that loop), and before this engine. Destroying it blocks until
  /// its commits are written.
  std::unique_ptr<Engine> port(transport::Executor& executor);

 private:
  struct Parts;
  class Port;
  RocksDbEngine(std::unique_ptr<Parts> parts, std::shared_ptr<Mailbox> mailbox);
  void end_committers_callers();

  std::unique_ptr<Parts> parts_;
  std::unique_ptr<Port> port_;  // of the executor that it was opened with
};

}  // namespace grey::storage
