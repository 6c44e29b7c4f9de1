// Reads the values that stay in the journal (kept_values.h). Their files stay open for a moment: to
// open one and close it takes longer than to read a value that the kernel has in memory.
//
// Only for a moment, because an open file outlives its name. One that the engine has removed would
// keep its room on the device, and one that somebody else has removed would not be missed.
//
// Thread-safe.
#pragma once
#include <rocksdb/file_system.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>

#include "base/bytes.h"
#include "base/error.h"
#include "storage/rocksdb/stored_value.h"

namespace grey::storage {

class KeptReader {
 public:
  /// Of the database in `directory`. The first `open_max` files that are read stay open; any other
  /// is opened for each read.
  KeptReader(std::shared_ptr<rocksdb::FileSystem> files, std::string directory,
             std::size_t open_max)
      : files_(std::move(files)), directory_(std::move(directory)), open_max_(open_max) {}

  /// The stored value, or what can be read of it: nothing if its file is missing. Fails where the
  /// file cannot be opened or read.
  Result<Bytes> read(const JournalReference& value);

  /// Ends that moment. Reads that are under way keep their files until they are over.
  void close_files();

 private:
  using File = std::shared_ptr<const rocksdb::FSRandomAccessFile>;

  File find(std::uint64_t number) const;
  rocksdb::IOStatus open(std::uint64_t number, File& file);

  const std::shared_ptr<rocksdb::FileSystem> files_;
  const std::string directory_;
  const std::size_t open_max_;
  mutable std::mutex mutex_;  // no file is opened or closed under it: that may wait for the device
  std::unordered_map<std::uint64_t, File> open_;  // by number
};

}  // namespace grey::storage
