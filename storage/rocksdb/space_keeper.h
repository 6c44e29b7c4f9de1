// Gives the device back what nothing needs any more. RocksDB forgets what was overwritten or
// removed when it merges tables, and it merges them because of new data. A database of which little
// is alive may so consist mostly of old versions, for as long as nobody writes. This looks at it
// every now and then and has it merged whole once that is worth it.
//
// The share that large databases always keep (a tenth) is below what counts as worth it, so this is
// for small ones, where a merge is soon over. After one it leaves out two looks. One of middle size
// looks worth it whenever it is written, since new tables count as old versions: it is left to
// RocksDB's own merges until its tables rest.
#pragma once
#include <rocksdb/db.h>

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>

#include "base/clock.h"

namespace grey::storage {

/// `stored`: tables and the log, `alive`: what would be left of them, both about.
bool worth_merging(std::uint64_t stored_bytes, std::uint64_t alive_bytes,
                   bool tables_rest) noexcept;

class SpaceKeeper {
 public:
  /// `interval`: between two looks.
  SpaceKeeper(rocksdb::DB& database, Duration interval);
  /// Ends a merge that is under way.
  ~SpaceKeeper();
  SpaceKeeper(const SpaceKeeper&) = delete;
  SpaceKeeper& operator=(const SpaceKeeper&) = delete;

 private:
  void run();
  std::uint64_t property(const std::string& name) const;

  rocksdb::DB& database_;
  const Duration interval_;
  std::atomic<bool> stopping_ = false;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::thread thread_;
};

}  // namespace grey::storage
