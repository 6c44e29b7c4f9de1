// Several replicas have lost the same, and an operator has the first one go on (rule 21).
#include <gtest/gtest.h>

#include <algorithm>

#include "cluster/register/record_codec.h"
#include "cluster/store/recoveries.h"
#include "cluster/store/testing/recovering_stores.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class AcceptedLossTest : public ::testing::Test, protected RecoveringStores {
 protected:
  explicit AcceptedLossTest(NodeId replicas = 3) : RecoveringStores(replicas, 10) {}

  void write(NodeId id, const KeyName& key, std::uint64_t round) {
    EXPECT_TRUE(ask_replica(id, key, AcceptRequest{value_of_round(round)}).granted);
  }
  void raise_floor(NodeId id, std::uint64_t round) {
    EXPECT_TRUE(ask_replica(id, {}, PrepareRangeRequest{in_round(round)}).granted);
    EXPECT_TRUE(ask_replica(id, {}, RaiseFloorRequest{in_round(round)}).granted);
  }
  void rot(NodeId id, const KeyName& key) {
    EXPECT_TRUE(members_[id - 1]->disk.rot_stored_bit(record_storage_key(key), random_));
  }
  /// These have lost their memory, and the first node tries to get its own back.
  void start(std::initializer_list<NodeId> lost, const RecoveryOptions& options = {}) {
    for (const NodeId id : lost) boot(id, true);
    RecoveryPeers& peers = *this;
    recoveries_.emplace(
        store(1), peers, executor_, members_[0]->engine,
        [this](const std::string& line) { said_.push_back(line); }, options);
    recoveries_->start();
  }
  void wait() {
    bool is_over = false;
    executor_.schedule_after(10s, [&is_over] { is_over = true; });
    executor_.run_until([&] { return is_over; });
    store(1).check_invariants();
  }
  AcceptedLoss wait_and_accept() {
    wait();
    const AcceptedLoss accepted = recoveries_->accept_loss();
    wait();
    return accepted;
  }
  ReplicaReply read(const KeyName& key) { return ask_replica(1, key, ReadRequest{}); }
  auto times_said(std::string_view text) const {
    return std::ranges::count_if(said_, [&](const auto& line) { return line.contains(text); });
  }

  const std::vector<KeyName> keys_ = keys_of_range(3);
  Random random_{1};
  std::vector<std::string> said_;
  std::optional<Recoveries> recoveries_;
};

TEST_F(AcceptedLossTest, UntilThenRangesAreHeldUpAndCostNobodyAPromise) {
  start({1, 2});
  wait();
  const RecoveryProgress progress = recoveries_->progress();
  EXPECT_EQ(progress.ranges_left, 3u);
  EXPECT_EQ(progress.ranges_held_up, 3u);
  EXPECT_EQ(read(keys_[0]).error, ErrorCode::replica_recovering);
  EXPECT_EQ(times_said("node 2 has lost the range, too"), 1);
  EXPECT_FALSE(store(3).replica().promise_of(range_));
}

TEST_F(AcceptedLossTest, EachKeyGoesOnWithTheNewestRecordThatAnybodyHasLeft) {
  for (NodeId id = 1; id <= 3; ++id) {
    for (NodeId newest = 1; newest <= 3; ++newest)
      write(id, keys_[newest - 1], id == newest ? 2 : 1);
  }
  start({1, 2});
  EXPECT_EQ(wait_and_accept().ranges, 3u);
  for (const KeyName& key : keys_) EXPECT_EQ(read(key).record.ballot, in_round(2));
  EXPECT_EQ(recoveries_->progress().ranges_held_up, 0u);
  EXPECT_EQ(recoveries_->counters().losses_accepted, 3u);
  EXPECT_EQ(times_said("the loss of 3 ranges is accepted"), 1);
}

// Or its purge floor would outvote what is written afterwards.
TEST_F(AcceptedLossTest, TheFenceIsAboveThePromiseOfALostReplicaWhichKeepsIt) {
  raise_floor(2, 500);
  store(2).replica().forget(range_, [] {});  // a start would tell its coordinator of that round
  start({1, 3});
  wait_and_accept();
  const Ballot fence = store(1).replica().promise_of(range_);
  EXPECT_GT(fence, in_round(500));
  boot(2, false);
  EXPECT_EQ(store(2).replica().promise_of(range_), fence);
  EXPECT_EQ(store(2).replica().memory_of(range_), RangeMemory::lost);
}

TEST_F(AcceptedLossTest, TheFenceIsAboveTheOwnPromise) {
  raise_floor(1, 500);
  store(1).replica().forget(range_, [] {});
  start({2, 3});
  wait_and_accept();
  EXPECT_GT(store(2).replica().promise_of(range_), in_round(500));
}

TEST_F(AcceptedLossTest, WhatALostReplicaLacksHasNotBeenPurged) {
  write(3, keys_[0], 1);
  raise_floor(2, 5);
  start({1, 2});
  wait_and_accept();
  EXPECT_TRUE(read(keys_[0]).record.has_value());
  EXPECT_EQ(read(keys_[1]).record.ballot, in_round(5)) << "its floor is not forgotten, though";
}

TEST_F(AcceptedLossTest, WhatAReplicasEarlierLifeHasSentIsNotStored) {
  for (const NodeId id : {2, 3}) write(id, keys_[0], 1);
  boot(1, true);
  change_copies_ = [this](Bytes&) { store(1).replica().note_lives({{3, 9}}); };
  RecoveryCounters counters;
  EXPECT_EQ(recover(counters).value().error.code, ErrorCode::cancelled);
  EXPECT_EQ(counters.records, 0u);
}

/// The first node has records that wait for its disk, and more that have found no room to wait in.
/// No COPY waits for either, so a new life of their sender may go on without them.
class RestoresUnderWay : public AcceptedLossTest {
 protected:
  RestoresUnderWay() : AcceptedLossTest(2) {}

  std::optional<ErrorCode> recover_and_hear_of(const Life& life) {
    for (const KeyName& key : many_) write(2, key, 1);
    boot(1, true);
    RecoveryCounters counters;
    RangeRecovery recovery(store(1), *this, executor_, members_[0]->engine, range_, std::nullopt,
                           counters, {});
    std::optional<ErrorCode> end;
    recovery.start([&](const auto& failed) { end = failed ? failed->error.code : ErrorCode::ok; });
    executor_.run_until([&] { return store(1).replica().counters().overloaded > 0; });
    store(1).replica().note_lives({life});
    wait();
    return end;
  }
  auto stored() const {
    return std::ranges::count_if(many_, [this](const KeyName& key) {
      const Bytes first = record_storage_key(key);
      return !members_[0]->disk.scan_durable(first, first + '\0', 0).entries.empty();
    });
  }

  const std::vector<KeyName> many_ = keys_of_range(2000);
};

TEST_F(RestoresUnderWay, AreNotStoredOnceTheirSenderHasStartedAgain) {
  EXPECT_EQ(recover_and_hear_of({2, 9}), ErrorCode::cancelled);
  EXPECT_EQ(stored(), 0);
}

TEST_F(RestoresUnderWay, OutlastTheStartOfAnyOtherNode) {
  EXPECT_EQ(recover_and_hear_of({7, 9}), ErrorCode::ok);
  EXPECT_EQ(stored(), std::ssize(many_));
}

TEST_F(AcceptedLossTest, WhatAWholeReplicaHasPurgedStaysRemoved) {
  write(2, keys_[0], 1);
  raise_floor(3, 5);
  start({1, 2});
  wait_and_accept();
  EXPECT_EQ(read(keys_[0]).error, ErrorCode::ok);
  EXPECT_FALSE(read(keys_[0]).record.has_value());
}

TEST_F(AcceptedLossTest, AKeyThatIsFaultyAtTwoGetsTheRecordOfTheThirdHoweverOld) {
  for (NodeId id = 1; id <= 3; ++id) {
    write(id, keys_[0], 1);
    raise_floor(id, 5);
  }
  rot(2, keys_[0]);
  start({1});
  const AcceptedLoss accepted = wait_and_accept();
  EXPECT_EQ(accepted.ranges, 0u);
  EXPECT_EQ(accepted.keys, 1u);
  EXPECT_EQ(read(keys_[0]).record.value.view(), value_of_round(1).value.view());
  EXPECT_EQ(times_said("the loss of a key is accepted: tenant=\"t\""), 1);
}

TEST_F(AcceptedLossTest, AKeyThatNobodyCanReadIsGone) {
  for (const NodeId id : {2, 3}) {
    write(id, keys_[0], 1);
    rot(id, keys_[0]);
  }
  start({1});
  wait_and_accept();
  EXPECT_EQ(read(keys_[0]).error, ErrorCode::ok);
  EXPECT_FALSE(read(keys_[0]).record.has_value());
}

TEST_F(AcceptedLossTest, DoesNotCoverWhatIsHeldUpLater) {
  start({1, 2});
  EXPECT_EQ(recoveries_->accept_loss().ranges, 0u) << "nobody has been asked yet";
  EXPECT_EQ(wait_and_accept().ranges, 3u);
  recoveries_->recover_all("again");
  wait();
  EXPECT_EQ(recoveries_->progress().ranges_held_up, 3u);
}

TEST_F(AcceptedLossTest, RangesThatAreHeldUpLetOthersHaveTheirTurn) {
  store(2).replica().forget(ring_.end_of(0), [] {});
  wait();
  start({1}, {.at_once_max = 1, .retry_delay = Duration(0), .bugs = {}});
  const RecoveryCounters& counters = recoveries_->counters();
  executor_.run_until([&] { return counters.ranges == 2 || counters.failures > 100; });
  EXPECT_EQ(counters.ranges, 2u);
}

class AcceptedLossAlone : public AcceptedLossTest {
 protected:
  AcceptedLossAlone() : AcceptedLossTest(1) {}
};

TEST_F(AcceptedLossAlone, TheOnlyReplicaGoesOnWithWhatItHas) {
  write(1, keys_[0], 1);
  start({1});
  EXPECT_EQ(wait_and_accept().ranges, 1u);
  EXPECT_EQ(read(keys_[0]).record.ballot, in_round(1));
}

TEST_F(AcceptedLossAlone, ASoundRecordOutlivesItsFaultyPromise) {
  write(1, keys_[0], 1);
  EXPECT_TRUE(ask_replica(1, keys_[0], PrepareRequest{in_round(2)}).granted);
  EXPECT_TRUE(members_[0]->disk.rot_stored_bit(promise_storage_key(keys_[0]), random_));
  boot(1, false);
  start({});
  EXPECT_EQ(read(keys_[0]).error, ErrorCode::storage_corrupt);
  EXPECT_EQ(wait_and_accept().keys, 1u);
  EXPECT_EQ(read(keys_[0]).record.ballot, in_round(1));
}

}  // namespace
}  // namespace grey::cluster
