// What the journal's files cannot tell of themselves: that the newest is gone or has lost its end,
// which looks as if less had been written. The same goes for RocksDB's manifest. So a file beside
// them says what has to be there. It is one sector, written in place before anything relies on it.
// Integers are big-endian.
//
//   offset  size
//        0     8  XXH3-64 of the next 32 bytes
//        8    32  the fields of JournalMark
#pragma once
#include <rocksdb/file_system.h>
#include <rocksdb/types.h>

#include <cstdint>
#include <memory>
#include <string>

#include "base/error.h"

namespace grey::storage {

struct JournalMark {
  std::uint64_t file = 0;  // that is being written; 0: nobody knows
  std::uint64_t file_bytes = 0;
  std::uint64_t first_group = 0;        // that it gets
  rocksdb::SequenceNumber flushed = 0;  // tables have everything up to this change
};

/// Not thread-safe.
class JournalMarkFile {
 public:
  JournalMarkFile(rocksdb::FileSystem& files, std::string directory);

  /// One that is missing (earlier builds had none) or damaged demands nothing: it holds no data.
  /// Fails if the device does not give its bytes.
  Status read();
  /// As last read or written.
  const JournalMark& mark() const noexcept { return mark_; }
  /// It is durable when this returns. After a failure the file has the old mark or the new one.
  Status write(const JournalMark& mark);

 private:
  rocksdb::IOStatus open();

  rocksdb::FileSystem& files_;
  const std::string directory_;
  const std::string path_;
  bool has_block_ = false;
  JournalMark mark_;
  std::unique_ptr<rocksdb::FSWritableFile> handle_;
};

}  // namespace grey::storage
