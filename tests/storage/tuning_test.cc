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

TEST(Tuning, MemtablesThatTheJournalNeverLetsFillMakeNoLargerLevels) {
  EXPECT_EQ(tuned({.memtable_bytes_max = 4ull << 30}).max_bytes_for_level_base,
            tuned({.memtable_bytes_max = 1ull << 30}).max_bytes_for_level_base);
}

}  // namespace
}  // namespace grey::storage
