// The audit passes what a replica has written, and tells each thing that is taken from it.
#include "sim/disk_audit.h"

#include "cluster/store/testing/replica_fixture.h"

namespace grey::sim {
namespace {

using cluster::testing::at;
using cluster::testing::name_of;
using cluster::testing::range;

class AuditedDisk : public cluster::testing::ReplicaTest {
 protected:
  AuditedDisk() {
    options_.ranges = {{1, range}};
    boot();
    accept("a", at(1));
    accept("b", at(1), Bytes(100'000, 'v'));  // with a sealed head
    remove("gone", at(1));
    run();
  }
  /// Behind the replica's back; without a value it is removed.
  void change(const Bytes& key, std::optional<Bytes> value = {}) {
    storage::WriteBatch batch;
    value ? batch.put(key, *std::move(value)) : batch.remove(key);
    engine_->commit(std::move(batch), storage::Durability::sync, [](const Status&) {});
    run();
  }
  std::string finding() const { return DiskAudit(disk_).finding(); }
  std::string finding_in_memory() const {
    return DiskAudit(disk_).finding_in(*replica_->leaves().tree_of(range));
  }

  const Bytes record_ = cluster::record_storage_key(name_of("a"));
};

TEST_F(AuditedDisk, AsAReplicaLeavesItHasNoFinding) {
  EXPECT_EQ(finding(), "");
  EXPECT_EQ(finding_in_memory(), "");
  EXPECT_EQ(DiskAudit(disk_).records(), 3u);
  EXPECT_EQ(DiskAudit(disk_).leaves(), 1u);
}

TEST_F(AuditedDisk, LacksAName) {
  change(cluster::index_storage_key(name_of("b")));
  EXPECT_EQ(finding(), "the record of token 5 lacks its name");
}

TEST_F(AuditedDisk, LacksTheEntryOfATombstone) {
  change(cluster::tombstone_storage_key(name_of("gone")));
  EXPECT_EQ(finding(), "the record of token 5 lacks its tombstone's entry");
}

TEST_F(AuditedDisk, LacksARecordThatItsLeafCounts) {
  change(record_);
  EXPECT_EQ(finding(), "the leaf from token 2 has 2 keys, for 1 records");
  EXPECT_EQ(finding_in_memory(), finding());
}

TEST_F(AuditedDisk, HasAnOlderRecordThanItsLeaf) {
  const auto older = stored(record_);
  answer(accept("a", at(2)));
  change(record_, older);
  EXPECT_EQ(finding(), "the leaf from token 2 has not the sum of its 2 records");
  EXPECT_EQ(finding_in_memory(), finding());
}

TEST_F(AuditedDisk, HasARecordThatCannotBeReadAndSoContradictsNothing) {
  ASSERT_TRUE(disk_.rot_stored_bit(record_, random_));
  EXPECT_EQ(finding(), "");
  EXPECT_EQ(DiskAudit(disk_).leaves(), 0u);
}

}  // namespace
}  // namespace grey::sim
