#include "flowcontrol/fair_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "base/random.h"

namespace grey::flowcontrol {
namespace {

using Numbers = std::vector<std::uint64_t>;

Numbers pop(FairQueue& queue, std::size_t count) {
  Numbers popped;
  while (popped.size() < count) popped.push_back(queue.pop().value());
  return popped;
}

TEST(FairQueue, FlowsTakeTurnsAndEachHasItsOldestNext) {
  FairQueue queue;
  for (std::uint64_t i = 0; i < 100; ++i) queue.push(1, i);
  queue.push(2, 1001);
  queue.push(3, 2000);
  queue.push(2, 1000);
  EXPECT_EQ(queue.size(), 103u);
  EXPECT_EQ(queue.flows(), 3u);
  EXPECT_EQ(pop(queue, 7), (Numbers{0, 1000, 2000, 1, 1001, 2, 3}));
  EXPECT_EQ(queue.waiting(1), 96u);
  EXPECT_EQ(queue.waiting(2), 0u);
  EXPECT_EQ(queue.flows(), 1u);
}

TEST(FairQueue, OneThatComesWithASinglePieceWaitsForOneOfEveryOther) {
  FairQueue queue;
  for (std::uint64_t i = 0; i < 1000; ++i) queue.push(1 + i % 2, i);
  pop(queue, 101);
  queue.push(3, 5000);
  EXPECT_EQ(pop(queue, 4), (Numbers{101, 102, 5000, 103}));
}

TEST(FairQueue, SmallPiecesGoForAsMuchAsALargeOneCosts) {
  FairQueue queue;
  for (std::uint64_t i = 0; i < 2; ++i) queue.push(1, i, 35);
  for (std::uint64_t i = 10; i < 20; ++i) queue.push(2, i, 10);
  EXPECT_EQ(pop(queue, 9), (Numbers{10, 11, 12, 0, 13, 14, 15, 1, 16}));
}

TEST(FairQueue, AFlowThatComesAnewWithEachPieceStarvesNoLargeOne) {
  FairQueue queue;
  queue.push(1, 0, 100);
  for (std::uint64_t i = 1; i < 100; ++i) {
    queue.push(2, i, 1);
    ASSERT_EQ(queue.pop(), i);
  }
  queue.push(2, 100, 1);
  EXPECT_EQ(queue.pop(), 0u);
}

TEST(FairQueue, AFlowKeepsItsTurnWhenItsOldestGivesUp) {
  FairQueue queue;
  for (std::uint64_t i = 0; i < 6; ++i) queue.push(1 + i % 2, i);
  queue.erase(1, 0);
  queue.erase(1, 0);
  queue.erase(7, 1);
  EXPECT_FALSE(queue.contains(1, 0));
  EXPECT_TRUE(queue.contains(2, 1));
  EXPECT_EQ(pop(queue, 5), (Numbers{2, 1, 4, 3, 5}));
  EXPECT_EQ(queue.pop(), std::nullopt);
}

TEST(FairQueue, TheLongestFlowGivesUpItsNewestAndOnlyToAShorterOne) {
  FairQueue queue;
  EXPECT_FALSE(queue.take_from_one_longer_than(1));
  for (std::uint64_t i = 0; i < 5; ++i) queue.push(1, i);
  for (std::uint64_t i = 10; i < 13; ++i) queue.push(2, i);
  EXPECT_EQ(queue.take_from_one_longer_than(2), 4u);
  EXPECT_FALSE(queue.take_from_one_longer_than(1));
  EXPECT_EQ(queue.take_from_one_longer_than(7), 3u);
  EXPECT_EQ(queue.size(), 6u);
}

/// What waits, and the promise of fairness: while two flows both wait, what they have had differs
/// by no more than a piece of each (Golestani's bound).
class Model {
 public:
  static constexpr FlowId flows = 5;
  static std::uint64_t cost_max(FlowId flow) { return std::uint64_t{1} << (2 * flow); }

  std::map<std::uint64_t, std::uint64_t>& of(FlowId flow) { return costs_[flow]; }
  std::size_t size() const {
    std::size_t sum = 0;
    for (const auto& costs : costs_) sum += costs.size();
    return sum;
  }
  /// A piece that gives up may have been paid for in part, so the count begins anew.
  void forget_leads(FlowId flow) {
    for (FlowId other = 0; other < flows; ++other) lead_[flow][other] = lead_[other][flow] = 0;
  }
  void serve(std::uint64_t number) {
    FlowId flow = 0;
    while (flow < flows && (of(flow).empty() || of(flow).begin()->first != number)) ++flow;
    ASSERT_LT(flow, flows) << "it is not the oldest of any flow";
    const std::uint64_t cost = of(flow).extract(number).mapped();
    for (FlowId other = 0; other < flows; ++other) {
      if (other == flow || of(other).empty()) continue;
      lead_[other][flow] -= std::min(lead_[other][flow], cost);
      ASSERT_LE(lead_[flow][other] += cost, cost_max(flow) + cost_max(other));
    }
    if (of(flow).empty()) forget_leads(flow);
  }

 private:
  std::array<std::map<std::uint64_t, std::uint64_t>, flows> costs_;
  // The most that one has had more than another, over any stretch of time up to now.
  std::array<std::array<std::uint64_t, flows>, flows> lead_ = {};
};

TEST(FairQueue, RandomCallsKeepEveryPromise) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    Random random(seed);
    FairQueue queue;
    Model model;
    for (std::uint64_t step = 0; step < 2000; ++step) {
      const auto flow = static_cast<FlowId>(random.below(Model::flows));
      auto& costs = model.of(flow);
      if (random.chance(0.52)) {
        queue.push(flow, step, costs[step] = random.below(Model::cost_max(flow) + 1));
      } else if (random.chance(0.95)) {
        const auto number = queue.pop();
        ASSERT_EQ(number.has_value(), model.size() > 0);
        if (number) {
          ASSERT_NO_FATAL_FAILURE(model.serve(*number)) << "seed " << seed;
        }
      } else if (const auto victim = queue.take_from_one_longer_than(flow)) {
        FlowId longest = 0;
        while (!model.of(longest).contains(*victim)) ASSERT_LT(++longest, Model::flows);
        ASSERT_EQ(*victim, model.of(longest).rbegin()->first);
        ASSERT_GT(model.of(longest).size(), costs.size());
        model.of(longest).erase(*victim);
        if (model.of(longest).empty()) model.forget_leads(longest);
      } else if (!costs.empty()) {
        ASSERT_EQ(queue.take_oldest_of(flow), costs.extract(costs.begin()).key());
        model.forget_leads(flow);
      }
      queue.check_invariants();
      ASSERT_EQ(queue.size(), model.size());
      ASSERT_EQ(queue.waiting(flow), costs.size());
    }
  }
}

}  // namespace
}  // namespace grey::flowcontrol
