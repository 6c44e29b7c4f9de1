// How many replicas an answer needs: majority, all, or (a stale read) one; and EXISTS.
#include "cluster/register/testing/operation_fixture.h"

namespace grey::cluster {
namespace {

class OperationLevel : public OperationFixture {
 protected:
  SeenOperation of_level(OperationKind kind, Level level) {
    OperationRequest r = request(kind);
    r.level = level;
    return operation(std::move(r));
  }
  const Record old_ = value_record(foreign(1), "v", 1);
  const Record newer_ = value_record(foreign(2), "w", 2);
};

// ---- get, level all -----------------------------------------------------------------------------

TEST_F(OperationLevel, AGetOfAllAnswersOnceAllAgree) {
  SeenOperation op = of_level(OperationKind::get, Level::all);
  op.begin_read();
  EXPECT_EQ(majority(op, holds(old_)).kind, Step::Kind::wait);
  const SeenStep end = op.on_reply(2, digest_of(old_));
  ASSERT_EQ(end.kind, Step::Kind::finish);
  EXPECT_EQ(end.result.error, ErrorCode::ok);
  EXPECT_EQ(end.result.record.value.view(), "v");
}

TEST_F(OperationLevel, AGetOfAllBringsTheThirdUpToDate) {
  SeenOperation op = of_level(OperationKind::get, Level::all);
  op.begin_read();
  majority(op, holds(newer_));
  EXPECT_EQ(op.on_reply(2, holds(old_)).kind, Step::Kind::pause);
  EXPECT_EQ(op.on_timeout().kind, Step::Kind::read);
  majority(op, holds(newer_));
  EXPECT_EQ(op.on_reply(2, holds(old_)).kind, Step::Kind::prepare);
  const SeenStep copy = majority(op, holds(newer_));
  ASSERT_EQ(copy.kind, Step::Kind::accept);  // though a majority has it
  EXPECT_EQ(copy.record.value.view(), "w");
  EXPECT_EQ(majority(op, accepted()).kind, Step::Kind::wait);
  EXPECT_EQ(op.on_reply(2, accepted()).result.error, ErrorCode::ok);
}

TEST_F(OperationLevel, WithoutAnAnswerOfOneItSaysSoAndNothingElse) {
  SeenOperation op = of_level(OperationKind::get, Level::all);
  op.begin_read();
  majority(op, holds(old_));
  EXPECT_EQ(op.on_no_reply(2).kind, Step::Kind::pause);
  EXPECT_EQ(op.on_timeout().kind, Step::Kind::read);
  majority(op, holds(old_));
  const SeenStep end = op.on_no_reply(2);
  ASSERT_EQ(end.kind, Step::Kind::finish);
  EXPECT_EQ(end.result.error, ErrorCode::not_all_agreed);
  EXPECT_FALSE(end.result.record.has_value());
}

TEST_F(OperationLevel, OneThatKeepsSilentIsWaitedForTwice) {
  SeenOperation op = of_level(OperationKind::get, Level::all);
  op.begin_read();
  majority(op, holds(old_));
  EXPECT_EQ(op.on_timeout().kind, Step::Kind::read);
  majority(op, holds(old_));
  EXPECT_EQ(op.on_timeout().result.error, ErrorCode::not_all_agreed);
}

TEST_F(OperationLevel, OneThatDoesNotTakeTheCopyLeavesItUnsaid) {
  for (const bool in_time : {true, false}) {
    SeenOperation op = of_level(OperationKind::get, Level::all);
    op.begin_read();
    for (int i = 0; i < 2; ++i) {
      if (i == 1) op.on_timeout();
      majority(op, holds(newer_));
      op.on_reply(2, holds(old_));
    }
    majority(op, holds(newer_));
    majority(op, accepted());
    if (in_time) {
      EXPECT_EQ(op.on_reply(2, refused(foreign(90))).result.error, ErrorCode::not_all_agreed);
    } else {
      EXPECT_EQ(op.expire().error, ErrorCode::not_all_agreed);
      EXPECT_EQ(op.on_timeout().result.error, ErrorCode::not_all_agreed);
    }
  }
}

// ---- writes, level all --------------------------------------------------------------------------

TEST_F(OperationLevel, AWriteOfAllIsAnsweredOnceAllHaveIt) {
  SeenOperation op = of_level(OperationKind::put, Level::all);
  op.begin_prepare();
  EXPECT_EQ(majority(op, absent()).kind, Step::Kind::accept);
  EXPECT_EQ(majority(op, accepted()).kind, Step::Kind::wait);
  EXPECT_EQ(op.on_reply(2, accepted()).result.error, ErrorCode::ok);
}

TEST_F(OperationLevel, AppliedAndNotOnAllIsSaidSo) {
  const Ballot home{test_epoch, 4, test_self, 1, 0};
  for (int way = 0; way < 4; ++way) {
    SeenOperation op = of_level(OperationKind::put, Level::all);
    op.begin_home_accept(home, nullptr);
    EXPECT_EQ(majority(op, accepted()).kind, Step::Kind::wait);
    op.check_invariants();
    const OperationResult result = way == 0   ? op.on_no_reply(2).result
                                   : way == 1 ? op.on_reply(2, refused(foreign(90))).result
                                   : way == 2 ? op.on_timeout().result
                                              : op.expire();
    EXPECT_EQ(result.error, ErrorCode::not_all_replicas) << way;
    EXPECT_EQ(result.record.operation, operation_id(mine));
    EXPECT_TRUE(result.fast_path);  // it is chosen: home may build on it
  }
}

TEST_F(OperationLevel, WithoutAMajorityAWriteOfAllIsInDoubtLikeAnyOther) {
  SeenOperation op = of_level(OperationKind::put, Level::all);
  op.begin_prepare();
  majority(op, absent());
  op.on_reply(0, accepted());
  EXPECT_EQ(op.expire().error, ErrorCode::outcome_unknown);
  EXPECT_EQ(op.on_timeout().kind, Step::Kind::prepare);
}

TEST_F(OperationLevel, AFailedCasNeedsAMajorityOnly) {
  OperationRequest r = cas("other", "new");
  r.level = Level::all;
  SeenOperation op = operation(std::move(r));
  op.begin_prepare();
  EXPECT_EQ(majority(op, holds(old_)).result.error, ErrorCode::precondition_failed);
}

// ---- stale reads --------------------------------------------------------------------------------

TEST_F(OperationLevel, AStaleReadAsksTheNearestAndAnswersAtOnce) {
  SeenOperation op = of_level(OperationKind::get, Level::stale_one);
  const SeenStep asks = op.begin_read();
  EXPECT_EQ(asks.kind, Step::Kind::read);
  EXPECT_TRUE(asks.nearest_only);
  EXPECT_TRUE(asks.want_values);
  const SeenStep end = op.on_reply(1, holds(old_));
  EXPECT_EQ(end.result.error, ErrorCode::ok);
  EXPECT_EQ(end.result.record.value.view(), "v");
}

TEST_F(OperationLevel, IfTheNearestCannotWhoeverAnswersFirstWill) {
  SeenOperation op = of_level(OperationKind::get, Level::stale_one);
  op.begin_read();
  const SeenStep all = op.on_reply(0, failed(ErrorCode::storage_corrupt));
  EXPECT_EQ(all.kind, Step::Kind::read);
  EXPECT_FALSE(all.nearest_only);
  EXPECT_EQ(op.on_no_reply(0).kind, Step::Kind::wait);
  EXPECT_EQ(op.on_reply(2, absent()).result.error, ErrorCode::not_found);
}

TEST_F(OperationLevel, AStaleReadThatNobodyAnswersGoesOnAsking) {
  SeenOperation op = of_level(OperationKind::get, Level::stale_one);
  op.begin_read();
  EXPECT_EQ(op.on_timeout().kind, Step::Kind::read);
  op.on_no_reply(0);
  op.on_no_reply(1);
  EXPECT_EQ(op.on_no_reply(2).kind, Step::Kind::pause);
  EXPECT_EQ(op.on_timeout().kind, Step::Kind::read);
  EXPECT_EQ(op.expire().error, ErrorCode::no_quorum);
}

// ---- exists -------------------------------------------------------------------------------------

TEST_F(OperationLevel, ExistsAsksNobodyForTheValue) {
  OperationRequest r = request(OperationKind::get);
  r.wants_value = false;
  SeenOperation op = operation(std::move(r));
  EXPECT_TRUE(op.begin_read().no_values);
  const SeenStep end = majority(op, digest_of(old_));
  ASSERT_EQ(end.kind, Step::Kind::finish);
  EXPECT_EQ(end.result.error, ErrorCode::ok);
  EXPECT_EQ(end.result.record.operation, old_.operation);
  SeenOperation none = operation(request(OperationKind::get));
  none.begin_read();
  EXPECT_EQ(majority(none, absent()).result.error, ErrorCode::not_found);
}

}  // namespace
}  // namespace grey::cluster
