// Ranges with more records than a page holds, of which no two replicas have the same.
#include "cluster/store/range_recovery.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

#include "cluster/register/record_codec.h"
#include "storage/memory/memory_engine.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster {
namespace {

struct Scene {
  const char* name;
  NodeId replicas;
  int keys;
  std::size_t value_bytes;
  double own_share;      // of the keys, those that the one who recovers still has a record of
  double others_share;   // the same of each of the others
  std::uint64_t rounds;  // that a record may be of
  bool has_purged;       // one of the others, up to the first of these
};
void PrintTo(const Scene& scene, std::ostream* out) { *out << scene.name; }

class ManyPages : public ::testing::TestWithParam<Scene>, private PeerSender, public RecoveryPeers {
 protected:
  struct Member {
    Member(transport::Executor& executor, NodeId id) : disk(Random(id)), engine(disk, executor) {}
    storage::MemoryDisk disk;
    storage::MemoryEngine engine;
    std::optional<StoreNode> store;
  };

  ManyPages() {
    for (NodeId id = 1; id <= GetParam().replicas; ++id) {
      members_.push_back(std::make_unique<Member>(executor_, id));
      boot(id, false);
    }
  }

  void boot(NodeId id, bool memory_lost) {
    StoreNodeOptions options;
    options.coordinator.self = id;
    options.coordinator.incarnation = memory_lost ? 2 : 1;
    options.replica.memory_lost = memory_lost;
    options.replica.waiting_max = 500;  // a page is more than it takes at once
    PeerSender& peers = *this;
    Member& member = *members_[id - 1];
    member.store.emplace(options, ring_, executor_, member.engine, peers, Random(id),
                         [](const Error&) { ADD_FAILURE(); });
    EXPECT_TRUE(await<Status>([&](auto done) { member.store->open(done); }));
  }

  static Topology everybody_has_all(NodeId replicas) {
    Topology topology;
    topology.cluster_id = "test";
    topology.virtual_nodes = 1;
    topology.replication_factor = replicas;
    for (NodeId id = 1; id <= replicas; ++id) {
      topology.nodes.push_back({id, "10.0.0." + std::to_string(id) + ":1", "", ""});
    }
    return topology;
  }
  /// Of the range in which tokens wrap around: it has two spans.
  std::vector<KeyName> keys_of_range(int count) const {
    std::vector<KeyName> keys;
    for (int i = 0; std::ssize(keys) < count; ++i) {
      const std::string key = std::to_string(i);
      const Token token = token_of("t", key);
      if (ring_.end_of(ring_.range_of(token)) == range_)
        keys.push_back(KeyName::make("t", key, token));
    }
    return keys;
  }
  static Ballot in_round(std::uint64_t round) { return {1, round, 2, 1, 1}; }
  static Record value_of_round(std::uint64_t round) {
    Record record;
    record.ballot = in_round(round);
    record.kind = RecordKind::value;
    record.operation = {{1, 1}, round};
    record.value = SharedBytes(Bytes(GetParam().value_bytes, static_cast<char>('0' + round)));
    return record;
  }

  StoreNode& store(NodeId id) { return *members_[id - 1]->store; }
  template <typename Value>
  Value await(auto begin) {
    std::optional<Value> ended;
    begin([&](Value value) { ended = std::move(value); });
    executor_.run_until([&] { return ended.has_value(); });
    return std::move(ended).value();
  }
  ReplicaReply ask_replica(NodeId id, const KeyName& key, auto body) {
    return await<ReplicaReply>(
        [&](auto done) { store(id).replica().handle({1, range_, key, std::move(body)}, done); });
  }

  storage::TestExecutor executor_;
  const Ring ring_ = Ring::make(everybody_has_all(GetParam().replicas)).value();
  const RangeToken range_ = ring_.end_of(ring_.range_of(0));
  std::vector<std::unique_ptr<Member>> members_;

 private:
  // Only the first node asks anything.
  void send(NodeId to, const RequestId& id, const ReplicaRequest& request) override {
    executor_.post([=, this] {
      store(to).on_peer_request(
          request, [=, this](const ReplicaReply& reply) { store(1).on_peer_reply(to, id, reply); });
    });
  }
  bool reachable(NodeId) const override { return true; }
  void ask(NodeId to, const RoundRequest& request, Answered<RoundReply> done) override {
    executor_.post([=, this, done = std::move(done)]() mutable {
      done(store(to).copies().on_round(request));
    });
  }
  // As bytes, for the limits of what is decoded.
  void ask(NodeId to, const CopyRequest& request, Answered<CopyReply> done) override {
    executor_.post([=, this, done = std::move(done)]() mutable {
      auto asked = decode_copy_request(encoded(request));
      if (!asked) return done(std::unexpected(asked.error()));
      store(to).copies().on_copy(*asked, [done = std::move(done)](Result<CopyReply> reply) mutable {
        if (!reply) return done(std::move(reply));
        const Bytes answer = encoded(*reply);
        EXPECT_LE(answer.size(), copy_reply_bytes_max(GetParam().value_bytes));
        done(decode_copy_reply(answer));
      });
    });
  }
  static Bytes encoded(const auto& message) {
    Bytes bytes;
    encode(message, bytes);
    return bytes;
  }
};

INSTANTIATE_TEST_SUITE_P(
    Scenes, ManyPages,
    ::testing::Values(Scene{"an_empty_disk", 3, 6000, 10, 0, 0.9, 2, false},
                      Scene{"an_old_disk", 3, 9000, 10, 0.9, 0.9, 2, false},
                      Scene{"purged_meanwhile", 3, 9000, 10, 0.7, 0.7, 2, true},
                      Scene{"nearly_nothing_to_send", 3, 9000, 10, 0.99, 0.99, 1, false},
                      Scene{"full_pages_and_much_missing", 3, 9000, 500, 0.99, 0.99, 99, false},
                      Scene{"pages_full_of_bytes", 3, 400, 64 << 10, 0.9, 0.99, 1, false},
                      Scene{"seven_replicas_at_odds", 7, 5000, 10, 0.9, 0.9, 9, false},
                      Scene{"seven_and_a_purge", 7, 9000, 10, 0.5, 0.5, 3, true}),
    ::testing::PrintToStringParamName());

TEST_P(ManyPages, EveryKeyHasItsNewestRecordAfterwards) {
  const Scene& scene = GetParam();
  Random random(3);
  const std::vector<KeyName> keys = keys_of_range(scene.keys);
  std::vector<std::uint64_t> newest;  // round; 0: no value
  for (const KeyName& key : keys) {
    std::uint64_t round_max = 0;
    bool is_purged = false;
    for (NodeId id = 1; id <= scene.replicas; ++id) {
      if (!random.chance(id == 1 ? scene.own_share : scene.others_share)) {
        is_purged |= scene.has_purged && id == 3;
        continue;
      }
      const std::uint64_t round = 1 + random.below(scene.rounds);
      ASSERT_TRUE(ask_replica(id, key, AcceptRequest{value_of_round(round)}).granted);
      const bool rots = id == 1 && random.chance(0.01) &&
                        members_[0]->disk.rot_stored_bit(record_storage_key(key), random);
      if (!rots) round_max = std::max(round_max, round);
    }
    newest.push_back(is_purged && round_max == 1 ? 0 : round_max);
  }
  if (scene.has_purged) {
    Ballot floor = in_round(1);
    ++floor.sequence;
    ASSERT_TRUE(ask_replica(3, {}, PrepareRangeRequest{floor}).granted);
    ASSERT_TRUE(ask_replica(3, {}, RaiseFloorRequest{floor}).granted);
  }
  boot(1, true);

  RecoveryCounters counters;
  RangeRecovery recovery(store(1), *this, executor_, members_[0]->engine, range_, std::nullopt,
                         counters, {});
  const auto failure =
      await<std::optional<RangeRecovery::Failure>>([&](auto done) { recovery.start(done); });
  ASSERT_FALSE(failure) << failure->error.message();
  EXPECT_GT(counters.pages, 2u) << "more than one for each span";

  for (std::size_t i = 0; i < keys.size(); ++i) {
    const ReplicaReply read = ask_replica(1, keys[i], ReadRequest{});
    ASSERT_EQ(read.error, ErrorCode::ok) << i;
    ASSERT_EQ(read.record.has_value() ? read.record.ballot.round : 0, newest[i]) << i;
    if (newest[i] == 0) continue;
    ASSERT_EQ(read.record.value.view(), value_of_round(newest[i]).value.view()) << i;
  }
}

}  // namespace
}  // namespace grey::cluster
