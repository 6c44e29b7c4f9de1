#include "cluster/store/sealed_head.h"

#include "cluster/store/record_scan.h"
#include "cluster/store/stored_record.h"
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

class SealedHeads : public testing::ReplicaTest {
 protected:
  SealedHeads() { boot(); }

  /// With the longest head that there is.
  static Record record_of_size(std::size_t value_bytes) {
    Record record = testing::value_at(testing::at(3), Bytes(value_bytes, 'v'));
    record.base = testing::at(2);
    record.expires_at_ms = 5;
    return record;
  }
  Bytes sealed(const Record& record) const {
    return seal_in_parts(name_, key_, record).first.joined();
  }
  static Bytes sealed_by_earlier_program(ByteView key, const Record& record) {
    return storage::seal_record(version_of(record), key, encode_record(record));
  }
  void put(ByteView key, Bytes stored) {
    storage::WriteBatch batch;
    batch.put(key, std::move(stored));
    engine_->commit(std::move(batch), storage::Durability::sync, [](const Status&) {});
    run();
  }
  RecordPage listed(const RecordSpan& span = {{0, 9}, {}, {}}) {
    RecordPage page;
    list_records(*engine_, {span}, 1000, [&](auto pages) { page = pages.value().at(0); });
    run();
    return page;
  }
  static ErrorCode code_of(const auto& result) {
    return result ? ErrorCode::ok : result.error().code;
  }

  const KeyName name_ = testing::name_of("k");
  const Bytes key_ = record_storage_key(name_);
};

TEST_F(SealedHeads, NoDamageMakesAHeadSaySomethingElse) {
  const Record record = record_of_size(50'000);
  const Bytes sound = sealed(record);
  constexpr std::size_t checksum_bytes = 8;  // of the whole, which a head does not need
  for (std::size_t bit = 0; bit < 8 * 200; ++bit) {
    Bytes stored = sound;
    stored[bit / 8] = static_cast<char>(stored[bit / 8] ^ 1 << bit % 8);
    ASSERT_EQ(code_of(open_whole(key_, stored)), ErrorCode::storage_corrupt) << bit;
    const auto head = open_head(key_, stored);
    if (bit / 8 >= checksum_bytes && bit / 8 < sound.size() - 50'000) {
      ASSERT_EQ(code_of(head), ErrorCode::storage_corrupt) << bit;
    } else {
      ASSERT_EQ(head.value().bytes, encode_record_head(record)) << bit;
      ASSERT_EQ(head->unread_value_bytes, 50'000u);
    }
  }
  EXPECT_EQ(code_of(open_head(key_ + "x", sound)), ErrorCode::storage_corrupt);
  for (std::size_t left = 0; left < record_beginning_bytes; ++left) {
    ASSERT_EQ(code_of(open_head(key_, ByteView(sound).substr(0, left))), ErrorCode::storage_corrupt)
        << left;
  }
}

TEST_F(SealedHeads, TheDigestIsThatOfEarlierProgramsAndTakesNoSecondRead) {
  for (std::size_t size = plain_value_bytes_max - 2; size < plain_value_bytes_max + 50; ++size) {
    for (const Record& record :
         {record_of_size(size), testing::value_at(testing::at(3), Bytes(size, 'v'))}) {
      put(key_, sealed(record));
      const std::uint64_t gets = engine_->counters().gets;
      ASSERT_EQ(listed().records.at(0).digest, record_digest(name_, record)) << size;
      ASSERT_EQ(engine_->counters().gets, gets) << size;
      put(key_, sealed_by_earlier_program(key_, record));
      ASSERT_EQ(listed().records.at(0).digest, record_digest(name_, record)) << size;
    }
  }
}

TEST_F(SealedHeads, LargeValuesEndAPageOnlyIfTheyHaveToBeRead) {
  const Record record = record_of_size(1 << 20);
  const auto keys = {"a", "b", "c", "d", "e", "f"};
  for (const char* key : keys) {
    const Bytes place = record_storage_key(testing::name_of(key));
    put(place, sealed_by_earlier_program(place, record));
  }
  const RecordPage first = listed();
  EXPECT_EQ(first.records.size(), 4u);
  EXPECT_EQ(listed(RecordSpan{{0, 9}, {}, {}}.behind(first.stopped_at.value())).records.size(), 2u);
  for (const char* key : keys) {
    ASSERT_TRUE(answer(accept(key, testing::at(4), record.value.view())).granted);
  }
  EXPECT_EQ(listed().records.size(), 6u);
}

TEST_F(SealedHeads, ARecordMayBeGoneOnceItsBeginningHasBeenRead) {
  const Bytes stored = sealed_by_earlier_program(key_, record_of_size(50'000));
  Result<std::optional<Bytes>> read = stored;
  engine_->run(
      [&](storage::BlockingReader& reader) {
        read = read_to_head(reader, key_, stored.substr(0, record_beginning_bytes));
        return Bytes();
      },
      [](const Result<Bytes>&) {});
  run();
  EXPECT_FALSE(read.value().has_value());
}

// Its scans find what its gets do not.
class OvertakenReader final : public storage::BlockingReader {
 public:
  explicit OvertakenReader(std::vector<storage::KeyValue> scanned) {
    page_.entries = std::move(scanned);
  }
  Result<std::optional<Bytes>> get_beginning(ByteView, std::size_t) override { return {}; }
  Result<storage::ScanPage> scan_beginnings(ByteView, ByteView, std::size_t, std::size_t,
                                            std::size_t) override {
    return page_;
  }
  std::vector<storage::Peeked> peek(std::span<const Bytes> keys, std::size_t) override {
    return std::vector<storage::Peeked>(keys.size());
  }

 private:
  storage::ScanPage page_;
};

TEST_F(SealedHeads, AScanGoesOnBehindARecordThatIsGone) {
  const Bytes gone = record_storage_key(testing::name_of("gone"));
  const Bytes stored = sealed_by_earlier_program(gone, record_of_size(50'000));
  const Record next = record_of_size(10);
  OvertakenReader reader({{gone, stored.substr(0, record_beginning_bytes)}, {key_, sealed(next)}});
  const RecordPage page = scan_records(reader, {{0, 9}, {}, {}}, 10).value();
  ASSERT_EQ(page.records.size(), 1u);
  EXPECT_EQ(page.records[0].digest, record_digest(name_, next));
}

// Mending erases the key's promise: none may be given between the fault and that.
TEST_F(SealedHeads, ADamagedValueBehindASoundHeadHasNoVoteAndIsMended) {
  const Record record = record_of_size(50'000);
  Bytes stored = sealed(record);
  stored.back() = 'x';
  put(key_, stored);
  EXPECT_EQ(listed().records.at(0).digest, record_digest(name_, record));
  EXPECT_EQ(answer(ask("k", PrepareRequest{testing::at(4), false})).error,
            ErrorCode::storage_corrupt);
  answer(mend("k", record));
  reboot();
  EXPECT_EQ(answer(read("k")).record.value.view(), record.value.view());
}

}  // namespace
}  // namespace grey::cluster
