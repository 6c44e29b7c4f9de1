// Large values, each in a file of its own beside RocksDB's, which only knows which
// (stored_value.h). So they are written once and never again: no log, no memtable and no merge of
// tables passes them on, and nothing holds them in memory.
//
// A file has the value, and behind that the key that it belongs to. It is complete and durable
// before anything refers to it, and goes once nothing does: when the key's next value is durable,
// and no read that may have seen the old one is left. What a crash leaves over is removed by
// open(). A file whose end is damaged stays: nobody knows whose it is.
//
// Values that stay in the journal (kept_values.h) are read here, too, and under the same leases.
//
// The bytes of a value are not checked here: who stores records has sealed them (record_frame.h). A
// file that is cut short, or missing, gives a value that is.
//
// Thread-safe, but for write(): one thread at a time.
#pragma once
#include <rocksdb/db.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "base/bytes.h"
#include "base/error.h"
#include "storage/engine.h"
#include "storage/rocksdb/kept_reader.h"
#include "storage/rocksdb/spare_file.h"
#include "storage/rocksdb/stored_value.h"

namespace grey::storage {

class ValueFiles {
  class Era;

 public:
  /// While it is held, the files of all that could be read when it was taken are there.
  using Lease = std::shared_ptr<const Era>;

  /// Both outlive it.
  ValueFiles(rocksdb::DB& database, KeptReader& kept);

  /// Finds the files that are in use, and removes all others.
  Status open();

  Lease lease() const;
  /// Has expired once no lease is left that was taken before.
  std::weak_ptr<const void> end_era();

  /// The value that is stored as `stored`, wherever it is, read under a lease from before that was.
  /// Of a longer one the first `bytes_max`.
  Result<Bytes> read(Bytes stored, std::size_t bytes_max) const;

  /// Called before each slice of a file, with the time that the one before took: says how many
  /// bytes it may have, and may rest before.
  using Pace = std::function<std::size_t(std::uint64_t took_us)>;
  /// Makes a durable file of the key's next value; store_reference() of the result is to be
  /// committed for the key.
  Result<FileReference> write(ByteView key, const LargeValue& value, const Pace& pace);
  /// That is durable. What the key had before is replaced.
  void note_written(const Bytes& key, const FileReference& file);
  /// Something else has replaced the key's value, if it had a file, and is durable.
  void note_replaced(const Bytes& key);

  bool empty() const noexcept { return count_ == 0; }
  std::uint64_t bytes() const;

 private:
  std::string path_of(std::uint64_t number) const;
  Result<Bytes> key_in(const std::string& path) const;
  std::shared_ptr<Era> drop(const Bytes& key);
  std::shared_ptr<Era> begin_era(std::string doomed);
  Result<Bytes> read_file(const FileReference& reference) const;
  rocksdb::IOStatus sync_name(const std::string& path) const;
  Status write_file(const std::string& path, ByteView key, const LargeValue& value,
                    const Pace& pace) const;

  rocksdb::DB& database_;
  KeptReader& kept_;
  const std::shared_ptr<rocksdb::FileSystem> files_;
  const std::shared_ptr<SpareFile> spare_;
  std::uint64_t next_number_ = 1;  // write()'s

  mutable std::mutex mutex_;
  std::unordered_map<Bytes, FileReference> files_of_keys_;
  std::uint64_t bytes_ = 0;
  std::shared_ptr<Era> era_;
  std::atomic<std::size_t> count_ = 0;  // of files_of_keys_
};

}  // namespace grey::storage
