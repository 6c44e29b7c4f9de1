#include "cluster/repair/tree_compare.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

#include "cluster/repair/testing/exchange.h"
#include "cluster/repair/testing/model_range.h"

namespace grey::cluster {
namespace {

using testing::compare;
using testing::digest_of;
using testing::Exchange;
using testing::highest;
using testing::ModelRange;

using Found = std::set<std::tuple<std::uint64_t, bool, bool>>;  // key, here, there

Found found_by(const Exchange& exchange) {
  Found found;
  for (const KeyDifference& one : exchange.differences) {
    if (one.own) {
      EXPECT_EQ(one.key, key_word(one.own->name));
    }
    EXPECT_TRUE(found.emplace(one.key, one.own.has_value(), one.theirs).second);
  }
  return found;
}

Found expected_of(const ModelRange& own, const ModelRange& other) {
  Found found;
  for (const auto& [place, digest] : own.records) {
    const auto there = other.records.find(place);
    if (there != other.records.end() && there->second == digest) continue;
    found.emplace(key_word(place.name), true, there != other.records.end());
  }
  for (const auto& [place, digest] : other.records) {
    if (!own.records.contains(place)) found.emplace(key_word(place.name), false, true);
  }
  return found;
}

// Two replicas of random arcs that have some records in common, whose leaves were divided at
// different times, with tokens that many keys share.
TEST(TreeComparisonAtRandom, FindsExactlyTheKeysThatDiffer) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    Arc arc{random.next(), 0};
    arc.end = seed % 7 == 0 ? arc.start : arc.start + 2 + (random.next() >> random.below(60));
    const Token width = arc.end - arc.start;
    const Token crowded = arc.end;
    ModelRange models[2];
    LeafTree trees[2] = {LeafTree(arc), LeafTree(arc)};
    const bool counted_first = random.chance(0.5);
    if (counted_first) {
      for (int i : {0, 1}) models[i].count(trees[i]);
    }
    const double missing = random.below(4) * 0.02;
    const auto write = [&](int i, const RecordPlace& place, const Digest& digest) {
      const auto [at, created] = models[i].records.try_emplace(place);
      const Digest before = at->second;
      at->second = digest;
      trees[i].replace(place.token, place.name, before, digest);
    };
    const std::uint64_t keys = random.below(3'000);
    for (std::uint64_t key = 0; key < keys; ++key) {
      const Token offset = width == 0 ? random.next() : random.below(width);
      const Token token = random.chance(0.1) ? crowded : arc.start + 1 + offset;
      const Digest digest = digest_of(random);
      for (int i : {0, 1}) {
        if (random.chance(missing)) continue;
        write(i, {token, "key " + std::to_string(key)},
              random.chance(missing) ? digest_of(random) : digest);
        if (random.chance(0.01)) models[i].count(trees[i]);
      }
    }
    for (int i : {0, 1}) models[i].count(trees[i]);

    const std::size_t keys_max = random.chance(0.5) ? random.between(5, 100) : repair_limit::keys;
    const Exchange exchange = compare(trees[0], models[0], trees[1], models[1], keys_max);
    EXPECT_TRUE(exchange.uncounted.empty());
    ASSERT_EQ(found_by(exchange), expected_of(models[0], models[1]));
    if (exchange.differences.empty()) {
      EXPECT_EQ(exchange.tree_rounds, 1);
      EXPECT_LT(exchange.tree_bytes, 50u);
    }
  }
}

TEST(TreeComparison, NamesWhatIsNotCountedAndComparesTheRest) {
  Random random(5);
  const Arc arc{highest / 2, highest / 4};
  ModelRange own, other;
  for (int i = 0; i < 5'000; ++i) {
    const Token token = random.next();
    if (arc.contains(token)) own.records[{token, std::to_string(i)}] = digest_of(random);
  }
  other = own;
  LeafTree own_tree(arc), other_tree(arc);
  own.count(own_tree);
  other.count(other_tree);
  const auto change = [&](Token from) {
    const auto at = other.records.lower_bound({from, {}});
    const Digest now = digest_of(random);
    other_tree.replace(at->first.token, at->first.name, at->second, now);
    at->second = now;
    return at->first.token;
  };
  const Token seen = change(1'000);
  const Token here = change(highest / 8);
  const Token there = change(highest / 4 * 3);
  own_tree.doubt(here);
  other_tree.doubt(there);
  const Exchange exchange = compare(own_tree, own, other_tree, other);
  ASSERT_EQ(exchange.differences.size(), 1u);
  EXPECT_EQ(exchange.differences[0].own->token, seen);
  ASSERT_EQ(exchange.uncounted.size(), 2u);
  EXPECT_TRUE(exchange.uncounted[0].contains(here));
  EXPECT_TRUE(exchange.uncounted[1].contains(there));
}

TEST(TreeComparison, LooksAtTheKeysWhereARecordCannotBeRead) {
  const Arc arc{0, highest};
  Random random(6);
  for (const bool at_own : {false, true}) {
    ModelRange models[2];
    for (int i = 0; i < 1'000; ++i) {
      models[0].records[{random.next() | 1, std::to_string(i)}] = digest_of(random);
    }
    models[1] = models[0];
    models[at_own ? 0 : 1].records.begin()->second = {};
    const Bytes name = models[0].records.begin()->first.name;
    LeafTree own(arc), other(arc);
    models[0].count(own);
    models[1].count(other);
    const Exchange exchange = compare(own, models[0], other, models[1]);
    EXPECT_EQ(found_by(exchange), (Found{{key_word(name), !at_own, at_own}}));
  }
}

TEST(TreeComparison, OfAnEmptyReplicaFindsEverything) {
  Random random(7);
  const Arc arc{highest / 3, highest / 2};
  ModelRange full, none;
  while (full.records.size() < 10'000) {
    const Token token = random.next();
    if (!arc.contains(token)) continue;
    const Bytes name = std::to_string(full.records.size());
    full.records[{token, name}] = digest_of(random);
  }
  LeafTree full_tree(arc), empty_tree(arc);
  full.count(full_tree);
  none.count(empty_tree);
  EXPECT_EQ(compare(empty_tree, none, full_tree, full).differences.size(), 10'000u);
  EXPECT_EQ(compare(full_tree, full, empty_tree, none).differences.size(), 10'000u);
}

TEST(TreeComparison, RefusesAnswersAndRequestsThatMakeNoSense) {
  const Arc arc{100, 200};
  LeafTree tree(arc);
  ModelRange().count(tree);
  EXPECT_EQ(answer(tree, {1, 42, {{50, 150}}, {}}).error().code, ErrorCode::bad_request);
  EXPECT_EQ(answer(tree, {1, 42, {{150, 250}}, {}}).error().code, ErrorCode::bad_request);
  EXPECT_TRUE(answer(tree, {1, 42, {{110, 190}}, {}}));  // no part of a tree, and no harm

  Random random(8);
  int refused = 0;
  for (int i = 0; i < 5'000; ++i) {
    TreeComparison comparison(tree, 1, 42);
    const auto request = comparison.next();
    TreeReply reply;
    for (std::uint64_t words = random.below(20); words > 0; --words) {
      reply.words.push_back(random.next() >> random.below(64));
    }
    if (!comparison.take(*request, reply)) ++refused;
  }
  EXPECT_GT(refused, 1'000);
}

// ---- a million keys ---------------------------------------------------------------------------

/// As ModelRange, in less memory.
struct PackedRange {
  std::vector<std::pair<Token, Digest>> records;  // in order; the name is the token's

  static Bytes name_of(Token token) { return {reinterpret_cast<const char*>(&token), 8}; }

  RecordPage page(const RecordSpan& span, std::size_t records_max) const {
    RecordPage page;
    const Token first = span.tokens.first + (span.after.empty() ? 0 : 1);
    for (auto at = std::lower_bound(records.begin(), records.end(), std::pair(first, Digest{}),
                                    [](const auto& a, const auto& b) { return a.first < b.first; });
         at != records.end() && at->first <= span.tokens.last; ++at) {
      page.records.push_back({{at->first, name_of(at->first)}, at->second});
      if (page.records.size() < records_max) continue;
      page.stopped_at = page.records.back().place;
      break;
    }
    return page;
  }
};

// What the issue of a node's return comes down to: the bytes follow the difference, not the data.
TEST(TreeComparison, OfAMillionKeysCostsAKilobyteForEachLeafThatDiffers) {
  constexpr std::size_t keys = 1'000'000;
  constexpr std::size_t changes = 1'000;
  Random random(9);
  const Arc arc{highest / 3, highest / 5};  // across zero
  PackedRange own;
  own.records.reserve(keys);
  while (own.records.size() < keys) {
    const Token token = random.next();
    if (arc.contains(token)) own.records.emplace_back(token, digest_of(random));
  }
  std::sort(own.records.begin(), own.records.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
  LeafTree own_tree(arc);
  std::vector<Token> changed;
  while (own_tree.wants_count()) {
    auto ahead = own_tree.begin_count(512);
    while (ahead) ahead = own_tree.take_page(own.page(*ahead, 256), changed);
  }
  ASSERT_EQ(own_tree.sum().keys, keys);
  const double bytes_a_key = static_cast<double>(own_tree.memory_bytes()) / keys;
  RecordProperty("memory_bytes_a_key", std::to_string(bytes_a_key));
  EXPECT_LE(bytes_a_key, 2.0);

  std::vector<StoredLeaf> stored;
  for (const Span& whole : own_tree.spans()) {
    for (Span leaf = own_tree.leaf_span(whole.first);; leaf = own_tree.leaf_span(leaf.last + 1)) {
      stored.push_back(own_tree.stored_form(leaf.first).value());
      if (leaf.last == whole.last) break;
    }
  }
  PackedRange other = own;
  LeafTree other_tree(arc, stored);
  std::set<Token> leaves;
  for (std::size_t i = 0; i < changes; ++i) {
    auto& [token, digest] = other.records[random.below(keys)];
    const Digest now = digest_of(random);
    leaves.insert(*other_tree.replace(token, PackedRange::name_of(token), digest, now));
    digest = now;
  }
  const Exchange exchange = compare(own_tree, own, other_tree, other);
  EXPECT_EQ(exchange.different.size(), leaves.size());
  EXPECT_GE(exchange.differences.size(), changes - 2);  // a key may have changed twice
  const std::size_t bytes = exchange.tree_bytes + exchange.keys_bytes;
  RecordProperty("different_leaves", std::to_string(leaves.size()));
  RecordProperty("tree_bytes", std::to_string(exchange.tree_bytes));
  RecordProperty("keys_bytes", std::to_string(exchange.keys_bytes));
  EXPECT_LE(bytes, leaves.size() * 1024);
  EXPECT_LE(exchange.tree_rounds, 5);
}

}  // namespace
}  // namespace grey::cluster
