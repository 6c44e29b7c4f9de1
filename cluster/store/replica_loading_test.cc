// Keys that are not in memory, asked for alone and with others.
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster::testing {
namespace {

// With an engine that has nothing in its own memory, and with one that has all.
class ReplicaLoading : public ReplicaTest, public ::testing::WithParamInterface<bool> {
 protected:
  ReplicaLoading() { disk_.options().cached_chance = GetParam() ? 1 : 0; }
  void store(ByteView key, Bytes value) {
    storage::WriteBatch batch;
    batch.put(key, std::move(value));
    engine_->commit(std::move(batch), storage::Durability::sync, [](const Status&) {});
    run();
  }
};

// That is what an engine reads of a value whose file is gone. As a vote for "absent" it would make
// a majority with a replica that has missed the write.
TEST_P(ReplicaLoading, ARecordOfWhichNothingIsLeftIsFaultyAndNotAbsent) {
  boot();
  ASSERT_TRUE(answer(accept("lost", at(1))).granted);
  store(record_storage_key(name_of("lost")), "");
  reboot();
  EXPECT_EQ(answer(read("lost")).error, ErrorCode::storage_corrupt);
  reboot();
  const Question other = read("other");
  EXPECT_EQ(answer(prepare("lost", at(2))).error, ErrorCode::storage_corrupt);
  EXPECT_EQ(answer(other).error, ErrorCode::ok);
}

TEST_P(ReplicaLoading, KeysOfAllKindsThatAreLoadedTogetherGetWhatIsTheirOwn) {
  enum Kind : std::uint8_t { absent, small, medium, large, bad_record, bad_promise, kinds };
  constexpr std::size_t keys = 50;
  const auto key = [](std::size_t i) { return Bytes(1 + 2 * i, 'k'); };
  const auto value = [](std::size_t i) {
    const std::size_t more = i % kinds == large ? 20'000 : i % kinds == medium ? 5'000 : 0;
    return Bytes(i % kinds == absent ? 0 : i + more, static_cast<char>(i));
  };
  options_.large_value_bytes = 10'000;
  boot();
  for (std::size_t i = 0; i < keys; ++i) {
    if (i % kinds != absent) answer(accept(key(i), at(1), value(i)));
    ASSERT_TRUE(answer(prepare(key(i), at(2 + i))).granted);
    if (i % kinds == bad_record) store(record_storage_key(name_of(key(i))), Bytes(99, 'x'));
    if (i % kinds == bad_promise) store(promise_storage_key(name_of(key(i))), Bytes(99, 'x'));
  }
  reboot();
  std::vector<Question> asked;
  for (std::size_t i = 0; i < keys; ++i) {
    asked.push_back(ask(key(i), ReadRequest{true}));
    if (i < 24 && i % 4 == 3) run();  // a few at a time, then many
  }
  for (std::size_t i = 0; i < keys; ++i) {
    SCOPED_TRACE(i);
    const ReplicaReply reply = answer(asked[i]);
    ASSERT_EQ(reply.error, i % kinds >= bad_record ? ErrorCode::storage_corrupt : ErrorCode::ok);
    if (reply.error != ErrorCode::ok) continue;
    EXPECT_EQ(reply.key_promise, at(2 + i));
    EXPECT_EQ(reply.record.value.view(), value(i));
  }
}

TEST_P(ReplicaLoading, AFewKeysNeedNoJobIfTheEngineHasThemInMemory) {
  boot();
  run();
  const auto jobs_for = [&](std::size_t keys) {
    const std::uint64_t before = disk_.counters().reads;
    std::vector<Question> asked;
    for (std::size_t i = 0; i < keys; ++i) asked.push_back(read(Bytes(100 * keys + i, 'k')));
    for (const Question& question : asked) EXPECT_EQ(answer(question).error, ErrorCode::ok);
    return disk_.counters().reads - before;
  };
  EXPECT_EQ(jobs_for(1), GetParam() ? 0u : 1u);
  EXPECT_EQ(jobs_for(4), GetParam() ? 0u : 1u);
  EXPECT_EQ(jobs_for(5), 1u);
}

TEST_P(ReplicaLoading, WhoIsAnsweredFirstMayEndTheReplica) {
  boot();
  replica_->handle({1, range, name_of("first"), ReadRequest{}},
                   [this](const ReplicaReply&) { replica_.reset(); });
  const Question second = read("second");
  run();
  EXPECT_EQ(replica_, nullptr);
  EXPECT_FALSE(second->reply.has_value());
}

INSTANTIATE_TEST_SUITE_P(Engines, ReplicaLoading, ::testing::Bool(),
                         [](const auto& cached) { return cached.param ? "cached" : "cold"; });

}  // namespace
}  // namespace grey::cluster::testing
