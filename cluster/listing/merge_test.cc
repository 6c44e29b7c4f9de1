// The merge against an oracle that knows everything every replica holds and shares no code with it.
#include "cluster/listing/merge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "base/random.h"
#include "cluster/ring/token.h"

namespace grey::cluster {
namespace {

const Bytes tenant = "t";

Ring make_ring(NodeId nodes) {
  Topology topology;
  topology.cluster_id = "test";
  topology.virtual_nodes = 4;
  for (NodeId id = 1; id <= nodes; ++id) {
    topology.nodes.push_back({id, "host" + std::to_string(id) + ":1", "", ""});
  }
  return *Ring::make(std::move(topology));
}

NameEntry entry_of(Bytes key, NameKind kind, std::uint64_t round) {
  return {std::move(key), kind, {1, round, 1, 1, 1}, {{1, 1}, round}, 10 * round};
}

Bytes value_of(const NameEntry& entry) { return entry.key + std::to_string(entry.ballot.round); }

/// What every node holds, and how it would answer.
class Cluster {
 public:
  Cluster(NodeId nodes, Random& random) : ring(make_ring(nodes)), sets(ring), random_(random) {
    const std::uint64_t count = random.between(0, 60);
    for (std::uint64_t i = 0; i < count; ++i) add_key("k" + std::to_string(random.between(0, 999)));
  }

  const Ring ring;
  const ReplicaSets sets;
  std::map<NodeId, std::map<Bytes, NameEntry>> held;
  std::set<Bytes> keys;

  std::span<const NodeId> replicas_of(const Bytes& key) const {
    return ring.replicas_of(ring.range_of(token_of(tenant, key)));
  }
  /// As many of the key's replicas as say the same as `node`.
  std::size_t agreement(const Bytes& key, NodeId node) const {
    const auto state = [&](NodeId other) -> std::optional<NameEntry> {
      const auto names = held.find(other);
      if (names == held.end() || !names->second.contains(key)) return std::nullopt;
      return names->second.at(key);
    };
    const auto mine = state(node);
    if (mine && mine->kind == NameKind::faulty) return 0;
    std::size_t same = 0;
    for (const NodeId other : replicas_of(key)) same += state(other) == mine ? 1 : 0;
    return same;
  }
  /// The state that a majority shares; faulty if there is none.
  std::optional<NameEntry> truth(const Bytes& key) const {
    for (const NodeId node : replicas_of(key)) {
      if (agreement(key, node) < replicas_of(key).size() / 2 + 1) continue;
      const auto names = held.find(node);
      if (names == held.end() || !names->second.contains(key)) return std::nullopt;
      return names->second.at(key);
    }
    return entry_of(key, NameKind::faulty, 0);
  }
  NamePage page(NodeId node, const std::optional<Bytes>& after) const {
    NamePage page;
    const std::size_t most = random_.between(1, 7);
    const auto& names = held.at(node);
    auto at = after ? names.upper_bound(*after) : names.begin();
    while (at != names.end() && page.entries.size() < most) page.entries.push_back((at++)->second);
    for (NameEntry& entry : page.entries) {
      if (entry.kind == NameKind::value && random_.chance(0.4)) entry.value = value_of(entry);
    }
    if (at != names.end()) {
      page.seen_to = page.entries.back().key;
    } else if (random_.chance(0.2) && (!after || *after < "zz")) {
      page.seen_to = "zz";  // more to come, for all it knows
    }
    return page;
  }

 private:
  // The states that replication leaves behind: agreed, half written, missed, removed, damaged.
  void add_key(const Bytes& key) {
    if (!keys.insert(key).second) return;
    for (const NodeId node : replicas_of(key)) {
      const double draw = random_.unit();
      if (draw < 0.15) continue;
      const NameKind kind = draw < 0.2   ? NameKind::faulty
                            : draw < 0.4 ? NameKind::tombstone
                                         : NameKind::value;
      const std::uint64_t round = random_.chance(0.8) ? 1 : random_.between(2, 3);
      held[node].emplace(key, entry_of(key, kind, round));
    }
    // Somebody who is no replica may hold something too; it must not count.
    if (random_.chance(0.1))
      held[random_.between(1, 6)].emplace(key, entry_of(key, NameKind::value, 1));
  }

  Random& random_;
};

/// Drives one merge to its end or until it is stuck.
struct Listing {
  Listing(Cluster& what, Random& chance, double loss, double lateness)
      : cluster(what),
        random(chance),
        loss_chance(loss),
        late_chance(lateness),
        merge(what.ring, what.sets, tenant, std::nullopt) {}

  void run() {
    for (const TopologyNode& node : cluster.ring.topology().nodes) {
      cluster.held[node.id];
      if (random.chance(loss_chance)) {
        ++lost;
      } else {
        merge.add_node(node.id);
      }
    }
    for (int steps = 0; !merge.at_end(); ++steps) {
      ASSERT_LT(steps, 2000) << "it does not get on";
      merge.check_invariants();
      if (merge.is_stuck()) return;
      for (const NodeId node : merge.to_ask()) waiting.emplace_back(node, merge.ask(node));
      if (!waiting.empty()) answer_one();
      const bool hurry = random.chance(late_chance);
      if (!merge.can_advance() || (!hurry && !merge.awaited().empty())) continue;
      const SeenTo before = merge.position();
      for (Candidate& candidate : merge.advance()) out.push_back(std::move(candidate));
      ASSERT_GT(merge.position(), before);
    }
    merge.check_invariants();
    EXPECT_EQ(merge.names_kept(), 0u);
  }
  void answer_one() {
    const std::size_t which = random.between(0, waiting.size() - 1);
    const auto [node, after] = waiting[which];
    waiting.erase(waiting.begin() + static_cast<std::ptrdiff_t>(which));
    if (random.chance(loss_chance / 4)) {
      ++lost;
      return merge.on_lost(node);
    }
    merge.on_page(node, cluster.page(node, after));
  }

  Cluster& cluster;
  Random& random;
  double loss_chance;
  double late_chance;
  ListMerge merge;
  std::vector<std::pair<NodeId, std::optional<Bytes>>> waiting;
  std::vector<Candidate> out;
  int lost = 0;
};

void check_against_the_truth(const Listing& listing) {
  const Cluster& cluster = listing.cluster;
  std::map<Bytes, Candidate> listed;
  for (const Candidate& candidate : listing.out) {
    EXPECT_TRUE(listed.empty() || candidate.key > listed.rbegin()->first) << "order, and only once";
    listed.emplace(candidate.key, candidate);
  }
  for (const Bytes& key : cluster.keys) {
    if (!listing.merge.position().covers(key)) continue;
    const auto truth = cluster.truth(key);
    const auto found = listed.find(key);
    const bool agreed = found != listed.end() && found->second.agreed;
    const bool exists = truth && truth->kind == NameKind::value;
    const bool known = !truth || truth->kind != NameKind::faulty;
    if (exists) {
      ASSERT_TRUE(found != listed.end()) << key << " exists and is missing";
    }
    if (agreed) {
      EXPECT_TRUE(exists) << key;
      EXPECT_EQ(found->second.version, truth->operation) << key;
    }
    if (found != listed.end() && found->second.value) {
      ASSERT_TRUE(agreed) << key;
      EXPECT_EQ(found->second.value, value_of(*truth));
    }
    if (listing.lost > 0 || listing.late_chance > 0) continue;
    // Who has heard everybody decides everything that can be decided.
    EXPECT_EQ(agreed, exists) << key;
    if (known && !exists) {
      EXPECT_TRUE(found == listed.end()) << key << " is absent";
    }
  }
}

TEST(ListMerge, AgreesWithAnOracleOnRandomClusters) {
  std::size_t ended = 0, stuck = 0, agreed = 0, undecided = 0, values = 0;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Random random(seed);
    Cluster cluster(static_cast<NodeId>(random.between(1, 6)), random);
    const double loss = random.chance(0.5) ? 0 : 0.3 * random.unit();
    const double late = random.chance(0.5) ? 0 : random.unit();
    Listing listing(cluster, random, loss, late);
    listing.run();
    check_against_the_truth(listing);
    if (::testing::Test::HasFailure()) return;
    ended += listing.merge.at_end() ? 1 : 0;
    stuck += listing.merge.is_stuck() ? 1 : 0;
    agreed += listing.merge.counters().agreed;
    values +=
        std::ranges::count_if(listing.out, [](const Candidate& c) { return c.value.has_value(); });
    undecided += listing.merge.counters().undecided;
    EXPECT_TRUE(listing.lost > 0 || listing.merge.at_end());
  }
  EXPECT_GT(ended, 100u);
  EXPECT_GT(stuck, 100u);
  EXPECT_GT(agreed, 1000u);
  EXPECT_GT(undecided, 1000u);
  EXPECT_GT(values, 1000u);
}

struct ThreeNodes {
  Ring ring = make_ring(3);
  ReplicaSets sets{ring};
  ListMerge merge{ring, sets, tenant, std::nullopt};
  ThreeNodes() {
    for (const NodeId node : {1, 2, 3}) merge.add_node(node);
    for (const NodeId node : merge.to_ask()) EXPECT_EQ(merge.ask(node), std::nullopt);
  }
  void page(NodeId node, std::optional<Bytes> seen_to, std::vector<NameEntry> entries = {}) {
    merge.on_page(node, {1, std::move(seen_to), std::move(entries)});
  }
};

TEST(ListMerge, OneNodeOfThreeDecidesNothing) {
  ThreeNodes c;
  c.page(1, {}, {entry_of("a", NameKind::value, 1)});
  EXPECT_FALSE(c.merge.can_advance());
}

TEST(ListMerge, TwoOfThreeThatAgreeAreEnough) {
  ThreeNodes c;
  c.page(1, {}, {entry_of("a", NameKind::value, 1)});
  c.page(2, {}, {entry_of("a", NameKind::value, 1)});
  ASSERT_TRUE(c.merge.can_advance());
  const auto out = c.merge.advance();
  ASSERT_EQ(out.size(), 1u);
  EXPECT_TRUE(out[0].agreed);
  EXPECT_EQ(out[0].version.sequence, 1u);
  EXPECT_EQ(out[0].value_bytes, 10u);
  EXPECT_TRUE(c.merge.at_end());
}

TEST(ListMerge, EqualValuesUnderTwoBallotsAreNoAgreement) {
  ThreeNodes c;
  NameEntry other = entry_of("a", NameKind::value, 2);
  other.operation = entry_of("a", NameKind::value, 1).operation;
  c.page(1, {}, {entry_of("a", NameKind::value, 1)});
  c.page(2, {}, {other});
  const auto out = c.merge.advance();
  ASSERT_EQ(out.size(), 1u);
  EXPECT_FALSE(out[0].agreed);
}

// A removal that one replica has accepted and the others have not even heard of the key: absence is
// not agreed, because whoever reads the others later would find it never removed.
TEST(ListMerge, ATombstoneIsNotTheSameAsNoRecord) {
  ThreeNodes c;
  c.page(1, {}, {entry_of("a", NameKind::tombstone, 2)});
  c.page(2, {});
  EXPECT_EQ(c.merge.advance().size(), 1u);
}

TEST(ListMerge, OnlyWhatAMajorityHasBeenSeenBeyondComesOut) {
  ThreeNodes c;
  c.page(1, "m", {entry_of("a", NameKind::value, 1), entry_of("m", NameKind::value, 1)});
  c.page(2, "c", {entry_of("a", NameKind::value, 1)});
  EXPECT_EQ(c.merge.advance().size(), 1u);
  EXPECT_EQ(c.merge.position(), SeenTo::up_to("c")) << "without node 3, which is slow";
  EXPECT_EQ(c.merge.to_ask(), (std::vector<NodeId>{2}));
  // Node 3 comes, from behind: it goes on from where the others are.
  c.page(3, "b", {entry_of("a", NameKind::value, 1)});
  EXPECT_FALSE(c.merge.can_advance());
  EXPECT_EQ(c.merge.to_ask(), (std::vector<NodeId>{2, 3}));
  EXPECT_EQ(c.merge.ask(3), "c");
  c.page(3, {}, {entry_of("m", NameKind::value, 1)});
  EXPECT_EQ(c.merge.ask(2), "c");
  auto out = c.merge.advance();
  ASSERT_EQ(out.size(), 1u);
  EXPECT_TRUE(out[0].agreed) << "nodes 1 and 3";
  EXPECT_EQ(c.merge.position(), SeenTo::up_to("m"));
}

// Not as far as a majority would allow: a third vote is cheaper than a read.
TEST(ListMerge, ItWaitsForTheVotesOfThoseWhoAnswer) {
  ThreeNodes c;
  c.page(1, "m", {entry_of("m", NameKind::value, 1)});
  c.page(2, "m", {});
  c.page(3, "b", {});
  EXPECT_TRUE(c.merge.advance().empty());
  EXPECT_EQ(c.merge.position(), SeenTo::up_to("b"));
  EXPECT_EQ(c.merge.to_ask(), (std::vector<NodeId>{3}));
}

TEST(ListMerge, AnAnswerThatComesTooLateIsNoVoteForWhatIsDecided) {
  ThreeNodes c;
  c.page(1, "b", {entry_of("a", NameKind::value, 1)});
  c.page(2, "b", {entry_of("a", NameKind::value, 1)});
  EXPECT_EQ(c.merge.advance().size(), 1u);
  EXPECT_EQ(c.merge.awaited(), (std::vector<NodeId>{3}));
  c.page(3, "c", {entry_of("a", NameKind::value, 1), entry_of("c", NameKind::value, 1)});
  EXPECT_EQ(c.merge.names_kept(), 1u);
  c.merge.check_invariants();
}

TEST(ListMerge, WhatALostNodeSaidStillCounts) {
  ThreeNodes c;
  c.page(1, {}, {entry_of("a", NameKind::value, 1)});
  c.page(2, {}, {entry_of("a", NameKind::value, 1)});
  c.merge.on_lost(2);
  c.merge.on_lost(3);
  EXPECT_FALSE(c.merge.is_stuck());
  EXPECT_EQ(c.merge.advance().size(), 1u);
  EXPECT_TRUE(c.merge.at_end());
}

TEST(ListMerge, WithoutAMajorityItSaysWhoIsMissing) {
  ThreeNodes c;
  c.merge.on_lost(2);
  EXPECT_FALSE(c.merge.is_stuck());
  c.merge.on_lost(3);
  EXPECT_TRUE(c.merge.is_stuck());
  EXPECT_EQ(c.merge.what_is_missing(), "12 of 12 ranges have no majority without nodes 2, 3");
}

TEST(ListMerge, AFaultyRecordHasNoVoteButItsNameIsKnown) {
  ThreeNodes c;
  c.page(1, {}, {entry_of("a", NameKind::faulty, 0)});
  c.page(2, {}, {entry_of("a", NameKind::value, 1)});
  const auto out = c.merge.advance();
  ASSERT_EQ(out.size(), 1u);
  EXPECT_FALSE(out[0].agreed);
}

TEST(ReplicaSets, CountEveryRangeOnce) {
  for (NodeId nodes = 1; nodes <= 7; ++nodes) {
    const Ring ring = make_ring(nodes);
    const ReplicaSets sets(ring);
    std::size_t ranges = 0;
    for (const ReplicaSets::Set& set : sets.sets()) {
      ranges += set.ranges;
      EXPECT_TRUE(std::ranges::is_sorted(set.nodes));
      EXPECT_EQ(set.nodes.size(), std::min<std::size_t>(3, nodes));
    }
    EXPECT_EQ(ranges, ring.range_count());
    EXPECT_EQ(sets.range_count(), ring.range_count());
  }
}

}  // namespace
}  // namespace grey::cluster
