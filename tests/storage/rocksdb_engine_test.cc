// The engine's bounds, its threads and its opening. (What all engines promise: tests/storage/.)
#include "storage/rocksdb/rocksdb_engine.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>

#include "base/random.h"
#include "storage/rocksdb/space_keeper.h"
#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

class RocksDbEngineTest : public RocksDbFixture {};

TEST_F(RocksDbEngineTest, WhatQueuesDuringASyncSharesTheNextAndOnePost) {
  disk_->hold_syncs(true);
  start_commit(0);
  disk_->await_held_sync();
  for (int i = 1; i <= 100; ++i) start_commit(i);
  const int syncs = disk_->journal_syncs();
  const auto posts = executor_.posts();
  disk_->hold_syncs(false);
  await_outcomes(101);
  EXPECT_EQ(disk_->journal_syncs(), syncs + 1);
  EXPECT_LE(executor_.posts(), posts + 2);
  EXPECT_TRUE(std::ranges::all_of(outcomes_, [](ErrorCode c) { return c == ErrorCode::ok; }));
}

TEST_F(RocksDbEngineTest, CommitsDoNotWaitForALargeValue) {
  const std::uint64_t empty_bytes = engine_->counters().memtable_bytes;
  std::atomic<bool> may_go_on = false;
  std::optional<Status> written;
  engine_->put_large(
      "large",
      [&] {
        while (!may_go_on) std::this_thread::yield();
        return Bytes(8 << 20, 'L');
      },
      [&](Status status) { written = std::move(status); });
  for (int i = 0; i < 10; ++i) EXPECT_EQ(commit(i), ErrorCode::ok);
  EXPECT_FALSE(written);
  may_go_on = true;
  executor_.run_until([&] { return written.has_value(); });
  EXPECT_TRUE(*written);
  EXPECT_LT(engine_->counters().memtable_bytes, empty_bytes + (64u << 10)) << "it passes no log";
  ASSERT_EQ(reopening(), ErrorCode::ok);
  std::optional<std::size_t> size;
  engine_->get("large", nullptr, [&](auto value) { size = value->value_or("").size(); });
  executor_.run_until([&] { return size.has_value(); });
  EXPECT_EQ(size, 8u << 20);
}

TEST_F(RocksDbEngineTest, AFullQueueRefusesInOrderAndRecovers) {
  options_.commit_queue_bytes_max = 100'000;
  open();
  disk_->hold_syncs(true);
  start_commit(0);
  disk_->await_held_sync();
  for (int i = 1; i <= 20; ++i) start_commit(i, 10'000);
  start_commit(21);
  disk_->hold_syncs(false);
  await_outcomes(22);
  const auto refused = std::ranges::count(outcomes_, ErrorCode::overloaded);
  EXPECT_EQ(outcomes_[1], ErrorCode::ok);
  EXPECT_EQ(outcomes_[20], ErrorCode::overloaded);
  EXPECT_GE(refused, 10);
  EXPECT_TRUE(holds(1));
  EXPECT_FALSE(holds(20)) << "a refused commit is not applied";
  EXPECT_EQ(commit(30, 10'000), ErrorCode::ok);
}

TEST_F(RocksDbEngineTest, ACommitLargerThanTheQueueIsTakenWhenItIsEmpty) {
  options_.commit_queue_bytes_max = 1000;
  open();
  EXPECT_EQ(commit(1, 1 << 20), ErrorCode::ok);
  EXPECT_EQ((*get(1))->size(), 1u << 20);
}

TEST_F(RocksDbEngineTest, TooManyReadsAreRefused) {
  options_.reads_queued_max = 0;
  open();
  EXPECT_EQ(get(1).error().code, ErrorCode::overloaded);
}

TEST_F(RocksDbEngineTest, ReadersWaitForTheExecutorInsteadOfFillingMemory) {
  options_.read_results_bytes_max = 1;
  open();
  EXPECT_EQ(commit(1, 1000), ErrorCode::ok);
  int delivered = 0;
  for (int i = 0; i < 200; ++i) {
    engine_->get("n1", nullptr, [&](auto value) {
      EXPECT_EQ((*value)->size(), 1000u);
      ++delivered;
    });
  }
  executor_.run_until([&] { return delivered == 200; });
}

TEST_F(RocksDbEngineTest, AQueuedReadKeepsItsSnapshotAlive) {
  EXPECT_EQ(commit(1, 10), ErrorCode::ok);
  auto snapshot = engine_->snapshot();
  EXPECT_EQ(commit(1, 20), ErrorCode::ok);
  std::size_t size = 0;
  engine_->get("n1", snapshot.get(), [&](auto value) { size = (*value)->size(); });
  snapshot.reset();
  executor_.run_until([&] { return size != 0; });
  EXPECT_EQ(size, 10u);
}

// One further loop on the same database, with a thread of its own.
class PortThread {
 public:
  PortThread(RocksDbEngine& engine, std::function<void(Engine&, TestExecutor&)> body)
      : thread_([this, &engine, body = std::move(body)] {
          const auto port = engine.port(executor_);
          body(*port, executor_);
        }) {}
  ~PortThread() { thread_.join(); }
  PortThread(const PortThread&) = delete;
  PortThread& operator=(const PortThread&) = delete;

 private:
  TestExecutor executor_;
  std::thread thread_;
};

TEST_F(RocksDbEngineTest, EachPortHasItsCompletionsInItsOrderOnItsThread) {
  constexpr int commits = 300;
  const auto work = [](const std::string& name, Engine& engine, TestExecutor& executor) {
    const auto self = std::this_thread::get_id();
    int completed = 0;
    for (int i = 0; i < commits; ++i) {
      WriteBatch batch;
      batch.put(name + std::to_string(i), name);
      engine.commit(std::move(batch), Durability::sync, [&, i](Status status) {
        EXPECT_TRUE(status.has_value());
        EXPECT_EQ(completed, i) << name;
        EXPECT_EQ(std::this_thread::get_id(), self) << name;
        ++completed;
      });
    }
    executor.run_until([&] { return completed == commits; });
    int found = 0;
    for (int i = 0; i < commits; ++i) {
      engine.get(name + std::to_string(i), nullptr, [&](auto value) {
        EXPECT_TRUE(value && *value == name);
        EXPECT_EQ(std::this_thread::get_id(), self) << name;
        ++found;
      });
    }
    executor.run_until([&] { return found == commits; });
  };
  {
    const PortThread second(*engine_, [&](Engine& port, TestExecutor& e) { work("b", port, e); });
    const PortThread third(*engine_, [&](Engine& port, TestExecutor& e) { work("c", port, e); });
    work("a", *engine_, executor_);
  }
  // What one has written the others read.
  std::optional<Bytes> value;
  engine_->get("b299", nullptr, [&](auto v) { value = *std::move(v); });
  executor_.run_until([&] { return value.has_value(); });
  EXPECT_EQ(*value, "b");
}

TEST_F(RocksDbEngineTest, APortThatGoesFinishesItsCommitsAndCallsNobody) {
  disk_->hold_syncs(true);
  start_commit(0);
  disk_->await_held_sync();
  TestExecutor other;
  auto port = engine_->port(other);
  // What a callback holds is destroyed on the thread that made it.
  struct Held {
    std::thread::id maker = std::this_thread::get_id();
    ~Held() { EXPECT_EQ(std::this_thread::get_id(), maker); }
  };
  for (int i = 0; i < 10; ++i) {
    WriteBatch batch;
    batch.put("port" + std::to_string(i), "v");
    port->commit(std::move(batch), Durability::sync,
                 [held = std::make_unique<Held>()](Status) { ADD_FAILURE(); });
    port->get("port0", nullptr, [held = std::make_unique<Held>()](auto) { ADD_FAILURE(); });
  }
  std::thread releaser([&] { disk_->hold_syncs(false); });
  port.reset();
  releaser.join();
  other.run_until_idle();
  await_outcomes(1);
  std::optional<Bytes> value;
  engine_->get("port9", nullptr, [&](auto v) { value = *std::move(v); });
  executor_.run_until([&] { return value.has_value(); });
}

TEST_F(RocksDbEngineTest, APortThatGoesLeavesTheReadersToTheOthers) {
  options_.read_results_bytes_max = 1;
  open();
  EXPECT_EQ(commit(1, 1000), ErrorCode::ok);
  TestExecutor other;
  auto port = engine_->port(other);
  // Nobody delivers these, so the readers wait with the rest still queued.
  for (int i = 0; i < 50; ++i) port->get("n1", nullptr, [](auto) { ADD_FAILURE(); });
  port.reset();
  EXPECT_TRUE(holds(1)) << "what was not delivered is not counted for ever";
}

TEST_F(RocksDbEngineTest, OpeningWhatIsNotThereNeverMakesIt) {
  const auto missing = RocksDbEngine::open(directory_ / "other", {}, executor_);
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().code, ErrorCode::storage_uninitialised) << missing.error().message();
  EXPECT_NE(missing.error().detail.find("other"), std::string::npos);
}

TEST_F(RocksDbEngineTest, CreatingOverADatabaseIsRefused) {
  engine_.reset();
  const auto again = RocksDbEngine::create(path_);
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, ErrorCode::not_empty) << again.error().message();
}

TEST_F(RocksDbEngineTest, OnlyOneOpensIt) {
  const auto second = RocksDbEngine::open(path_, {}, executor_);
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, ErrorCode::storage_locked) << second.error().message();
}

TEST_F(RocksDbEngineTest, ADatabaseThatLostAFileIsCorrupt) {
  options_.memtable_bytes_max = 4 * (64 << 10);
  open();
  for (int i = 0; i < 100; ++i) EXPECT_EQ(commit(i, 4000), ErrorCode::ok);
  engine_.reset();
  std::filesystem::remove(newest_file(".sst"));
  EXPECT_EQ(reopening(), ErrorCode::storage_corrupt);
}

TEST_F(RocksDbEngineTest, AnUnusablePathIsOneClearError) {
  std::ofstream(directory_ / "file") << "not a directory";
  const auto under_a_file = RocksDbEngine::create(directory_ / "file/db");
  ASSERT_FALSE(under_a_file);
  EXPECT_EQ(under_a_file.error().code, ErrorCode::storage_io);
  EXPECT_NE(under_a_file.error().detail.find("Not a directory"), std::string::npos)
      << under_a_file.error().message();
}

TEST(SpaceKeeper, OnlyASmallDatabaseIsMergedWholeWhileItIsWritten) {
  EXPECT_TRUE(worth_merging(100u << 20, 10u << 20, false));
  EXPECT_FALSE(worth_merging(900u << 20, 600u << 20, false));
  EXPECT_TRUE(worth_merging(900u << 20, 600u << 20, true));
  EXPECT_FALSE(worth_merging(660u << 20, 600u << 20, true));
}

// Nothing new comes that would have RocksDB merge its tables.
TEST_F(RocksDbEngineTest, WhatWasOverwrittenGivesItsSpaceBack) {
  options_.space_check_interval = std::chrono::milliseconds(5);
  open();
  Random random(1);
  for (int i = 0; i < 40; ++i) {
    Bytes value(1 << 20, '\0');  // nothing that compression could make smaller
    for (char& c : value) c = static_cast<char>(random.next());
    WriteBatch batch;
    batch.put("key", std::move(value));
    engine_->commit(std::move(batch), Durability::sync,
                    [this](const Status&) { outcomes_.push_back(ErrorCode::ok); });
  }
  await_outcomes(40);
  const auto stored_bytes = [&] {
    const EngineCounters counters = engine_->counters();
    return counters.table_bytes + counters.memtable_bytes;
  };
  // What is not worth a merge may stay, and the one that is alive.
  while (stored_bytes() > 18u << 20) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  EXPECT_TRUE(engine_->health());
}

}  // namespace
}  // namespace grey::storage
