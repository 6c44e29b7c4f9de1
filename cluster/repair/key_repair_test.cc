#include "cluster/repair/key_repair.h"

#include <gtest/gtest.h>

namespace grey::cluster {
namespace {

Ballot at(std::uint64_t round) { return {1, round, 1, 1, 1}; }

ReplicaReply holds(std::uint64_t round, const char* value) {
  ReplicaReply reply;
  reply.epoch = 1;
  reply.granted = true;
  reply.value_included = value != nullptr;
  if (round == 0) return reply;
  reply.record.ballot = at(round);
  reply.record.kind = RecordKind::value;
  if (value != nullptr) reply.record.value = SharedBytes::copy_of(value);
  return reply;
}

ReplicaReply learnt() { return holds(0, ""); }

class KeyRepairTest : public ::testing::Test {
 protected:
  static ReplicaSet three() {
    ReplicaSet replicas;
    replicas.nodes = {1, 2, 3};
    replicas.count = 3;
    return replicas;
  }
  RepairStep answers(const ReplicaReply& a, const ReplicaReply& b, const ReplicaReply& c) {
    EXPECT_EQ(repair_.on_reply(0, a).kind, RepairStep::Kind::wait);
    EXPECT_EQ(repair_.on_reply(1, b).kind, RepairStep::Kind::wait);
    return repair_.on_reply(2, c);
  }
  KeyRepair repair_{three(), 0};
};

TEST_F(KeyRepairTest, EqualReplicasNeedNothing) {
  const RepairStep read = repair_.begin();
  EXPECT_EQ(read.kind, RepairStep::Kind::read);
  EXPECT_EQ(read.replica, 0u);
  const RepairStep end = answers(holds(3, "v"), holds(3, nullptr), holds(3, nullptr));
  ASSERT_EQ(end.kind, RepairStep::Kind::finish);
  EXPECT_EQ(end.outcome, RepairOutcome::in_sync);
}

TEST_F(KeyRepairTest, WhoLagsLearnsWhatAMajorityHas) {
  repair_.begin();
  const RepairStep teach = answers(holds(3, "new"), holds(3, nullptr), holds(2, nullptr));
  ASSERT_EQ(teach.kind, RepairStep::Kind::teach);
  EXPECT_EQ(teach.replicas, 0b100);
  EXPECT_EQ(teach.record.ballot, at(3));
  EXPECT_EQ(teach.record.value.view(), "new");
  const RepairStep end = repair_.on_reply(2, learnt());
  ASSERT_EQ(end.kind, RepairStep::Kind::finish);
  EXPECT_EQ(end.outcome, RepairOutcome::healed);
  EXPECT_EQ(repair_.taught(), 1u);
}

TEST_F(KeyRepairTest, TheValueIsFetchedWhereItIs) {
  repair_.begin();
  const RepairStep fetch = answers(holds(2, "old"), holds(3, nullptr), holds(3, nullptr));
  ASSERT_EQ(fetch.kind, RepairStep::Kind::fetch);
  EXPECT_EQ(fetch.replica, 1u);
  const RepairStep teach = repair_.on_reply(1, holds(3, "new"));
  ASSERT_EQ(teach.kind, RepairStep::Kind::teach);
  EXPECT_EQ(teach.replicas, 0b001);
  EXPECT_EQ(teach.record.value.view(), "new");
}

TEST_F(KeyRepairTest, AValueThatIsReplacedMeanwhileIsNotTaught) {
  repair_.begin();
  answers(holds(2, "old"), holds(3, nullptr), holds(3, nullptr));
  EXPECT_EQ(repair_.on_reply(1, holds(4, "newer")).kind, RepairStep::Kind::read);
}

// Rule 5: one replica's record may have been given up long ago.
TEST_F(KeyRepairTest, WhatNoMajorityHasIsNeverTaught) {
  repair_.begin();
  ASSERT_EQ(answers(holds(3, "one"), holds(2, nullptr), holds(2, nullptr)).kind,
            RepairStep::Kind::read);
  const RepairStep settle = answers(holds(3, "one"), holds(2, nullptr), holds(2, nullptr));
  ASSERT_EQ(settle.kind, RepairStep::Kind::settle);
  EXPECT_EQ(repair_.on_settled(true).kind, RepairStep::Kind::read);
}

TEST_F(KeyRepairTest, TwoOfThreeSayWhatIsChosenAndTheThirdIsTriedAgain) {
  repair_.begin();
  repair_.on_reply(0, holds(3, "v"));
  repair_.on_silence(1);
  const RepairStep end = repair_.on_reply(2, holds(3, nullptr));
  ASSERT_EQ(end.kind, RepairStep::Kind::finish);
  EXPECT_EQ(end.outcome, RepairOutcome::incomplete);
}

TEST_F(KeyRepairTest, OneReplicaAloneSaysNothing) {
  repair_.begin();
  repair_.on_silence(0);
  repair_.on_silence(1);
  EXPECT_EQ(repair_.on_reply(2, holds(3, nullptr)).outcome, RepairOutcome::no_majority);
}

TEST_F(KeyRepairTest, AKeyThatNeverStandsStillIsLeftToItsWriters) {
  RepairStep step = repair_.begin();
  for (std::uint64_t i = 1; i < 10 && step.kind == RepairStep::Kind::read; ++i) {
    step = answers(holds(2 * i + 1, "a"), holds(2 * i, nullptr), holds(2 * i, nullptr));
  }
  ASSERT_EQ(step.kind, RepairStep::Kind::finish);
  EXPECT_EQ(step.outcome, RepairOutcome::contended);
}

// Rule 6: at or below the purge floor a tombstone is the same as nothing.
TEST_F(KeyRepairTest, ATombstoneThatMayBePurgedIsNotBroughtBack) {
  repair_.begin();
  ReplicaReply tombstone = holds(0, "");
  tombstone.record.kind = RecordKind::tombstone;
  tombstone.record.ballot = at(5);
  ReplicaReply purged = holds(0, "");
  purged.purge_floor = purged.record.ballot = at(6);
  const RepairStep end = answers(tombstone, purged, purged);
  ASSERT_EQ(end.kind, RepairStep::Kind::finish);
  EXPECT_EQ(end.outcome, RepairOutcome::in_sync);
}

// A replica has learnt it late, after the key was removed and purged everywhere else.
TEST_F(KeyRepairTest, AValueBesideWhatWasPurgedIsSettledAndNotTaught) {
  repair_.begin();
  ReplicaReply purged = holds(0, "");
  purged.purge_floor = purged.record.ballot = at(6);
  ReplicaReply late = holds(5, "v");
  late.purge_floor = at(6);
  EXPECT_EQ(answers(late, purged, purged).kind, RepairStep::Kind::settle);
}

}  // namespace
}  // namespace grey::cluster
