#include "cluster/store/index_scan.h"

#include <gtest/gtest.h>

#include "cluster/register/record_codec.h"
#include "cluster/ring/token.h"
#include "storage/memory/memory_engine.h"
#include "storage/record_frame.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster {
namespace {

Ring make_ring(NodeId nodes) {
  Topology topology;
  topology.cluster_id = "test";
  topology.virtual_nodes = 4;
  for (NodeId id = 1; id <= nodes; ++id) {
    topology.nodes.push_back({id, "host" + std::to_string(id) + ":1", "", ""});
  }
  return *Ring::make(std::move(topology));
}

class IndexScan : public testing::Test {
 protected:
  KeyName name_of(ByteView tenant, ByteView key) {
    return KeyName::make(tenant, key, token_of(tenant, key));
  }
  void write(ByteView tenant, ByteView key, std::optional<Bytes> value,
             std::uint64_t expires_at_ms = 0) {
    const KeyName name = name_of(tenant, key);
    Record record;
    record.ballot = {1, ++round_, 1, 1, 1};
    record.operation = {{1, 1}, round_};
    record.kind = value ? RecordKind::value : RecordKind::tombstone;
    if (value) record.value = SharedBytes(*std::move(value));
    record.expires_at_ms = expires_at_ms;
    Bytes stored = encode_record(record, storage::record_frame_bytes);
    const Bytes record_key = record_storage_key(name);
    storage::seal_record_in_place(version_of(record), record_key, stored);
    commit(record_key, std::move(stored));
    commit(index_storage_key(name), {});
  }
  void commit(Bytes key, Bytes value) {
    storage::WriteBatch batch;
    batch.put(key, std::move(value));
    bool done = false;
    engine_.commit(std::move(batch), storage::Durability::sync, [&](const Status& status) {
      EXPECT_TRUE(status.has_value());
      done = true;
    });
    executor_.run_until([&] { return done; });
  }
  /// The page; what the engine says if it fails.
  NamePage scan(const ScanRequest& request, NodeId self = 1) {
    NamePage out;
    bool done = false;
    engine_.run(
        [&](storage::BlockingReader& reader) -> Result<Bytes> {
          auto page = scan_names(reader, ring_, self, request);
          if (!page) return std::unexpected(page.error());
          out = *std::move(page);
          return Bytes();
        },
        [&](const Result<Bytes>& result) {
          EXPECT_TRUE(result.has_value());
          done = true;
        });
    executor_.run_until([&] { return done; });
    return out;
  }
  static std::vector<Bytes> keys_of(const NamePage& page) {
    std::vector<Bytes> keys;
    for (const NameEntry& entry : page.entries) keys.push_back(entry.key);
    return keys;
  }

  Ring ring_ = make_ring(3);
  storage::TestExecutor executor_;
  storage::MemoryDisk disk_{Random(1)};
  storage::MemoryEngine engine_{disk_, executor_};
  std::uint64_t round_ = 0;
};

using Keys = std::vector<Bytes>;

TEST_F(IndexScan, NamesOfThePrefixInOrderWithWhatWasAccepted) {
  write("t", "b", "four");
  write("t", "a1", "three");
  write("t", "a2", std::nullopt);
  write("t", "a", "one");
  const NamePage page = scan({.epoch = 1, .tenant = "t", .prefix = "a"});
  EXPECT_EQ(keys_of(page), (Keys{"a", "a1", "a2"}));
  EXPECT_FALSE(page.seen_to);
  EXPECT_EQ(page.epoch, 1u);
  EXPECT_EQ(page.entries[1].kind, NameKind::value);
  EXPECT_EQ(page.entries[1].ballot.round, 2u);
  EXPECT_EQ(page.entries[1].operation.sequence, 2u);
  EXPECT_EQ(page.entries[1].value_bytes, 5u);
  EXPECT_EQ(page.entries[2].kind, NameKind::tombstone);
}

TEST_F(IndexScan, TenantsAndPrefixesOfAnyBytesAreKeptApart) {
  const Bytes high("\xff\xff", 2);
  for (const Bytes& tenant : {Bytes("t"), Bytes("ta"), Bytes("s"), high}) {
    write(tenant, "k", tenant);
    write(tenant, high, tenant);
    write(tenant, high + "z", tenant);
  }
  EXPECT_EQ(keys_of(scan({.tenant = "t"})), (Keys{"k", high, high + "z"}));
  EXPECT_EQ(keys_of(scan({.tenant = "t", .prefix = high})), (Keys{high, high + "z"}));
  EXPECT_EQ(keys_of(scan({.tenant = high, .prefix = high})), (Keys{high, high + "z"}));
  EXPECT_EQ(keys_of(scan({.tenant = "other"})), Keys{});
}

TEST_F(IndexScan, PagesGoOnWhereTheLastOneEnded) {
  Keys all;
  for (char c = 'a'; c <= 'z'; ++c) all.push_back(Bytes("k") + c);
  for (const Bytes& key : all) write("t", key, key);
  Keys seen;
  ScanRequest request{.tenant = "t", .prefix = "k", .names_max = 7};
  for (;;) {
    const NamePage page = scan(request);
    EXPECT_LE(page.entries.size(), 7u);
    for (const Bytes& key : keys_of(page)) seen.push_back(key);
    if (!page.seen_to) break;
    ASSERT_EQ(*page.seen_to, seen.back());
    request.after = page.seen_to;
  }
  EXPECT_EQ(seen, all);
}

TEST_F(IndexScan, AfterMayBeAnyPlace) {
  for (const char* key : {"ka", "kb", "kc"}) write("t", key, "v");
  const auto after = [&](Bytes place) {
    return keys_of(scan({.tenant = "t", .prefix = "k", .after = std::move(place)}));
  };
  EXPECT_EQ(after("a"), (Keys{"ka", "kb", "kc"}));
  EXPECT_EQ(after("kaa"), (Keys{"kb", "kc"}));
  EXPECT_EQ(after("kc"), Keys{});
  EXPECT_EQ(after("z"), Keys{});
}

TEST_F(IndexScan, APageEndsAtItsBytesButHasAtLeastOneName) {
  for (char c = 'a'; c <= 'e'; ++c) write("t", c + Bytes(4000, 'k'), "v");
  const NamePage page = scan({.tenant = "t", .bytes_max = 1});
  EXPECT_EQ(page.entries.size(), 1u);
  EXPECT_TRUE(page.seen_to);
}

TEST_F(IndexScan, APageEndsEarlyAfterManyBytesOfRecords) {
  for (const char* key : {"a", "b", "c", "d"})
    write("t", key, Bytes(scan_record_bytes_max / 2, 'v'));
  const NamePage page = scan({.tenant = "t"});
  EXPECT_EQ(keys_of(page), (Keys{"a", "b"}));
  EXPECT_EQ(page.seen_to, "b");
}

TEST_F(IndexScan, ARecordThatFailsItsChecksumIsNamedWithoutAVote) {
  write("t", "a", "value");
  commit(record_storage_key(name_of("t", "a")), "rotten");
  const NamePage page = scan({.tenant = "t"});
  ASSERT_EQ(page.entries.size(), 1u);
  EXPECT_EQ(page.entries[0].kind, NameKind::faulty);
}

TEST_F(IndexScan, AValueThatExpiresIsNamedWithoutAVote) {
  write("t", "a", "value", 77);
  const NamePage page = scan({.tenant = "t"});
  ASSERT_EQ(page.entries.size(), 1u);
  EXPECT_EQ(page.entries[0].kind, NameKind::faulty);  // a GET has to decide (rule 19)
  EXPECT_EQ(page.entries[0].value_bytes, 5u);
  write("t", "a", std::nullopt);
  EXPECT_EQ(scan({.tenant = "t"}).entries[0].kind, NameKind::tombstone);
}

TEST_F(IndexScan, NamesOfRangesHeldElsewhereAreLeftOut) {
  ring_ = make_ring(6);
  Keys all;
  for (int i = 100; i < 200; ++i) all.push_back("k" + std::to_string(i));
  for (const Bytes& key : all) write("t", key, key);
  std::size_t listed = 0;
  for (NodeId node = 1; node <= 6; ++node) {
    const NamePage page = scan({.tenant = "t"}, node);
    for (const Bytes& key : keys_of(page)) {
      EXPECT_TRUE(ring_.is_replica(ring_.range_of(token_of("t", key)), node));
    }
    listed += page.entries.size();
  }
  EXPECT_EQ(listed, 3 * all.size());
}

}  // namespace
}  // namespace grey::cluster
