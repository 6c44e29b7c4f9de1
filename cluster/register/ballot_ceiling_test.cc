#include "cluster/register/ballot_ceiling.h"

#include <gtest/gtest.h>

#include <map>

#include "base/random.h"

namespace grey::cluster {
namespace {

Ballot ballot_at(std::uint64_t round, std::uint64_t sequence) { return {1, round, 7, 1, sequence}; }

TEST(BallotCeiling, IsNeverBelowWhatWasNoted) {
  Random random(1);
  for (int story = 0; story < 200; ++story) {
    BallotCeiling ceiling;
    std::map<std::uint64_t, Ballot> highest;
    for (std::uint64_t step = 0; step < 100; ++step) {
      const auto any = [&] { return ballot_at(step / 10 + random.below(3), random.below(20)); };
      const std::uint64_t token = random.below(300);
      const Ballot ballot = any();
      BallotCeiling other;
      (random.chance(0.3) ? other : ceiling).note(token, ballot, any());
      ceiling.note_all_of(other);
      highest[token] = std::max(highest[token], ballot);
      for (const auto& [known, its] : highest) ASSERT_GE(ceiling.of(known), its);
    }
  }
}

TEST(BallotCeiling, ARaisedKeyLeavesTheOthersToTheHome) {
  BallotCeiling ceiling;
  ceiling.note(1, ballot_at(3, 8), ballot_at(3, 1));
  ceiling.note(2, ballot_at(4, 1), ballot_at(3, 1));
  EXPECT_EQ(ceiling.of(1), ballot_at(3, 8));
  EXPECT_EQ(ceiling.of(2), ballot_at(4, 1));
  EXPECT_EQ(ceiling.of_all(), ballot_at(4, 1));
}

}  // namespace
}  // namespace grey::cluster
