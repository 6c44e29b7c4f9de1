// The event loop asks RocksDB some things itself (Engine::peek(), the counters), and takes its
// locks for that. Nobody may hold these while waiting for the device, or a stalled disk would
// silence the whole node, heartbeats and all.
#include <gmock/gmock.h>

#include <atomic>
#include <future>
#include <set>
#include <thread>

#include "tests/storage/rocksdb_fixture.h"
#include "tests/storage/stalling_file_system.h"

namespace grey::storage {
namespace {

using testing::IsEmpty;
using testing::IsSupersetOf;

// "sync .sst", "write .journal-part", "write MANIFEST"
std::string kind_of(const std::string& call, const std::filesystem::path& path) {
  if (path.has_extension()) return call + " " + path.extension().string();
  const std::string name = path.filename();
  return call + " " + name.substr(0, name.find('-'));
}

class RocksDbStalls : public RocksDbWriters {
 protected:
  RocksDbStalls() {
    options_.memtable_bytes_max = 256u << 10;
    options_.table_bytes = 32u << 10;
    options_.file_system = std::make_shared<StallingFileSystem>(
        disk_, [this](const std::string& call, const std::string& path) {
          if (is_armed_) stall(kind_of(call, path));
        });
    options_.on_note = [this](std::string_view line) {
      if (line.contains("Stopping writes")) holds_tables_ = false;
    };
  }

  /// Each call for the device in the meantime stalls until the loop has looked into the engine.
  template <typename Work>
  void with_stalls(const Work& work) {
    is_armed_ = true;
    work();
    is_armed_ = false;
    while (stalled_ > 0) executor_.run_posted();
    executor_.run_until_idle();
    engine_.reset();
  }

  std::set<std::string> passed_;      // the loop went on while these stalled
  std::set<std::string> in_the_way_;  // it did not, or made them itself
  /// No table is begun until RocksDB says that it takes no more writes.
  std::atomic<bool> holds_tables_ = false;

 private:
  void stall(const std::string& kind) {
    ++stalled_;
    bool has_passed = is_armed_ && std::this_thread::get_id() != loop_ && await_look();
    while (has_passed && holds_tables_ && kind == "create .sst") has_passed = await_look();
    if (has_passed || is_armed_.exchange(false)) {  // one in the way is enough
      const std::lock_guard lock(mutex_);
      (has_passed ? passed_ : in_the_way_).insert(kind);
    }
    --stalled_;
  }
  // The time only ends what would be a deadlock.
  bool await_look() {
    std::promise<void> look;
    const std::future<void> looked = look.get_future();
    executor_.post_from_any_thread([this, look = std::move(look)]() mutable {
      if (engine_) {
        engine_->peek(std::vector<Bytes>{"n1000", "n1500", "none"}, 4000);
        engine_->counters();  // always takes the database's lock; a peek only after a flush
      }
      look.set_value();
    });
    return looked.wait_for(std::chrono::seconds(10)) == std::future_status::ready;
  }

  const std::thread::id loop_ = std::this_thread::get_id();
  std::atomic<bool> is_armed_ = false;
  std::atomic<int> stalled_ = 0;
  std::mutex mutex_;
};

TEST_P(RocksDbStalls, TheLoopWaitsForNoFlushMergeOrRead) {
  with_stalls([&] {
    for (int round = 0; round < 2; ++round) {
      for (int number = 1000; number < 2000; ++number) {
        EXPECT_EQ(commit(number, 700), ErrorCode::ok);
      }
    }
    for (int number = 1000; number < 2000; number += 10) EXPECT_TRUE(holds(number));
  });
  EXPECT_THAT(in_the_way_, IsEmpty());
  EXPECT_THAT(passed_, IsSupersetOf({"write .journal", "sync .journal", "create .sst", "write .sst",
                                     "sync .sst", "read .sst", "write MANIFEST", "sync MANIFEST",
                                     "sync db"}));
}

// RocksDB has something to say then, and says it with its lock held.
TEST_P(RocksDbStalls, TheLoopWaitsForNobodyWhenWritesAreHeldBack) {
  holds_tables_ = true;
  with_stalls([&] {
    for (int number = 1000; number < 1400; ++number) EXPECT_EQ(commit(number, 3000), ErrorCode::ok);
  });
  EXPECT_FALSE(holds_tables_);
  EXPECT_THAT(in_the_way_, IsEmpty());
  EXPECT_THAT(passed_, IsSupersetOf({"create .sst", "sync .sst"}));
}

TEST_P(RocksDbStalls, TheLoopWaitsForNoLargeValueAndNoScrub) {
  options_.scrub = {.interval = std::chrono::milliseconds(1),
                    .first_after = Duration(0),
                    .bytes_per_second_min = 1ull << 40};
  open();
  with_stalls([&] {
    for (int number = 1000; number < 1100; ++number) {
      EXPECT_EQ(commit(number, number % 2 == 0 ? 4000 : 20000), ErrorCode::ok);
    }
    int puts = 0;
    for (int i = 1; i <= 3; ++i) {
      engine_->put_large(
          "large", [] { return Bytes(1 << 20, 'L'); },
          [&](const Status& put) {
            EXPECT_TRUE(put);
            ++puts;
          });
      executor_.run_until([&] { return puts == i; });
    }
    const std::uint64_t passes = engine_->counters().scrub_passes;
    while (engine_->counters().scrub_passes < passes + 2) executor_.run_posted();
  });
  EXPECT_THAT(in_the_way_, IsEmpty());
  EXPECT_THAT(passed_, IsSupersetOf({"sync .value-part", "read MANIFEST"}));
}

TEST_P(RocksDbStalls, TheLoopWaitsForNobodyWhenTheDeviceIsFullAndHasRoomAgain) {
  with_stalls([&] {
    disk_->set({".sst", rocksdb::IOStatus::NoSpace("No space left on device")});
    ErrorCode code = ErrorCode::ok;
    for (int number = 1000; number < 2000 && code == ErrorCode::ok; ++number) {
      code = commit(number, 4000);
    }
    EXPECT_EQ(code, ErrorCode::storage_full);
    disk_->heal();
    EXPECT_EQ(commit(1), ErrorCode::ok);
  });
  EXPECT_THAT(in_the_way_, IsEmpty());
  EXPECT_THAT(passed_, IsSupersetOf({"create .sst", "sync .sst", "sync MANIFEST"}));
}

INSTANTIATE_TEST_SUITE_P(Writer, RocksDbStalls, ::testing::Bool(), writer_name);

/// Once it is armed, the next call of a kind stalls until the test lets it go on.
class RocksDbStalledOnce : public RocksDbWriters {
 protected:
  explicit RocksDbStalledOnce(const std::string& kind) {
    options_.file_system = std::make_shared<StallingFileSystem>(
        disk_, [this, kind](const std::string& call, const std::string& path) {
          if (kind_of(call, path) != kind || !is_armed_.exchange(false)) return;
          executor_.post_from_any_thread([this] { has_stalled_ = true; });
          // The time only ends what would be a deadlock.
          EXPECT_EQ(go_on_.get_future().wait_for(std::chrono::seconds(30)),
                    std::future_status::ready);
        });
  }
  ~RocksDbStalledOnce() override { engine_.reset(); }

  std::atomic<bool> is_armed_ = false;
  bool has_stalled_ = false;
  std::promise<void> go_on_;
};

// Who makes answered commits readable must not wait for the journal while there are any.
class RocksDbStalledJournal : public RocksDbStalledOnce {
 protected:
  RocksDbStalledJournal() : RocksDbStalledOnce("sync .journal") {}
};

TEST_P(RocksDbStalledJournal, WhatWasAnsweredIsReadMeanwhile) {
  for (int number = 0; number < 10; ++number) ASSERT_EQ(commit(number), ErrorCode::ok);
  is_armed_ = true;
  start_commit(10, GetParam() ? 9000 : 10);  // one that the thread writes
  executor_.run_until([&] { return has_stalled_; });
  EXPECT_TRUE(holds(9));
  EXPECT_FALSE(holds(10));
  go_on_.set_value();
  await_outcomes(11);
  EXPECT_TRUE(holds(10));
}

INSTANTIATE_TEST_SUITE_P(Writer, RocksDbStalledJournal, ::testing::Bool(), writer_name);

class RocksDbStalledFlush : public RocksDbStalledOnce {
 protected:
  RocksDbStalledFlush() : RocksDbStalledOnce("create .sst") {
    options_.memtable_bytes_max = 1u << 20;
    options_.journal_bytes_max = 2u << 20;
  }
};

TEST_P(RocksDbStalledFlush, AJournalThatGetsLongMeanwhileStopsNoWrites) {
  is_armed_ = true;
  for (int number = 0; number < 200; ++number) ASSERT_EQ(commit(number, 3000), ErrorCode::ok);
  EXPECT_TRUE(holds(199));
  executor_.run_until([&] { return has_stalled_; });
  // Each takes a block of the journal, and next to nothing of the memtable.
  for (int number = 200; number < 1000; ++number) ASSERT_EQ(commit(number), ErrorCode::ok);
  EXPECT_TRUE(holds(999));
  go_on_.set_value();
}

INSTANTIATE_TEST_SUITE_P(Writer, RocksDbStalledFlush, ::testing::Bool(), writer_name);

}  // namespace
}  // namespace grey::storage
