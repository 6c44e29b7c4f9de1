// Reading from the database: on a thread that may wait, and from memory alone on one that may not.
#pragma once
#include <rocksdb/db.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "storage/engine.h"
#include "storage/rocksdb/committer.h"
#include "storage/rocksdb/device_watch.h"
#include "storage/rocksdb/file_scrubber.h"
#include "storage/rocksdb/value_files.h"

namespace grey::storage {

/// RocksDB's snapshot and the value files of that time, shared with the reads that use it.
struct SnapshotHandle {
  rocksdb::DB& database;
  const ValueFiles::Lease files;
  const rocksdb::Snapshot* snapshot = database.GetSnapshot();
  ~SnapshotHandle() { database.ReleaseSnapshot(snapshot); }
};
using SnapshotPointer = std::shared_ptr<const SnapshotHandle>;

/// What is read from, and who wants to know of what makes no sense.
struct ReadSource {
  rocksdb::DB& database;
  const rocksdb::MemTableRepFactory& memtables;
  const ValueFiles& values;
  Committer& committer;
  FileScrubber& files;
  DeviceWatch& device;
};

/// For one job. Waits for what has been answered and is not in RocksDB yet, as far as it is looked
/// at.
class Reader final : public BlockingReader {
 public:
  /// `snapshot` may be null.
  Reader(const ReadSource& from, SnapshotPointer snapshot)
      : from_(from), snapshot_(std::move(snapshot)) {}
  Result<std::optional<Bytes>> get_beginning(ByteView key, std::size_t value_bytes_max) override;
  Result<ScanPage> scan_beginnings(ByteView first, ByteView last, std::size_t entries_max,
                                   std::size_t bytes_max, std::size_t value_bytes_max) override;
  std::vector<Peeked> peek(std::span<const Bytes> keys, std::size_t value_bytes_max) override;
  bool is_device_bound() const override { return from_.device.is_device_bound(); }
  /// Fails if RocksDB has refused something that was to be read.
  const Status& readable() const noexcept { return readable_; }
  std::uint64_t gets() const noexcept { return gets_; }

 private:
  std::optional<DeviceWatch::Sample> sample_if_due();
  bool make_readable(std::optional<ByteView> key);
  rocksdb::ReadOptions options() const;
  std::unexpected<Error> failed(const rocksdb::Status& status, std::string_view what) const;

  const ReadSource& from_;
  const SnapshotPointer snapshot_;
  bool samples_next_ = false;
  Status readable_;
  bool has_all_ = false;
  std::uint64_t gets_ = 0;
};

/// Engine::peek(): what memtables and block cache tell of `keys`, up to the first that they do not.
/// Touches no file. From any thread.
std::vector<Peeked> peek_in_memory(const ReadSource& from, std::span<const Bytes> keys,
                                   std::size_t value_bytes_max);

}  // namespace grey::storage
