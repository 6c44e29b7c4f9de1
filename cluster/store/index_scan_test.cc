#include "cluster/store/index_scan.h"

#include <gtest/gtest.h>

#include <map>

#include "cluster/listing/scan_messages.h"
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

class IndexScanTest : public ::testing::Test {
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
    const Bytes record_key = record_storage_key(name);
    commit(record_key,
           is_earlier_program_
               ? storage::seal_record(version_of(record), record_key, encode_record(record))
               : seal_in_parts(name, record_key, record).first.joined());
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
          IndexScan scan(ring_, self, request);
          while (!scan.is_complete()) {
            if (Status read = scan.read(reader); !read) return std::unexpected(read.error());
          }
          out = scan.take_page();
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
  bool is_earlier_program_ = false;  // who writes: it seals no heads
};

using Keys = std::vector<Bytes>;

TEST_F(IndexScanTest, NamesOfThePrefixInOrderWithWhatWasAccepted) {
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

TEST_F(IndexScanTest, TenantsAndPrefixesOfAnyBytesAreKeptApart) {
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

TEST_F(IndexScanTest, PagesGoOnWhereTheLastOneEnded) {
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

TEST_F(IndexScanTest, AfterMayBeAnyPlace) {
  for (const char* key : {"ka", "kb", "kc"}) write("t", key, "v");
  const auto after = [&](Bytes place) {
    return keys_of(scan({.tenant = "t", .prefix = "k", .after = std::move(place)}));
  };
  EXPECT_EQ(after("a"), (Keys{"ka", "kb", "kc"}));
  EXPECT_EQ(after("kaa"), (Keys{"kb", "kc"}));
  EXPECT_EQ(after("kc"), Keys{});
  EXPECT_EQ(after("z"), Keys{});
}

TEST_F(IndexScanTest, APageEndsAtItsBytesButHasAtLeastOneName) {
  for (char c = 'a'; c <= 'e'; ++c) write("t", c + Bytes(4000, 'k'), "v");
  const NamePage page = scan({.tenant = "t", .bytes_max = 1});
  EXPECT_EQ(page.entries.size(), 1u);
  EXPECT_TRUE(page.seen_to);
}

TEST_F(IndexScanTest, LargeValuesAreToldOfByTheirHeads) {
  for (const char* key : {"a", "b", "c"}) write("t", key, Bytes(scan_record_bytes_max, 'v'), 77);
  const NamePage page = scan({.tenant = "t"});
  ASSERT_EQ(keys_of(page), (Keys{"a", "b", "c"}));
  EXPECT_EQ(
      page.entries[2],
      (NameEntry{"c", NameKind::value, {1, 3, 1, 1, 1}, {{1, 1}, 3}, scan_record_bytes_max, 77}));
}

TEST_F(IndexScanTest, APageEndsEarlyAfterManyHeads) {
  for (int i = 0; i < 300; ++i) write("t", std::to_string(i), Bytes(50'000, 'v'));
  EXPECT_EQ(scan({.tenant = "t"}).entries.size(), 255u);
}

TEST_F(IndexScanTest, APageEndsEarlyAfterManyBytesOfRecords) {
  is_earlier_program_ = true;
  for (const char* key : {"a", "b", "c", "d"})
    write("t", key, Bytes(scan_record_bytes_max / 2, 'v'));
  const NamePage page = scan({.tenant = "t"});
  EXPECT_EQ(keys_of(page), (Keys{"a", "b"}));
  EXPECT_EQ(page.seen_to, "b");
}

TEST_F(IndexScanTest, ARecordThatFailsItsChecksumIsNamedWithoutAVote) {
  write("t", "a", "value");
  commit(record_storage_key(name_of("t", "a")), "rotten");
  const NamePage page = scan({.tenant = "t"});
  ASSERT_EQ(page.entries.size(), 1u);
  EXPECT_EQ(page.entries[0].kind, NameKind::faulty);
}

TEST_F(IndexScanTest, AValueThatExpiresSaysWhen) {
  write("t", "a", "value", 77);
  const NamePage page = scan({.tenant = "t"});
  ASSERT_EQ(page.entries.size(), 1u);
  EXPECT_EQ(page.entries[0].kind, NameKind::value);
  EXPECT_EQ(page.entries[0].expires_at_ms, 77u);
  write("t", "a", std::nullopt);
  EXPECT_EQ(scan({.tenant = "t"}).entries[0].expires_at_ms, 0u);
}

TEST_F(IndexScanTest, SmallValuesComeAlongIfTheyAreWanted) {
  const Bytes largest(scan_limit::value_bytes_max, 'v');
  write("t", "a", "");
  write("t", "b", largest);
  write("t", "c", largest + "v");
  write("t", "d", std::nullopt);
  const NamePage page = scan({.tenant = "t", .values_for = 1});
  ASSERT_EQ(page.entries.size(), 4u);
  EXPECT_EQ(page.entries[0].value, "");
  EXPECT_EQ(page.entries[1].value, largest);
  EXPECT_FALSE(page.entries[2].value);
  EXPECT_FALSE(page.entries[3].value);
  EXPECT_FALSE(scan({.tenant = "t"}).entries[0].value);
  EXPECT_FALSE(scan({.tenant = "t", .values_for = 2}).entries[0].value) << "node 2 has it itself";
}

TEST_F(IndexScanTest, EachValueComesFromOneNode) {
  ring_ = make_ring(6);
  for (int i = 100; i < 200; ++i) write("t", "k" + std::to_string(i), "v");
  std::map<Bytes, int> suppliers;
  for (NodeId node = 1; node <= 6; ++node) {
    for (const NameEntry& entry : scan({.tenant = "t", .values_for = 4}, node).entries) {
      suppliers[entry.key] += entry.value ? 1 : 0;
      EXPECT_TRUE(entry.value || node != 4);
    }
  }
  ASSERT_EQ(suppliers.size(), 100u);
  for (const auto& [key, count] : suppliers) EXPECT_EQ(count, 1) << key;
}

TEST_F(IndexScanTest, ValuesCountAmongTheBytesOfAPage) {
  Keys all, seen;
  for (int i = 100; i < 300; ++i) all.push_back("k" + std::to_string(i));
  for (const Bytes& key : all) write("t", key, Bytes(1000, 'v'));
  ScanRequest request{.tenant = "t", .bytes_max = 100'000, .values_for = 1};
  int pages = 0;
  do {
    const NamePage page = scan(request);
    Bytes answer;
    encode_scan_answer(page, answer);
    EXPECT_LE(answer.size(), request.bytes_max);
    for (const Bytes& key : keys_of(page)) seen.push_back(key);
    request.after = page.seen_to;
  } while (++pages < 10 && request.after);
  EXPECT_EQ(seen, all);
  EXPECT_EQ(pages, 3);
}

TEST_F(IndexScanTest, NobodyReadsMoreValuesThanAListingOfThemHasRoomFor) {
  for (const char* key : {"a", "b", "c"}) write("t", key, Bytes(scan_limit::bytes_max / 2, 'v'));
  EXPECT_EQ(keys_of(scan({.tenant = "t", .values_for = 2})), (Keys{"a", "b"}));
}

TEST_F(IndexScanTest, NamesOfRangesHeldElsewhereAreLeftOut) {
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
