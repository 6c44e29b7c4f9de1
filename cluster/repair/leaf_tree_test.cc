#include "cluster/repair/leaf_tree.h"

#include <gtest/gtest.h>

#include <string>

#include "cluster/repair/testing/model_range.h"

namespace grey::cluster {
namespace {

using testing::agree;
using testing::digest_of;
using testing::highest;
using testing::ModelRange;

TEST(Span, IsDividedWhereTheTokensAre) {
  const Span whole{0, highest};
  EXPECT_EQ(whole.lower(), (Span{0, highest / 2}));
  EXPECT_EQ(whole.upper(), (Span{highest / 2 + 1, highest}));
  EXPECT_EQ((Span{5, 9}.lower()), (Span{5, 7}));
  EXPECT_EQ((Span{5, 9}.upper()), (Span{8, 9}));
  EXPECT_EQ((Span{8, 9}.upper()), (Span{9, 9}));
  EXPECT_FALSE((Span{9, 9}.divisible()));
}

TEST(Span, OfAnArc) {
  EXPECT_EQ(spans_of({3, 9}), (std::vector<Span>{{4, 9}}));
  EXPECT_EQ(spans_of({9, 3}), (std::vector<Span>{{0, 3}, {10, highest}}));
  EXPECT_EQ(spans_of({highest, 3}), (std::vector<Span>{{0, 3}}));
  EXPECT_EQ(spans_of({7, 7}), (std::vector<Span>{{0, highest}}));
}

std::vector<StoredLeaf> stored_leaves(const LeafTree& tree) {
  std::vector<StoredLeaf> stored;
  for (const Span& whole : tree.spans()) {
    for (Span leaf = tree.leaf_span(whole.first);; leaf = tree.leaf_span(leaf.last + 1)) {
      if (const auto form = tree.stored_form(leaf.first)) stored.push_back(*form);
      if (leaf.last == whole.last) break;
    }
  }
  return stored;
}

// Records are written, overwritten and removed while leaves are counted and divided. What is read
// for that may show any state since the count began. Arcs of every size, some across zero, and
// some tokens that many keys share.
TEST(LeafTreeAtRandom, CountsWhatANaiveCountDoes) {
  std::size_t leaves = 0;
  std::uint64_t divided_tokens = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    const int narrow = static_cast<int>(random.below(60));
    Arc arc{random.next(), 0};
    arc.end = seed % 7 == 0 ? arc.start : arc.start + 2 + (random.next() >> narrow);
    const Token width = arc.end - arc.start;  // 0: everything

    ModelRange model;
    for (std::uint64_t i = random.below(2'000); i > 0; --i) {  // data older than the leaves
      const Token token = arc.start + 1 + (width == 0 ? random.next() : random.below(width));
      model.records[{token, std::to_string(random.below(3))}] = digest_of(random);
    }
    LeafTree tree(arc);
    const std::vector<Token> shared = {arc.start + 1, arc.end};
    std::optional<RecordSpan> ahead;
    std::map<RecordPlace, std::vector<Digest>> seen;  // all states since the count began
    std::vector<Token> changed;
    for (std::uint64_t step = random.between(500, 4'000); step > 0; --step) {
      const std::uint64_t what = random.below(100);
      if (what < 15) {
        if (!ahead) {
          seen.clear();
          ahead = tree.begin_count(512);
          continue;
        }
        ModelRange shown = model;
        for (const auto& [place, states] : seen) {
          const Digest& state = states[random.below(states.size())];
          if (state) {
            shown.records[place] = state;
          } else {
            shown.records.erase(place);
          }
        }
        if (random.chance(0.02)) {
          tree.give_up_count();
          ahead = std::nullopt;
        } else {
          ahead = tree.take_page(shown.page(*ahead, random.between(1, 300)), changed);
        }
      } else if (what == 99) {
        tree.doubt(arc.end);
      } else {
        RecordPlace place;
        place.token = random.chance(0.1)
                          ? shared[random.below(2)]
                          : arc.start + 1 + (width == 0 ? random.next() : random.below(width));
        place.name = std::to_string(random.below(500));
        const auto found = model.records.lower_bound(place);
        if (random.chance(0.4) && found != model.records.end()) place = found->first;
        const auto known = model.records.find(place);
        const Digest before = known == model.records.end() ? Digest{} : known->second;
        const Digest now = random.chance(0.2) ? Digest{} : digest_of(random);
        auto& states = seen[place];
        if (states.empty()) states.push_back(before);
        states.push_back(now);
        if (now) {
          model.records[place] = now;
        } else {
          model.records.erase(place);
        }
        tree.replace(place.token, place.name, before, now);
      }
      if (step % 50 == 0) {
        ASSERT_TRUE(agree(tree, model));
      }
    }
    if (ahead) tree.give_up_count();
    model.count(tree);
    ASSERT_TRUE(agree(tree, model));
    EXPECT_TRUE(tree.sum().known());
    EXPECT_EQ(tree.sum().keys, model.records.size());
    EXPECT_EQ(tree.wrong_sums(), 0u);
    leaves += tree.leaf_count();
    for (const Span& whole : tree.spans()) {
      for (Span leaf = tree.leaf_span(whole.first);; leaf = tree.leaf_span(leaf.last + 1)) {
        const std::uint32_t keys = tree.leaf_at(leaf.first).keys;
        EXPECT_TRUE(keys <= leaf_keys_max || !leaf.divisible());
        divided_tokens += keys > leaf_keys_max ? 1 : 0;
        if (leaf.last == whole.last) break;
      }
    }

    const LeafTree restored(arc, stored_leaves(tree));
    EXPECT_FALSE(restored.wants_count());
    EXPECT_EQ(restored.leaf_count(), tree.leaf_count());
    ASSERT_TRUE(agree(restored, model));
  }
  EXPECT_GT(leaves, 1'000u);
  EXPECT_GT(divided_tokens, 0u);  // leaves that cannot be divided any more
}

ModelRange random_records(Random& random, const Arc& arc, int count) {
  ModelRange model;
  while (static_cast<int>(model.records.size()) < count) {
    const Token token = random.next();
    if (arc.contains(token)) model.records[{token, "k"}] = digest_of(random);
  }
  return model;
}

TEST(LeafTree, CountsOnlyWhatNoStoredLeafCovers) {
  Random random(3);
  const Arc arc{highest / 4, highest / 8};
  const ModelRange model = random_records(random, arc, 1'000);
  LeafTree tree(arc);
  model.count(tree);
  auto stored = stored_leaves(tree);
  const StoredLeaf lost = stored[5];
  stored.erase(stored.begin() + 5);
  LeafTree restored(arc, stored);
  EXPECT_EQ(restored.leaf_count(), tree.leaf_count());
  EXPECT_TRUE(restored.has_gaps());
  const auto ahead = restored.begin_count();
  ASSERT_TRUE(ahead.has_value());
  EXPECT_EQ(ahead->tokens, lost.span);
  restored.give_up_count();
  EXPECT_FALSE(restored.has_gaps());  // or a leaf that cannot be read would hold up all others
  model.count(restored);
  ASSERT_TRUE(agree(restored, model));
  EXPECT_EQ(restored.stored_form(lost.span.first), lost);
}

// The ring was cut differently when the leaves were stored: most of them are still good.
TEST(LeafTree, KeepsStoredLeavesWhenItsArcHasGrown) {
  Random random(4);
  const Arc both{1'000'000, highest / 3};
  const Token cut = highest / 5;
  const ModelRange model = random_records(random, both, 3'000);
  std::vector<StoredLeaf> stored;
  for (const Arc& arc : {Arc{both.start, cut}, Arc{cut, both.end}}) {
    LeafTree part(arc);
    ModelRange own;
    for (const auto& [place, digest] : model.records) {
      if (arc.contains(place.token)) own.records[place] = digest;
    }
    own.count(part);
    for (const StoredLeaf& leaf : stored_leaves(part)) stored.push_back(leaf);
  }
  LeafTree tree(both, stored);
  ASSERT_TRUE(agree(tree, model));
  EXPECT_GT(tree.sum().keys, 2'800u);
  model.count(tree);
  ASSERT_TRUE(agree(tree, model));
  EXPECT_TRUE(tree.sum().known());
}

TEST(LeafTree, HasNoSumWhereARecordCannotBeRead) {
  const Arc arc{10, 100};
  ModelRange model;
  model.records[{20, "k"}] = {1, 2};
  model.records[{30, "k"}] = {};
  LeafTree tree(arc);
  model.count(tree);
  EXPECT_EQ(tree.leaf_at(20).state, LeafState::unreadable);
  EXPECT_TRUE(tree.sum().unreadable);
  EXPECT_EQ(tree.stored_form(11), std::nullopt);
  EXPECT_FALSE(tree.wants_count());  // again and again

  model.records[{30, "k"}] = {3, 4};  // mended
  tree.doubt(30);
  model.count(tree);
  EXPECT_TRUE(tree.sum().known());
  EXPECT_EQ(tree.stored_form(11), (StoredLeaf{{11, 100}, 2, {4, 6}}));
}

TEST(LeafTree, FindsAWrongSum) {
  const Arc arc{10, 100};
  ModelRange model;
  LeafTree tree(arc, {{{11, 100}, 64, {1, 1}}});
  for (Token token = 11; token < 50; ++token) model.records[{token, "k"}] = {1, 1};
  model.records[{60, "k"}] = {5, 5};
  tree.replace(60, "k", {}, {5, 5});
  model.count(tree);
  EXPECT_EQ(tree.wrong_sums(), 1u);
  ASSERT_TRUE(agree(tree, model));
}

TEST(LeafCodec, RefusesWhatItDidNotWrite) {
  const StoredLeaf leaf{{7, 9}, 3, {4, 5}};
  const Bytes key = leaf_storage_key(7);
  const Bytes payload = encode_leaf(leaf);
  EXPECT_EQ(*decode_leaf(key, payload), leaf);
  EXPECT_FALSE(decode_leaf(leaf_storage_key(10), payload));  // it would end before it begins
  EXPECT_FALSE(decode_leaf(key, payload.substr(1)));
  EXPECT_FALSE(decode_leaf("m", payload));
  EXPECT_GE(key, leaf_storage_bounds({7, 9}).first);
  EXPECT_LT(leaf_storage_key(highest), leaf_storage_bounds({7, highest}).second);
}

}  // namespace
}  // namespace grey::cluster
