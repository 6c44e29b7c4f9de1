// When a replica writes keys without reading them, and that it keeps its word all the same.
#include <algorithm>
#include <string>
#include <vector>

#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster::testing {
namespace {

class BusyRangesTest : public ReplicaTest {
 protected:
  BusyRangesTest() {
    options_.ranges = {{1, range}};
    options_.cache_bytes_max = 0;
    boot();
  }

  /// Unlike answer() it lets no period end.
  ReplicaReply await(const Question& asked) {
    while (!asked->reply && executor_.run_one()) {
    }
    return asked->reply.value();
  }
  void pass(Duration time) {
    bool over = false;
    executor_.schedule_after(time, [&] { over = true; });
    while (!over) executor_.run_one();
  }
  void write(int keys, ByteView value = "v") {
    for (int i = 0; i < keys; ++i) {
      ASSERT_TRUE(await(accept("key " + std::to_string(i), next(), value)).granted);
    }
  }
  /// New keys with the range's last token, which no other key has.
  void write_to(RangeToken end, int keys) {
    for (int i = 0; i < keys; ++i) {
      const KeyName name = KeyName::make("t", std::to_string(++sequence_), end);
      bool is_answered = false;
      replica_->handle({1, end, name, AcceptRequest{value_at(next(), "v")}},
                       [&](const ReplicaReply&) { is_answered = true; });
      while (!is_answered) ASSERT_TRUE(executor_.run_one());
    }
  }
  void rest_and_reboot() {
    run();
    reboot();
  }
  Ballot next() { return at(1, ++sequence_); }
  bool is_busy() const { return replica_->busy_ranges() > 0; }
  SpanSum sum() const { return replica_->leaves().tree_of(range)->sum(); }

  std::uint64_t sequence_ = 0;
};

TEST_F(BusyRangesTest, NothingIsReadWhileManyAreWrittenAndAllIsCountedAfterwards) {
  write(50);
  const std::uint64_t misses = replica_->counters().cache_misses;
  write(200, "new");
  EXPECT_EQ(replica_->counters().cache_misses, misses);
  EXPECT_FALSE(sum().known());
  pass(2 * options_.busy.period + milliseconds(1000));
  EXPECT_FALSE(is_busy());
  EXPECT_TRUE(sum().known());
  EXPECT_EQ(sum().keys, 200u);
  EXPECT_EQ(answer(read("key 0")).record.value.view(), "new");
  EXPECT_TRUE(stored(index_storage_key(name_of("key 199"))));
}

TEST_F(BusyRangesTest, FewWritesOfManyKeysDoNotCostTheSums) {
  write(3200);
  rest_and_reboot();
  for (int period = 0; period < 3; ++period) {
    write(190);
    EXPECT_FALSE(is_busy());
    pass(options_.busy.period);
  }
  write(220);
  EXPECT_TRUE(is_busy());
}

TEST_F(BusyRangesTest, NorDoThoseOfFewButHeavyOnes) {
  for (int i = 0; i < 30; ++i) accept("heavy " + std::to_string(i), next(), Bytes(200'000, 'v'));
  write(100);
  EXPECT_FALSE(is_busy());
}

TEST_F(BusyRangesTest, ARangeThatHasOutgrownItsWritesIsCounted) {
  write(3000);
  for (int period = 0; period < 2; ++period) {
    ASSERT_TRUE(is_busy());
    write(40);  // as many as it began with
    pass(options_.busy.period);
  }
  EXPECT_FALSE(is_busy());
}

TEST_F(BusyRangesTest, WhoWantsTheSumsGetsThemWhileTheWritesGoOn) {
  write(100);
  replica_->want_sums(range);
  write(300);
  EXPECT_TRUE(sum().known());
  EXPECT_EQ(sum().keys, 300u);
  pass(options_.busy.pause);
  write(100);
  EXPECT_TRUE(is_busy());
}

// Or nodes that their reads overload would miss writes, compare, and never get rid of the reads.
TEST_F(BusyRangesTest, AComparisonDoesNotSetBackARangeThatIsGettingBusy) {
  write(1600);
  rest_and_reboot();
  write(90);
  replica_->want_sums(range);
  pass(options_.busy.pause);
  write(20);
  EXPECT_TRUE(is_busy());
}

TEST_F(BusyRangesTest, NorIsASurveyUnderWayInVain) {
  disk_.options().read_latency_min = disk_.options().read_latency_max = milliseconds(10);
  write(static_cast<int>(options_.busy.writes_min));
  ASSERT_FALSE(is_busy());
  replica_->want_sums(range);
  pass(options_.busy.pause / 2);
  write(1);
  EXPECT_TRUE(sum().known());
  pass(options_.busy.pause / 2);
  write(1);
  EXPECT_TRUE(is_busy());
}

class PausedRangeTest : public BusyRangesTest {
 protected:
  /// With so many keys that a few writes do not make it busy.
  PausedRangeTest() {
    write(1600);
    rest_and_reboot();
    write(150);
    EXPECT_TRUE(is_busy());
    replica_->want_sums(range);
    pass(milliseconds(1000));
    EXPECT_TRUE(sum().known());
  }
};

TEST_F(PausedRangeTest, IsBusyAgainWithItsFirstWriteAfterThePause) {
  pass(options_.busy.pause);
  const std::uint64_t misses = replica_->counters().cache_misses;
  write(1);
  EXPECT_TRUE(is_busy());
  EXPECT_EQ(replica_->counters().cache_misses, misses);
}

TEST_F(PausedRangeTest, KeepsItsSumsForAsLongAsTheyAreWanted) {
  for (int look = 0; look < 20; ++look) {
    pass(options_.busy.pause / 2);
    write(50);
    ASSERT_TRUE(sum().known());
    replica_->want_sums(range);
  }
  EXPECT_EQ(sum().keys, 1600u);
}

TEST_F(PausedRangeTest, CalmsDownWithoutWrites) {
  pass(2 * options_.busy.period);
  write(10);
  EXPECT_FALSE(is_busy());
}

TEST_F(PausedRangeTest, HoldsWhatItHasPromisedMeanwhile) {
  await(prepare("k", at(5)));
  pass(options_.busy.pause);
  write_to(range, 1);
  ASSERT_TRUE(is_busy());
  EXPECT_FALSE(await(accept("k", at(4))).granted);
}

TEST_F(PausedRangeTest, IsNotBusyAgainAfterAFault) {
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("key 9")), random_));
  EXPECT_EQ(await(read("key 9")).error, ErrorCode::storage_corrupt);
  pass(options_.busy.pause);
  write(1);
  EXPECT_EQ(await(accept("key 9", next())).error, ErrorCode::storage_corrupt);
}

TEST_F(BusyRangesTest, AFaultThatOnlyTheCountHasFoundEndsTheBusyTime) {
  write(100);
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("key 9")), random_));
  replica_->want_sums(range);
  pass(2 * options_.busy.pause);
  ASSERT_TRUE(sum().unreadable);
  write(1);
  EXPECT_EQ(await(accept("key 9", next())).error, ErrorCode::storage_corrupt);
}

class ManyBusyRangesTest : public BusyRangesTest {
 protected:
  ManyBusyRangesTest() {
    options_.ranges.clear();
    for (const RangeToken end : all_) options_.ranges.push_back({end - 10, end});
    reboot();
    for (const RangeToken end : all_) write_to(end, 50);
    EXPECT_EQ(replica_->busy_ranges(), all_.size());
  }

  bool has_sums(RangeToken end) const { return replica_->leaves().tree_of(end)->sum().known(); }
  std::size_t counted() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(all_, [this](RangeToken end) { return has_sums(end); }));
  }

  const std::vector<RangeToken> all_{20, 30, 40, 50, 60};
};

TEST_F(ManyBusyRangesTest, EachStaysBusyUntilItsCountBegins) {
  for (const RangeToken end : {40, 60, 20, 50, 30}) replica_->want_sums(end);
  for (const RangeToken next : all_) {
    while (!has_sums(next)) {
      ASSERT_GE(replica_->busy_ranges() + counted() + 1, all_.size());
      ASSERT_TRUE(executor_.run_one());
      replica_->check_invariants();
    }
    EXPECT_EQ(counted(), next / 10 - 1);  // in the order that all replicas agree on
  }
}

TEST_F(ManyBusyRangesTest, OneThatIsWantedAgainComesAfterThoseThatStillWait) {
  disk_.options().read_latency_min = disk_.options().read_latency_max = options_.busy.pause / 2;
  for (const RangeToken end : all_) replica_->want_sums(end);
  while (!has_sums(30)) ASSERT_TRUE(executor_.run_one());
  write_to(20, 1);
  ASSERT_FALSE(has_sums(20));
  replica_->want_sums(20);
  while (!has_sums(20)) ASSERT_TRUE(executor_.run_one());
  EXPECT_TRUE(has_sums(60));
}

TEST_F(BusyRangesTest, WhatAnEarlierLifeHasPromisedHolds) {
  prepare("k", at(5));
  rest_and_reboot();
  write(100);
  ASSERT_TRUE(is_busy());
  EXPECT_FALSE(await(accept("k", at(4))).granted);
}

TEST_F(BusyRangesTest, WhatAnEarlierLifeHasAcceptedHolds) {
  accept("k", at(5));
  rest_and_reboot();
  write(100);
  ASSERT_TRUE(is_busy());
  EXPECT_FALSE(await(accept("k", at(4))).granted);
}

TEST_F(BusyRangesTest, WhatIsPromisedAfterTheSurveyHolds) {
  write(100);
  await(prepare("k", at(5)));
  EXPECT_FALSE(await(accept("k", at(4))).granted);
}

TEST_F(BusyRangesTest, ARefusalDoesNotMakeAKeyAbsent) {
  write(1, "there");
  options_.cache_bytes_max = 1u << 20;
  rest_and_reboot();
  for (int i = 0; i < 100; ++i) await(accept("other " + std::to_string(i), next()));
  ASSERT_TRUE(is_busy());
  await(prepare_range(at(9)));
  EXPECT_FALSE(await(accept("key 0", next())).granted);
  EXPECT_EQ(await(read("key 0")).record.value.view(), "there");
}

TEST_F(BusyRangesTest, AnEntryThatCannotBeReadMayHoldAnyBallot) {
  prepare("k", at(5));
  rest_and_reboot();
  ASSERT_TRUE(disk_.rot_stored_bit(promise_storage_key(name_of("k")), random_));
  write(100);
  EXPECT_EQ(await(accept("k", at(4))).error, ErrorCode::storage_corrupt);
}

TEST_F(BusyRangesTest, AKeyThatWasFoundFaultyHasNoVoteUntilItIsMended) {
  write(100);
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("key 0")), random_));
  EXPECT_EQ(await(read("key 0")).error, ErrorCode::storage_corrupt);
  EXPECT_EQ(await(accept("key 0", next())).error, ErrorCode::storage_corrupt);
}

TEST_F(BusyRangesTest, ANameIsWrittenOnceInALife) {
  for (int life = 0; life < 2; ++life) {
    write(50);
    ASSERT_TRUE(is_busy());
    write(100);
    const std::uint64_t spared = replica_->counters().names_spared;
    EXPECT_LE(spared, 50 - (options_.busy.writes_min - 1));  // those since it has become busy
    write(100);
    EXPECT_EQ(replica_->counters().names_spared, spared + 100);
    rest_and_reboot();
  }
}

TEST_F(BusyRangesTest, AKeyThatWasPurgedGetsItsNameAgain) {
  const Bytes in_index = index_storage_key(name_of("key 99"));
  write(100);
  await(remove("key 99", next()));
  answer(raise_floor(at(2)));
  ASSERT_FALSE(stored(in_index));
  for (int i = 0; i < 100; ++i) await(accept("key " + std::to_string(i), at(3, ++sequence_)));
  ASSERT_TRUE(is_busy());
  EXPECT_TRUE(stored(in_index));
}

TEST_F(BusyRangesTest, SoDoesOneThatWasFaultyAndThatNoOtherReplicaHad) {
  const Bytes in_index = index_storage_key(name_of("key 99"));
  write(100);
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("key 99")), random_));
  answer(mend("key 99", {}));
  ASSERT_FALSE(stored(in_index));
  write(100);
  ASSERT_TRUE(is_busy());
  EXPECT_TRUE(stored(in_index));
}

TEST_F(BusyRangesTest, APurgeTakesAPromiseThatWasNeverRead) {
  prepare("k", next());
  options_.cache_bytes_max = 1u << 20;
  rest_and_reboot();
  write(100);
  const std::uint64_t unread = replica_->counters().unread_accepts;
  ASSERT_TRUE(await(accept("k", next())).granted);
  ASSERT_EQ(replica_->counters().unread_accepts, unread + 1);
  await(remove("k", next()));
  answer(raise_floor(at(2)));
  ASSERT_FALSE(stored(record_storage_key(name_of("k"))));
  EXPECT_FALSE(stored(promise_storage_key(name_of("k"))));
}

TEST_F(BusyRangesTest, ARangeThatAwaitsAPurgeKeepsItsSums) {
  await(remove("k", next()));
  write(100);
  EXPECT_FALSE(is_busy());
}

}  // namespace
}  // namespace grey::cluster::testing
