// What RocksDB does with our options. How much that saves is told by bench/merges.cc.
#include "storage/rocksdb/tuning.h"

#include <gtest/gtest.h>
#include <rocksdb/db.h>

#include "storage/rocksdb/opening.h"
#include "storage/testing/temporary_directory.h"

namespace grey::storage {
namespace {

TEST(Tuning, AMergedTableHoldsOneKindOfKeys) {
  const TemporaryDirectory directory;
  ASSERT_TRUE(RocksDbEngine::create(directory / "db"));
  const auto opened = open_database(tuned({}), directory / "db");
  ASSERT_TRUE(opened);
  rocksdb::DB& database = **opened;
  for (int flushes = 0; flushes < 2; ++flushes) {  // a lone table would only be moved
    for (const char* key : {"a1", "a2", "b1", "c1", "c2"}) {
      ASSERT_TRUE(database.Put({}, key, "").ok());
    }
    ASSERT_TRUE(database.Flush({}).ok());
  }
  ASSERT_TRUE(database.CompactRange({}, nullptr, nullptr).ok());

  std::vector<rocksdb::LiveFileMetaData> tables;
  database.GetLiveFilesMetaData(&tables);
  EXPECT_EQ(tables.size(), 3u);
  for (const auto& table : tables) EXPECT_EQ(table.smallestkey.front(), table.largestkey.front());
}

// What is pinned is beyond the cache's bound, and grows with the data.
TEST(Tuning, LongKeysThatDifferAtTheirEndsPinLittle) {
  constexpr std::uint64_t keys = 8000;
  const TemporaryDirectory directory;
  ASSERT_TRUE(RocksDbEngine::create(directory / "db"));
  const auto opened = open_database(tuned({}), directory / "db");
  ASSERT_TRUE(opened);
  rocksdb::DB& database = **opened;
  rocksdb::WriteOptions unlogged;
  unlogged.disableWAL = true;
  for (std::uint64_t key = 0; key < keys; ++key) {
    ASSERT_TRUE(database.Put(unlogged, std::string(4090, 'k') + std::to_string(key), "").ok());
  }
  ASSERT_TRUE(database.CompactRange({}, nullptr, nullptr).ok());

  std::uint64_t pinned_bytes = 0;
  ASSERT_TRUE(
      database.GetIntProperty(rocksdb::DB::Properties::kBlockCachePinnedUsage, &pinned_bytes));
  EXPECT_LT(pinned_bytes, 8 * keys);
}

TEST(Tuning, MemtablesThatTheJournalNeverLetsFillMakeNoLargerLevels) {
  EXPECT_EQ(tuned({.memtable_bytes_max = 4ull << 30}).max_bytes_for_level_base,
            tuned({.memtable_bytes_max = 1ull << 30}).max_bytes_for_level_base);
}

}  // namespace
}  // namespace grey::storage
