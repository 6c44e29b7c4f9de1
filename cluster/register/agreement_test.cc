#include "cluster/register/agreement.h"

#include <vector>

#include "base/random.h"
#include "cluster/register/testing/operation_fixture.h"

namespace grey::cluster {
namespace {

using Kind = ReadOutlook::Kind;

class Agreement : public OperationFixture {
 protected:
  static Answers answers_of(const std::vector<ReplicaReply>& replies) {
    Ballot floor;
    for (const ReplicaReply& reply : replies) floor = std::max(floor, reply.purge_floor);
    Answers answers(floor);
    for (const ReplicaReply& reply : replies) answers.add(reply.record);
    return answers;
  }
  static ReadOutlook judge(const std::vector<ReplicaReply>& replies, std::uint64_t now_ms = 0) {
    return judge_read(answers_of(replies), 2, 2, now_ms);
  }
};

TEST_F(Agreement, OneBallotAtAMajorityWhateverAThirdSays) {
  const Record old = value_record(foreign(1), "a", 1);
  const Record newer = value_record(foreign(2), "b", 2);
  const std::vector<ReplicaReply> replies = {holds(newer), holds(old), holds(old)};
  const ReadOutlook outlook = judge(replies);
  EXPECT_EQ(outlook.kind, Kind::agreed);
  EXPECT_EQ(outlook.record->ballot, old.ballot);
  const Answers answers = answers_of(replies);
  EXPECT_EQ(answers.count_like(*outlook.record), 2u);
  EXPECT_EQ(answers.agreed_newest(2), nullptr);
  EXPECT_EQ(answers.newest().ballot, newer.ballot);
}

TEST_F(Agreement, EqualValuesAreNone) {
  const std::vector<ReplicaReply> replies = {holds(value_record(foreign(1), "same", 1)),
                                             holds(value_record(foreign(2), "same", 1))};
  EXPECT_EQ(judge(replies).kind, Kind::split);
  EXPECT_EQ(judge(replies).record->ballot, foreign(2));
}

TEST_F(Agreement, ATombstoneBelowTheFloorIsAbsence) {
  const Ballot floor = foreign(5);
  EXPECT_EQ(judge({absent(floor), holds(tombstone_record(foreign(3), 1))}).kind, Kind::agreed);
  EXPECT_EQ(judge({absent(), holds(tombstone_record(foreign(3), 1))}).kind, Kind::split);
}

TEST_F(Agreement, FewerThanAMajoritySayNothing) {
  EXPECT_EQ(judge({}).kind, Kind::no_quorum);
  EXPECT_EQ(judge({holds(value_record(foreign(1), "a", 1))}).kind, Kind::no_quorum);
}

TEST_F(Agreement, AnExpiredValueIsStillThere) {
  Record brief = value_record(foreign(1), "a", 1);
  brief.expires_at_ms = 100;
  const std::vector<ReplicaReply> replies = {holds(brief), holds(brief)};
  EXPECT_EQ(judge(replies, 99).kind, Kind::agreed);
  EXPECT_EQ(judge(replies, 100).kind, Kind::expired);
}

/// What a GET did at replicas that never change their minds.
struct Told {
  bool answered = false;
  bool found = false;
  bool wrote = false;  // something had to be chosen first
};

// The judgement is what EXPLAIN tells, so it must be what a GET does.
TEST_F(Agreement, SaysWhatAGetDoes) {
  Random random(4711);
  std::array<int, 4> seen{};
  const auto random_reply = [&]() -> std::optional<ReplicaReply> {
    Record record = value_record(foreign(1 + random.below(2)), "v", 1);
    switch (random.below(6)) {
      case 0:
        return std::nullopt;
      case 1:
        return absent();
      case 2:
        return holds(tombstone_record(record.ballot, 1));
      case 3:
        record.expires_at_ms = 50;
        break;
      default:
        break;
    }
    return holds(record);
  };
  for (int round = 0; round < 2000; ++round) {
    std::array<std::optional<ReplicaReply>, 3> replicas;
    std::vector<ReplicaReply> votes;
    for (auto& replica : replicas) {
      replica = random_reply();
      if (replica) votes.push_back(*replica);
    }
    ballots_.unix_ms = 60;
    SeenOperation get = operation(request(OperationKind::get));
    Told told;
    SeenStep step = get.begin_read();
    for (int steps = 0; steps < 12 && step.kind != Step::Kind::finish; ++steps) {
      told.wrote = told.wrote || step.kind == Step::Kind::accept;
      const Step::Kind asked = step.kind;
      if (asked == Step::Kind::pause) {
        step = get.on_timeout();
        continue;
      }
      for (std::size_t i = 0; i < replicas.size() && step.kind == asked; ++i) {
        const bool can = replicas[i].has_value();
        const ReplicaReply answer =
            asked == Step::Kind::accept ? accepted() : replicas[i].value_or(accepted());
        SeenStep next = can ? get.on_reply(i, answer) : get.on_no_reply(i);
        if (next.kind != Step::Kind::wait) step = std::move(next);
      }
    }
    told.answered = step.kind == Step::Kind::finish;
    told.found = told.answered && step.result.error == ErrorCode::ok;
    const ReadOutlook outlook = judge(votes, ballots_.unix_ms);
    ++seen[static_cast<std::size_t>(outlook.kind)];
    EXPECT_EQ(told.answered, outlook.kind != Kind::no_quorum) << round;
    EXPECT_EQ(told.wrote, outlook.kind == Kind::expired || outlook.kind == Kind::split) << round;
    if (outlook.kind == Kind::agreed) {
      EXPECT_EQ(told.found, outlook.record->has_value()) << round;
    }
    if (outlook.kind == Kind::no_quorum) {
      EXPECT_EQ(get.expire().error, ErrorCode::no_quorum) << round;
    }
  }
  for (const int count : seen) EXPECT_GT(count, 20);
}

}  // namespace
}  // namespace grey::cluster
