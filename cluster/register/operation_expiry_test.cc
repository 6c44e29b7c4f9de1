// Rule 19: an expired value is visible until an expiry write is chosen; whose clock says so decides
// nothing but when that write is tried.
#include "cluster/register/testing/operation_fixture.h"

namespace grey::cluster {
namespace {

constexpr std::uint64_t expiry_ms = 1'000;

class OperationExpiry : public OperationFixture {
 protected:
  OperationExpiry() { ballots_.unix_ms = expiry_ms; }

  static Record expiring(const Ballot& ballot, std::uint64_t operation = 1) {
    Record record = value_record(ballot, "v", operation);
    record.expires_at_ms = expiry_ms;
    return record;
  }
  /// The step after a majority has granted the PREPARE and reported `record`.
  static SeenStep prepared_on(SeenOperation& op, const Record& record) {
    return majority(op, holds(record));
  }
  static void expect_expiry_write(const SeenStep& step, const Record& of) {
    ASSERT_EQ(step.kind, Step::Kind::accept);
    EXPECT_EQ(step.record.kind, RecordKind::tombstone);
    EXPECT_EQ(step.record.base, of.ballot);
    EXPECT_EQ(step.record.operation, of.operation);
    EXPECT_EQ(step.record.expires_at_ms, 0u);
    EXPECT_GT(step.record.ballot, of.ballot);
  }

  const Record old_ = expiring(foreign(1));
};

TEST_F(OperationExpiry, AReaderPastTheExpiryRunsTheExpiryWriteAndThenReportsGone) {
  SeenOperation op = operation(request(OperationKind::get));
  op.begin_read();
  EXPECT_EQ(majority(op, holds(old_)).kind, Step::Kind::prepare);  // agreed, but not the answer
  expect_expiry_write(prepared_on(op, old_), old_);
  const SeenStep end = majority(op, accepted());
  EXPECT_EQ(end.result.error, ErrorCode::not_found);
  EXPECT_TRUE(end.result.expiry);
}

TEST_F(OperationExpiry, BeforeItsTimeByTheReadersClockItIsRead) {
  ballots_.unix_ms = expiry_ms - 1;
  SeenOperation op = operation(request(OperationKind::get));
  op.begin_read();
  const SeenStep end = majority(op, holds(old_));
  EXPECT_EQ(end.result.error, ErrorCode::ok);
  EXPECT_EQ(end.result.record.expires_at_ms, expiry_ms);
  EXPECT_FALSE(end.result.expiry);
}

TEST_F(OperationExpiry, AReaderThatFailsToExpireItSaysNothing) {
  SeenOperation op = operation(request(OperationKind::get));
  op.begin_read();
  majority(op, holds(old_));
  prepared_on(op, old_);
  EXPECT_NE(op.expire().error, ErrorCode::not_found);
  EXPECT_NE(op.expire().error, ErrorCode::ok);
  // Refused: somebody else was faster. It looks again, and finds a new value.
  read_after_refusal(op, foreign(50));
  const Record newer = value_record(foreign(50), "new", 2);
  both(op, holds(newer), holds(old_));
  ASSERT_EQ(op.on_no_reply(2).kind, Step::Kind::prepare);
  const SeenStep copy = both(op, holds(newer), holds(old_));
  ASSERT_EQ(copy.kind, Step::Kind::accept);
  EXPECT_EQ(copy.record.value.view(), "new");
  EXPECT_EQ(majority(op, accepted()).result.error, ErrorCode::ok);
}

TEST_F(OperationExpiry, CopiesKeepTheExpiry) {
  ballots_.unix_ms = expiry_ms - 1;
  EXPECT_EQ(old_.identity_at(foreign(9)).expires_at_ms, expiry_ms);
  SeenOperation op = operation(request(OperationKind::resolve));
  op.begin_prepare();
  EXPECT_EQ(prepared_on(op, old_).record.expires_at_ms, expiry_ms);
}

TEST_F(OperationExpiry, WhatIsProposedAgainExpiresWhenItWouldHave) {
  OperationRequest put = request(OperationKind::put);
  put.expires_at_ms = 77'000;
  SeenOperation op = operation(std::move(put));
  op.begin_prepare();
  EXPECT_EQ(majority(op, absent()).record.expires_at_ms, 77'000u);
  ballots_.unix_ms = 50'000;
  prepare_after_refusal(op, foreign(30));
  EXPECT_EQ(majority(op, absent()).record.expires_at_ms, 77'000u);
}

TEST_F(OperationExpiry, ARemovalHasNone) {
  OperationRequest cas_remove = cas("v", "");
  cas_remove.cas_removes = true;
  cas_remove.expires_at_ms = 77'000;
  SeenOperation op = operation(std::move(cas_remove));
  op.begin_prepare();
  const SeenStep step = majority(op, holds(value_record(foreign(1), "v", 1)));
  EXPECT_EQ(step.record.kind, RecordKind::tombstone);
  EXPECT_EQ(step.record.expires_at_ms, 0u);
}

// ---- compare-and-swap ---------------------------------------------------------------------------

TEST_F(OperationExpiry, ACasForAbsentTakesTheExpiredValuesPlaceInOneStep) {
  OperationRequest r = request(OperationKind::cas);
  r.expected.kind = Expectation::Kind::absent;
  SeenOperation op = operation(std::move(r));
  op.begin_prepare();
  const SeenStep step = prepared_on(op, old_);
  ASSERT_EQ(step.kind, Step::Kind::accept);
  EXPECT_EQ(step.record.value.view(), "new");
  EXPECT_EQ(step.record.base, old_.ballot);
  EXPECT_EQ(majority(op, accepted()).result.error, ErrorCode::ok);
}

TEST_F(OperationExpiry, ACasForTheExpiredValueFailsOnlyOnceTheExpiryIsChosen) {
  SeenOperation op = operation(cas("v", "new"));
  op.begin_prepare();
  expect_expiry_write(prepared_on(op, old_), old_);  // though the mismatch is agreed
  const SeenStep end = majority(op, accepted());
  EXPECT_EQ(end.result.error, ErrorCode::precondition_failed);
  EXPECT_FALSE(end.result.record.has_value());
}

TEST_F(OperationExpiry, AHomeNeitherComparesNorFailsOnAnExpiredValueInItsRound) {
  const Ballot home{test_epoch, 4, test_self, 1, 0};
  for (const char* expected : {"v", "other"}) {
    SeenOperation op = operation(cas(expected, "new"));
    op.begin_home_read(home);
    EXPECT_EQ(majority(op, holds(old_, home)).kind, Step::Kind::prepare) << expected;
  }
}

TEST_F(OperationExpiry, APutReplacesWhateverIsThere) {
  SeenOperation op = operation(request(OperationKind::put));
  op.begin_prepare();
  const SeenStep step = prepared_on(op, old_);
  EXPECT_EQ(step.record.value.view(), "new");
  EXPECT_EQ(step.record.base, old_.ballot);
}

// ---- doubt --------------------------------------------------------------------------------------

TEST_F(OperationExpiry, AWriteWhoseValueHasExpiredMeanwhileWasApplied) {
  OperationRequest put = request(OperationKind::put);
  put.expires_at_ms = expiry_ms;
  SeenOperation op = operation(std::move(put));
  op.begin_prepare();
  const Record mine_record = majority(op, absent()).record;
  prepare_after_refusal(op, foreign(20));
  const Record gone = mine_record.expiry_at(foreign(20));
  const SeenStep own = prepared_on(op, gone);
  ASSERT_EQ(own.kind, Step::Kind::accept);
  EXPECT_EQ(own.record.kind, RecordKind::tombstone);  // expired it stays
  EXPECT_EQ(majority(op, accepted()).result.error, ErrorCode::ok);
}

TEST_F(OperationExpiry, ResolveFindsTheWriteInItsExpiry) {
  const Record written = expiring(foreign(2), mine);
  for (const Record& found : {written, written.expiry_at(foreign(3))}) {
    SeenOperation op = operation(request(OperationKind::resolve));
    op.begin_prepare();
    EXPECT_EQ(prepared_on(op, found).kind, Step::Kind::accept);
    EXPECT_EQ(majority(op, accepted()).result.error, ErrorCode::ok);
  }
}

TEST_F(OperationExpiry, AnExpiryWriteSaysOfOthersWhatACasWouldSay) {
  // Derived from before my first attempt: mine died.
  SeenOperation op = operation(request(OperationKind::put));
  op.begin_prepare();
  majority(op, holds(old_));
  prepare_after_refusal(op, foreign(30));
  const SeenStep again = prepared_on(op, old_.expiry_at(foreign(30)));
  ASSERT_EQ(again.kind, Step::Kind::accept);
  EXPECT_EQ(again.record.operation, operation_id(mine));
}

// ---- levels
// ---------------------------------------------------------------------------------------

TEST_F(OperationExpiry, AStaleReadShowsWhatTheReplicaHolds) {
  OperationRequest r = request(OperationKind::get);
  r.level = Level::stale_one;
  SeenOperation op = operation(std::move(r));
  op.begin_read();
  const SeenStep end = op.on_reply(0, holds(old_));
  EXPECT_EQ(end.result.error, ErrorCode::ok);
  EXPECT_EQ(end.result.record.expires_at_ms, expiry_ms);
}

TEST_F(OperationExpiry, AGetOfLevelAllReportsGoneOnceAllHaveTheExpiry) {
  OperationRequest r = request(OperationKind::get);
  r.level = Level::all;
  SeenOperation op = operation(std::move(r));
  op.begin_read();
  majority(op, holds(old_));
  EXPECT_EQ(op.on_reply(2, holds(old_)).kind, Step::Kind::prepare);
  expect_expiry_write(prepared_on(op, old_), old_);
  EXPECT_EQ(majority(op, accepted()).kind, Step::Kind::wait);
  EXPECT_EQ(op.on_reply(2, accepted()).result.error, ErrorCode::not_found);
}

TEST_F(OperationExpiry, ExistsAsksNoOtherQuestion) {
  OperationRequest r = request(OperationKind::get);
  r.wants_value = false;
  SeenOperation op = operation(std::move(r));
  op.begin_read();
  EXPECT_EQ(majority(op, digest_of(old_)).kind, Step::Kind::prepare);
  expect_expiry_write(prepared_on(op, old_), old_);
  EXPECT_EQ(majority(op, accepted()).result.error, ErrorCode::not_found);
}

}  // namespace
}  // namespace grey::cluster
