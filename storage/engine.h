// The storage engine seam: an ordered map of byte strings with atomic durable batches. Engines know
// nothing of registers, ballots or tenants; those are in the record formats above.
//
// Asynchronous, because engine calls block: an engine runs its work on threads of its own and hands
// each completion to the executor it was opened with. Completions of commit() come in the order of
// the calls. After an engine reports sync_failed or storage_corrupt for a commit it accepts nothing
// more: the node must stop (retrying an fsync that failed loses data; see Rebello et al., "Can
// applications recover from fsync failures?", 2020).
//
// Thread-safety: all methods are for the executor's thread.
#pragma once
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/error.h"
#include "storage/write_batch.h"

namespace grey::storage {

enum class Durability : std::uint8_t {
  sync,      // completion means: on stable storage
  buffered,  // completion means: accepted, in order, ahead of any later sync commit
  /// As sync, for who builds on batches that have not completed yet: once a chained commit has
  /// failed, all later ones of the engine and its ports fail as it did, and are not applied.
  chained
};

struct KeyValue {
  Bytes key;
  Bytes value;
  friend bool operator==(const KeyValue&, const KeyValue&) = default;
};

struct ScanPage {
  std::vector<KeyValue> entries;
  bool more = false;  // there may be further keys after the last entry
};

/// A consistent view of the data as of its creation; later commits do not show. Destroying it (on
/// the executor's thread) releases it; it must not outlive the engine.
class Snapshot {
 public:
  virtual ~Snapshot() = default;
};

using CommitCallback = std::move_only_function<void(Status)>;
using GetCallback = std::move_only_function<void(Result<std::optional<Bytes>>)>;
using ScanCallback = std::move_only_function<void(Result<ScanPage>)>;

/// What an engine has done since it was opened and what it holds, for the metrics. What an engine
/// does not know stays 0.
struct EngineCounters {
  std::uint64_t commits = 0;          // completed, failures included
  std::uint64_t commits_refused = 0;  // overloaded, or no room on the device
  std::uint64_t groups = 0;           // writes to the log that these were joined into
  std::uint64_t syncs = 0;
  std::uint64_t commit_bytes = 0;  // keys and values
  std::uint64_t gets = 0;
  std::uint64_t scans = 0;
  std::uint64_t queued_commit_bytes = 0;  // taken, not written yet
  std::uint64_t queued_reads = 0;
  std::uint64_t reader_threads = 0;
  bool is_device_bound = false;  // as Engine::is_device_bound()
  std::uint64_t memtable_bytes = 0;
  std::uint64_t block_cache_bytes = 0;
  std::uint64_t table_bytes = 0;  // on the device
  std::uint64_t keys_estimated = 0;
  std::uint64_t compaction_pending_bytes = 0;  // estimated
  std::uint64_t scrub_passes = 0;              // looks at all files
  std::uint64_t scrub_bytes = 0;               // read for them
};

/// What a quick look at a key has found (BlockingReader::peek, Engine::peek).
struct Peeked {
  bool is_known = false;  // else it takes a get() to tell
  std::optional<Bytes> value = {};
};

/// As a bound on what is read of a value: none.
inline constexpr std::size_t whole_value = std::numeric_limits<std::size_t>::max();

/// The engine's data inside a job, on a thread of the engine's. Each call sees all commits whose
/// completion was delivered before the job was handed over, and possibly later ones.
class BlockingReader {
 public:
  virtual ~BlockingReader() = default;
  /// As Engine::get() and Engine::scan(), without a snapshot.
  Result<std::optional<Bytes>> get(ByteView key) { return get_beginning(key, whole_value); }
  Result<ScanPage> scan(ByteView first, ByteView last, std::size_t entries_max,
                        std::size_t bytes_max) {
    return scan_beginnings(first, last, entries_max, bytes_max, whole_value);
  }
  /// The same as if every value ended after `value_bytes_max`. The rest of a large one is not read.
  virtual Result<std::optional<Bytes>> get_beginning(ByteView key, std::size_t value_bytes_max) = 0;
  virtual Result<ScanPage> scan_beginnings(ByteView first, ByteView last, std::size_t entries_max,
                                           std::size_t bytes_max, std::size_t value_bytes_max) = 0;
  /// What get() would find for each of `keys`, in their order, for less than that many gets cost.
  /// Leaves unknown what would hold up the others: values of more than `value_bytes_max`, what has
  /// to be waited for, and whatever cannot be read.
  virtual std::vector<Peeked> peek(std::span<const Bytes> keys, std::size_t value_bytes_max) = 0;
  /// As Engine::is_device_bound(), which may have changed while the job waited.
  virtual bool is_device_bound() const { return false; }
};
/// Many reads that make one result. Runs on another thread than the executor's: it touches nothing
/// but the reader, what it owns, and what never changes.
using ReadJob = std::move_only_function<Result<Bytes>(BlockingReader&)>;
using JobCallback = std::move_only_function<void(Result<Bytes>)>;

/// A value in two parts, so that a large one need not be copied to get something in front.
struct LargeValue {
  LargeValue(Bytes all) : head(std::move(all)) {}  // NOLINT(google-explicit-constructor)
  LargeValue(Bytes begin, SharedBytes end) : head(std::move(begin)), rest(std::move(end)) {}
  std::size_t size() const noexcept { return head.size() + rest.size(); }
  Bytes joined() && { return std::move(head.append(rest.view())); }

  Bytes head;
  SharedBytes rest;
};
/// Makes a value. Runs on another thread than the executor's: it touches only what it owns, and
/// what never changes.
using ValueJob = std::move_only_function<LargeValue()>;

class Engine {
 public:
  virtual ~Engine() = default;

  /// Applies `batch` atomically. Batches take effect in call order; many are committed by one sync.
  /// Fails with overloaded or storage_full (not applied; may be tried again later), sync_failed,
  /// storage_corrupt, storage_read_only or storage_io (it may be found applied after a restart).
  virtual void commit(WriteBatch batch, Durability durability, CommitCallback done) = 0;

  /// Writes one value that is too large to share a commit with others: on its own way, so that no
  /// commit waits for it. Completion means that it is durable and that reads which begin now see
  /// it; it may come before or after that of any commit(). Until then nothing else may be given to
  /// the engine that changes the key, and what was given before has completed. Fails as commit()
  /// does.
  virtual void put_large(Bytes key, ValueJob make, CommitCallback done) = 0;

  /// Reads one key: the value as of all commits whose completion has been delivered, and possibly
  /// later ones. `snapshot` may be null. A damaged value may come as what is left of it, which can
  /// be no byte at all: that is for the checksums of records to find.
  virtual void get(ByteView key, const Snapshot* snapshot, GetCallback done) = 0;

  /// Reads keys in [first, last) in byte order, until `entries_max` entries or `bytes_max` bytes
  /// (at least one entry if there is any). An empty `last` means: to the end.
  virtual void scan(ByteView first, ByteView last, std::size_t entries_max, std::size_t bytes_max,
                    const Snapshot* snapshot, ScanCallback done) = 0;

  /// Runs `job` off the executor's thread; what it returns is bounded like any read's result. Fails
  /// with overloaded if too many reads wait already.
  virtual void run(ReadJob job, JobCallback done) = 0;

  /// Whether reads by key have lately spent their time waiting for the device. Then each is best a
  /// job of its own, by run_small(): those of one job wait one after the other.
  virtual bool is_device_bound() const { return false; }
  /// As run(), for a job that holds some tens of KiB at most: many of them may wait side by side.
  virtual void run_small(ReadJob job, JobCallback done) { run(std::move(job), std::move(done)); }

  /// As BlockingReader::peek(), but here and now, of what the engine has in memory: it waits for no
  /// device and no other thread's work. Any key may stay unknown, and so may all behind one that
  /// does. Takes some microseconds for each, so it is for a few.
  virtual std::vector<Peeked> peek(std::span<const Bytes> keys, std::size_t value_bytes_max) = 0;

  virtual std::unique_ptr<Snapshot> snapshot() = 0;

  /// "memory", "rocksdb"…
  virtual std::string_view name() const = 0;
  virtual EngineCounters counters() const { return {}; }
};

}  // namespace grey::storage
