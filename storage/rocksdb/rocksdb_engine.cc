#include "storage/rocksdb/rocksdb_engine.h"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <exception>
#include <utility>

#include "storage/rocksdb/background_errors.h"
#include "storage/rocksdb/committer.h"
#include "storage/rocksdb/file_scrubber.h"
#include "storage/rocksdb/file_watch.h"
#include "storage/rocksdb/kept_files.h"
#include "storage/rocksdb/large_puts.h"
#include "storage/rocksdb/memtable.h"
#include "storage/rocksdb/nice_compactions.h"
#include "storage/rocksdb/opening.h"
#include "storage/rocksdb/reader_pool.h"
#include "storage/rocksdb/space_keeper.h"
#include "storage/rocksdb/status.h"
#include "storage/rocksdb/tuning.h"
#include "storage/rocksdb/value_cleaner.h"
#include "storage/rocksdb/value_files.h"

namespace grey::storage {
namespace {

// RocksDB's snapshot and the value files of that time, shared with the reads that use it.
struct SnapshotHandle {
  rocksdb::DB& database;
  const ValueFiles::Lease files;
  const rocksdb::Snapshot* snapshot = database.GetSnapshot();
  ~SnapshotHandle() { database.ReleaseSnapshot(snapshot); }
};
using SnapshotPointer = std::shared_ptr<const SnapshotHandle>;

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

rocksdb::ReadOptions read_options(const SnapshotPointer& snapshot) {
  rocksdb::ReadOptions options;
  options.verify_checksums = true;
  if (snapshot) options.snapshot = snapshot->snapshot;
  return options;
}

/// What is read from, and who wants to know of what makes no sense.
struct Source {
  rocksdb::DB& database;
  const rocksdb::MemTableRepFactory& memtables;
  const ValueFiles& values;
  FileScrubber& files;

  std::unexpected<Error> failed(const rocksdb::Status& status, std::string_view what) const {
    if (status.IsCorruption()) files.suspect(status);
    return std::unexpected(to_error(status, what));
  }
};

Result<std::optional<Bytes>> read_one(const Source& from, ByteView key,
                                      const SnapshotPointer& snapshot) {
  const ValueFiles::Lease files = from.values.lease();
  Bytes stored;
  const auto status = from.database.Get(read_options(snapshot), key, &stored);
  if (status.IsNotFound()) return std::nullopt;
  if (!status.ok()) return from.failed(status, "get");
  return from.values.read(std::move(stored));
}

// Keys that are looked for together share the way through each table's index and filter.
std::vector<Peeked> read_small(rocksdb::DB& database, const rocksdb::MemTableRepFactory& memtables,
                               std::span<const Bytes> keys, std::size_t value_bytes_max) {
  const std::vector<rocksdb::Slice> wanted(keys.begin(), keys.end());
  prefetch_places(memtables, wanted);
  std::vector<rocksdb::PinnableSlice> stored(keys.size());
  std::vector<rocksdb::Status> found(keys.size());
  auto options = read_options(nullptr);
  options.value_size_soft_limit = 1u << 20;  // who holds many large values is not read to the end
  database.MultiGet(options, database.DefaultColumnFamily(), keys.size(), wanted.data(),
                    stored.data(), found.data());
  std::vector<Peeked> peeked(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const ByteView value = stored[i].ToStringView();
    if (found[i].IsNotFound()) {
      peeked[i].is_known = true;
    } else if (found[i].ok() && value.size() <= value_bytes_max && !is_marked(value)) {
      peeked[i] = {true, Bytes(value)};
    }
  }
  return peeked;
}

struct Range {
  Bytes first, last;
  std::size_t entries_max, bytes_max;
};

Result<ScanPage> read_page(const Source& from, const Range& range,
                           const SnapshotPointer& snapshot) {
  auto options = read_options(snapshot);
  const rocksdb::Slice bound(range.last);
  if (!range.last.empty()) options.iterate_upper_bound = &bound;
  ScanPage page;
  if (!range.last.empty() && range.first >= range.last) return page;
  const ValueFiles::Lease files = from.values.lease();
  const std::unique_ptr<rocksdb::Iterator> entry(from.database.NewIterator(options));
  std::size_t bytes = 0;
  for (entry->Seek(range.first); entry->Valid(); entry->Next()) {
    const ByteView stored = entry->value().ToStringView();
    const std::size_t size = entry->key().size() + value_bytes_of(stored);
    const bool full = page.entries.size() >= range.entries_max || bytes + size > range.bytes_max;
    if (full && !page.entries.empty()) {
      page.more = true;
      break;
    }
    bytes += size;
    auto value = from.values.read(Bytes(stored));
    if (!value) return std::unexpected(std::move(value.error()));
    page.entries.push_back({entry->key().ToString(), *std::move(value)});
  }
  if (!entry->status().ok()) return from.failed(entry->status(), "scan");
  return page;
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

/// Waits for what has been answered and is not in RocksDB yet, as far as it is looked at.
class Reader final : public BlockingReader {
 public:
  Reader(const Source& from, Committer& committer, SnapshotPointer snapshot)
      : from_(from), committer_(committer), snapshot_(std::move(snapshot)) {}
  Result<std::optional<Bytes>> get(ByteView key) override {
    ++gets_;
    if (!make_readable(key)) return std::unexpected(readable_.error());
    return read_one(from_, key, snapshot_);
  }
  Result<ScanPage> scan(ByteView first, ByteView last, std::size_t entries_max,
                        std::size_t bytes_max) override {
    if (!make_readable(std::nullopt)) return std::unexpected(readable_.error());
    return read_page(from_, {Bytes(first), Bytes(last), entries_max, bytes_max}, snapshot_);
  }
  std::vector<Peeked> peek(std::span<const Bytes> keys, std::size_t value_bytes_max) override {
    if (!has_all_ && !committer_.are_readable(keys)) return std::vector<Peeked>(keys.size());
    gets_ += keys.size();
    return read_small(from_.database, from_.memtables, keys, value_bytes_max);
  }
  /// Fails if RocksDB has refused something that was to be read.
  const Status& readable() const noexcept { return readable_; }
  std::uint64_t gets() const noexcept { return gets_; }

 private:
  bool make_readable(std::optional<ByteView> key) {
    if (readable_ && !has_all_) readable_ = committer_.make_readable(key);
    has_all_ = has_all_ || !key;
    return readable_.has_value();
  }

  const Source& from_;
  Committer& committer_;
  const SnapshotPointer snapshot_;
  Status readable_;
  bool has_all_ = false;
  std::uint64_t gets_ = 0;
};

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

// Whoever waits for a small commit or a read goes first. Not by much: on a busy machine the lowest
// priority is none at all.
static constexpr int niceness_of_large_puts = 5;

// What all ports share.
struct RocksDbEngine::Parts {
  std::shared_ptr<Health> health = std::make_shared<Health>();
  std::unique_ptr<rocksdb::Env> environment;
  std::shared_ptr<FlushWatch> flushes = std::make_shared<FlushWatch>();
  std::shared_ptr<rocksdb::MemTableRepFactory> memtables;
  std::unique_ptr<rocksdb::DB> database;
  std::shared_ptr<KeptFiles> kept = std::make_shared<KeptFiles>();
  std::unique_ptr<Journal> journal;
  std::unique_ptr<ValueFiles> values;
  std::unique_ptr<ReaderPool> readers;
  std::unique_ptr<LargePuts> large_puts;
  std::unique_ptr<ReaderPool> large_writer;  // one thread: what it "reads" is how a put ended
  std::unique_ptr<Committer> committer;
  std::unique_ptr<ValueCleaner> cleaner;
  std::unique_ptr<SpaceKeeper> space;
  std::unique_ptr<FileScrubber> files;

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
    if (parts_.large_writer) parts_.large_writer->drop(*mailbox_);
    mailbox_->close();
  }
  Port(const Port&) = delete;
  Port& operator=(const Port&) = delete;

  void commit(WriteBatch batch, Durability /*all are synced*/, CommitCallback done) override {
    parts_.committer->commit(std::move(batch), mailbox_, std::move(done));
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
        std::move(done), snapshot,
        [key = Bytes(key)](BlockingReader& reader) { return reader.get(key); });
  }
  void scan(ByteView first, ByteView last, std::size_t entries_max, std::size_t bytes_max,
            const Snapshot* snapshot, ScanCallback done) override {
    ++counters_.scans;
    read<ScanPage>(
        std::move(done), snapshot,
        [first = Bytes(first), last = Bytes(last), entries_max, bytes_max](BlockingReader& reader) {
          return reader.scan(first, last, entries_max, bytes_max);
        });
  }
  void run(ReadJob job, JobCallback done) override {
    read<Bytes>(std::move(done), nullptr, std::move(job));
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
  void read(std::move_only_function<void(Result<R>)> done, const Snapshot* snapshot,
            std::move_only_function<Result<R>(BlockingReader&)> look);

  Parts& parts_;
  const std::shared_ptr<Mailbox> mailbox_;
  EngineCounters counters_;
};

template <typename R>
void RocksDbEngine::Port::read(std::move_only_function<void(Result<R>)> done,
                               const Snapshot* snapshot,
                               std::move_only_function<Result<R>(BlockingReader&)> look) {
  Result<R> refusal = fail(ErrorCode::overloaded, "too many reads are queued");
  const auto fatal = parts_.health->fatal();
  const bool sync_failed = fatal && fatal->code == ErrorCode::sync_failed;
  if (!sync_failed && !parts_.readers->full()) {
    const Source from{*parts_.database, *parts_.memtables, *parts_.values, *parts_.files};
    return parts_.readers->submit(
        mailbox_, [this, from, &committer = *parts_.committer, handle = handle_of(snapshot),
                   done = std::move(done), look = std::move(look)]() mutable {
          Result<R> result = fail(ErrorCode::storage_io);
          Reader reader(from, committer, std::move(handle));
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
    auto parts = std::make_unique<Parts>();
    auto mailbox = std::make_shared<Mailbox>(executor);
    parts->environment = make_environment(options, parts->health);
    auto tuning = tuned(options);
    tuning.env = parts->environment.get();
    parts->memtables = tuning.memtable_factory;
    tuning.listeners.push_back(
        std::make_shared<BackgroundErrors>(parts->health, mailbox, options.on_background_error));
    tuning.listeners.push_back(parts->flushes);
    tuning.listeners.push_back(std::make_shared<NiceCompactions>());
    auto database = open_database(tuning, path);
    const auto fatal = parts->health->fatal();
    if (fatal || !database) {
      mailbox->close();  // background errors of a database that is not opened concern nobody
      return std::unexpected(fatal ? *fatal : database.error());
    }
    parts->database = *std::move(database);
    auto journal = open_journal(*parts->database, options.journal_bytes_max, parts->kept);
    if (!journal) {
      mailbox->close();
      return std::unexpected(std::move(journal.error()));
    }
    parts->journal = *std::move(journal);
    parts->values = std::make_unique<ValueFiles>(*parts->database);
    if (Status found = parts->values->open(); !found) {
      mailbox->close();
      return std::unexpected(std::move(found.error()));
    }
    parts->files = std::make_unique<FileScrubber>(
        *parts->database, options.scrub, [mailbox, report = options.on_bad_file](const Error& bad) {
          if (report) mailbox->deliver(Task([report, bad] { report(bad); }));
        });
    parts->readers = std::make_unique<ReaderPool>(options.reader_threads, options.reads_queued_max,
                                                  options.read_results_bytes_max);
    const auto check_room =
        room_check(*parts->environment->GetFileSystem(), path, options.free_bytes_min);
    parts->committer = std::make_unique<Committer>(
        Committer::Target{*parts->database, *parts->journal, *parts->flushes, *parts->values},
        Committer::Limits{options.commit_queue_bytes_max, options.group_bytes_max,
                          options.journal_bytes_max},
        check_room, parts->health, executor);
    parts->cleaner = std::make_unique<ValueCleaner>(
        ValueCleaner::Target{*parts->database, *parts->values, *parts->committer, *parts->kept},
        options.value_check_interval);
    parts->large_puts = std::make_unique<LargePuts>(*parts->database, *parts->values,
                                                    *parts->committer, check_room, parts->health);
    parts->large_writer = std::make_unique<ReaderPool>(
        1, options.reads_queued_max, options.read_results_bytes_max, niceness_of_large_puts);
    parts->space = std::make_unique<SpaceKeeper>(*parts->database, options.space_check_interval);
    return std::unique_ptr<RocksDbEngine>(new RocksDbEngine(std::move(parts), std::move(mailbox)));
  } catch (const std::exception& exception) {
    return fail(ErrorCode::storage_io, path + ": " + exception.what());
  }
}

RocksDbEngine::RocksDbEngine(std::unique_ptr<Parts> parts, std::shared_ptr<Mailbox> mailbox)
    : parts_(std::move(parts)), port_(std::make_unique<Port>(*parts_, std::move(mailbox))) {}

RocksDbEngine::~RocksDbEngine() {
  port_.reset();
  parts_->space.reset();
  parts_->large_writer.reset();
  parts_->cleaner.reset();
  parts_->readers.reset();  // who may wait for the committer
  parts_->committer.reset();
  parts_->files.reset();
  parts_->database->Close().PermitUncheckedError();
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
          .queued_reads = parts_->readers->queued(),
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
