#include "storage/rocksdb/rocksdb_engine.h"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "storage/rocksdb/background_errors.h"
#include "storage/rocksdb/committer.h"
#include "storage/rocksdb/device_watch.h"
#include "storage/rocksdb/file_scrubber.h"
#include "storage/rocksdb/file_watch.h"
#include "storage/rocksdb/giving_way.h"
#include "storage/rocksdb/kept_files.h"
#include "storage/rocksdb/kept_reader.h"
#include "storage/rocksdb/large_puts.h"
#include "storage/rocksdb/opening.h"
#include "storage/rocksdb/reader.h"
#include "storage/rocksdb/reader_pool.h"
#include "storage/rocksdb/space_keeper.h"
#include "storage/rocksdb/status.h"
#include "storage/rocksdb/tuning.h"
#include "storage/rocksdb/value_cleaner.h"
#include "storage/rocksdb/value_files.h"

namespace grey::storage {
namespace {

class RocksDbSnapshot final : public Snapshot {
 public:
  RocksDbSnapshot(rocksdb::DB& database, const ValueFiles& files)
      : handle_(new SnapshotHandle{.database = database, .files = files.lease()}) {}
  const SnapshotPointer& handle() const { return handle_; }

 private:
  SnapshotPointer handle_;
};

SnapshotPointer handle_of(const Snapshot* snapshot) {
  return snapshot ? static_cast<const RocksDbSnapshot*>(snapshot)->handle() : nullptr;
}

std::size_t size_of(const Result<std::optional<Bytes>>& result) {
  return result && *result ? (*result)->size() : 0;
}

std::size_t size_of(const Result<ScanPage>& result) {
  std::size_t bytes = 0;
  if (!result) return bytes;
  for (const auto& entry : result->entries) bytes += entry.key.size() + entry.value.size();
  return bytes;
}

std::size_t size_of(const Result<Bytes>& result) { return result ? result->size() : 0; }

// An environment for RocksDB whose failures are noted in `health`.
std::unique_ptr<rocksdb::Env> make_environment(const RocksDbOptions& options,
                                               const std::shared_ptr<Health>& health) {
  return rocksdb::NewCompositeEnv(watch_files(
      options.file_system ? options.file_system : rocksdb::FileSystem::Default(), health));
}

// Whether the device that `path` is on has room left. Refusing in time is all that can be done:
// RocksDB does not recover from a device that ran full.
RoomCheck room_check(rocksdb::FileSystem& files, std::string path, std::uint64_t free_bytes_min) {
  return [&files, path = std::move(path), free_bytes_min]() -> Status {
    std::uint64_t free_bytes = 0;
    const auto status = files.GetFreeSpace(path, rocksdb::IOOptions(), &free_bytes, nullptr);
    if (!status.ok() || free_bytes >= free_bytes_min) return {};
    return fail(ErrorCode::storage_full,
                path + ": " + std::to_string(free_bytes >> 20) + " MiB are free, " +
                    std::to_string(free_bytes_min >> 20) + " MiB are kept; free some space");
  };
}

}  // namespace

// What all ports share.
struct RocksDbEngine::Parts {
  std::shared_ptr<Health> health = std::make_shared<Health>();
  std::unique_ptr<rocksdb::Env> environment;
  std::shared_ptr<FlushWatch> flushes = std::make_shared<FlushWatch>();
  std::shared_ptr<rocksdb::MemTableRepFactory> memtables;
  std::unique_ptr<rocksdb::DB> database;
  std::shared_ptr<KeptFiles> kept = std::make_shared<KeptFiles>();
  std::unique_ptr<Journal> journal;
  std::unique_ptr<KeptReader> kept_reader;
  std::unique_ptr<ValueFiles> values;
  DeviceWatch device;
  std::unique_ptr<ReaderPool> readers, small_readers;
  std::unique_ptr<LargePuts> large_puts;
  std::unique_ptr<ReaderPool> large_writer;  // one thread: what it "reads" is how a put ended
  std::unique_ptr<Committer> committer;
  std::unique_ptr<ValueCleaner> cleaner;
  std::unique_ptr<SpaceKeeper> space;
  std::unique_ptr<FileScrubber> files;

  ReadSource source() { return {*database, *memtables, *values, *committer, *files, device}; }
  std::uint64_t property(const std::string& name) const {
    std::uint64_t value = 0;
    return database->GetIntProperty(name, &value) ? value : 0;
  }
};

// The engine as one executor sees it: its calls, and a mailbox for what comes back.
class RocksDbEngine::Port final : public Engine {
 public:
  Port(Parts& parts, std::shared_ptr<Mailbox> mailbox)
      : parts_(parts), mailbox_(std::move(mailbox)) {}
  ~Port() override {
    // Without the pool's members there is nothing under way: opening failed.
    if (parts_.committer) parts_.committer->write_without_loop();
    if (parts_.readers) parts_.readers->drop(*mailbox_);
    if (parts_.small_readers) parts_.small_readers->drop(*mailbox_);
    if (parts_.large_writer) parts_.large_writer->drop(*mailbox_);
    mailbox_->close();
  }
  Port(const Port&) = delete;
  Port& operator=(const Port&) = delete;

  void commit(WriteBatch batch, Durability durability, CommitCallback done) override {
    parts_.committer->commit(std::move(batch), durability, mailbox_, std::move(done));
  }
  void put_large(Bytes key, ValueJob make, CommitCallback done) override {
    parts_.large_writer->submit(mailbox_, [&puts = *parts_.large_puts, key = std::move(key),
                                           make = std::move(make),
                                           done = std::move(done)]() mutable {
      Status status = puts.put(key, make());
      return ReaderPool::Finished{[done = std::move(done), status = std::move(status)]() mutable {
        done(std::move(status));
      }};
    });
  }
  void get(ByteView key, const Snapshot* snapshot, GetCallback done) override {
    read<std::optional<Bytes>>(
        *parts_.readers, std::move(done), snapshot,
        [key = Bytes(key)](BlockingReader& reader) { return reader.get(key); });
  }
  void scan(ByteView first, ByteView last, std::size_t entries_max, std::size_t bytes_max,
            const Snapshot* snapshot, ScanCallback done) override {
    ++counters_.scans;
    read<ScanPage>(
        *parts_.readers, std::move(done), snapshot,
        [first = Bytes(first), last = Bytes(last), entries_max, bytes_max](BlockingReader& reader) {
          return reader.scan(first, last, entries_max, bytes_max);
        });
  }
  void run(ReadJob job, JobCallback done) override {
    read<Bytes>(*parts_.readers, std::move(done), nullptr, std::move(job));
  }
  bool is_device_bound() const override { return parts_.device.is_device_bound(); }
  void run_small(ReadJob job, JobCallback done) override {
    read<Bytes>(*parts_.small_readers, std::move(done), nullptr, std::move(job));
  }
  std::vector<Peeked> peek(std::span<const Bytes> keys, std::size_t value_bytes_max) override {
    if (parts_.health->fatal()) return std::vector<Peeked>(keys.size());
    auto peeked = peek_in_memory(parts_.source(), keys, value_bytes_max);
    counters_.gets += static_cast<std::uint64_t>(std::ranges::count_if(peeked, &Peeked::is_known));
    return peeked;
  }
  std::unique_ptr<Snapshot> snapshot() override {
    // A moment; what RocksDB refuses cannot be in it.
    (void)parts_.committer->make_readable(std::nullopt);
    return std::make_unique<RocksDbSnapshot>(*parts_.database, *parts_.values);
  }
  std::string_view name() const override { return "rocksdb"; }
  /// Its own reads only: the rest is the database's, and told once (RocksDbEngine::counters()).
  EngineCounters counters() const override { return counters_; }

 private:
  template <typename R>
  void read(ReaderPool& pool, std::move_only_function<void(Result<R>)> done,
            const Snapshot* snapshot, std::move_only_function<Result<R>(BlockingReader&)> look);

  Parts& parts_;
  const std::shared_ptr<Mailbox> mailbox_;
  EngineCounters counters_;
};

template <typename R>
void RocksDbEngine::Port::read(ReaderPool& pool, std::move_only_function<void(Result<R>)> done,
                               const Snapshot* snapshot,
                               std::move_only_function<Result<R>(BlockingReader&)> look) {
  Result<R> refusal = fail(ErrorCode::overloaded, "too many reads are queued");
  const auto fatal = parts_.health->fatal();
  const bool sync_failed = fatal && fatal->code == ErrorCode::sync_failed;
  if (!sync_failed && !pool.full()) {
    return pool.submit(mailbox_, [this, from = parts_.source(), handle = handle_of(snapshot),
                                  done = std::move(done), look = std::move(look)]() mutable {
      Result<R> result = fail(ErrorCode::storage_io);
      Reader reader(from, std::move(handle));
      try {
        result = look(reader);
        // Whatever a job has made of that: it says nothing about what is stored.
        if (!reader.readable()) result = std::unexpected(reader.readable().error());
      } catch (const std::exception& exception) {
        result = fail(ErrorCode::storage_io, std::string("read: ") + exception.what());
      }
      const std::size_t bytes = size_of(result);
      return ReaderPool::Finished{[this, gets = reader.gets(), done = std::move(done),
                                   result = std::move(result)]() mutable {
                                    counters_.gets += gets;
                                    done(std::move(result));
                                  },
                                  bytes};
    });
  }
  if (sync_failed) refusal = std::unexpected(*fatal);
  mailbox_->deliver(Task([done = std::move(done), refusal = std::move(refusal)]() mutable {
    done(std::move(refusal));
  }));
}

Status RocksDbEngine::create(const std::string& path, const RocksDbOptions& options) {
  try {
    const auto health = std::make_shared<Health>();
    const auto environment = make_environment(options, health);
    auto tuning = tuned(options);
    tuning.env = environment.get();
    tuning.create_if_missing = true;
    tuning.error_if_exists = true;
    rocksdb::DB* opened = nullptr;
    auto status = rocksdb::DB::Open(tuning, path, &opened);
    const std::unique_ptr<rocksdb::DB> database(opened);
    if (status.ok()) status = database->Close();
    if (auto fatal = health->fatal()) return std::unexpected(*std::move(fatal));
    if (!status.ok()) return std::unexpected(to_error(status, "creating the database in " + path));
    return {};
  } catch (const std::exception& exception) {
    return fail(ErrorCode::storage_io, path + ": " + exception.what());
  }
}

Result<std::unique_ptr<RocksDbEngine>> RocksDbEngine::open(const std::string& path,
                                                           const RocksDbOptions& options,
                                                           transport::Executor& executor) {
  try {
    if (options.on_note && !can_give_way()) {
      options.on_note(
          "compactions cannot give way to clients: allow the system calls setpriority and "
          "sched_setattr");
    }
    auto parts = std::make_unique<Parts>();
    auto mailbox = std::make_shared<Mailbox>(executor);
    parts->environment = make_environment(options, parts->health);
    auto tuning = tuned(options);
    tuning.env = parts->environment.get();
    parts->memtables = tuning.memtable_factory;
    tuning.listeners.push_back(
        std::make_shared<BackgroundErrors>(parts->health, mailbox, options.on_background_error));
    tuning.listeners.push_back(parts->flushes);
    auto database = open_database(tuning, path);
    const auto fatal = parts->health->fatal();
    if (fatal || !database) {
      mailbox->close();  // background errors of a database that is not opened concern nobody
      return std::unexpected(fatal ? *fatal : database.error());
    }
    parts->database = *std::move(database);
    auto journal = open_journal(*parts->database, options, parts->kept);
    if (!journal) {
      mailbox->close();
      return std::unexpected(std::move(journal.error()));
    }
    parts->journal = *std::move(journal);
    parts->kept_reader = std::make_unique<KeptReader>(parts->environment->GetFileSystem(), path,
                                                      options.open_journal_files_max);
    parts->values = std::make_unique<ValueFiles>(*parts->database, *parts->kept_reader);
    if (Status found = parts->values->open(); !found) {
      mailbox->close();
      return std::unexpected(std::move(found.error()));
    }
    parts->files = std::make_unique<FileScrubber>(
        *parts->database, options.scrub, [mailbox, report = options.on_bad_file](const Error& bad) {
          if (report) mailbox->deliver(Task([report, bad] { report(bad); }));
        });
    const std::size_t small_results_bytes = options.read_results_bytes_max / 8;
    parts->readers =
        std::make_unique<ReaderPool>(options.reader_threads, options.reads_queued_max,
                                     options.read_results_bytes_max - small_results_bytes,
                                     ReaderPool::Priority::usual, options.on_note);
    parts->small_readers =
        std::make_unique<ReaderPool>(options.small_reader_threads, options.reads_queued_max,
                                     std::max<std::size_t>(small_results_bytes, 1),
                                     ReaderPool::Priority::usual, options.on_note);
    const auto check_room =
        room_check(*parts->environment->GetFileSystem(), path, options.free_bytes_min);
    parts->committer = std::make_unique<Committer>(
        Committer::Target{*parts->database, *parts->journal, *parts->flushes, *parts->values},
        Committer::Limits{options.commit_queue_bytes_max, options.group_bytes_max,
                          options.journal_bytes_max},
        check_room, parts->health, executor);
    parts->cleaner = std::make_unique<ValueCleaner>(
        ValueCleaner::Target{*parts->database, *parts->values, *parts->committer, *parts->kept,
                             *parts->kept_reader},
        options.value_check_interval);
    parts->large_puts = std::make_unique<LargePuts>(*parts->database, *parts->values,
                                                    *parts->committer, check_room, parts->health);
    parts->large_writer =
        std::make_unique<ReaderPool>(1, options.reads_queued_max, options.read_results_bytes_max,
                                     ReaderPool::Priority::background);
    parts->space = std::make_unique<SpaceKeeper>(*parts->database, options.space_check_interval);
    return std::unique_ptr<RocksDbEngine>(new RocksDbEngine(std::move(parts), std::move(mailbox)));
  } catch (const std::exception& exception) {
    return fail(ErrorCode::storage_io, path + ": " + exception.what());
  }
}

RocksDbEngine::RocksDbEngine(std::unique_ptr<Parts> parts, std::shared_ptr<Mailbox> mailbox)
    : parts_(std::move(parts)), port_(std::make_unique<Port>(*parts_, std::move(mailbox))) {}

RocksDbEngine::~RocksDbEngine() {
  end_committers_callers();
  parts_->committer.reset();
  parts_->files.reset();
  parts_->database->Close().PermitUncheckedError();
}

Status RocksDbEngine::close_with_checkpoint(std::unique_ptr<RocksDbEngine> engine) {
  engine->end_committers_callers();
  const Parts& parts = *engine->parts_;
  if (Status finished = parts.committer->finish(); !finished) return finished;
  if (parts.journal->needed_bytes() == 0) return {};  // nothing was written
  Status written =
      without_exceptions("checkpoint", [&] { return checkpoint(*parts.database, *parts.journal); });
  // A failed sync was noted by the file system below: that is the cause to report.
  if (Status well = engine->health(); !well) return well;
  return written;
}

void RocksDbEngine::end_committers_callers() {
  port_.reset();
  parts_->space.reset();
  parts_->large_writer.reset();
  parts_->cleaner.reset();
  parts_->readers.reset();  // who may wait for the committer
  parts_->small_readers.reset();
}

std::unique_ptr<Engine> RocksDbEngine::port(transport::Executor& executor) {
  parts_->committer->write_without_loop();  // no loop should wait for another
  return std::make_unique<Port>(*parts_, std::make_shared<Mailbox>(executor));
}

void RocksDbEngine::commit(WriteBatch batch, Durability durability, CommitCallback done) {
  port_->commit(std::move(batch), durability, std::move(done));
}

void RocksDbEngine::put_large(Bytes key, ValueJob make, CommitCallback done) {
  port_->put_large(std::move(key), std::move(make), std::move(done));
}

void RocksDbEngine::get(ByteView key, const Snapshot* snapshot, GetCallback done) {
  port_->get(key, snapshot, std::move(done));
}

void RocksDbEngine::scan(ByteView first, ByteView last, std::size_t entries_max,
                         std::size_t bytes_max, const Snapshot* snapshot, ScanCallback done) {
  port_->scan(first, last, entries_max, bytes_max, snapshot, std::move(done));
}

void RocksDbEngine::run(ReadJob job, JobCallback done) {
  port_->run(std::move(job), std::move(done));
}

bool RocksDbEngine::is_device_bound() const { return port_->is_device_bound(); }

void RocksDbEngine::run_small(ReadJob job, JobCallback done) {
  port_->run_small(std::move(job), std::move(done));
}

std::vector<Peeked> RocksDbEngine::peek(std::span<const Bytes> keys, std::size_t value_bytes_max) {
  return port_->peek(keys, value_bytes_max);
}

std::unique_ptr<Snapshot> RocksDbEngine::snapshot() { return port_->snapshot(); }

EngineCounters RocksDbEngine::counters() const {
  using Properties = rocksdb::DB::Properties;
  const CommitterCounters commits = parts_->committer->counters();
  const EngineCounters reads = port_->counters();
  const FileScrubCounters files = parts_->files->counters();
  return {.commits = commits.commits,
          .commits_refused = commits.refused,
          .groups = commits.groups,
          .syncs = commits.groups,
          .commit_bytes = commits.bytes,
          .gets = reads.gets,
          .scans = reads.scans,
          .queued_commit_bytes = commits.queued_bytes,
          .queued_reads = parts_->readers->queued() + parts_->small_readers->queued(),
          .reader_threads = parts_->readers->threads() + parts_->small_readers->threads(),
          .is_device_bound = is_device_bound(),
          .memtable_bytes = parts_->property(Properties::kCurSizeAllMemTables),
          .block_cache_bytes = parts_->property(Properties::kBlockCacheUsage),
          .table_bytes = parts_->property(Properties::kLiveSstFilesSize) + parts_->values->bytes() +
                         parts_->kept->bytes(),
          .keys_estimated = parts_->property(Properties::kEstimateNumKeys),
          .compaction_pending_bytes = parts_->property(Properties::kEstimatePendingCompactionBytes),
          .scrub_passes = files.passes,
          .scrub_bytes = files.bytes};
}

Status RocksDbEngine::health() const {
  if (auto fatal = parts_->health->fatal()) return std::unexpected(*std::move(fatal));
  return {};
}

}  // namespace grey::storage
