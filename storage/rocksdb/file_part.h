// Reads part of a file of the engine's own.
#pragma once
#include <rocksdb/file_system.h>

#include <cstdint>

#include "base/bytes.h"

namespace grey::storage {

/// Reads what there is of `size` bytes from `offset`.
inline rocksdb::IOStatus read_part(const rocksdb::FSRandomAccessFile& file, std::uint64_t offset,
                                   std::size_t size, Bytes& into) {
  char* buffer = resize_for_overwrite(into, size);
  if (size == 0) return rocksdb::IOStatus::OK();  // RocksDB would call that an error of the device
  rocksdb::Slice got;
  const rocksdb::IOStatus status =
      file.Read(offset, size, rocksdb::IOOptions(), &got, buffer, nullptr);
  if (status.ok() && got.data() != buffer) into.assign(got.data(), got.size());
  into.resize(status.ok() ? got.size() : 0);
  return status;
}

}  // namespace grey::storage
