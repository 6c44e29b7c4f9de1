#include "sim/vote_audit.h"

#include <gtest/gtest.h>

namespace grey::sim {
namespace {

using namespace cluster;

class VoteAuditTest : public ::testing::Test {
 protected:
  static Ballot in_round(std::uint64_t round) { return {1, round, 2, 1, 1}; }
  /// Of a replica that has a record of one round, and has promised another.
  static ReplicaReply holding(std::uint64_t accepted, std::uint64_t promised) {
    ReplicaReply reply;
    reply.granted = true;
    reply.record.ballot = in_round(accepted);
    reply.key_promise = in_round(promised);
    return reply;
  }
  VoteAudit::Judge ask(NodeId replica, auto body) {
    return audit_.on_request(replica, {1, 0, KeyName::make("t", "k", 5), std::move(body)});
  }
  void accept(NodeId replica, std::uint64_t round) {
    ask(replica, AcceptRequest{holding(round, round).record})(holding(round, round));
  }

  bool is_alive_ = true;
  VoteAudit audit_{2, [this](const Ballot&) { return is_alive_; }};
};

TEST_F(VoteAuditTest, ARecordMayBeForgottenUntilItIsChosen) {
  accept(1, 5);
  ask(1, ReadRequest{})(holding(4, 5));
  accept(2, 5);
  ask(3, ReadRequest{})(holding(4, 5));
  EXPECT_EQ(audit_.finding(), "");
  ask(1, ReadRequest{})(holding(4, 5));
  EXPECT_EQ(audit_.finding(), "node 1 has forgotten its vote for the chosen record 1.5.n2.1.1");
}

TEST_F(VoteAuditTest, ARecordThatAReplicaTellsOfCountsAsItsVote) {
  accept(1, 5);
  ask(2, ReadRequest{})(holding(5, 5));
  ask(2, ReadRequest{})(holding(4, 5));
  EXPECT_TRUE(audit_.finding().starts_with("node 2"));
}

TEST_F(VoteAuditTest, NoVoteAPurgeAndAnEarlierRequestForgetNothing) {
  const VoteAudit::Judge earlier = ask(1, ReadRequest{});
  accept(1, 5);
  accept(2, 5);
  earlier(holding(4, 4));
  ReplicaReply reply;
  reply.error = ErrorCode::storage_corrupt;
  ask(1, ReadRequest{})(reply);
  reply = holding(0, 6);
  reply.purge_floor = in_round(6);
  ask(1, ReadRequest{})(reply);
  EXPECT_EQ(audit_.finding(), "");
}

TEST_F(VoteAuditTest, APromiseHoldsWhileItsProposerLives) {
  ask(1, PrepareRequest{in_round(7)})(holding(1, 7));
  is_alive_ = false;
  accept(1, 5);
  EXPECT_EQ(audit_.finding(), "");
  is_alive_ = true;
  accept(1, 6);
  EXPECT_EQ(audit_.finding(), "node 1 has forgotten its promise 1.7.n2.1.1");
}

TEST_F(VoteAuditTest, SoDoesOneOfTheRange) {
  ask(1, PrepareRangeRequest{in_round(7)})(holding(0, 0));
  accept(2, 6);
  EXPECT_EQ(audit_.finding(), "");
  accept(1, 6);
  EXPECT_EQ(audit_.finding(), "node 1 has forgotten its promise 1.7.n2.1.1");
}

}  // namespace
}  // namespace grey::sim
