// Damaged files: they are told from what a crash leaves, found in the background, and single tables
// can be taken out.
#include <gmock/gmock.h>
#include <rocksdb/db.h>

#include <fstream>
#include <sstream>
#include <thread>

#include "storage/rocksdb/damaged_tables.h"
#include "storage/rocksdb/file_checksum.h"
#include "storage/rocksdb/log_check.h"
#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

using testing::HasSubstr;

Bytes read_file(const std::string& path) {
  std::ostringstream content;
  content << std::ifstream(path, std::ios::binary).rdbuf();
  return content.str();
}

void write_file(const std::string& path, const Bytes& content) {
  std::ofstream(path, std::ios::binary) << content;
}

bool is_sound(ByteView log) {
  LogCheck check;
  for (std::size_t at = 0; at < log.size(); at += log_block_bytes) {
    if (!check.take(log.substr(at, log_block_bytes))) return false;
  }
  return true;
}

class RocksDbDamage : public RocksDbFixture {
 protected:
  RocksDbDamage() {
    options_.memtable_bytes_max = 256u << 10;
    options_.table_bytes = 32u << 10;
    options_.on_bad_file = [this](const Error& error) { bad_files_.push_back(error); };
  }
  /// So many tables that some lie below the first level, and none is about to be merged.
  void fill() {
    for (int number = 1000; number < 2000; ++number) EXPECT_EQ(commit(number, 700), ErrorCode::ok);
    EXPECT_EQ(reopening(), ErrorCode::ok);
    while (engine_->counters().compaction_pending_bytes > 0) std::this_thread::yield();
  }
  void flip(const std::string& path, std::size_t byte, int bit = 0) {
    Bytes content = read_file(path);
    ASSERT_LT(byte, content.size());
    content[byte] = static_cast<char>(content[byte] ^ (1 << bit));
    write_file(path, content);
  }

  /// Writes to RocksDB's own log, and leaves the database closed.
  Bytes log_of_an_earlier_build(int commits, std::size_t value_bytes) {
    engine_.reset();
    rocksdb::Options options;
    options.avoid_flush_during_shutdown = true;
    rocksdb::DB* raw = nullptr;
    EXPECT_TRUE(rocksdb::DB::Open(options, path_, &raw).ok());
    const std::unique_ptr<rocksdb::DB> database(raw);
    rocksdb::WriteOptions synced;
    synced.sync = true;
    for (int number = 0; number < commits; ++number) {
      EXPECT_TRUE(
          database->Put(synced, "n" + std::to_string(number), Bytes(value_bytes, 'v')).ok());
    }
    return read_file(newest_file(".log"));
  }

  std::vector<Error> bad_files_;
};

TEST(FileChecksum, IsWhatRocksDbComputes) {
  const auto sum_by = [](rocksdb::FileChecksumGenFactory& sums) {
    const auto sum = sums.CreateFileChecksumGenerator({});
    sum->Update("first", 5);
    sum->Update("", 0);
    sum->Update("and the second", 14);
    sum->Finalize();
    return sum->Name() + (":" + sum->GetChecksum());
  };
  EXPECT_EQ(sum_by(*file_checksums()), sum_by(*rocksdb::GetFileChecksumGenCrc32cFactory()));
}

// As earlier builds wrote them, and as manifests are.
TEST_F(RocksDbDamage, EveryFlippedBitOfALogIsDamageAndATornEndIsNone) {
  Bytes log = log_of_an_earlier_build(12, 60);
  ASSERT_GT(log.size(), 1000u);
  for (std::size_t length = 0; length <= log.size(); ++length) {
    EXPECT_TRUE(is_sound(ByteView(log).substr(0, length))) << length;
  }
  for (std::size_t bit = 0; bit < 8 * log.size(); ++bit) {
    const auto flip = [&] { log[bit / 8] = static_cast<char>(log[bit / 8] ^ (1 << bit % 8)); };
    flip();
    EXPECT_FALSE(is_sound(log)) << "bit " << bit;
    flip();
  }
}

TEST_F(RocksDbDamage, LogsOfManyBlocksAreSound) {
  Bytes log = log_of_an_earlier_build(40, 5000);
  ASSERT_GT(log.size(), 3 * log_block_bytes);
  EXPECT_TRUE(is_sound(log));
  std::fill_n(log.begin() + log_block_bytes + 100, 4096, '\0');
  EXPECT_FALSE(is_sound(log)) << "a sector of zeros";
}

TEST_F(RocksDbDamage, TheLogOfAnEarlierBuildIsRead) {
  log_of_an_earlier_build(5, 10);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  for (int number = 0; number < 5; ++number) EXPECT_TRUE(holds(number));
}

// RocksDB itself would open it, and lack what was acknowledged.
TEST_F(RocksDbDamage, ALogWithADamagedLengthDoesNotOpen) {
  log_of_an_earlier_build(5, 10);
  flip(newest_file(".log"), 5, 6);
  EXPECT_EQ(reopening(), ErrorCode::storage_corrupt);
}

// To RocksDB that looks like a crash before the newest table was complete.
TEST_F(RocksDbDamage, AManifestThatHasLostItsLastTableDoesNotOpen) {
  ASSERT_EQ(commit(1), ErrorCode::ok);
  ASSERT_EQ(reopening(), ErrorCode::ok);  // now a table has it, and the journal does not
  engine_.reset();
  const Bytes current = read_file(path_ + "/CURRENT");
  const std::string manifest = path_ + "/" + current.substr(0, current.size() - 1);
  const Bytes whole = read_file(manifest);
  const std::size_t in_last_table = whole.rfind("n1");
  ASSERT_NE(in_last_table, whole.npos);
  write_file(manifest, whole.substr(0, in_last_table));
  EXPECT_EQ(reopening(), ErrorCode::storage_corrupt);
  const auto looked_at = find_damaged_table(path_, options_, "");
  ASSERT_FALSE(looked_at);
  EXPECT_NE(looked_at.error().detail.find("lacks tables"), Bytes::npos) << looked_at.error().detail;
}

// A false alarm would come on all replicas at once.
TEST_F(RocksDbDamage, TablesThatWereMergedIntoNothingAreNotMissed) {
  change("k", "v");
  change("k", std::nullopt);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  engine_.reset();
  {
    rocksdb::DB* raw = nullptr;
    ASSERT_TRUE(rocksdb::DB::Open(rocksdb::Options(), path_, &raw).ok());
    const std::unique_ptr<rocksdb::DB> database(raw);
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
    for (int i = 0; i < 2; ++i) ASSERT_TRUE(database->CompactRange(all, nullptr, nullptr).ok());
  }
  ASSERT_TRUE(files(".sst").empty());
  for (int life = 0; life < 3; ++life) ASSERT_EQ(reopening(), ErrorCode::ok);
}

TEST_F(RocksDbDamage, WhatANewerRocksDbHasWrittenIsNoDamage) {
  commit(1);
  engine_.reset();
  std::string options;
  for (const std::string& file : files("")) {
    if (file.find("/OPTIONS-") != file.npos) options = std::max(options, file);
  }
  ASSERT_THAT(options, HasSubstr("OPTIONS-"));
  Bytes text = read_file(options);
  const std::size_t at = text.find("rocksdb_version=") + 16;
  text.replace(at, text.find('\n', at) - at, "99.1.0");
  write_file(options, text);
  write_file(path_ + "/CURRENT", "something else\n");
  EXPECT_EQ(reopening(), ErrorCode::storage_newer_format);
}

TEST_F(RocksDbDamage, ADamagedTableIsFoundInTheBackground) {
  fill();
  engine_.reset();
  flip(newest_file(".sst"), 100);
  options_.scrub.first_after = Duration(0);
  options_.scrub.bytes_per_second_min = 1ull << 40;
  open();
  executor_.run_until([&] { return !bad_files_.empty(); });
  EXPECT_EQ(bad_files_.front().code, ErrorCode::storage_corrupt);
  EXPECT_THAT(bad_files_.front().detail, HasSubstr(".sst"));
}

TEST_F(RocksDbDamage, APeekTakesNothingThatIsDamagedForAbsent) {
  fill();
  engine_.reset();
  const std::string table = newest_file(".sst");
  const std::size_t size = std::filesystem::file_size(table);
  std::vector<Bytes> keys;
  for (int number = 1000; number < 2000; ++number) keys.push_back("n" + std::to_string(number));
  int unknown = 0;
  // Closer together at the end, where filter and index are.
  for (std::size_t from_end = 500; from_end < size; from_end += from_end / 8) {
    flip(table, size - from_end);
    if (reopening() == ErrorCode::ok) {
      for (const Peeked& peeked : peek(keys)) {
        ASSERT_EQ(peeked.is_known, peeked.value.has_value()) << from_end;
        unknown += peeked.is_known ? 0 : 1;
      }
    }
    engine_.reset();
    flip(table, size - from_end);
  }
  EXPECT_GT(unknown, 0);
}

// RocksDB tells of a table that is not open as if it had found an empty value there.
TEST_F(RocksDbDamage, APeekFromTheLoopKnowsWhatHasBeenReadAndGuessesNothing) {
  options_.open_files_max = 20;
  fill();
  ASSERT_EQ(reopening(), ErrorCode::ok);
  const auto peek_at = [&](int number) {
    return engine_->peek(std::vector<Bytes>{"n" + std::to_string(number)}, 4000).at(0);
  };
  int unknown = 0;
  for (int number = 1000; number < 2000; ++number) {
    const Peeked cold = peek_at(number);
    unknown += cold.is_known ? 0 : 1;
    ASSERT_TRUE(!cold.is_known || cold.value == Bytes(700, 'v')) << number;
  }
  EXPECT_GT(unknown, 500);  // no look has read a block
  int known = 0;
  for (int number = 1000; number < 2000; ++number) {
    ASSERT_TRUE(holds(number));
    known += peek_at(number).value == Bytes(700, 'v') ? 1 : 0;
  }
  EXPECT_GT(known, 500);  // not all: tables are closed for others
}

TEST_F(RocksDbDamage, AReadThatFailsHasTheTableCheckedAtOnce) {
  fill();
  engine_.reset();
  for (const auto& entry : std::filesystem::directory_iterator(path_)) {
    if (entry.path().extension() == ".sst") flip(entry.path(), 100);
  }
  open();
  int failed = 0;
  for (int number = 1000; number < 2000; ++number) failed += !get(number).has_value();
  EXPECT_GT(failed, 0);
  executor_.run_until([&] { return !bad_files_.empty(); });
  EXPECT_EQ(bad_files_.front().code, ErrorCode::storage_corrupt);
}

TEST_F(RocksDbDamage, SoundTablesAreLeftAlone) {
  fill();
  engine_.reset();
  EXPECT_EQ(find_damaged_table(path_, options_, "000001.sst"), std::nullopt);
  options_.scrub.first_after = Duration(0);
  options_.scrub.bytes_per_second_min = 1ull << 40;
  open();
  while (engine_->counters().scrub_passes == 0) std::this_thread::yield();
  executor_.run_until_idle();
  EXPECT_TRUE(bad_files_.empty());
}

TEST_F(RocksDbDamage, ATableIsTakenOutAndTheOthersStay) {
  fill();
  engine_.reset();
  int removed = 0;
  for (const auto& entry : std::filesystem::directory_iterator(path_)) {
    if (entry.path().extension() != ".sst" || removed > 0) continue;
    const Bytes sound = read_file(entry.path());
    flip(entry.path(), 100);
    const auto found = find_damaged_table(path_, options_, "");
    ASSERT_TRUE(found && *found);
    if ((*found)->is_removable) {
      const DamagedTable& table = **found;
      EXPECT_EQ(table.name, entry.path().filename());
      ASSERT_TRUE(remove_table(path_, options_, table));
      ++removed;
      open();
      int left = 0;
      for (int number = 1000; number < 2000; ++number) {
        const Bytes key = "n" + std::to_string(number);
        const bool is_there = holds(number);
        left += is_there;
        EXPECT_TRUE(is_there || (table.first_key <= key && key <= table.last_key)) << key;
      }
      EXPECT_GT(left, 500);
      EXPECT_LT(left, 1000);
    } else {
      write_file(entry.path(), sound);
    }
  }
  EXPECT_EQ(removed, 1);
}

}  // namespace
}  // namespace grey::storage
