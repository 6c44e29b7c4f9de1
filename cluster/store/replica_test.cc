#include "cluster/store/replica.h"

#include <map>

#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using namespace testing;

// ---- no answer before the sync ----------------------------------------------------------------

class ReplicaGating : public ReplicaTest {
 protected:
  ReplicaGating() {
    disk_.options().sync_latency_min = disk_.options().sync_latency_max = milliseconds(10);
    boot();
    for (const char* key : {"k", "other"}) answer(read(key));  // in memory from here
  }
  /// Everything that can happen before a sync has ended.
  void run_until_just_before_the_sync() {
    const std::uint64_t syncs = disk_.counters().syncs;
    while (disk_.counters().syncs == syncs) ASSERT_TRUE(executor_.run_one());
  }
};

TEST_F(ReplicaGating, APromiseIsAnsweredOnlyOnceItIsDurable) {
  const auto asked = prepare("k", at(1));
  run_until_just_before_the_sync();
  EXPECT_FALSE(asked->reply.has_value());
  EXPECT_TRUE(answer(asked).granted);
}

TEST_F(ReplicaGating, AnAcceptIsAnsweredOnlyOnceItIsDurable) {
  const auto asked = accept("k", at(1));
  run_until_just_before_the_sync();
  EXPECT_FALSE(asked->reply.has_value());
  EXPECT_TRUE(answer(asked).granted);
}

TEST_F(ReplicaGating, APlainVoteWaitsTooAndLosesNothingMeanwhile) {
  answer(raise_floor(at(1)));
  answer(prepare_range(at(2)));
  const auto asked = accept("k", at(2, 5));
  run_until_just_before_the_sync();
  EXPECT_FALSE(asked->reply.has_value());
  const ReplicaReply vote = answer(asked);
  EXPECT_TRUE(is_plain_vote(vote));
  EXPECT_EQ(vote.epoch, options_.epoch);
  EXPECT_EQ(vote.range_promise, at(2));
  EXPECT_EQ(vote.key_promise, at(2, 5));
  EXPECT_EQ(vote.purge_floor, at(1));
  EXPECT_GE(vote.commit_wait, milliseconds(10));
}

TEST_F(ReplicaGating, AnswersWithNewsKeepThemAmongPlainVotes) {
  answer(prepare_range(at(1)));
  const auto plain = accept("k", at(1, 3));
  const auto too_old = accept("k", at(1, 2));
  const auto of_another = accept("other", at(2));
  EXPECT_TRUE(answer(plain).granted);
  EXPECT_FALSE(answer(too_old).granted);
  EXPECT_EQ(answer(too_old).key_promise, at(1, 3));
  EXPECT_TRUE(answer(of_another).granted);
  EXPECT_EQ(answer(of_another).key_promise, at(2));
}

TEST_F(ReplicaGating, ARangePromiseIsAnsweredOnlyOnceItIsDurable) {
  const auto asked = prepare_range(at(1));
  run_until_just_before_the_sync();
  EXPECT_FALSE(asked->reply.has_value());
  EXPECT_TRUE(answer(asked).granted);
}

TEST_F(ReplicaGating, AReadOfWhatIsNotYetDurableWaitsForIt) {
  const auto accepted = accept("k", at(1), "new");
  const auto seen = read("k");
  run_until_just_before_the_sync();
  EXPECT_FALSE(seen->reply.has_value());
  EXPECT_EQ(answer(seen).record.value.view(), "new");
  EXPECT_LT(accepted->order, seen->order);
}

TEST_F(ReplicaGating, ARefusalThatNamesAPromiseWaitsForThatPromise) {
  prepare("k", at(5));
  const auto refused = prepare("k", at(4));
  const auto too_low = accept("k", at(4));
  run_until_just_before_the_sync();
  EXPECT_FALSE(refused->reply.has_value());
  EXPECT_FALSE(too_low->reply.has_value());
  EXPECT_FALSE(answer(refused).granted);
  EXPECT_FALSE(answer(too_low).granted);
}

TEST_F(ReplicaGating, AnAnswerThatNamesARangePromiseWaitsForIt) {
  prepare_range(at(5));
  const auto seen = read("k");
  run_until_just_before_the_sync();
  EXPECT_FALSE(seen->reply.has_value());
  EXPECT_EQ(answer(seen).range_promise, at(5));
}

TEST_F(ReplicaGating, AReadOfAnotherKeyDoesNotWait) {
  const auto accepted = accept("k", at(1));
  const auto seen = read("other");
  EXPECT_TRUE(seen->reply.has_value());
  EXPECT_FALSE(accepted->reply.has_value());
}

TEST_F(ReplicaGating, ARepeatedAcceptWaitsForTheFirstToBeDurable) {
  accept("k", at(1));
  const auto again = accept("k", at(1));
  run_until_just_before_the_sync();
  EXPECT_FALSE(again->reply.has_value());
  EXPECT_TRUE(answer(again).granted);
}

TEST_F(ReplicaGating, AnswersComeInTheOrderOfTheChangesTheySpeakOf) {
  const auto first = accept("k", at(1));
  run_until_just_before_the_sync();
  const auto second = accept("other", at(1));  // the next batch
  const auto about_first = read("k");          // asked later, but speaks of the first only
  EXPECT_TRUE(answer(second).granted);
  EXPECT_LT(first->order, about_first->order);
  EXPECT_LT(about_first->order, second->order);
}

TEST_F(ReplicaGating, OneTurnOfTheLoopIsOneCommit) {
  const std::uint64_t commits = replica_->counters().commits;
  for (int i = 0; i < 10; ++i) prepare("k", at(1, static_cast<std::uint64_t>(i) + 1));
  for (int i = 0; i < 10; ++i) accept("other", at(1, static_cast<std::uint64_t>(i) + 1));
  prepare_range(at(2));
  run();
  EXPECT_EQ(replica_->counters().commits, commits + 1);
  EXPECT_EQ(replica_->counters().changes, 21U);
}

TEST_F(ReplicaGating, AReplicaThatIsGoneAnswersNothing) {
  const auto asked = accept("k", at(1));
  run_until_just_before_the_sync();
  replica_.reset();
  run();
  EXPECT_FALSE(asked->reply.has_value());
}

// ---- what is stored ---------------------------------------------------------------------------

class ReplicaStore : public ReplicaTest {
 protected:
  ReplicaStore() { boot(); }
};

TEST_F(ReplicaStore, PromisesAndRecordsOutliveTheProcess) {
  answer(prepare("promised", at(3)));
  answer(accept("accepted", at(4), "value"));
  answer(prepare("both", at(6)));
  answer(accept("both", at(6)));
  answer(prepare("both", at(7)));
  answer(prepare_range(at(2)));
  crash();
  EXPECT_EQ(replica_->ranges().find(range)->second.promised, at(2));
  EXPECT_FALSE(answer(prepare("promised", at(3))).granted);
  EXPECT_FALSE(answer(accept("promised", at(2))).granted);
  EXPECT_TRUE(answer(accept("promised", at(3))).granted);
  const ReplicaReply seen = answer(read("accepted"));
  EXPECT_EQ(seen.record.ballot, at(4));
  EXPECT_EQ(seen.record.value.view(), "value");
  EXPECT_EQ(seen.key_promise, at(4));  // accepting promises
  EXPECT_EQ(seen.range_promise, at(2));
  EXPECT_EQ(answer(read("both")).key_promise, at(7));
  EXPECT_FALSE(answer(accept("never seen", at(1))).granted);  // below the range's promise
}

TEST_F(ReplicaStore, AcceptingRemovesThePromiseThatItMakesSuperfluous) {
  answer(prepare("k", at(3)));
  EXPECT_TRUE(stored(promise_storage_key(name_of("k"))).has_value());
  answer(accept("k", at(3)));
  EXPECT_FALSE(stored(promise_storage_key(name_of("k"))).has_value());
  EXPECT_TRUE(stored(record_storage_key(name_of("k"))).has_value());
  EXPECT_TRUE(stored(index_storage_key(name_of("k"))).has_value());
  // The same from a promise found on the disk, and in one batch.
  answer(prepare("k", at(4)));
  reboot();
  answer(accept("k", at(4)));
  EXPECT_FALSE(stored(promise_storage_key(name_of("k"))).has_value());
  prepare("k", at(5));
  answer(accept("k", at(5)));
  EXPECT_FALSE(stored(promise_storage_key(name_of("k"))).has_value());
  reboot();
  EXPECT_EQ(answer(read("k")).key_promise, at(5));
}

TEST_F(ReplicaStore, RequestsThatComeWhileAKeyLoadsAreServedInOrder) {
  disk_.options().read_latency_min = disk_.options().read_latency_max = milliseconds(1);
  const auto first = prepare("k", at(2));
  const auto second = accept("k", at(2), "x");
  const auto third = read("k");
  EXPECT_FALSE(first->reply.has_value());
  EXPECT_EQ(answer(third).record.value.view(), "x");
  EXPECT_TRUE(first->reply->granted);
  EXPECT_TRUE(second->reply->granted);
  EXPECT_EQ(replica_->counters().cache_misses, 1U);
}

TEST_F(ReplicaStore, ATinyCacheForgetsOnlyWhatTheEngineHas) {
  options_.cache_bytes_max = 1;
  disk_.options().sync_latency_min = disk_.options().sync_latency_max = milliseconds(5);
  reboot();
  for (int i = 0; i < 50; ++i) {
    const Bytes key = "k" + std::to_string(i);
    accept(key, at(2), key);
    prepare(key, at(3));
  }
  const std::size_t loading_bytes = replica_->cached_bytes();
  while (replica_->counters().changes < 100) ASSERT_TRUE(executor_.run_one());
  ASSERT_EQ(answers_, 0);
  EXPECT_GT(replica_->cached_bytes(),
            loading_bytes);  // nothing is durable yet, so everything stays
  run();
  EXPECT_EQ(replica_->cached_bytes(), 0U);
  for (int i = 0; i < 50; ++i) {
    const Bytes key = "k" + std::to_string(i);
    const ReplicaReply seen = answer(read(key));
    EXPECT_EQ(seen.record.value.view(), key);
    EXPECT_EQ(seen.key_promise, at(3));
  }
  EXPECT_EQ(replica_->counters().cache_hits, 50U);  // the promises, right behind the accepts
}

TEST_F(ReplicaStore, AWriteNeedsNoValueThatTheCacheHadNoRoomFor) {
  constexpr int keys = 40;
  options_.cache_bytes_max = keys * 1000;
  reboot();
  const auto value_of = [](int i, char life) { return Bytes(2000, life) + std::to_string(i); };
  for (int i = 0; i < keys; ++i) answer(accept("k" + std::to_string(i), at(2), value_of(i, 'a')));
  EXPECT_LE(replica_->cached_bytes(), options_.cache_bytes_max);
  const std::uint64_t reads = disk_.counters().reads;
  const std::uint64_t misses = replica_->counters().cache_misses;
  for (int i = 0; i < keys; ++i) {
    EXPECT_TRUE(answer(accept("k" + std::to_string(i), at(3), value_of(i, 'b'))).granted);
  }
  EXPECT_EQ(disk_.counters().reads, reads);
  for (int i = 0; i < keys; ++i) {
    EXPECT_EQ(answer(read("k" + std::to_string(i))).record.value.view(), value_of(i, 'b'));
  }
  EXPECT_EQ(replica_->counters().cache_misses, misses);
  EXPECT_LE(replica_->cached_bytes(), options_.cache_bytes_max);
  replica_->check_invariants();
}

TEST_F(ReplicaStore, AnAnswerMayAskAgainFromInside) {
  options_.cache_bytes_max = 1;
  reboot();
  answer(accept("k", at(1), "old"));
  int depth = 0;
  std::function<void(ReplicaReply)> again = [&](const ReplicaReply&) {
    if (++depth > 6) return;
    for (const char* key : {"k", "other"}) {
      replica_->handle({1, range, name_of(key), ReadRequest{}}, again);
    }
  };
  for (int i = 0; i < 3; ++i) replica_->handle({1, range, name_of("k"), ReadRequest{}}, again);
  accept("other", at(2));
  run();
  replica_->check_invariants();
  EXPECT_GT(depth, 6);
}

TEST_F(ReplicaStore, AnAnswerMayEndTheReplica) {
  answer(accept("k", at(1)));
  replica_->handle({1, range, name_of("k"), ReadRequest{}},
                   [this](const ReplicaReply&) { replica_.reset(); });
  EXPECT_EQ(replica_, nullptr);
  run();
}

// ---- faults -----------------------------------------------------------------------------------

class ReplicaFaults : public ReplicaStore {};

TEST_F(ReplicaFaults, ARottenRecordGivesNoVoteAndNeverLooksAbsent) {
  for (int i = 0; i < 40; ++i) {
    const Bytes key = "k" + std::to_string(i);
    answer(accept(key, at(4), "value"));
    ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of(key)), random_));
  }
  reboot();
  for (int i = 0; i < 40; ++i) {
    const Bytes key = "k" + std::to_string(i);
    for (const auto& asked : {read(key), prepare(key, at(9)), accept(key, at(9))}) {
      const ReplicaReply reply = answer(asked);
      EXPECT_EQ(reply.error, ErrorCode::storage_corrupt);
      EXPECT_FALSE(reply.granted);
    }
  }
  EXPECT_GE(replica_->counters().faulty_records, 40U);
}

TEST_F(ReplicaFaults, ARottenPromiseTakesTheVoteToo) {
  answer(accept("k", at(4)));
  answer(prepare("k", at(9)));
  ASSERT_TRUE(disk_.rot_stored_bit(promise_storage_key(name_of("k")), random_));
  reboot();
  EXPECT_EQ(answer(accept("k", at(5))).error, ErrorCode::storage_corrupt);
}

TEST_F(ReplicaFaults, AKeyReadWronglyOnceIsReadAnew) {
  answer(accept("k", at(4), "value"));
  reboot();
  disk_.options().bit_rot_chance = 1;
  EXPECT_EQ(answer(read("k")).error, ErrorCode::storage_corrupt);
  disk_.options().bit_rot_chance = 0;
  disk_.options().read_io_error_chance = 1;
  EXPECT_NE(answer(read("k")).error, ErrorCode::ok);
  disk_.options().read_io_error_chance = 0;
  EXPECT_EQ(answer(read("k")).record.value.view(), "value");
}

// Promise and record are read one after the other, and either read may fail alone.
TEST_F(ReplicaFaults, WhatCannotBeReadIsNeverTakenForAbsent) {
  answer(accept("k", at(4), "value"));
  answer(prepare("k", at(9)));
  int answered = 0;
  for (int i = 0; i < 200; ++i) {
    reboot();
    disk_.options().read_io_error_chance = 0.3;
    disk_.options().cached_chance = 0.5;
    EXPECT_FALSE(answer(accept("k", at(5))).granted);
    const ReplicaReply seen = answer(read("k"));
    disk_.options().read_io_error_chance = 0;
    if (seen.error != ErrorCode::ok) continue;
    ++answered;
    ASSERT_EQ(seen.record.value.view(), "value");
  }
  EXPECT_GT(answered, 50);
  EXPECT_GT(disk_.counters().job_read_io_errors, 50u);
}

TEST_F(ReplicaFaults, AFailedSyncIsFatalAndFollowedBySilence) {
  answer(accept("k", at(1)));
  disk_.options().sync_failure_chance = 1;
  const auto lost = accept("k", at(2));
  const auto behind = read("k");
  run();
  EXPECT_EQ(fatal_, std::vector{ErrorCode::sync_failed});
  EXPECT_FALSE(lost->reply.has_value());
  EXPECT_FALSE(behind->reply.has_value());
  const auto after = read("k");
  prepare_range(at(9));
  run();
  EXPECT_FALSE(after->reply.has_value());
  EXPECT_EQ(fatal_.size(), 1U);
}

TEST_F(ReplicaFaults, AFullDiskIsFatalAndAnswersNothing) {
  disk_.options().commit_full_chance = 1;
  const auto lost = accept("k", at(2));
  run();
  EXPECT_EQ(fatal_, std::vector{ErrorCode::storage_full});
  EXPECT_FALSE(lost->reply.has_value());
}

// Found by the simulator: seeds 244 and 465 of the profile wide.
TEST_F(ReplicaFaults, NoBatchPassesOneThatFoundNoRoom) {
  answer(read("k"));
  const auto commit = [&](ByteView key, const Ballot& ballot, double full_chance) {
    disk_.options().commit_full_chance = full_chance;
    const std::uint64_t commits = replica_->counters().commits;
    accept(key, ballot);
    while (replica_->counters().commits == commits) ASSERT_TRUE(executor_.run_one());
  };
  disk_.options().sync_latency_min = disk_.options().sync_latency_max = milliseconds(10);
  commit("other", at(2), 0);  // the refusal is told behind its sync
  commit("k", at(2), 1);      // with the name
  commit("k", at(3), 0);
  run();
  EXPECT_EQ(fatal_, std::vector{ErrorCode::storage_full});
  reboot();
  EXPECT_FALSE(stored(index_storage_key(name_of("k"))));
  EXPECT_FALSE(stored(record_storage_key(name_of("k"))));
}

// ---- at random --------------------------------------------------------------------------------

// Random requests on few keys, a cache that holds almost nothing, slow reads and syncs, writes that
// show before they are durable, and a power cut at any moment: what a reply has said stays true.
TEST(ReplicaAtRandom, NothingThatWasAnsweredIsForgotten) {
  std::uint64_t crashes = 0;
  std::uint64_t lost = 0;
  for (std::uint64_t seed = 1; seed <= 240; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    storage::TestExecutor executor;
    storage::MemoryDisk disk(random.fork());
    disk.options().sync_latency_max = milliseconds(3);
    disk.options().read_latency_max = milliseconds(2);
    disk.options().early_visibility_chance = 0.3;
    struct Known {
      Ballot promised;
      Ballot accepted;
    };
    std::map<Bytes, Known> known;  // what replies have said
    Ballot range_known;
    const auto learn = [&](const Bytes& key, const ReplicaReply& reply) {
      ASSERT_EQ(reply.error, ErrorCode::ok);
      ASSERT_GE(reply.range_promise, range_known);
      range_known = reply.range_promise;
      if (key.empty()) return;
      Known& k = known[key];
      ASSERT_GE(reply.key_promise, k.promised);
      k.promised = reply.key_promise;
      if (!reply.value_included) return;
      ASSERT_GE(reply.record.ballot, k.accepted);
      k.accepted = reply.record.ballot;
      ASSERT_TRUE(!reply.record.has_value() ||
                  reply.record.value.view() == reply.record.ballot.to_string());
    };
    for (int life = 0; life < 6; ++life) {
      storage::MemoryEngine engine(disk, executor);
      ReplicaOptions options;
      options.cache_bytes_max = 600;
      if (seed % 3 == 1) {  // states without their values are kept
        options.cache_bytes_max = 3000;
        options.value_kept_bytes = 0;
      }
      if (seed % 3 == 0) options.large_value_bytes = 1 + random.below(24);  // some, or all of them
      Replica replica(options, {}, executor, engine, [](const Error&) { FAIL(); });
      bool open = false;
      replica.open([&](Status status) { open = status.has_value(); });
      while (!open) ASSERT_TRUE(executor.run_one());
      for (std::uint64_t step = random.between(5, 120); step > 0; --step) {
        if (random.chance(0.6)) {
          executor.run_one();
        } else {
          const Bytes key = "k" + std::to_string(random.below(6));
          const Ballot b = at(random.between(1, 30), random.between(1, 3));
          ReplicaRequest request{1, range, name_of(key), ReadRequest{}};
          Bytes about = key;
          switch (random.below(4)) {
            case 0:
              request.body = PrepareRequest{b};
              break;
            case 1:
              request.body = AcceptRequest{value_at(b, b.to_string())};
              break;
            case 2:
              if (random.chance(0.2)) {
                request.body = PrepareRangeRequest{b};
                about.clear();
              }
              break;
            default:
              break;
          }
          replica.handle(request, [&learn, about](const ReplicaReply& r) { learn(about, r); });
        }
        replica.check_invariants();
      }
      disk.crash(random);
      ++crashes;
    }
    lost += disk.counters().lost_batches;
    if (::testing::Test::HasFailure()) return;
  }
  EXPECT_GT(crashes, 1000U);
  EXPECT_GT(lost, 100U);  // the crashes did hit unsynced writes
}

// ---- more than the disk can take --------------------------------------------------------------

TEST_F(ReplicaTest, WhatWaitsForTheEngineIsBounded) {
  disk_.options().sync_latency_min = disk_.options().sync_latency_max = milliseconds(10);
  options_.waiting_max = 20;
  boot();
  answer(read("k"));
  std::vector<Question> asked = {accept("k", at(1))};
  for (int i = 0; i < 30; ++i) asked.push_back(read("k"));  // of what is not durable yet
  int refused = 0;
  for (const Question& one : asked) {
    refused += answer(one).error == ErrorCode::overloaded ? 1 : 0;
  }
  EXPECT_EQ(refused, 11);
  EXPECT_EQ(replica_->counters().overloaded, 11u);
  asked.clear();
  for (int i = 0; i < 30; ++i) asked.push_back(read("not loaded"));
  refused = 0;
  for (const Question& one : asked) {
    refused += answer(one).error == ErrorCode::overloaded ? 1 : 0;
  }
  EXPECT_EQ(refused, 10);
  EXPECT_EQ(replica_->waiting(), 0u);
}

TEST_F(ReplicaTest, ValuesThatWaitForTheirKeysAreBounded) {
  options_.uncommitted_bytes_max = 1000;
  boot();
  std::vector<Question> asked;
  for (int i = 0; i < 20; ++i) asked.push_back(accept("k", at(2 + i), Bytes(100, 'v')));
  int refused = 0;
  for (const Question& one : asked) {
    refused += answer(one).error == ErrorCode::overloaded ? 1 : 0;
  }
  EXPECT_GE(refused, 9);
  EXPECT_EQ(replica_->waiting(), 0u);
  EXPECT_TRUE(answer(accept("k", at(50))).granted);
}

TEST_F(ReplicaTest, ChangesBeyondTheLimitAreAnsweredOverloadedAndReadsAreNot) {
  options_.uncommitted_bytes_max = 2000;
  boot();
  for (int i = 0; i < 40; ++i) answer(read("k" + std::to_string(i)));  // in memory from here
  std::vector<Question> asked;
  for (int i = 0; i < 40; ++i) {  // in one turn: nothing has been handed to the engine yet
    asked.push_back(accept("k" + std::to_string(i), at(1), "some value"));
  }
  const auto read_meanwhile = read("k39");
  EXPECT_TRUE(read_meanwhile->reply.has_value());
  EXPECT_TRUE(asked.back()->reply.has_value());  // refused at once
  int granted = 0;
  for (const Question& one : asked) {
    const ReplicaReply reply = answer(one);
    granted += reply.granted ? 1 : 0;
    EXPECT_EQ(reply.error, reply.granted ? ErrorCode::ok : ErrorCode::overloaded);
  }
  EXPECT_GT(granted, 0);
  EXPECT_LT(granted, 40);
  EXPECT_TRUE(answer(accept("k39", at(1))).granted);
  EXPECT_TRUE(fatal_.empty());
}

}  // namespace
}  // namespace grey::cluster
