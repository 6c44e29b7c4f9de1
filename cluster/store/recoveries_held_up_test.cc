// One replica has lost its memory, and another cannot read one key. Those two may have chosen a
// record that the third has never heard of: that key has to wait, and nothing else.
#include <gtest/gtest.h>

#include <algorithm>

#include "cluster/register/record_codec.h"
#include "cluster/store/recoveries.h"
#include "cluster/store/testing/recovering_stores.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

/// All have two keys of round 1; the first two replicas have chosen round 2 of the damaged one.
class LossAndFault : RecoveringStores {
 public:
  explicit LossAndFault(bool is_disk_empty) : RecoveringStores(3, 10) {
    for (NodeId id = is_disk_empty ? 2 : 1; id <= 3; ++id) {
      for (const KeyName& key : {damaged, sound}) ask_replica(id, key, accept_of(1));
      if (id != 3) ask_replica(id, damaged, accept_of(2));
    }
    flip_bit();
    boot(1, true);
    RecoveryPeers& peers = *this;
    recoveries_.emplace(store(1), peers, executor_, members_[0]->engine,
                        [this](const std::string& line) { said.push_back(line); });
    recoveries_->start();
  }
  using RecoveringStores::in_round;

  /// Always the same one, of the second replica's record.
  void flip_bit() {
    Random random(1);
    EXPECT_TRUE(members_[1]->disk.rot_stored_bit(record_storage_key(damaged), random));
  }
  void wait(Duration time) {
    bool is_over = false;
    executor_.schedule_after(time, [&is_over] { is_over = true; });
    executor_.run_until([&] { return is_over; });
    store(1).check_invariants();
  }

  ReplicaReply read(const KeyName& key) { return ask_replica(1, key, ReadRequest{}); }
  RecoveryProgress progress() const { return recoveries_->progress(); }
  std::uint64_t failures() const { return recoveries_->counters().failures; }
  storage::MemoryDisk& disk() { return members_[0]->disk; }

  const KeyName damaged = keys_of_range(2)[0];
  const KeyName sound = keys_of_range(2)[1];
  std::vector<std::string> said;

 private:
  AcceptRequest accept_of(std::uint64_t round) const { return {value_of_round(round)}; }

  std::optional<Recoveries> recoveries_;
};

TEST(HeldUpKey, LetsTheRestOfItsRangeComeBack) {
  for (const bool is_disk_empty : {true, false}) {
    LossAndFault node(is_disk_empty);
    node.wait(10s);
    EXPECT_EQ(node.progress().ranges_left, 0u);
    EXPECT_EQ(node.progress().keys_left, 1u) << "though nobody has asked for it";
    EXPECT_EQ(node.progress().keys_held_up, 1u);
    EXPECT_EQ(node.read(node.sound).record.ballot, node.in_round(1));
    EXPECT_EQ(node.read(node.damaged).error, ErrorCode::storage_corrupt);
    EXPECT_NE(node.disk().durable(index_storage_key(node.damaged)), nullptr) << "for listings";
  }
}

TEST(HeldUpKey, IsNamedOnceAndTriedEverLessOften) {
  LossAndFault node(true);
  node.wait(24h);
  const std::string named =
      "tenant=\"t\" key=\"" + std::string(node.damaged.key()) + "\" is damaged at node 2, too";
  EXPECT_EQ(std::ranges::count_if(node.said, [&](auto& line) { return line.contains(named); }), 1);
  EXPECT_NEAR(static_cast<double>(node.failures()), 12 + 23, 1) << "doubling, then every hour";
}

TEST(HeldUpKey, IsMendedWhenTheOtherReplicaCanReadItAgain) {
  LossAndFault node(true);
  node.wait(100s);
  node.flip_bit();
  node.wait(100s);
  EXPECT_EQ(node.progress().keys_left, 0u);
  EXPECT_EQ(node.progress().keys_held_up, 0u);
  EXPECT_EQ(node.read(node.damaged).record.ballot, node.in_round(2));
}

}  // namespace
}  // namespace grey::cluster
