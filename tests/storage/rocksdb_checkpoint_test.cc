// A close that leaves nothing to replay, and loses nothing whatever becomes of it.
#include <atomic>

#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

using rocksdb::IOStatus;

class RocksDbCheckpoint : public RocksDbWriters {
 protected:
  RocksDbCheckpoint() {
    options_.journal_bytes_max = 8 * (64 << 10);
    options_.on_note = [this](std::string_view line) {
      if (line.ends_with("were replayed")) ++replays_;
    };
  }
  ~RocksDbCheckpoint() override { engine_.reset(); }

  void write(int count, std::size_t value_bytes = 10) {
    for (int i = 0; i < count; ++i) ASSERT_EQ(commit(written_++, value_bytes), ErrorCode::ok);
  }
  ErrorCode closing() {
    const Status closed = RocksDbEngine::close_with_checkpoint(std::move(engine_));
    return closed ? ErrorCode::ok : closed.error().code;
  }
  void expect_all_after_a_start() {
    ASSERT_EQ(reopening(), ErrorCode::ok);
    for (int i = 0; i < written_; ++i) ASSERT_TRUE(holds(i)) << i;
  }

  int written_ = 0;
  std::atomic<int> replays_ = 0;
};

TEST_P(RocksDbCheckpoint, TheNextStartReplaysNothing) {
  for (int round = 0; round < 40; ++round) {  // the last group lies at every place of a file
    write(round);
    ASSERT_EQ(closing(), ErrorCode::ok);
    expect_all_after_a_start();
  }
  EXPECT_EQ(replays_, 0);
  write(1);
  expect_all_after_a_start();
  EXPECT_EQ(replays_, 1) << "without a checkpoint";
}

TEST_P(RocksDbCheckpoint, CommitsUnderWayAreInIt) {
  for (int round = 0; round < 20; ++round) {
    write(5);
    start_commit(written_++);
    executor_.run_posted();
    start_commit(written_++);
    ASSERT_EQ(closing(), ErrorCode::ok);
    expect_all_after_a_start();
  }
  EXPECT_EQ(replays_, 0);
}

TEST_P(RocksDbCheckpoint, ValuesThatStayInTheJournalAreNotWrittenOver) {
  for (int round = 0; round < 12; ++round) {
    write(round, 9000);
    write(30);
    ASSERT_EQ(closing(), ErrorCode::ok);
    expect_all_after_a_start();
  }
}

TEST_P(RocksDbCheckpoint, WithoutRoomForATableTheJournalStays) {
  write(20);
  disk_->set({".sst", IOStatus::NoSpace("No space left on device")});
  EXPECT_EQ(closing(), ErrorCode::storage_full);
  disk_->heal();
  expect_all_after_a_start();
}

TEST_P(RocksDbCheckpoint, SoItDoesWhenTheTableCannotBeSynced) {
  write(20);
  disk_->set({".sst", IOStatus::OK(), IOStatus::IOError("Input/output error")});
  EXPECT_EQ(closing(), ErrorCode::sync_failed);
  disk_->heal();
  expect_all_after_a_start();
}

TEST_P(RocksDbCheckpoint, AndWhenRocksDbHasRefusedWhatWasAnswered) {
  options_.journal_bytes_max = RocksDbOptions().journal_bytes_max;
  options_.memtable_bytes_max = 4 * (64 << 10);
  open();
  disk_->set({".sst", IOStatus::NoSpace("No space left on device")});
  while (written_ < 5000 && commit(written_, 2000) == ErrorCode::ok) ++written_;
  EXPECT_EQ(closing(), ErrorCode::storage_full);
  disk_->heal();
  expect_all_after_a_start();
}

TEST_P(RocksDbCheckpoint, NothingIsWrittenAfterAFailedSync) {
  write(20);
  disk_->set({".journal", IOStatus::OK(), IOStatus::IOError("Input/output error")});
  ASSERT_EQ(commit(-1), ErrorCode::sync_failed);
  disk_->heal();
  const int syncs = disk_->journal_syncs();
  const auto tables = files(".sst");
  EXPECT_EQ(closing(), ErrorCode::sync_failed);
  EXPECT_EQ(disk_->journal_syncs(), syncs);
  EXPECT_EQ(files(".sst"), tables);
  expect_all_after_a_start();
}

TEST_P(RocksDbCheckpoint, ThePowerMayBeCutDuringItOrAfterwards) {
  Random random(80);
  for (int round = 0; round < 24; ++round) {
    write(5 + round);
    if (round % 2 == 0) disk_->cut_power_before_next_sync();
    EXPECT_EQ(closing() == ErrorCode::ok, round % 2 != 0);
    disk_->cut_power();
    disk_->restore_power(random);
    expect_all_after_a_start();
  }
  EXPECT_EQ(disk_->overwritten_too_early(), 0);
}

INSTANTIATE_TEST_SUITE_P(Writer, RocksDbCheckpoint, ::testing::Bool(), writer_name);

}  // namespace
}  // namespace grey::storage
