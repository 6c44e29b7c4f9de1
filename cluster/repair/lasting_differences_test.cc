#include "cluster/repair/lasting_differences.h"

#include <gtest/gtest.h>

#include <array>
#include <set>
#include <string>

#include "cluster/repair/testing/exchange.h"
#include "cluster/repair/testing/model_range.h"

namespace grey::cluster {
namespace {

/// Keys are numbers, and so are their records (0: none). A leaf has ten tokens.
struct Differing {
  std::uint64_t key, own, theirs;
};

ComparedRange found(const std::vector<Differing>& keys, std::vector<Span> other_leaves = {}) {
  ComparedRange out;
  out.different = std::move(other_leaves);
  for (const auto& [key, own, theirs] : keys) {
    const Span leaf{key / 10 * 10, key / 10 * 10 + 9};
    if (out.different.empty() || out.different.back() != leaf) out.different.push_back(leaf);
    out.keys.push_back({key, leaf, own != 0 ? std::optional(RecordPlace{key, "k"}) : std::nullopt,
                        theirs != 0, key + (own << 32), key + (theirs << 32)});
  }
  return out;
}

bool in_sync_after(const ComparedRange& first, const ComparedRange& second) {
  LastingDifferences differences;
  EXPECT_FALSE(differences.judge(first).is_in_sync);
  return differences.judge(second).is_in_sync;
}

TEST(LastingDifferences, OneComparisonWillDoIfNothingDiffers) {
  EXPECT_TRUE(LastingDifferences().judge({}).is_in_sync);
}

TEST(LastingDifferences, WritesUnderWayDoNotLast) {
  EXPECT_TRUE(in_sync_after(found({{1, 1, 0}}), found({{2, 1, 0}})));
  EXPECT_TRUE(in_sync_after(found({{1, 2, 1}}), found({{1, 3, 2}})));
}

TEST(LastingDifferences, AReplicaThatStandsStillIsBehind) {
  for (const std::uint64_t kept : {0, 1}) {
    EXPECT_FALSE(in_sync_after(found({{1, 2, kept}}), found({{1, 3, kept}})));
    EXPECT_FALSE(in_sync_after(found({{1, kept, 2}}), found({{1, kept, 3}})));
  }
}

TEST(LastingDifferences, WhatWasNotCountedWasNotSeenAlike) {
  ComparedRange part;
  part.uncounted = {{0, 9}};
  EXPECT_FALSE(in_sync_after(part, found({{1, 2, 1}})));
  EXPECT_FALSE(in_sync_after(found({{1, 2, 1}}), part));
}

TEST(LastingDifferences, TooManyAreNotTakenForWritesUnderWay) {
  std::vector<Differing> keys;
  std::vector<Span> leaves;
  for (std::uint64_t i = 100; keys.size() <= LastingDifferences::remembered_max; ++i) {
    keys.push_back({i, 2, 1});
    leaves.push_back({i, i});
  }
  for (const ComparedRange& many : {found(keys), found({}, leaves)}) {
    EXPECT_FALSE(in_sync_after(many, found({{1, 2, 1}})));
    EXPECT_FALSE(in_sync_after(found({{1, 2, 1}}), many));
  }
}

TEST(LastingDifferences, NothingCountsFromBeforeItForgotOrWasInSync) {
  LastingDifferences differences;
  differences.judge(found({{1, 2, 1}}));
  differences.forget();
  EXPECT_FALSE(differences.judge(found({{2, 2, 1}})).is_in_sync);
  EXPECT_TRUE(differences.judge(found({{3, 2, 1}})).is_in_sync);
  EXPECT_FALSE(differences.judge(found({{4, 2, 1}})).is_in_sync);
}

TEST(LastingDifferences, AWrongSumIsDoubtedBesideWritesUnderWay) {
  const Span wrong{0, 9};
  LastingDifferences differences;
  differences.judge(found({{1, 2, 1}}));
  const auto once = differences.judge(found({{11, 2, 1}}, {wrong, {20, 29}}));
  EXPECT_FALSE(once.is_in_sync);
  EXPECT_TRUE(once.doubtful.empty());
  const auto twice = differences.judge(found({{12, 2, 1}}, {wrong, {30, 39}}));
  EXPECT_FALSE(twice.is_in_sync);
  EXPECT_EQ(twice.doubtful, std::vector{wrong});
}

// Real comparisons of replicas that change in any way, against the header's invariant.
TEST(LastingDifferencesAtRandom, InSyncMeansSeenAlikeOrChangedOnBoth) {
  int despite_differences = 0;
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    Random random(seed);
    std::array<testing::ModelRange, 2> sides;
    LastingDifferences differences;
    std::set<Token> open = {1, 2, 3};
    std::array<std::set<Token>, 2> changed;
    for (bool is_first = true; true; is_first = false) {
      for (const Token key : {1, 2, 3}) {
        const RecordPlace place{key, std::to_string(key)};
        const Digest common = testing::digest_of(random);
        for (const std::size_t side : {0, 1}) {
          auto& records = sides[side].records;
          if (random.chance(0.4)) continue;
          if (records.erase(place) == 0 || random.chance(0.8)) {
            records[place] = random.chance(0.5) ? common : testing::digest_of(random);
          }
          if (!is_first) changed[side].insert(key);
        }
        const bool is_alike = sides[0].sum_of({key, key}).sum == sides[1].sum_of({key, key}).sum;
        if (is_alike || (changed[0].contains(key) && changed[1].contains(key))) open.erase(key);
      }
      LeafTree own({0, 9}), other({0, 9});
      sides[0].count(own);
      sides[1].count(other);
      const auto seen = testing::compare(own, sides[0], other, sides[1]);
      if (!differences.judge({seen.different, seen.uncounted, seen.differences}).is_in_sync)
        continue;
      despite_differences += seen.differences.empty() ? 0 : 1;
      break;
    }
    ASSERT_TRUE(open.empty()) << "seed " << seed;
  }
  EXPECT_GT(despite_differences, 100);
}

}  // namespace
}  // namespace grey::cluster
