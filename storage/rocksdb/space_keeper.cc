#include "storage/rocksdb/space_keeper.h"

#include <rocksdb/options.h>

#include <algorithm>
#include <string>
#include <utility>

namespace grey::storage {

bool worth_merging(std::uint64_t stored_bytes, std::uint64_t alive_bytes,
                   bool tables_rest) noexcept {
  constexpr std::uint64_t old_bytes_min = 16u << 20;
  constexpr std::uint64_t small_bytes_max = 64u << 20;
  if (alive_bytes > small_bytes_max && !tables_rest) return false;
  const std::uint64_t old_bytes = stored_bytes - std::min(stored_bytes, alive_bytes);
  return old_bytes >= old_bytes_min && old_bytes > alive_bytes / 100 * 15;
}

SpaceKeeper::SpaceKeeper(rocksdb::DB& database, Duration interval)
    : database_(database), interval_(interval), thread_([this] { run(); }) {}

SpaceKeeper::~SpaceKeeper() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

std::uint64_t SpaceKeeper::property(const std::string& name) const {
  std::uint64_t value = 0;
  return database_.GetIntProperty(name, &value) ? value : 0;
}

void SpaceKeeper::run() {
  using Properties = rocksdb::DB::Properties;
  Duration pause = interval_;
  std::uint64_t tables_before = 0;
  while (true) {
    {
      std::unique_lock lock(mutex_);
      wake_.wait_for(lock, pause, [this] { return stopping_.load(); });
      if (stopping_) return;
    }
    pause = interval_;
    const std::uint64_t tables = property(Properties::kTotalSstFilesSize);
    const bool tables_rest = std::exchange(tables_before, tables) == tables;
    // What is in memory is in the log, too, and stays there until it is in a table.
    const std::uint64_t stored = tables + property(Properties::kCurSizeAllMemTables);
    if (!worth_merging(stored, property(Properties::kEstimateLiveDataSize), tables_rest)) continue;
    rocksdb::CompactRangeOptions options;
    options.exclusive_manual_compaction = false;
    options.allow_write_stall = false;
    options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    options.canceled = &stopping_;
    // A failure is RocksDB's own to report (background_errors.h); the next look is soon enough.
    database_.CompactRange(options, nullptr, nullptr).PermitUncheckedError();
    pause = 3 * interval_;
  }
}

}  // namespace grey::storage
