// Values of some size stay where the journal has written them, and RocksDB gets references. So a
// value is written once for as long as it is in use: neither memtables nor flushes nor merges pass
// it on. Smaller ones cost RocksDB less than a read of its own would.
//
// A reference says which group it is in, and each sector says so, too: what was written over is
// told from the value. The bytes themselves are checked by whoever stores records, who has sealed
// them (record_frame.h); damage gives a value that is cut short.
#pragma once
#include <rocksdb/write_batch.h>

#include <cstdint>

#include "base/error.h"
#include "storage/rocksdb/kept_list.h"
#include "storage/rocksdb/stored_value.h"

namespace grey::storage {

/// A value takes whole blocks of 4 KiB in the journal if it comes alone. So from this length on at
/// least half of what is kept for it are its bytes.
inline constexpr std::size_t kept_value_bytes_min = 4096;

/// Where the journal has a group's data.
struct GroupPlace {
  std::uint64_t file = 0;
  std::uint64_t group = 0;
  std::uint64_t content = 0;  // place of the first byte (storage/journal_format.h)
};

/// Adds the changes of `group`, a group's data, to `into`, with references in place of the values
/// that stay in the journal. Returns these.
Result<KeptList> refer(const rocksdb::WriteBatch& group, const GroupPlace& place,
                       rocksdb::WriteBatch& into);

}  // namespace grey::storage
