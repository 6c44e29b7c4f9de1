// Ranges with more records than a page holds, of which no two replicas have the same;
// and answers that are damaged.
#include "cluster/store/range_recovery.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <set>

#include "cluster/register/record_codec.h"
#include "cluster/store/testing/recovering_stores.h"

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
  bool others_rot = false;
};
void PrintTo(const Scene& scene, std::ostream* out) { *out << scene.name; }

class ManyPages : public ::testing::TestWithParam<Scene>, protected RecoveringStores {
 protected:
  ManyPages() : RecoveringStores(GetParam().replicas, GetParam().value_bytes) {}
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
                      Scene{"seven_and_a_purge", 7, 9000, 10, 0.5, 0.5, 3, true},
                      Scene{"an_empty_disk_and_rot", 3, 6000, 10, 0, 0.9, 2, false, true},
                      Scene{"full_pages_and_rot", 3, 400, 64 << 10, 0.5, 0.9, 3, true, true},
                      Scene{"seven_and_rot", 7, 5000, 10, 0.9, 0.9, 9, false, true}),
    ::testing::PrintToStringParamName());

TEST_P(ManyPages, EveryKeyHasItsNewestRecordAfterwards) {
  const Scene& scene = GetParam();
  Random random(3);
  const std::vector<KeyName> keys = keys_of_range(scene.keys);
  std::vector<std::uint64_t> newest;  // round; 0: no value
  std::set<Token> faulty_elsewhere;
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
      if (id > 1 && scene.others_rot && random.chance(0.05)) {
        ASSERT_TRUE(members_[id - 1]->disk.rot_stored_bit(record_storage_key(key), random));
        faulty_elsewhere.insert(key.token);
      }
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
  const auto failure = recover(counters);
  ASSERT_FALSE(failure) << failure->error.message();
  EXPECT_GT(counters.pages, 2u) << "more than one for each span";
  EXPECT_EQ(counters.keys_left_faulty, faulty_elsewhere.size());

  for (std::size_t i = 0; i < keys.size(); ++i) {
    const ReplicaReply read = ask_replica(1, keys[i], ReadRequest{});
    const bool is_faulty = faulty_elsewhere.contains(keys[i].token);
    ASSERT_EQ(read.error, is_faulty ? ErrorCode::storage_corrupt : ErrorCode::ok) << i;
    if (is_faulty) continue;
    ASSERT_EQ(read.record.has_value() ? read.record.ballot.round : 0, newest[i]) << i;
    if (newest[i] == 0) continue;
    ASSERT_EQ(read.record.value.view(), value_of_round(newest[i]).value.view()) << i;
  }
}

class DamagedCopies : public ::testing::Test, protected RecoveringStores {
 protected:
  DamagedCopies() : RecoveringStores(3, 100) {}
};

TEST_F(DamagedCopies, GiveNoVoteAndTheirSenderIsNamed) {
  const KeyName key = keys_of_range(1)[0];
  ASSERT_TRUE(ask_replica(3, key, AcceptRequest{value_of_round(1)}).granted);
  boot(1, true);
  RecoveryCounters counters;
  for (const std::size_t bytes_left : {1, 9, 10, 100}) {  // of a frame of ten, and the record
    change_copies_ = [bytes_left](Bytes& body) {
      CopyReply reply = decode_copy_reply(std::exchange(body, {})).value();
      for (CopiedRecord& record : reply.records) record.stored.resize(bytes_left);
      encode(reply, body);
    };
    const auto failure = recover(counters);
    ASSERT_TRUE(failure) << bytes_left;
    EXPECT_EQ(failure->error.code, ErrorCode::storage_corrupt);
    EXPECT_EQ(failure->node, 3u);
    EXPECT_EQ(ask_replica(1, key, ReadRequest{}).error, ErrorCode::replica_recovering);
  }
  change_copies_ = nullptr;
  EXPECT_FALSE(recover(counters));
  EXPECT_EQ(ask_replica(1, key, ReadRequest{}).record.ballot, in_round(1));
}

TEST_F(DamagedCopies, SoItIsWithAnAnswerThatCannotBeDecoded) {
  boot(1, true);
  RecoveryCounters counters;
  for (const std::size_t bytes : {0, 10, 3 << 20}) {
    change_copies_ = [bytes](Bytes& body) { body.assign(bytes, '\xc1'); };
    const auto failure = recover(counters);
    ASSERT_TRUE(failure) << bytes;
    EXPECT_EQ(failure->error.code, ErrorCode::bad_envelope);
    EXPECT_GT(failure->node, 1u);
    EXPECT_NE(store(1).replica().memory_of(range_), RangeMemory::whole);
  }
}

class DamagedKey : public ::testing::Test, protected RecoveringStores {
 protected:
  DamagedKey() : RecoveringStores(3, 100) {}
};

TEST_F(DamagedKey, GetsBackTheSoundRecordThatIsErasedWithItsPromise) {
  const KeyName key = keys_of_range(1)[0];
  for (const NodeId id : {1, 2}) ask_replica(id, key, AcceptRequest{value_of_round(1)});
  ASSERT_TRUE(ask_replica(1, key, PrepareRequest{in_round(2)}).granted);
  Random random(1);
  ASSERT_TRUE(members_[0]->disk.rot_stored_bit(promise_storage_key(key), random));
  boot(1, true);
  RecoveryCounters counters;
  EXPECT_FALSE(recover(counters));
  EXPECT_EQ(ask_replica(1, key, ReadRequest{}).record.ballot, in_round(1));
}

// The recovery of the range may have claimed to have its record.
TEST_F(DamagedKey, IsNotErasedForARecoveryOfItsOwnWhileItsRangeIsLost) {
  const KeyName key = keys_of_range(1)[0];
  ask_replica(1, key, AcceptRequest{value_of_round(1)});
  Random random(1);
  ASSERT_TRUE(members_[0]->disk.rot_stored_bit(record_storage_key(key), random));
  boot(1, true);
  RecoveryCounters counters;
  RangeRecovery recovery(store(1), *this, executor_, members_[0]->engine, range_, key.token,
                         counters, {});
  recovery.start(
      [](const std::optional<RangeRecovery::Failure>& failure) { EXPECT_TRUE(failure); });
  EXPECT_EQ(ask_replica(1, key, RestoreRequest{}).error, ErrorCode::storage_corrupt);
}

TEST_F(DamagedKey, CannotBeMendedFromAReplicaThatHasLostTheRange) {
  boot(1, true);
  const CopyRequest request{1, range_, {{range_, range_}, {}, {}}, {}, {}};
  const auto ask = [&](auto done) { store(1).copies().on_copy(request, done); };
  EXPECT_EQ(await<Result<Bytes>>(ask).error().code, ErrorCode::replica_recovering);
}

}  // namespace
}  // namespace grey::cluster
