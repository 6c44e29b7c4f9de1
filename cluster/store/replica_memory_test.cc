// A replica that has lost its memory: of a range, or of one key.
#include <gtest/gtest.h>

#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using testing::at;
using testing::name_of;
using testing::range;
using testing::value_at;

class ReplicaMemory : public testing::ReplicaTest {
 protected:
  ReplicaMemory() { boot(); }

  void forget() {
    bool done = false;
    replica_->forget(range, [&] { done = true; });
    run();
    EXPECT_TRUE(done);
  }
  void fence(const Ballot& ballot) {
    replica_->fence(range, ballot, [] {});
    run();
  }
  void regain() {
    replica_->regain(range, {}, [] {});
    run();
  }
  void restore(ByteView key, Record record) { answer(ask(key, RestoreRequest{std::move(record)})); }
  Record held(ByteView key) { return answer(read(key)).record; }
};

TEST_F(ReplicaMemory, AForgottenRangeHasNoVoteAlsoAfterARestart) {
  answer(accept("k", at(1)));
  forget();
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(answer(read("k")).error, ErrorCode::replica_recovering);
    EXPECT_EQ(answer(prepare("k", at(9))).error, ErrorCode::replica_recovering);
    EXPECT_EQ(answer(accept("k", at(9))).error, ErrorCode::replica_recovering);
    EXPECT_EQ(answer(prepare_range(at(9))).error, ErrorCode::replica_recovering);
    crash();
  }
}

TEST_F(ReplicaMemory, WhatIsNewIsStoredBehindTheFenceAndNotVotedFor) {
  forget();
  answer(accept("k", at(3)));  // before the fence it might have promised something higher
  fence(at(5));
  answer(accept("old", at(4)));
  EXPECT_EQ(answer(accept("new", at(6))).error, ErrorCode::replica_recovering);
  regain();
  EXPECT_EQ(held("k").kind, RecordKind::absent);
  EXPECT_EQ(held("old").kind, RecordKind::absent);
  EXPECT_EQ(held("new").ballot, at(6));
  EXPECT_EQ(answer(read("k")).range_promise, at(5));
}

TEST_F(ReplicaMemory, TheNewerOfTwoRecordsIsKept) {
  answer(accept("k", at(2)));
  forget();
  fence(at(5));
  restore("k", value_at(at(1), "older"));
  restore("l", value_at(at(3), "other"));
  regain();
  EXPECT_EQ(held("k").ballot, at(2));
  EXPECT_EQ(held("l").value.view(), "other");
}

// It may have promised not to accept what another replica has.
TEST_F(ReplicaMemory, WhoeverHasAVoteTakesNothingOver) {
  answer(prepare("k", at(9)));
  restore("k", value_at(at(3), "v"));
  EXPECT_EQ(held("k").kind, RecordKind::absent);
}

TEST_F(ReplicaMemory, ARangeThatIsLostAgainDoesNotRegainItsVote) {
  forget();
  fence(at(5));
  replica_->regain(range, {}, [] {});
  replica_->forget(range, [] {});
  run();
  EXPECT_EQ(replica_->memory_of(range), RangeMemory::lost);
  crash();
  EXPECT_EQ(replica_->memory_of(range), RangeMemory::lost);
}

TEST_F(ReplicaMemory, AFaultyRecordIsReplacedAndARottenPromiseGoes) {
  answer(accept("k", at(1)));
  answer(accept("p", at(1)));
  answer(prepare("p", at(2)));
  shut_down();
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("k")), random_));
  ASSERT_TRUE(disk_.rot_stored_bit(promise_storage_key(name_of("p")), random_));
  boot();
  std::vector<Token> told;
  replica_->tell_of_faults([&](RangeToken, Token token) { told.push_back(token); });
  EXPECT_EQ(answer(read("k")).error, ErrorCode::storage_corrupt);
  EXPECT_EQ(answer(read("p")).error, ErrorCode::storage_corrupt);
  EXPECT_EQ(told, (std::vector<Token>{name_of("k").token, name_of("p").token}));
  answer(mend("k", value_at(at(3), "new")));
  answer(mend("p", {}));
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(held("k").value.view(), "new");
    EXPECT_EQ(held("p").kind, RecordKind::absent);
    crash();
  }
}

TEST_F(ReplicaMemory, AFaultyKeyIsErasedOnlyForTheMendingThatHasBegun) {
  const Token token = name_of("k").token;
  answer(accept("k", at(1)));
  reboot();
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name_of("k")), random_));
  const auto restored = [&] { return answer(ask("k", RestoreRequest{})).error; };
  replica_->begin_mending(token + 1);
  EXPECT_EQ(restored(), ErrorCode::storage_corrupt);
  replica_->begin_mending(token);
  replica_->end_mending(token);
  EXPECT_EQ(restored(), ErrorCode::storage_corrupt);
  replica_->begin_mending(token);
  forget();
  fence(at(5));
  EXPECT_EQ(restored(), ErrorCode::storage_corrupt);
  replica_->begin_mending(token);
  EXPECT_EQ(restored(), ErrorCode::ok);
}

// A large value takes another way to the disk than what erases the faulty key.
TEST_F(ReplicaMemory, AKeyIsFaultyOrMendedWheneverThePowerGoes) {
  const Bytes large(options_.large_value_bytes, 'v');
  for (const auto storage_key : {record_storage_key, promise_storage_key}) {
    int tasks = 0;
    for (bool is_mended = false; !is_mended; ++tasks) {
      const Bytes key = std::to_string(answers_);
      answer(accept(key, at(1)));
      answer(prepare(key, at(2)));
      reboot();
      ASSERT_TRUE(disk_.rot_stored_bit(storage_key(name_of(key)), random_));
      const Question mending = mend(key, value_at(at(3), large));
      for (int i = 0; i < tasks; ++i) executor_.run_one();
      is_mended = mending->reply.has_value();
      crash();
      const ReplicaReply reply = answer(read(key));
      ASSERT_TRUE(stored(index_storage_key(name_of(key)))) << "a listing would take it for absent";
      if (!is_mended && reply.error == ErrorCode::storage_corrupt) continue;
      ASSERT_EQ(reply.record.ballot, at(3)) << "after " << tasks << " tasks";
    }
    EXPECT_GT(tasks, 5) << "there were moments to try";
  }
}

TEST_F(ReplicaMemory, AKeyThatVotesIsNotMadeFaulty) {
  answer(accept("k", at(1)));
  EXPECT_NE(answer(ask("k", RestoreRequest{{}, true})).error, ErrorCode::ok);
  EXPECT_EQ(answer(read("k")).record.ballot, at(1));
}

// It may be sound: of a newer version, or on a device that has failed to give it.
TEST_F(ReplicaMemory, NorIsOneWhoseRecordCannotBeJudged) {
  answer(accept("k", at(1)));
  reboot();
  forget();
  fence(at(5));
  disk_.options().read_io_error_chance = 1;
  EXPECT_EQ(answer(ask("k", RestoreRequest{{}, true})).error, ErrorCode::storage_io);
  disk_.options().read_io_error_chance = 0;
  regain();
  EXPECT_EQ(held("k").ballot, at(1));
}

// Whoever read the disk too early would bring the old record back into memory.
TEST_F(ReplicaMemory, AKeyThatIsMadeFaultyIsSoAtOnceAndForGood) {
  answer(accept("k", at(1)));
  reboot();
  forget();
  fence(at(5));
  disk_.options().sync_stall_chance = 1;
  disk_.options().sync_stall_min = disk_.options().sync_stall_max = std::chrono::seconds(1);
  const Question made = ask("k", RestoreRequest{{}, true});
  std::vector<Question> reads;
  while (!made->reply) {
    if (reads.size() < 100) reads.push_back(read("k"));
    ASSERT_TRUE(executor_.run_one());
  }
  EXPECT_EQ(made->reply->error, ErrorCode::ok);
  reads.push_back(read("k"));
  for (const Question& read : reads) EXPECT_EQ(answer(read).error, ErrorCode::storage_corrupt);
  crash();
  EXPECT_EQ(answer(read("k")).error, ErrorCode::storage_corrupt);
}

TEST_F(ReplicaMemory, ARangeStateThatCannotBeReadIsALostRange) {
  answer(prepare_range(at(4)));
  shut_down();
  ASSERT_TRUE(disk_.rot_stored_bit(range_storage_key(range), random_));
  boot();
  EXPECT_EQ(opened_, ErrorCode::ok);
  EXPECT_EQ(answer(read("k")).error, ErrorCode::replica_recovering);
  reboot();
  EXPECT_EQ(replica_->memory_of(range), RangeMemory::lost);
}

// A record that is learnt may be below what the key has promised.
TEST_F(ReplicaMemory, APromiseAboveALearntRecordOutlivesACrash) {
  answer(prepare("k", at(9)));
  answer(ask("k", LearnRequest{value_at(at(5), "v")}));
  crash();
  EXPECT_FALSE(answer(accept("k", at(7))).granted);
  EXPECT_EQ(held("k").ballot, at(5));
}

TEST_F(ReplicaMemory, NothingIsAcceptedFromALifeThatIsOver) {
  const Ballot old_life{1, 5, 7, 1, 1};
  const Ballot new_life{1, 4, 7, 2, 1};
  replica_->note_lives({{7, 2}});
  for (int life = 0; life < 2; ++life) {
    EXPECT_FALSE(answer(accept("k", old_life)).granted);
    run();
    crash();
  }
  EXPECT_TRUE(answer(accept("k", new_life)).granted);
}

TEST_F(ReplicaMemory, ANodeWithAnOldCopyOfItsDataIsNoticedAlsoAfterARestart) {
  EXPECT_TRUE(replica_->meet({2, 12}, 77));
  run();
  for (int life = 0; life < 2; ++life) {
    EXPECT_TRUE(replica_->meet({2, 12}, 77));  // it comes again
    EXPECT_EQ(replica_->meet({2, 11}, 78).error().code, ErrorCode::disk_rolled_back);
    EXPECT_EQ(replica_->meet({2, 12}, 78).error().code, ErrorCode::disk_rolled_back);
    crash();
  }
  EXPECT_TRUE(replica_->meet({2, 13}, 79));
}

}  // namespace
}  // namespace grey::cluster
