// The event loop writes the journal itself where it can, and RocksDB gets what it wrote later.
#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

class RocksDbOnLoop : public RocksDbFixture {
 protected:
  RocksDbOnLoop() : loop_files_(write_on_loop(executor_, disk_)) {}
  /// The thread begins, and opens the file for the loop.
  void hand_over() {
    for (int i = 0; i < 10; ++i) ASSERT_EQ(commit(900 + i), ErrorCode::ok);
    ASSERT_GT(loop_writes(), 0);
  }
  Result<Bytes> get_by_job(Bytes key) {
    std::optional<Result<Bytes>> result;
    engine_->run(
        [key](BlockingReader& reader) {
          return reader.get(key).value_or("failed").value_or("absent");
        },
        [&](Result<Bytes> found) { result = std::move(found); });
    executor_.run_until([&] { return result.has_value(); });
    return *result;
  }
  int loop_writes() const { return loop_files_->writes; }

  const std::shared_ptr<LoopWrites> loop_files_;
};

TEST_F(RocksDbOnLoop, CommitsThatComeTogetherAreOneWrite) {
  hand_over();
  int before = loop_writes();
  for (int i = 0; i < 10; ++i) EXPECT_EQ(commit(i), ErrorCode::ok);
  EXPECT_EQ(loop_writes(), before + 10);
  outcomes_.clear();
  before = loop_writes();
  for (int i = 0; i < 100; ++i) start_commit(i);
  await_outcomes(100);
  EXPECT_EQ(loop_writes(), before + 1);
}

TEST_F(RocksDbOnLoop, NoGroupWaitsForALookAtTheFreeSpace) {
  hand_over();
  const int before = loop_writes();
  for (int i = 0; i < 200; ++i) {
    ASSERT_EQ(commit(i, 3000), ErrorCode::ok);
    ASSERT_TRUE(holds(i));  // so the thread has had its time
  }
  EXPECT_EQ(loop_writes(), before + 200);
}

TEST_F(RocksDbOnLoop, ANearlyFullDiskIsNoticedAfterAFewHundredKiB) {
  hand_over();
  disk_->set_free_bytes(options_.free_bytes_min - 1);
  int accepted = 0;
  while (accepted < 128 && commit(accepted, 2048) == ErrorCode::ok) ++accepted;
  EXPECT_LT(accepted, 128);
  EXPECT_EQ(commit(200), ErrorCode::storage_full) << "from then on, each one";
  disk_->set_free_bytes(options_.free_bytes_min);
  EXPECT_EQ(commit(201), ErrorCode::ok);
}

TEST_F(RocksDbOnLoop, WhatWasAnsweredIsReadAtOnce) {
  hand_over();
  for (int i = 0; i < 50; ++i) {
    change("k", "value " + std::to_string(i));
    EXPECT_EQ(read("k"), "value " + std::to_string(i));
    change("k", std::nullopt);
    EXPECT_EQ(read("k"), "absent");
    change("k", "for a job");
    EXPECT_EQ(get_by_job("k").value_or("refused"), "for a job");
  }
  change("k", "seen");
  std::optional<Result<ScanPage>> page;
  engine_->scan("k", "l", 10, 1000, nullptr, [&](auto r) { page = std::move(r); });
  executor_.run_until([&] { return page.has_value(); });
  ASSERT_TRUE(*page);
  EXPECT_EQ((*page)->entries, (std::vector<KeyValue>{{"k", "seen"}}));
}

TEST_F(RocksDbOnLoop, APeekTellsNothingOlderThanWhatWasAnsweredAndNoReference) {
  hand_over();
  for (std::size_t i = 1; i < 50; ++i) {
    const Bytes value(i % 10 == 0 ? 9000 : i, 'v');
    change("k", value);
    const Peeked peeked = peek({"z", "k", "a"}).at(1);
    EXPECT_TRUE(!peeked.is_known || peeked.value == value) << i;
    ASSERT_EQ(read("k"), value);  // RocksDB has it now
    EXPECT_EQ(peek({"k"}).at(0).is_known, i % 10 != 0) << i;
  }
}

TEST_F(RocksDbOnLoop, NorDoesAPeekFromTheLoop) {
  hand_over();
  const std::vector<Bytes> keys = {"k"};
  for (std::size_t i = 1; i < 50; ++i) {
    const Bytes value(i % 10 == 0 ? 9000 : i, 'v');
    change("k", value);
    const Peeked peeked = engine_->peek(keys, 4000).at(0);
    EXPECT_TRUE(!peeked.is_known || peeked.value == value) << i;
    ASSERT_EQ(read("k"), value);  // RocksDB has it now
    EXPECT_EQ(engine_->peek(keys, 4000).at(0).is_known, i % 10 != 0) << i;
  }
}

TEST_F(RocksDbOnLoop, LargeValuesAndOthersGoToTheThreadAndKeepTheirOrder) {
  hand_over();
  for (int round = 0; round < 30; ++round) {
    change("k", Bytes(round % 3 == 0 ? 9000 : 9, static_cast<char>('a' + round % 26)));
    EXPECT_EQ(read("k").back(), static_cast<char>('a' + round % 26));
  }
}

TEST_F(RocksDbOnLoop, AFailedWriteEndsService) {
  hand_over();
  const int before = loop_writes();
  disk_->set({".journal", rocksdb::IOStatus::OK(), rocksdb::IOStatus::IOError("broken")});
  EXPECT_EQ(commit(1), ErrorCode::sync_failed);
  EXPECT_EQ(loop_writes(), before + 1);
  disk_->heal();
  EXPECT_EQ(commit(2), ErrorCode::sync_failed);
  EXPECT_EQ(get(900).error().code, ErrorCode::sync_failed);
  EXPECT_FALSE(engine_->peek(std::vector<Bytes>{"never"}, 100).at(0).is_known);
  EXPECT_EQ(engine_->health().error().code, ErrorCode::sync_failed);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(900));
}

TEST_F(RocksDbOnLoop, TheThreadWritesWhatALoopThatEndsLeaves) {
  hand_over();
  const int before = loop_writes();
  loop_files_->cancels = true;
  for (int i = 0; i < 30; ++i) EXPECT_EQ(commit(i), ErrorCode::ok);
  EXPECT_EQ(loop_writes(), before + 1) << "and it is not asked again";
  ASSERT_EQ(reopening(), ErrorCode::ok);
  for (int i = 0; i < 30; ++i) EXPECT_TRUE(holds(i));
}

TEST_F(RocksDbOnLoop, ClosingWaitsForItsWrite) {
  hand_over();
  const int before = loop_writes();
  start_commit(1);
  while (loop_writes() == before) ASSERT_TRUE(executor_.run_posted());
  start_commit(2);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_TRUE(holds(1));
  EXPECT_TRUE(holds(2));
}

// RocksDB stops taking changes once it could not write a table. What has been answered by then is
// durable, and comes when there is room.
TEST_F(RocksDbOnLoop, WhatRocksDbRefusesIsNotLost) {
  options_.memtable_bytes_max = 4 * (64 << 10);
  open();
  disk_->set({".sst", rocksdb::IOStatus::NoSpace("No space left on device")});
  int last = 0;
  while (last < 5000 && commit(last, 2000) == ErrorCode::ok) ++last;
  ASSERT_LT(last, 5000);
  EXPECT_EQ(outcomes_.back(), ErrorCode::storage_full);
  EXPECT_TRUE(holds(0)) << "reads go on";
  EXPECT_EQ(get_by_job("another key").value_or("refused"), "absent") << "as a replica reads";
  disk_->heal();
  for (int i = 0; i < last; ++i) ASSERT_TRUE(holds(i)) << i;
  ASSERT_EQ(reopening(), ErrorCode::ok);
  for (int i = 0; i < last; ++i) ASSERT_TRUE(holds(i)) << i;
}

}  // namespace
}  // namespace grey::storage
