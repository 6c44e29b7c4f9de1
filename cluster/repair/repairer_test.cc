#include "cluster/repair/repairer.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "cluster/repair/outside_writes.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class RepairerTest : public ::testing::Test, RepairEnvironment {
 protected:
  void hint(ByteView key, NodeId node) {
    repairer_.note_lagging(KeyName::make("t", key, 1), node, now_);
    repairer_.tick(now_ += RepairOptions().hint_delay);
  }
  /// All that has been asked. Replicas have no record, but for `alone_`.
  void answer() {
    for (const auto& [to, id] : std::exchange(sent_, {})) {
      ReplicaReply reply;
      reply.granted = true;
      if (to == alone_) {
        reply.record.kind = RecordKind::value;
        reply.record.ballot = {1, 2, 1, 1, 1};
        reply.record.ballot.sequence += rewrites_;
      }
      if (to == away_) {
        repairer_.on_no_reply(to, id, now_);
      } else {
        repairer_.on_reply(to, id, reply, now_);
      }
    }
    if (repairer_.next_deadline() <= now_) repairer_.tick(now_);
  }
  void pass(Duration time) { repairer_.tick(now_ += time); }
  std::uint64_t begun() const {
    repairer_.check_invariants();
    return repairer_.counters().keys_checked;
  }

  NodeId away_ = 0;
  NodeId alone_ = 0;  // has a record that no majority has
  int rewrites_ = 0;  // of that record
  std::set<std::uint64_t> settling_;
  MonotonicTime now_{1s};
  Repairer repairer_{{.self = 1, .bugs = {}}, *this};

 private:
  Placement placement_of(const KeyName&) const override { return {1, {{1, 2, 3}, 3}}; }
  void send(NodeId to, const RequestId& id, const ReplicaRequest&) override {
    sent_.emplace_back(to, id);
  }
  void settle(std::uint64_t repair, const KeyName&) override { settling_.insert(repair); }
  bool reachable(NodeId node) const override { return node != away_; }

  std::vector<std::pair<NodeId, RequestId>> sent_;
};

TEST_F(RepairerTest, AKeyUnderRepairIsNotBegunAgainAndHoldsUpNoOther) {
  for (const NodeId node : {3, 3, 2, 1}) hint("a", node);
  EXPECT_EQ(begun(), 1u);
  hint("b", 3);
  EXPECT_EQ(begun(), 2u);
}

TEST_F(RepairerTest, HintsThatCameMeanwhileAreFollowedUpOnce) {
  for (int i = 0; i < 3; ++i) hint("a", 3);
  answer();
  EXPECT_EQ(begun(), 2u);
  answer();
  EXPECT_EQ(begun(), 2u);
}

TEST_F(RepairerTest, AKeyThatNeedsANodeThatIsAwayWaitsForIt) {
  away_ = 3;
  hint("a", 2);
  answer();
  pass(1min);
  EXPECT_EQ(begun(), 1u);
  away_ = 0;
  pass(1s);
  EXPECT_EQ(begun(), 2u);
}

// Either of them may lack the record, and no hint remembers it: the ranges have to be compared.
TEST_F(RepairerTest, WithoutRoomThereItIsDroppedForBoth) {
  away_ = 3;
  for (int i = 100'000; repairer_.hints_dropped_for(3) == 0; ++i) hint(std::to_string(i), 3);
  hint("as long", 2);
  answer();
  EXPECT_EQ(repairer_.hints_dropped_for(3), 2u);
  EXPECT_EQ(repairer_.hints_dropped_for(2), 1u);
}

TEST_F(RepairerTest, ChecksAreNoMissesAndMakeNoBacklog) {
  std::size_t taken = 0;
  for (;; ++taken) {
    repairer_.check(KeyName::make("t", std::to_string(taken), 1), now_);
    if (!repairer_.take_unchecked().empty()) break;
    ASSERT_LT(taken, 10'000u);
  }
  EXPECT_GE(taken, OutsideWrites::batch_keys_max);
  EXPECT_FALSE(repairer_.has_backlog());
  EXPECT_EQ(repairer_.counters().hints + repairer_.counters().hints_dropped, 0u);
  for (int round = 0; round < 100; ++round) {
    pass(100ms);
    answer();
  }
  EXPECT_EQ(begun(), taken);
}

TEST_F(RepairerTest, AKeyThatIsGivenUpIsLeftToAComparison) {
  hint("a", 3);
  for (int second = 0; second < 60 && repairer_.counters().keys_given_up == 0; ++second) {
    EXPECT_TRUE(repairer_.take_unchecked().empty());
    pass(1s);
  }
  EXPECT_EQ(repairer_.take_unchecked().size(), 1u);
}

// To settle it would take it from its writer.
TEST_F(RepairerTest, AKeyThatChangesWithEveryLookIsLeftToAComparison) {
  alone_ = 2;
  hint("a", 3);
  for (; rewrites_ < 20; ++rewrites_) answer();
  EXPECT_EQ(begun(), 1u);
  EXPECT_TRUE(settling_.empty());
  EXPECT_EQ(repairer_.counters().keys_given_up, 1u);
  EXPECT_EQ(repairer_.take_unchecked().size(), 1u);
}

class RepairerWithFullHints : public RepairerTest {
 protected:
  /// Keys are as long as `name`, so that none fits any more. None of them begins.
  void fill_own_hints() {
    const auto key = [](int number) { return KeyName::make("t", std::to_string(number), 1); };
    int number = 100'000;
    while (repairer_.note_lagging(key(number), 1, now_)) ++number;
  }

  static constexpr ByteView name = "missed";
};

// Whoever brought the key was told that it is remembered, and counts on that.
TEST_F(RepairerWithFullHints, AKeyThatIsToBeTriedAgainKeepsItsRoom) {
  hint(name, 1);
  fill_own_hints();
  const std::size_t waiting = repairer_.hints_waiting();
  pass(RepairOptions().step_timeout);
  repairer_.check_invariants();
  EXPECT_EQ(repairer_.hints_waiting(), waiting + 1);
  EXPECT_EQ(repairer_.counters().hints_dropped, 1u);
}

TEST_F(RepairerWithFullHints, AHintThatCameMeanwhileKeepsItsRoom) {
  for (int i = 0; i < 2; ++i) hint(name, 1);
  fill_own_hints();
  answer();
  repairer_.check_invariants();
  EXPECT_EQ(repairer_.counters().hints_dropped, 1u);
}

// A GET brings the value, whatever its size.
TEST_F(RepairerTest, KeysAreSettledAFewAtATimeAndAllInTheEnd) {
  constexpr std::size_t keys = 3 * RepairWindow::places_max;
  alone_ = 2;
  away_ = 3;
  for (std::size_t i = 0; i < keys; ++i) {
    repairer_.note_lagging(KeyName::make("t", std::to_string(i), 1), 1, now_);
  }
  std::size_t settled = 0, at_once_max = 0;
  for (int round = 0; round < 1000 && settled < keys; ++round) {
    answer();
    pass(1ms);
    repairer_.check_invariants();
    at_once_max = std::max(at_once_max, settling_.size());
    if (round % 8 != 7 || settling_.empty()) continue;
    repairer_.on_settled(settling_.extract(settling_.begin()).value(), false, now_);
    ++settled;
  }
  EXPECT_EQ(settled, keys);
  EXPECT_EQ(at_once_max, RepairWindow::places_max);
}

}  // namespace
}  // namespace grey::cluster
