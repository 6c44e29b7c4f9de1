// The disk fails underneath the engine.
#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

using rocksdb::IOStatus;

class RocksDbFaults : public RocksDbFixture {};

TEST_F(RocksDbFaults, ANearlyFullDiskRefusesCommitsUntilThereIsRoomAgain) {
  EXPECT_EQ(commit(1), ErrorCode::ok);
  disk_->set_free_bytes(options_.free_bytes_min - 1);
  EXPECT_EQ(commit(2, 256 << 10), ErrorCode::storage_full) << "a large one at once";
  EXPECT_TRUE(holds(1)) << "reads go on";
  EXPECT_FALSE(holds(2));
  EXPECT_TRUE(engine_->health());
  WriteBatch removal;
  removal.remove("n1");
  bool removed = false;
  engine_->commit(std::move(removal), Durability::sync, [&](Status s) { removed = s.has_value(); });
  EXPECT_EQ(commit(3), ErrorCode::storage_full);
  EXPECT_TRUE(removed) << "deletes pass";
  disk_->set_free_bytes(options_.free_bytes_min);
  EXPECT_EQ(commit(4), ErrorCode::ok);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_FALSE(holds(1));
  EXPECT_TRUE(holds(4));
}

/// Commits that build on one another, as a replica's do.
class RocksDbChain : public RocksDbFixture {
 protected:
  RocksDbChain() { options_.journal_bytes_max = 8 * 16384; }

  /// No `size`: it is removed.
  void start_chained(int number, std::optional<std::size_t> size) {
    const Bytes key = "n" + std::to_string(number);
    WriteBatch batch;
    size ? batch.put(key, Bytes(*size, 'v')) : batch.remove(key);
    engine_->commit(std::move(batch), Durability::chained, [this](const Status& status) {
      outcomes_.push_back(status ? ErrorCode::ok : status.error().code);
    });
  }
  ErrorCode chained(int number, std::optional<std::size_t> size = 10) {
    const std::size_t before = outcomes_.size();
    start_chained(number, size);
    await_outcomes(before + 1);
    return outcomes_.back();
  }
};

TEST_F(RocksDbChain, NothingPassesOneThatFoundNoRoom) {
  EXPECT_EQ(commit(1), ErrorCode::ok);
  EXPECT_EQ(chained(2), ErrorCode::ok);
  disk_->set_free_bytes(options_.free_bytes_min - 1);
  start_chained(3, 256 << 10);
  start_chained(1, std::nullopt);
  await_outcomes(4);
  EXPECT_EQ(outcomes_[2], ErrorCode::storage_full);
  EXPECT_EQ(outcomes_[3], ErrorCode::storage_full) << "although it only deletes";
  disk_->set_free_bytes(options_.free_bytes_min);
  EXPECT_EQ(commit(4), ErrorCode::ok);
  EXPECT_EQ(chained(5), ErrorCode::storage_full);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(1));
  EXPECT_FALSE(holds(5));
  EXPECT_EQ(chained(6), ErrorCode::ok);
}

TEST_F(RocksDbChain, NorOneWhoseGroupCouldNotBeWritten) {
  disk_->set({.suffix = ".journal-part", .allocate = IOStatus::NoSpace("No space left on device")});
  int number = 0;
  while (number < 100 && chained(++number, 2000) == ErrorCode::ok) {
  }
  ASSERT_EQ(outcomes_.back(), ErrorCode::storage_full);
  disk_->heal();
  EXPECT_EQ(commit(1000), ErrorCode::ok);
  EXPECT_EQ(chained(1001), ErrorCode::storage_full);
  EXPECT_FALSE(holds(1001));
}

TEST_F(RocksDbFaults, SmallCommitsNoticeANearlyFullDiskAfterAFewHundredKiB) {
  EXPECT_EQ(commit(0), ErrorCode::ok);
  disk_->set_free_bytes(options_.free_bytes_min - 1);
  int accepted = 0;
  while (accepted < 64 && commit(accepted + 1, 4096) == ErrorCode::ok) ++accepted;
  EXPECT_LT(accepted, 64);
  EXPECT_EQ(commit(100), ErrorCode::storage_full) << "from then on, each one";
}

// What was torn stays in the journal; it must neither hide what came before nor look like damage.
TEST_F(RocksDbFaults, AJournalThatCannotBeWrittenEndsServiceAndRecoversWhenOpenedAgain) {
  for (const std::size_t torn : {0, 512, 1024, 3584}) {
    const int base = static_cast<int>(torn) * 10;
    EXPECT_EQ(commit(base), ErrorCode::ok);
    disk_->set({".journal", IOStatus::NoSpace("No space left on device"), IOStatus::OK(), torn});
    EXPECT_EQ(commit(base + 1, 100), ErrorCode::storage_full);
    disk_->heal();
    EXPECT_EQ(commit(base + 2), ErrorCode::storage_full);
    EXPECT_EQ(engine_->health().error().code, ErrorCode::storage_full);
    EXPECT_TRUE(holds(base));
    ASSERT_EQ(reopening(), ErrorCode::ok) << torn;
    EXPECT_TRUE(holds(base)) << torn;
    EXPECT_FALSE(holds(base + 2)) << torn;
    EXPECT_EQ(commit(base + 3), ErrorCode::ok);
  }
}

class RocksDbSmallJournal : public RocksDbFixture {
 protected:
  RocksDbSmallJournal() { options_.journal_bytes_max = 8 * 16384; }
};

TEST_F(RocksDbSmallJournal, NoRoomForMoreOfItIsSurvived) {
  disk_->set({.suffix = ".journal-part", .allocate = IOStatus::NoSpace("No space left on device")});
  int number = 0;
  ErrorCode code = ErrorCode::ok;
  while (code == ErrorCode::ok && number < 100) code = commit(++number, 2000);
  EXPECT_EQ(code, ErrorCode::storage_full);
  EXPECT_TRUE(engine_->health());
  EXPECT_FALSE(holds(number));
  disk_->heal();
  EXPECT_EQ(commit(1000), ErrorCode::ok);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(1000));
  EXPECT_FALSE(holds(number)) << "it was said to have failed";
}

TEST_F(RocksDbFaults, ABrokenDeviceEndsCommitsButNotReads) {
  EXPECT_EQ(commit(1), ErrorCode::ok);
  disk_->set({".journal", IOStatus::IOError("Input/output error")});
  EXPECT_EQ(commit(2), ErrorCode::storage_io);
  disk_->heal();
  EXPECT_EQ(commit(3), ErrorCode::storage_io)
      << "the journal's state is unknown until it is recovered";
  EXPECT_TRUE(holds(1));
  EXPECT_EQ(engine_->health().error().code, ErrorCode::storage_io);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(1));
  EXPECT_EQ(commit(4), ErrorCode::ok);
}

// It would go on writing a log of its own after that has failed, and abort over it.
TEST_F(RocksDbFaults, RocksDbKeepsNoLogForPeople) {
  EXPECT_EQ(commit(1), ErrorCode::ok);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(files("/LOG").empty());
}

TEST_F(RocksDbFaults, ALargeValueFailsAsACommitDoes) {
  const auto put_large = [this] {
    std::optional<ErrorCode> outcome;
    engine_->put_large(
        "large", [] { return Bytes(4 << 20, 'L'); },
        [&](Status s) { outcome = s ? ErrorCode::ok : s.error().code; });
    executor_.run_until([&] { return outcome.has_value(); });
    return *outcome;
  };
  disk_->set_free_bytes(options_.free_bytes_min - 1);
  EXPECT_EQ(put_large(), ErrorCode::storage_full);
  EXPECT_TRUE(engine_->health());
  disk_->set_free_bytes(options_.free_bytes_min);
  EXPECT_EQ(put_large(), ErrorCode::ok);
  disk_->set({".value-part", IOStatus::OK(), IOStatus::IOError("Input/output error")});
  EXPECT_EQ(put_large(), ErrorCode::sync_failed);
  disk_->heal();
  EXPECT_EQ(commit(1), ErrorCode::sync_failed) << "nobody knows what is on the disk";
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_EQ(put_large(), ErrorCode::ok);
}

TEST_F(RocksDbFaults, AfterAFailedSyncNothingIsAcceptedOrRead) {
  EXPECT_EQ(commit(1), ErrorCode::ok);
  disk_->hold_syncs(true);
  start_commit(2);
  disk_->await_held_sync();
  start_commit(3);
  disk_->set({".journal", IOStatus::OK(), IOStatus::IOError("Input/output error")});
  disk_->hold_syncs(false);
  await_outcomes(3);
  disk_->heal();
  EXPECT_EQ(commit(4), ErrorCode::sync_failed);
  EXPECT_EQ(outcomes_, (std::vector{ErrorCode::ok, ErrorCode::sync_failed, ErrorCode::sync_failed,
                                    ErrorCode::sync_failed}));
  EXPECT_EQ(get(1).error().code, ErrorCode::sync_failed);
  EXPECT_EQ(engine_->health().error().code, ErrorCode::sync_failed);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(1));
}

class RocksDbBackgroundFaults : public RocksDbWriters {
 protected:
  RocksDbBackgroundFaults() { options_.memtable_bytes_max = 4 * (64 << 10); }
  // Commits until one fails; its error. Flushes happen every few commits.
  ErrorCode commit_until_failure() {
    for (int number = 1000; number < 3000; ++number) {
      const ErrorCode code = commit(number, 4000);
      if (code != ErrorCode::ok) return code;
    }
    return ErrorCode::ok;
  }
};

TEST_P(RocksDbBackgroundFaults, AFullDiskDuringAFlushIsSurfacedAndSurvived) {
  disk_->set({".sst", IOStatus::NoSpace("No space left on device")});
  EXPECT_EQ(commit_until_failure(), ErrorCode::storage_full);
  executor_.run_until([&] { return !background_errors_.empty(); });
  EXPECT_EQ(background_errors_.front().code, ErrorCode::storage_full);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(commit(1), ErrorCode::storage_full) << "still full";
  EXPECT_TRUE(holds(1000)) << "reads go on";
  disk_->heal();
  EXPECT_EQ(commit(2), ErrorCode::ok);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(2));
  EXPECT_TRUE(holds(1000));
}

TEST_P(RocksDbBackgroundFaults, AFailedSyncOfATableIsFatalToo) {
  disk_->set({".sst", IOStatus::OK(), IOStatus::IOError("Input/output error")});
  EXPECT_EQ(commit_until_failure(), ErrorCode::sync_failed);
  executor_.run_until([&] { return !background_errors_.empty(); });
  EXPECT_EQ(background_errors_.front().code, ErrorCode::sync_failed);
  disk_->heal();
  EXPECT_EQ(commit(1), ErrorCode::sync_failed);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(1000)) << "the journal still has it";
}

INSTANTIATE_TEST_SUITE_P(Writer, RocksDbBackgroundFaults, ::testing::Bool(), writer_name);

TEST_F(RocksDbFaults, AJournalDamagedAnywhereIsRefused) {
  for (int i = 0; i < 20; ++i) EXPECT_EQ(commit(i, 500), ErrorCode::ok);
  engine_.reset();
  flip_byte(path_ + "/1.journal", 2000);
  EXPECT_EQ(reopening(), ErrorCode::storage_corrupt) << "never a silent loss of what follows";
  flip_byte(path_ + "/1.journal", 2000);
  flip_byte(path_ + "/1.journal", 19 * 4096 + 100);
  EXPECT_EQ(reopening(), ErrorCode::storage_corrupt) << "nor of the newest";
  flip_byte(path_ + "/1.journal", 19 * 4096 + 100);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(19));
}

TEST_F(RocksDbFaults, ADamagedTableBlockFailsTheReadsThatNeedIt) {
  // So few tables that no compaction runs into the damage first.
  constexpr int count = 60;
  options_.memtable_bytes_max = 4 * (128 << 10);
  open();
  for (int i = 0; i < count; ++i) EXPECT_EQ(commit(i, 4000), ErrorCode::ok);
  ASSERT_EQ(reopening(), ErrorCode::ok);  // which writes what is in the log to a table
  engine_.reset();
  const std::string table = newest_file(".sst");
  ASSERT_FALSE(table.empty());
  flip_byte(table, 30);  // in the first data block, compressed or not
  ASSERT_EQ(reopening(), ErrorCode::ok);
  int corrupt = 0;
  for (int i = 0; i < count; ++i) {
    const auto value = get(i);
    if (!value) {
      EXPECT_EQ(value.error().code, ErrorCode::storage_corrupt);
      ++corrupt;
    } else {
      EXPECT_EQ(*value, Bytes(4000, 'v'));
    }
  }
  EXPECT_GT(corrupt, 0);
  EXPECT_LT(corrupt, count);
}

}  // namespace
}  // namespace grey::storage
