// The tombstones of a replica: found, dropped and never confused with what is alive.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using testing::at;
using testing::name_of;
using testing::range;
using testing::value_at;

class ReplicaTombstones : public testing::ReplicaTest {
 protected:
  ReplicaTombstones() { options_.ranges = {{1, range}}; }

  /// Everything that the engine holds but states of ranges and leaves.
  std::size_t entries() {
    std::size_t count = 0;
    engine_->scan("", "", 1u << 20, std::size_t{1} << 30, nullptr,
                  [&](const Result<storage::ScanPage>& all) {
                    for (const auto& [key, value] : all.value().entries) {
                      count += key[0] != 'R' && key[0] != 'm' ? 1 : 0;
                    }
                  });
    run();
    return count;
  }
  bool is_waiting() { return replica_->tombstones().waiting().contains(range); }
};

TEST_F(ReplicaTombstones, AreDroppedOnceTheFloorIsAboveThem) {
  boot();
  for (int i = 0; i < 300; ++i) accept("key " + std::to_string(i), at(1));
  EXPECT_FALSE(is_waiting());
  for (int i = 0; i < 300; i += 2) remove("key " + std::to_string(i), at(2));
  prepare("key 4", at(3));  // and a promise beside it
  run();
  EXPECT_TRUE(is_waiting());
  EXPECT_EQ(entries(), 150 * 2 + 150 * 3 + 1u);
  answer(raise_floor(at(4)));
  EXPECT_EQ(entries(), 150 * 2u);
  EXPECT_FALSE(is_waiting());
  EXPECT_EQ(replica_->tombstones().counters().dropped, 150u);
  const ReplicaReply gone = answer(read("key 0"));
  EXPECT_EQ(gone.record.kind, RecordKind::absent);
  EXPECT_EQ(gone.record.ballot, at(4));
  EXPECT_EQ(answer(read("key 1")).record.value.view(), "v");
  reboot();
  run();
  EXPECT_EQ(answer(read("key 0")).record.ballot, at(4));
  EXPECT_EQ(entries(), 150 * 2u);
}

// Found by the simulator: it was on no disk yet when the others were looked for, and stayed.
TEST_F(ReplicaTombstones, OneThatComesTogetherWithTheFloorIsDroppedToo) {
  boot();
  accept("key", at(1));
  run();
  remove("key", at(2));
  answer(raise_floor(at(3)));
  EXPECT_EQ(entries(), 0u);
  EXPECT_FALSE(is_waiting());
}

// However often keys are removed and written again, what is stored follows what is alive.
TEST_F(ReplicaTombstones, DoNotAddUp) {
  boot();
  for (std::uint64_t cycle = 1; cycle <= 50; ++cycle) {
    for (int i = 0; i < 40; ++i) {
      const std::string key = "key " + std::to_string(i) + " of " + std::to_string(cycle % 5);
      accept(key, at(4 * cycle));
      run();
      remove(key, at(4 * cycle + 1));
    }
    run();
    answer(raise_floor(at(4 * cycle + 2)));
    run();
    EXPECT_EQ(entries(), 0u);
  }
}

TEST_F(ReplicaTombstones, OfKeysThatAreWrittenAgainAreForgotten) {
  options_.large_value_bytes = 100;
  boot();
  for (const std::size_t size : {1, 200}) {
    const std::string key = "key " + std::to_string(size);
    remove(key, at(1));
    run();
    EXPECT_TRUE(stored(tombstone_storage_key(name_of(key))).has_value());
    accept(key, at(2), Bytes(size, 'v'));
    run();
    EXPECT_FALSE(stored(tombstone_storage_key(name_of(key))).has_value());
  }
  answer(raise_floor(at(3)));
  EXPECT_EQ(answer(read("key 1")).record.value.size(), 1u);
  EXPECT_EQ(answer(read("key 200")).record.value.size(), 200u);
}

TEST_F(ReplicaTombstones, AboveTheFloorWaitForAnotherPurge) {
  boot();
  remove("old", at(1));
  remove("new", at(9));
  remove("promised", at(2));
  prepare("promised", at(30));
  run();
  answer(raise_floor(at(5)));
  EXPECT_TRUE(is_waiting());
  EXPECT_EQ(replica_->tombstones().counters().dropped, 1u);
  EXPECT_EQ(replica_->tombstones().round_in_the_way(range), 30u);
  answer(raise_floor(at(31)));
  EXPECT_FALSE(is_waiting());
  EXPECT_EQ(entries(), 0u);
}

TEST_F(ReplicaTombstones, AreFoundAgainAfterAStart) {
  boot();
  remove("k", at(1));
  run();
  reboot();
  run();
  EXPECT_TRUE(is_waiting());
  answer(raise_floor(at(2)));
  EXPECT_EQ(entries(), 0u);
}

// An older program has written it, and whoever reads the data has found it.
TEST_F(ReplicaTombstones, WithoutAnEntryAreDroppedOnceTheyAreNoted) {
  boot();
  remove("k", at(1));
  accept("alive", at(1));
  run();
  storage::WriteBatch batch;
  batch.remove(tombstone_storage_key(name_of("k")));
  engine_->commit(std::move(batch), storage::Durability::sync, [](const Status&) {});
  reboot();
  run();
  EXPECT_FALSE(is_waiting());
  replica_->note_tombstone(range, name_of("k"));
  replica_->note_tombstone(range, name_of("alive"));  // it is no harm to be wrong
  run();
  EXPECT_TRUE(is_waiting());
  answer(raise_floor(at(2)));
  EXPECT_EQ(entries(), 2u);
  EXPECT_EQ(answer(read("alive")).record.value.view(), "v");
}

TEST_F(ReplicaTombstones, ThatCannotBeReadAreLeftAlone) {
  boot();
  remove("k", at(1));
  run();
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("k")), random_));
  reboot();
  answer(raise_floor(at(2)));
  EXPECT_EQ(answer(read("k")).error, ErrorCode::storage_corrupt);
  EXPECT_FALSE(is_waiting());  // no purge could do anything about it
}

TEST_F(ReplicaTombstones, ThatTheDiskDoesNotGiveWaitForAnotherPurge) {
  options_.cache_bytes_max = 1;
  boot();
  for (int i = 0; i < 50; ++i) remove("key " + std::to_string(i), at(1));
  run();
  disk_.options().read_io_error_chance = 0.3;
  answer(raise_floor(at(2)));
  disk_.options().read_io_error_chance = 0;
  EXPECT_GT(entries(), 0u);
  EXPECT_TRUE(is_waiting());
  answer(raise_floor(at(3)));
  EXPECT_EQ(entries(), 0u);
}

TEST_F(ReplicaTombstones, ThatCouldNotBeReadForAWhileGoOnceTheyCan) {
  options_.cache_bytes_max = 1;
  boot();
  remove("k", at(1));
  run();
  reboot();
  run();
  disk_.options().bit_rot_chance = 1;
  answer(raise_floor(at(2)));
  run();
  EXPECT_GT(entries(), 0u);
  disk_.options().bit_rot_chance = 0;
  replica_->look_for_tombstones(range);
  run();
  EXPECT_EQ(entries(), 0u);
}

// Keys are written, removed and purged while the power fails at any moment.
TEST_F(ReplicaTombstones, PurgesAndPowerCutsLoseNothingThatIsAlive) {
  struct Written {
    Ballot ballot;
    bool removed;
    Question question;
  };
  disk_.options().sync_latency_max = testing::milliseconds(2);
  disk_.options().early_visibility_chance = 0.3;
  options_.cache_bytes_max = 2'000;
  std::map<std::string, std::vector<Written>> writes;  // what the key may hold, the oldest answered
  const auto nothing = std::make_shared<Asked>();
  nothing->reply.emplace().granted = true;
  for (int i = 0; i < 30; ++i) writes["key " + std::to_string(i)] = {{Ballot{}, true, nothing}};
  std::uint64_t dropped = 0;
  boot();
  for (std::uint64_t round = 1; round <= 20'000; ++round) {
    const std::string key = "key " + std::to_string(random_.below(30));
    if (random_.chance(0.02)) {
      raise_floor(at(round));
    } else if (random_.chance(0.5)) {
      writes[key].push_back({at(round), false, accept(key, at(round))});
    } else {
      writes[key].push_back({at(round), true, remove(key, at(round))});
    }
    for (std::uint64_t n = random_.below(20); n > 0; --n) executor_.run_one();
    if (!random_.chance(0.005)) continue;
    dropped += replica_->tombstones().counters().dropped;
    crash();
    for (auto& [name, written] : writes) {
      // The range may have been promised away before the key was loaded.
      std::erase_if(written, [](const Written& w) {
        return w.question->reply && !w.question->reply->granted;
      });
      while (written.size() > 1 && written[1].question->reply) written.erase(written.begin());
      const Question asked = read(name);
      const ReplicaReply now = answer(asked);
      const auto found = std::find_if(written.begin(), written.end(), [&](const Written& w) {
        if (now.record.kind == RecordKind::absent) return w.removed;
        return w.ballot == now.record.ballot && w.removed == !now.record.has_value();
      });
      ASSERT_NE(found, written.end()) << name << " in round " << round;
      asked->reply->granted = true;
      written = {{now.record.ballot, !now.record.has_value(), asked}};
    }
  }
  EXPECT_GT(dropped, 100u);
}

}  // namespace
}  // namespace grey::cluster
