// The leaves of a replica against the records beside them, on a disk with faults.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "cluster/store/record_scan.h"
#include "cluster/store/testing/replica_fixture.h"
#include "storage/record_frame.h"

namespace grey::cluster {
namespace {

using testing::at;
using testing::milliseconds;
using testing::value_at;

struct OnDisk {
  std::map<Token, StoredLeaf> leaves;
  std::map<RecordPlace, Digest> records;

  StoredLeaf count(const Span& span) const {
    StoredLeaf leaf{span, 0, {}};
    for (const auto& [place, digest] : records) {
      if (!span.contains(place.token)) continue;
      ++leaf.keys;
      leaf.sum += digest;
    }
    return leaf;
  }
};

/// What the engine holds at one moment.
OnDisk read_disk(storage::Engine& engine, storage::TestExecutor& executor) {
  OnDisk disk;
  bool done = false;
  engine.scan("", "", 1u << 20, std::size_t{1} << 30, nullptr, [&](Result<storage::ScanPage> all) {
    done = true;
    for (const auto& [key, stored] : all.value().entries) {
      const auto opened = storage::open_record(key, stored, record_version_max);
      if (parse_leaf_storage_key(key)) {
        const StoredLeaf leaf = decode_leaf(key, opened.value().payload).value();
        disk.leaves[leaf.span.first] = leaf;
      } else if (const auto name = parse_record_storage_key(key)) {
        const Digest digest = open_stored(*name, stored).value().digest;
        if (digest) disk.records[place_of(*name)] = digest;
      }
    }
  });
  while (!done && executor.run_one()) {
  }
  EXPECT_TRUE(done);
  return disk;
}

// Keys of two ranges, one of them across zero, are written and written over, with large values and
// small ones, slow disks, and power cuts at any moment. What leaves say on disk is always true, and
// once everything is counted they leave out nothing.
TEST(ReplicaLeavesAtRandom, AreRightAfterAnyPowerCut) {
  std::size_t leaves = 0;
  std::uint64_t lost = 0;
  std::uint64_t large = 0;
  std::uint64_t unread = 0;
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    storage::TestExecutor executor;
    storage::MemoryDisk disk(random.fork());
    disk.options().sync_latency_max = milliseconds(3);
    disk.options().read_latency_max = milliseconds(2);
    disk.options().early_visibility_chance = 0.3;
    disk.options().read_io_error_chance = seed % 4 == 0 ? 0.05 : 0;
    ReplicaOptions options;
    options.cache_bytes_max = 5'000;
    const Token middle = 1'000 + random.next() / 2;
    const Token end = random.below(1'000);
    if (seed % 3 == 0) options.large_value_bytes = 20;
    // In the second half ranges become busy and calm down all the time.
    const bool may_be_busy = seed > 60;
    options.busy = {milliseconds(50), may_be_busy ? 2u : 1'000'000u, milliseconds(2)};
    const auto check = [&](storage::Engine& engine) {
      disk.options().read_io_error_chance = 0;
      const OnDisk now = read_disk(engine, executor);
      for (const auto& [first, leaf] : now.leaves) ASSERT_EQ(leaf, now.count(leaf.span));
      leaves += now.leaves.size();
      disk.options().read_io_error_chance = seed % 4 == 0 ? 0.05 : 0;
    };
    std::uint64_t round = 0;
    for (int life = 0; life < 5; ++life) {
      storage::MemoryEngine engine(disk, executor);
      check(engine);
      // The first program may be one that knows no leaves.
      if (life > 0 || seed % 2 == 0) options.ranges = {{end, middle}, {middle, end}};
      Replica replica(options, {}, executor, engine, [](const Error&) { FAIL(); });
      bool open = false;
      disk.options().read_io_error_chance = 0;
      replica.open([&](const Status& status) { open = status.has_value(); });
      while (!open) ASSERT_TRUE(executor.run_one());
      for (std::uint64_t step = random.between(50, 2'000); step > 0; --step) {
        if (random.chance(0.5)) {
          executor.run_one();
          continue;
        }
        // Close together, so that leaves are divided far down.
        const std::uint64_t number = random.below(400);
        const Token near = number / 4;
        const Token token = number % 4 == 0   ? middle - near
                            : number % 4 == 1 ? middle + 1 + near
                            : number % 4 == 2 ? end - std::min(end, near)
                                              : end + 1 + near;
        const KeyName name = KeyName::make("t", "key " + std::to_string(number), token);
        const RangeToken range = token > end && token <= middle ? middle : end;
        Record record = value_at(at(++round), Bytes(random.below(30), 'v'));
        if (may_be_busy && random.chance(0.01)) replica.want_sums(range);
        if (random.chance(may_be_busy ? 0.001 : 0.2)) {
          record.kind = RecordKind::tombstone;
          record.value = {};
        }
        replica.handle({1, range, name, AcceptRequest{std::move(record)}},
                       [](const ReplicaReply&) {});
        if (step % 200 == 0) {
          replica.check_invariants();
          replica.leaves().check_invariants();
          check(engine);
        }
      }
      large += replica.counters().large_values;
      unread += replica.counters().unread_accepts;
      if (random.chance(0.3)) {
        disk.options().read_io_error_chance = 0;
        executor.run_until_idle();
        const OnDisk now = read_disk(engine, executor);
        std::uint32_t keys = 0;
        for (const auto& [first, leaf] : now.leaves) keys += leaf.keys;
        if (!options.ranges.empty()) {
          EXPECT_EQ(keys, now.records.size());
          for (const Arc& arc : options.ranges) {
            EXPECT_EQ(replica.leaves().tree_of(arc.end)->wrong_sums(), 0u);
            EXPECT_TRUE(replica.leaves().tree_of(arc.end)->sum().known());
          }
        }
      }
      disk.crash(random);
      if (::testing::Test::HasFailure()) return;
    }
    lost += disk.counters().lost_batches;
  }
  EXPECT_GT(leaves, 1'000u);
  EXPECT_GT(unread, 1'000u);
  EXPECT_GT(lost, 50u);
  EXPECT_GT(large, 1'000u);
}

class ReplicaLeaves : public testing::ReplicaTest {
 protected:
  static constexpr Arc arc{1, testing::range};

  void write(int keys, std::uint64_t round) {
    for (int i = 0; i < keys; ++i) accept("key " + std::to_string(i), at(round));
    run();
  }
  const LeafTree& tree() { return *replica_->leaves().tree_of(arc.end); }
  std::uint64_t pages() { return replica_->leaves().counters().pages; }
};

TEST_F(ReplicaLeaves, AreReadBackAndNotCountedAgain) {
  options_.ranges = {arc};
  boot();
  write(200, 1);
  const Digest sum = tree().sum().sum;
  EXPECT_EQ(tree().sum().keys, 200u);
  reboot();
  EXPECT_EQ(tree().sum().sum, sum);
  run();
  EXPECT_EQ(pages(), 0u);
  write(200, 2);
  EXPECT_EQ(tree().sum().keys, 200u);
  EXPECT_FALSE(tree().sum().sum == sum);
}

// Otherwise all that was written in the last minutes before the end would be counted.
TEST_F(ReplicaLeaves, AreOnTheDiskAfterAnOrderlyEnd) {
  options_.ranges = {arc};
  boot();
  write(200, 1);
  const auto end = [&](std::uint64_t round) {
    const Question last = accept("key 7", at(round));
    while (!last->reply) ASSERT_TRUE(executor_.run_one());
    bool settled = false;
    replica_->settle_to_end([&] { settled = true; });
    while (!settled) ASSERT_TRUE(executor_.run_one());
  };
  end(2);
  const Digest sum = tree().sum().sum;
  reboot();
  EXPECT_EQ(tree().sum().sum, sum);
  end(3);
  crash();  // it was not the end yet
  EXPECT_TRUE(tree().sum().known());
  EXPECT_EQ(pages(), 0u);
}

// With hundreds of ranges that took until long after the first clients had come.
TEST_F(ReplicaLeaves, OfANewReplicaNeedNoCount) {
  options_.ranges = {arc};
  boot();
  EXPECT_TRUE(tree().sum().known());
  write(10, 1);
  EXPECT_EQ(tree().sum().keys, 10u);
  EXPECT_EQ(pages(), 0u);
}

TEST_F(ReplicaLeaves, OfOlderDataAreCountedOnce) {
  boot();
  write(1'000, 1);
  options_.ranges = {arc};
  reboot();
  EXPECT_FALSE(tree().sum().known());
  run();
  EXPECT_TRUE(tree().sum().known());
  EXPECT_EQ(tree().sum().keys, 1'000u);
  reboot();
  run();
  EXPECT_EQ(pages(), 0u);
  EXPECT_EQ(tree().sum().keys, 1'000u);
}

TEST_F(ReplicaLeaves, ThatAreDamagedAreCountedAgain) {
  options_.ranges = {arc};
  boot();
  write(10, 1);
  const Digest sum = tree().sum().sum;
  ASSERT_TRUE(disk_.rot_stored_bit(leaf_storage_key(2), random_));
  reboot();
  EXPECT_EQ(opened_, ErrorCode::ok);
  run();
  EXPECT_EQ(tree().sum().sum, sum);
  EXPECT_EQ(pages(), 1u);
}

// It takes so long that its leaf seems to have rested. A crash must not find that beside the value.
TEST_F(ReplicaLeaves, StayOffTheDiskWhileALargeValueIsOnItsWay) {
  options_.ranges = {arc};
  options_.large_value_bytes = 20;
  boot();
  write(1, 1);
  disk_.options().sync_latency_max = std::chrono::minutes(10);
  for (std::uint64_t round = 2; round < 20; ++round) {
    ASSERT_NE(disk_.durable(leaf_storage_key(2)), nullptr);
    const Question large = accept("key 0", at(round), Bytes(30, 'v'));
    while (!large->reply) ASSERT_TRUE(executor_.run_one());
    ASSERT_EQ(disk_.durable(leaf_storage_key(2)), nullptr);
    run();
  }
}

// As when a damaged table file has been taken out.
TEST_F(ReplicaLeaves, OfRangesWithLostTokensAreCountedAgainAndThoseHaveNoVote) {
  constexpr Arc other{testing::range, 1};
  options_.ranges = {arc, other};
  boot();
  write(10, 1);
  storage::WriteBatch loss;
  loss.remove(record_storage_key(testing::name_of("key 3")));
  engine_->commit(std::move(loss), storage::Durability::sync, [](const Status&) {});
  run();
  options_.tokens_lost = {{5, 6}};
  reboot();
  options_.tokens_lost = {};  // once it has opened, nobody tells it again
  crash();
  run();
  EXPECT_EQ(tree().sum().keys, 9u);
  EXPECT_EQ(replica_->memory_of(arc.end), RangeMemory::lost);
  EXPECT_EQ(replica_->memory_of(other.end), RangeMemory::whole);
}

// Otherwise the sum would go on saying that the replica has what it has lost.
TEST_F(ReplicaLeaves, HaveNoSumForARecordThatCannotBeRead) {
  options_.ranges = {arc};
  boot();
  write(10, 1);
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(testing::name_of("key 3")), random_));
  reboot();
  EXPECT_TRUE(tree().sum().known());  // nobody has looked yet
  EXPECT_EQ(answer(read("key 3")).error, ErrorCode::storage_corrupt);
  EXPECT_TRUE(tree().sum().unreadable);
  EXPECT_FALSE(stored(leaf_storage_key(2)).has_value());
}

TEST_F(ReplicaLeaves, ListRecordsInPages) {
  boot();
  write(10, 1);
  const RecordSpan all{{0, ~Token{0}}, {}, {}};
  std::vector<RecordPage> pages;
  const auto list = [&](std::vector<RecordSpan> spans, std::size_t records_max) {
    list_records(*engine_, std::move(spans), records_max,
                 [&](Result<std::vector<RecordPage>> got) { pages = std::move(got.value()); });
    run();
  };
  list({{{6, 9}, {}, {}}, all, all}, 4);
  ASSERT_EQ(pages.size(), 2u);
  EXPECT_TRUE(pages[0].records.empty());
  EXPECT_EQ(pages[0].stopped_at, std::nullopt);
  ASSERT_EQ(pages[1].records.size(), 4u);
  const RecordPlace stop = pages[1].stopped_at.value();
  EXPECT_EQ(stop, pages[1].records.back().place);
  list({all.behind(stop), all.until(stop)}, 100);
  ASSERT_EQ(pages.size(), 2u);
  EXPECT_EQ(pages[0].records.size(), 6u);
  EXPECT_EQ(pages[1].records.size(), 4u);
}

}  // namespace
}  // namespace grey::cluster
