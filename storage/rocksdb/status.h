// RocksDB's statuses as errors of ours.
#pragma once
#include <rocksdb/status.h>

#include <exception>
#include <string>
#include <string_view>

#include "base/error.h"

namespace grey::storage {

/// The error that `status` (not ok) stands for; `what` says what was being done, and to what.
Error to_error(const rocksdb::Status& status, std::string_view what);

/// storage_corrupt, of a file that RocksDB has not complained of.
inline std::unexpected<Error> damaged(const std::string& path, const std::string& how) {
  return fail(ErrorCode::storage_corrupt, path + " is damaged: " + how);
}

/// RocksDB and what it is built on may throw.
template <typename Work>
Status without_exceptions(std::string_view what, const Work& work) {
  try {
    return work();
  } catch (const std::exception& exception) {
    return fail(ErrorCode::storage_io, std::string(what) + ": " + exception.what());
  }
}

}  // namespace grey::storage
