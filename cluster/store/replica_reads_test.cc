// What a replica says of a key without any waiting, and what it does not.
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using namespace testing;

class ReplicaReads : public ReplicaTest {
 protected:
  ReplicaReads() {
    options_.large_value_bytes = 100;
    boot();
  }
  std::optional<Replica::Sight> look(ByteView key, bool wants_value = true) {
    const auto seen = replica_->look(range, name_of(key).packed, wants_value);
    replica_->check_invariants();
    return seen;
  }
  const Record* accepted(ByteView key, bool wants_value = true) {
    return replica_->accepted(range, name_of(key).packed, wants_value);
  }
  std::optional<ReplicaReply> read_at_once(ByteView key) {
    return replica_->read_at_once({1, range, name_of(key), ReadRequest{}});
  }
};

TEST_F(ReplicaReads, WhatIsInMemoryIsSeenAtOnce) {
  EXPECT_FALSE(look("k"));
  answer(accept("k", at(2), "v"));
  const auto seen = look("k");
  ASSERT_TRUE(seen);
  EXPECT_EQ(seen->key.accepted.ballot, at(2));
  EXPECT_EQ(seen->key.accepted.value.view(), "v");
  reboot();
  EXPECT_FALSE(look("k"));
}

// Rules 2 and 3: it would speak of something that a crash may undo.
TEST_F(ReplicaReads, WhatIsNotDurableIsNotSeen) {
  answer(accept("k", at(2), "old"));
  const auto writing = accept("k", at(3), "new");
  EXPECT_FALSE(look("k"));
  EXPECT_FALSE(look("k", false));
  EXPECT_FALSE(read_at_once("k"));
  answer(writing);
  EXPECT_EQ(look("k")->key.accepted.value.view(), "new");

  const auto promising = prepare("k", at(4));
  EXPECT_FALSE(look("k"));
  answer(promising);
  const auto promising_range = prepare_range(at(5));
  EXPECT_FALSE(look("k"));
  answer(promising_range);
  EXPECT_TRUE(look("k"));
}

TEST_F(ReplicaReads, AHomeNeedNotWaitForItsOwnDiskToSeeWhatWasAccepted) {
  EXPECT_EQ(accepted("k"), nullptr);
  answer(accept("k", at(2), "old"));
  const auto writing = accept("k", at(3), "new");
  ASSERT_NE(accepted("k"), nullptr);
  EXPECT_EQ(accepted("k")->value.view(), "new");
  answer(writing);
}

TEST_F(ReplicaReads, AReplicaWithoutAVoteShowsNothing) {
  answer(accept("k", at(2)));
  replica_->forget(range, [] {});
  run();
  EXPECT_EQ(accepted("k"), nullptr);
  EXPECT_FALSE(look("k"));
  EXPECT_FALSE(read_at_once("k"));
}

TEST_F(ReplicaReads, AValueThatOnlyTheEngineHasIsNotSeen) {
  answer(accept("k", at(2), Bytes(500, 'L')));
  EXPECT_FALSE(look("k"));
  EXPECT_TRUE(look("k", false));
  EXPECT_EQ(accepted("k"), nullptr);
  EXPECT_NE(accepted("k", false), nullptr);
}

TEST_F(ReplicaReads, SayTheSameAsAnswersToMessages) {
  answer(accept("value", at(2), "v"));
  answer(remove("removed", at(3)));
  answer(prepare("absent", at(4)));
  answer(raise_floor(at(5)));
  for (const char* key : {"value", "removed", "absent"}) {
    const ReplicaReply told = answer(read(key));
    const auto seen = read_at_once(key);
    ASSERT_TRUE(seen) << key;
    EXPECT_EQ(seen->granted, told.granted);
    EXPECT_EQ(seen->record.ballot, told.record.ballot);
    EXPECT_EQ(seen->record.kind, told.record.kind);
    EXPECT_EQ(seen->record.value.view(), told.record.value.view());
    EXPECT_EQ(seen->value_included, told.value_included);
    EXPECT_EQ(seen->key_promise, told.key_promise);
    EXPECT_EQ(seen->range_promise, told.range_promise);
    EXPECT_EQ(seen->purge_floor, told.purge_floor);
  }
}

}  // namespace
}  // namespace grey::cluster
