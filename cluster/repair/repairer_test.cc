#include "cluster/repair/repairer.h"

#include <gtest/gtest.h>

#include <vector>

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class RepairerTest : public ::testing::Test, RepairEnvironment {
 protected:
  void hint(ByteView key, NodeId node) {
    repairer_.note_lagging(KeyName::make("t", key, 1), node, now_);
    repairer_.tick(now_ += RepairOptions().hint_delay);
  }
  /// All that has been asked, as replicas do that are alike.
  void answer() {
    ReplicaReply absent;
    absent.granted = true;
    for (const auto& [to, id] : std::exchange(sent_, {})) repairer_.on_reply(to, id, absent, now_);
    if (repairer_.next_deadline() <= now_) repairer_.tick(now_);
  }
  std::uint64_t begun() const {
    repairer_.check_invariants();
    return repairer_.counters().keys_checked;
  }

 private:
  Placement placement_of(const KeyName&) const override { return {1, {{1, 2, 3}, 3}}; }
  void send(NodeId to, const RequestId& id, const ReplicaRequest&) override {
    sent_.emplace_back(to, id);
  }
  void settle(std::uint64_t, const KeyName&) override { ADD_FAILURE(); }
  bool reachable(NodeId) const override { return true; }

  MonotonicTime now_{1s};
  std::vector<std::pair<NodeId, RequestId>> sent_;
  Repairer repairer_{{.self = 1, .bugs = {}}, *this};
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

}  // namespace
}  // namespace grey::cluster
