// In which order leaves are counted when there is more to count than time for it.
#include <string>

#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster::testing {
namespace {

class OrderOfCounts : public ReplicaTest {
 protected:
  static constexpr Token width = 1u << 20;
  static constexpr Arc first{0, width}, second{width, 2 * width};

  OrderOfCounts() {
    options_.ranges = {first, second};
    options_.busy.writes_min = 1'000'000;
  }
  void write(const Arc& arc, int keys) {
    for (int i = 0; i < keys; ++i) {
      const Token token = random_.between(arc.start + 1, arc.end);
      replica_->handle({1, arc.end, KeyName::make("t", std::to_string(random_.next()), token),
                        AcceptRequest{value_at(at(1), "v")}},
                       [](const ReplicaReply& reply) { EXPECT_TRUE(reply.granted); });
    }
    run();
  }
  bool is_known(const Arc& arc) const { return replica_->leaves().tree_of(arc.end)->sum().known(); }
  /// Pages that are read until `arc` has its sums, while the other range never runs out of work.
  std::uint64_t pages_until_known(const Arc& arc, const Arc& other) {
    const std::uint64_t before = replica_->leaves().counters().pages;
    for (int step = 0; step < 10'000 && !is_known(arc); ++step) {
      replica_->doubt(other.end, {other.end, other.end});
      executor_.run_one();
    }
    EXPECT_TRUE(is_known(arc));
    return replica_->leaves().counters().pages - before;
  }
};

TEST_F(OrderOfCounts, WhatAStartFindsWithoutSumsWaitsForNothingElse) {
  options_.ranges = {first};
  boot();
  write(second, 10'000);
  options_.ranges = {first, second};
  reboot();
  while (!is_known(second)) ASSERT_TRUE(executor_.run_one());
  const std::uint64_t alone = replica_->leaves().counters().pages;
  reboot();  // before the leaves have rested
  ASSERT_FALSE(is_known(second));
  EXPECT_LE(pages_until_known(second, first), alone);
}

TEST_F(OrderOfCounts, ARangeGetsAsManyTurnsAsItHasLeavesWaiting) {
  boot();
  write(second, 2'000);
  for (Token token = second.start + 1; token < second.end; token += width / 16) {
    replica_->doubt(second.end, {token, token});
  }
  EXPECT_LE(pages_until_known(second, first), 16u + 1);
}

TEST_F(OrderOfCounts, ARangeThatNeverRunsOutOfWorkStarvesNoOther) {
  boot();
  for (const auto& [arc, other] : {std::pair(first, second), std::pair(second, first)}) {
    replica_->doubt(arc.end, {arc.end, arc.end});
    EXPECT_LE(pages_until_known(arc, other), 3u);
  }
}

using DoubtedLeaves = OrderOfCounts;

// The tokens may be another node's word.
TEST_F(DoubtedLeaves, AreAllOfTheRangeThatHaveOneOfTheTokens) {
  boot();
  write(second, 1000);
  const LeafTree& tree = *replica_->leaves().tree_of(second.end);
  replica_->doubt(second.end, {0, width});
  replica_->doubt(second.end, {2 * width + 1, ~Token{0}});
  EXPECT_TRUE(is_known(first) && is_known(second));
  const Token middle = width + width / 2;
  replica_->doubt(second.end, {0, middle});
  for (Token token = width + 1; token <= 2 * width; token = tree.leaf_span(token).last + 1) {
    EXPECT_EQ(tree.leaf_at(token).state == LeafState::uncounted, token <= middle) << token;
  }
  run();
  EXPECT_EQ(tree.sum().keys, 1000u);
  EXPECT_TRUE(is_known(second));
}

}  // namespace
}  // namespace grey::cluster::testing
