#include "cluster/repair/record_digest.h"

#include <gtest/gtest.h>

#include <functional>
#include <vector>

#include "cluster/register/record_codec.h"

namespace grey::cluster {
namespace {

KeyName name_at_one_token(ByteView key) { return KeyName::make("t", key, 7); }

Record value_record() {
  Record record;
  record.ballot = {1, 2, 3, 4, 5};
  record.kind = RecordKind::value;
  record.operation = {{6, 7}, 8};
  record.value = SharedBytes::copy_of("value");
  return record;
}

TEST(RecordDigest, TellsRecordsApartByAllThatBelongsToThem) {
  using Change = std::function<void(Record&)>;
  const std::vector<Change> changes = {[](Record&) {},
                                       [](Record& r) { r.ballot.sequence = 6; },
                                       [](Record& r) { r.base = Ballot{}; },
                                       [](Record& r) { r.base = Ballot{1, 1, 1, 1, 1}; },
                                       [](Record& r) { r.operation.sequence = 9; },
                                       [](Record& r) { r.expires_at_ms = 1; },
                                       [](Record& r) { r.value = SharedBytes::copy_of("valuf"); },
                                       [](Record& r) { r.value = {}; }};
  std::vector<Digest> seen = {record_digest(name_at_one_token("another key"), value_record())};
  for (const Change& change : changes) {
    Record record = value_record();
    change(record);
    const Digest digest = record_digest(name_at_one_token("k"), record);
    EXPECT_EQ(digest, record_digest(name_at_one_token("k"), record));
    for (const Digest& other : seen) EXPECT_FALSE(digest == other);
    seen.push_back(digest);
  }
}

TEST(RecordDigest, OfNoRecordAndOfATombstoneIsNone) {
  EXPECT_FALSE(record_digest(name_at_one_token("k"), Record{}));
  Record tombstone = value_record();
  tombstone.kind = RecordKind::tombstone;
  tombstone.value = {};
  EXPECT_FALSE(record_digest(name_at_one_token("k"), tombstone));
  tombstone.base = Ballot{};
  EXPECT_FALSE(record_digest(name_at_one_token("k"), tombstone));
}

TEST(RecordDigest, DoesNotLookAtTheValue) {
  const Record record = value_record();
  const Bytes encoded = encode_record(record);
  const ByteView head = head_of_record(encoded, version_of(record));
  EXPECT_EQ(head.size() + record.value.size(), encoded.size());
  EXPECT_EQ(record_digest(name_at_one_token("k").packed, head, version_of(record)),
            record_digest(name_at_one_token("k"), record));
  EXPECT_EQ(head_of_record("", 1), "");
  EXPECT_EQ(head_of_record("\x03xyz", 2), "\x03xyz");  // cut short: never beyond its end
}

// On disks and between nodes of several versions: never another one. Computed by a program that
// shares no code with this one.
TEST(RecordDigest, NeverChanges) {
  EXPECT_EQ(record_digest(name_at_one_token("k"), value_record()),
            (Digest{0x6e56cdf2bd57a05d, 0x1f039e71a25c62d2}));
}

}  // namespace
}  // namespace grey::cluster
