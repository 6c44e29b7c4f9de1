// Mending a faulty key erases what it had. None of its votes may go with that, at whatever moment
// of a recovery they are given and the fault comes.
#include <gtest/gtest.h>

#include "cluster/register/record_codec.h"
#include "cluster/store/recoveries.h"
#include "cluster/store/stored_record.h"
#include "cluster/store/testing/recovering_stores.h"

namespace grey::cluster {
namespace {

using std::chrono::milliseconds;

/// One key, which all three have of round 1. Copies take far longer than votes.
class OneKey : RecoveringStores {
 public:
  explicit OneKey(std::size_t value_bytes = 10) : RecoveringStores(3, value_bytes) {
    for (const NodeId id : {1, 2, 3}) {
      EXPECT_TRUE(accept(id, in_round(1)));
      if (id == 1) continue;
      storage::MemoryDiskOptions& disk = members_[id - 1]->disk.options();
      disk.read_latency_min = disk.read_latency_max = milliseconds(50);
    }
    start_recoveries();
  }
  using RecoveringStores::in_round;

  ReplicaReply read() { return ask_replica(1, key_, ReadRequest{}); }
  bool promise(const Ballot& ballot) {
    return ask_replica(1, key_, PrepareRequest{ballot, false}).granted;
  }
  bool accept(NodeId id, const Ballot& ballot) {
    Record record = value_of_round(ballot.round);
    record.ballot = ballot;
    return ask_replica(id, key_, AcceptRequest{std::move(record)}).granted;
  }
  /// Far above any fence of the range so far. Recoveries that begin later hear of its round.
  Ballot new_ballot() {
    constexpr std::uint64_t round = 1000;
    store(1).fence(ring_.end_of(ring_.range_of(range_ + 1)), round, {},
                   [](const Result<Ballot>&) {});
    return in_round(round);
  }

  void rot() { EXPECT_TRUE(members_[0]->disk.rot_stored_bit(record_storage_key(key_), random_)); }
  /// As the scrubber does. The key's state leaves the memory, unless it is being written.
  void report() { store(1).replica().report_fault(range_, key_.token); }
  void report_while_it_is_written() {
    store(1).replica().handle({1, range_, key_, PrepareRequest{in_round(2), false}},
                              [](const ReplicaReply&) {});
    report();
  }
  /// The disk has the record of that round again; 0: none.
  void lose_write(std::uint64_t round) {
    storage::WriteBatch batch;
    Bytes scratch;
    batch.remove(record_storage_key(key_));
    if (round > 0)
      put_sealed(batch, key_, record_storage_key(key_), value_of_round(round), scratch);
    EXPECT_TRUE(await<Status>([&](auto done) {
      members_[0]->engine.commit(std::move(batch), storage::Durability::sync, done);
    }));
  }
  void restart(bool memory_lost) {
    recoveries_.reset();
    boot(1, memory_lost);
    start_recoveries();
  }

  /// False if all is recovered before that.
  bool go_on_for(int tasks) {
    while (tasks-- > 0 && is_recovering()) executor_.run_one();
    return is_recovering();
  }
  /// What the key has once it has its vote again.
  ReplicaReply recovered() {
    const MonotonicTime end = executor_.now() + std::chrono::minutes(1);
    ReplicaReply reply;
    do {
      while (is_recovering() && executor_.now() < end && executor_.run_one()) continue;
      reply = read();
    } while (reply.error != ErrorCode::ok && is_recovering() && executor_.now() < end);
    EXPECT_EQ(reply.error, ErrorCode::ok);
    EXPECT_FALSE(is_recovering());
    store(1).check_invariants();
    return reply;
  }

 private:
  void start_recoveries() {
    RecoveryPeers& peers = *this;
    recoveries_.emplace(store(1), peers, executor_, members_[0]->engine, [](const std::string&) {});
    recoveries_->start();
  }
  bool is_recovering() const {
    const RecoveryProgress progress = recoveries_->progress();
    return progress.keys_left + progress.ranges_left > 0;
  }

  const KeyName key_ = keys_of_range(1)[0];
  Random random_{5};
  std::optional<Recoveries> recoveries_;
};

// Its state in memory is sound, so it goes on voting while its record is being copied.
TEST(FaultyKey, APromiseThatItGivesWhileItIsMendedHolds) {
  int promises = 0;
  for (int tasks = 0;; ++tasks) {
    OneKey key;
    key.rot();
    key.report_while_it_is_written();
    if (!key.go_on_for(tasks)) break;
    const Ballot promised = key.new_ballot();
    if (!key.promise(promised)) continue;
    ++promises;
    key.report();
    EXPECT_EQ(key.recovered().record.ballot, key.in_round(1)) << "after " << tasks << " tasks";
    ASSERT_FALSE(key.accept(1, key.in_round(promised.round - 1))) << "after " << tasks << " tasks";
  }
  EXPECT_GT(promises, 10) << "there were moments to try";
}

TEST(FaultyKey, SoDoesARecordThatItHelpsToChooseAndThatRotsAsWell) {
  int records = 0;
  for (const NodeId other : {2, 3}) {
    for (int tasks = 0;; ++tasks) {
      OneKey key;
      key.rot();
      key.report_while_it_is_written();
      if (!key.go_on_for(tasks)) break;
      const Ballot chosen = key.new_ballot();
      if (!key.accept(1, chosen) || !key.accept(other, chosen)) continue;
      ++records;
      key.rot();
      key.report();
      ASSERT_EQ(key.recovered().record.ballot, chosen) << "after " << tasks << " tasks";
    }
  }
  EXPECT_GT(records, 20) << "there were moments to try";
}

// Nobody sends what the replica says that it has; but one of the others sends its older record.
TEST(FaultyKey, ARecordThatRotsWhileItsRangeIsCopiedIsNotReplacedByAnOlderOne) {
  int tasks = 0;
  for (;; ++tasks) {
    OneKey key;
    for (const NodeId id : {1, 2}) ASSERT_TRUE(key.accept(id, key.in_round(2)));
    key.restart(true);
    if (!key.go_on_for(tasks)) break;
    key.rot();
    ASSERT_EQ(key.recovered().record.ballot, key.in_round(2)) << "after " << tasks << " tasks";
  }
  EXPECT_GT(tasks, 20) << "there were moments to try";
}

// Only the state in memory tells that the disk's is wrong, and that does not stay.
TEST(FaultyKey, AWriteThatTheDiskHasLostIsMendedOnceItIsNoticed) {
  for (const std::uint64_t round_left : {0, 1}) {
    for (const bool restarts : {false, true}) {
      SCOPED_TRACE(::testing::Message() << "round " << round_left << ", restart " << restarts);
      OneKey key(SharedBytes::large_bytes);  // which is never kept in memory
      for (const NodeId id : {1, 2}) ASSERT_TRUE(key.accept(id, key.in_round(2)));
      key.lose_write(round_left);
      EXPECT_EQ(key.read().error, ErrorCode::storage_corrupt);
      if (restarts) key.restart(false);
      EXPECT_EQ(key.read().error, ErrorCode::storage_corrupt);
      EXPECT_EQ(key.recovered().record.ballot, key.in_round(2));
    }
  }
}

}  // namespace
}  // namespace grey::cluster
