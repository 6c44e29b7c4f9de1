// Values that go to the engine on a way of their own.
#include "cluster/register/record_codec.h"
#include "cluster/store/stored_record.h"
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using namespace testing;

class ReplicaLargeValues : public ReplicaTest {
 protected:
  ReplicaLargeValues() {
    options_.large_value_bytes = 100;
    disk_.options().sync_latency_min = disk_.options().sync_latency_max = milliseconds(10);
    boot();
    for (const char* key : {"k", "other"}) answer(read(key));
  }
  const Bytes large_ = Bytes(500, 'L');
};

TEST_F(ReplicaLargeValues, OtherKeysDoNotWaitForThem) {
  const auto large = accept("k", at(1), large_);
  std::vector<Question> others;
  for (std::uint64_t i = 1; i <= 5; ++i) {
    others.push_back(accept("other", at(i), "v"));
    while (!others.back()->reply) ASSERT_TRUE(executor_.run_one());
  }
  EXPECT_TRUE(answer(large).granted);
  EXPECT_EQ(replica_->counters().large_values, 1u);
  EXPECT_GT(large->order, others.front()->order);
}

TEST_F(ReplicaLargeValues, WhatIsAskedOfTheKeyWaitsForThem) {
  const auto large = accept("k", at(2), large_);
  const auto seen = read("k");
  const auto small = accept("k", at(3), "v");
  const auto larger = accept("k", at(4), large_ + large_);
  const auto last = read("k");
  EXPECT_EQ(answer(last).record.value.size(), 1000u);
  EXPECT_TRUE(large->reply->granted && small->reply->granted && larger->reply->granted);
  EXPECT_EQ(seen->reply->record.value.view(), large_);
  EXPECT_LT(large->order, seen->order);
  EXPECT_LT(seen->order, small->order);
  crash();
  EXPECT_EQ(answer(read("k")).record.ballot, at(4));
  EXPECT_TRUE(stored(index_storage_key(name_of("k"))).has_value());
}

TEST_F(ReplicaLargeValues, AreReadFromTheEngineWhenTheyAreWanted) {
  answer(accept("k", at(2), large_));
  EXPECT_LT(replica_->cached_bytes(), 2 * 500u) << "they are not kept";
  const std::uint64_t reads = disk_.counters().reads;
  EXPECT_EQ(answer(ask("k", ReadRequest{.want_value = false})).record.ballot, at(2));
  EXPECT_EQ(answer(ask("k", PrepareRequest{at(3), false})).record.ballot, at(2));
  EXPECT_EQ(disk_.counters().reads, reads);
  EXPECT_EQ(answer(read("k")).record.value.view(), large_);
  EXPECT_EQ(answer(prepare("k", at(4))).record.value.view(), large_);
  EXPECT_EQ(disk_.counters().reads, reads + 2);
  reboot();
  EXPECT_EQ(answer(prepare("k", at(5))).record.value.view(), large_);
}

TEST_F(ReplicaLargeValues, OneThatIsNotInMemoryIsReadOnce) {
  answer(accept("k", at(2), large_));
  reboot();
  run();
  const std::uint64_t reads = disk_.counters().reads;
  EXPECT_EQ(answer(read("k")).record.value.view(), large_);
  EXPECT_EQ(disk_.counters().reads, reads + 1);
  answer(read("k"));
  EXPECT_EQ(disk_.counters().reads, reads + 2) << "it is not kept";
}

TEST_F(ReplicaLargeValues, AValueThatCannotBeReadTakesTheVoteForAMoment) {
  answer(accept("k", at(2), large_));
  const auto promised = prepare("k", at(5));
  answer(promised);
  disk_.options().read_io_error_chance = 1;
  EXPECT_EQ(answer(read("k")).error, ErrorCode::storage_io);
  disk_.options().read_io_error_chance = 0;
  EXPECT_FALSE(answer(accept("k", at(4))).granted) << "the promise is not forgotten";
  EXPECT_EQ(answer(read("k")).record.value.view(), large_);
}

TEST_F(ReplicaLargeValues, LeaveRoomToSmallOnes) {
  options_.uncommitted_bytes_max = 1200;
  reboot();
  answer(read("k"));
  std::vector<Question> large;
  for (const char* key : {"a", "b", "c", "d"}) large.push_back(accept(key, at(1), large_));
  const auto small = accept("k", at(1), "v");
  EXPECT_TRUE(answer(small).granted);
  int refused = 0;
  for (const Question& one : large) refused += answer(one).error == ErrorCode::overloaded ? 1 : 0;
  EXPECT_EQ(refused, 2);
  EXPECT_TRUE(answer(accept("d", at(2), large_)).granted);
}

TEST(LargeRecord, OpensAsAnyOther) {
  const KeyName name = testing::name_of("key");
  const Bytes key = record_storage_key(name);
  Record record = testing::value_at(testing::at(3), Bytes(100'000, 'v'));
  for (const std::uint64_t expires_at_ms : {0, 5}) {
    record.expires_at_ms = expires_at_ms;
    auto [large, large_digest] = seal_large_record(name, key, record);
    const Digest digest = record_digest(name, record);
    const StoredRecord opened = open_stored(name, std::move(large).joined()).value();
    EXPECT_TRUE(encode_record(opened.record) == encode_record(record));
    EXPECT_EQ(opened.digest, digest);
    EXPECT_EQ(large_digest, digest);
  }
}

}  // namespace
}  // namespace grey::cluster
