// Keys and values that are not in memory, asked for alone and with others.
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster::testing {
namespace {

struct EngineState {
  const char* name;
  bool is_cached = false;  // it has all keys in its own memory; else none
  bool is_device_bound = false;
  friend std::ostream& operator<<(std::ostream& out, const EngineState& state) {
    return out << state.name;
  }
};

class ReplicaLoading : public ReplicaTest, public ::testing::WithParamInterface<EngineState> {
 protected:
  ReplicaLoading() {
    disk_.options().cached_chance = GetParam().is_cached ? 1 : 0;
    disk_.options().is_device_bound = GetParam().is_device_bound;
  }
  /// The jobs for `keys` that are small and come together.
  static std::uint64_t jobs_for_several(std::uint64_t keys) {
    return GetParam().is_device_bound ? keys : 1;
  }
  /// The same where they are so few that the loop looks for them first.
  static std::uint64_t jobs_for_few(std::uint64_t keys) {
    return GetParam().is_cached ? 0 : jobs_for_several(keys);
  }
  void store(ByteView key, Bytes value) {
    storage::WriteBatch batch;
    batch.put(key, std::move(value));
    engine_->commit(std::move(batch), storage::Durability::sync, [](const Status&) {});
    run();
  }
  /// The replica has the states of keys "0", "1"… in memory, and not their values.
  void leave_out(std::size_t keys, std::size_t value_bytes) {
    options_.cache_bytes_max = 1u << 20;
    boot();
    for (std::size_t i = 0; i < keys; ++i) {
      answer(accept(std::to_string(i), at(1), value_of(i, value_bytes)));
    }
    // More than the cache holds, and too few to crowd out states.
    for (int i = 0; i < 12; ++i)
      answer(accept("other" + std::to_string(i), at(1), Bytes(99'999, 'o')));
  }
  static Bytes value_of(std::size_t key, std::size_t bytes) {
    return Bytes(bytes, static_cast<char>('a' + key));
  }
  /// Reads the keys from `first` on, all in one turn.
  std::uint64_t jobs_to_read(std::size_t first, std::size_t keys, std::size_t value_bytes) {
    const std::uint64_t before = disk_.counters().reads;
    std::vector<Question> asked;
    for (std::size_t i = 0; i < keys; ++i) asked.push_back(read(std::to_string(first + i)));
    for (std::size_t i = 0; i < keys; ++i) {
      EXPECT_TRUE(answer(asked[i]).record.value.view() == value_of(first + i, value_bytes)) << i;
    }
    return disk_.counters().reads - before;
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
  EXPECT_EQ(jobs_for(1), jobs_for_few(1));
  EXPECT_EQ(jobs_for(4), jobs_for_few(4));
  EXPECT_EQ(jobs_for(5), jobs_for_several(5));
}

TEST_P(ReplicaLoading, AFewValuesNeedNoJobEither) {
  leave_out(25, 1000);
  const std::uint64_t misses = replica_->counters().cache_misses;
  EXPECT_EQ(jobs_to_read(0, 1, 1000), jobs_for_few(1));
  EXPECT_EQ(jobs_to_read(1, 4, 1000), jobs_for_few(4));
  EXPECT_EQ(jobs_to_read(5, 20, 1000), jobs_for_several(16) + jobs_for_few(4));
  EXPECT_EQ(replica_->counters().cache_misses, misses) << "no state was read";
}

TEST_P(ReplicaLoading, ValuesOfSomeSizeShareAJob) {
  constexpr std::size_t bytes = StoredKey::shared_job_value_bytes_max;
  leave_out(12, bytes);
  EXPECT_EQ(jobs_to_read(0, 1, bytes), 1u) << "it is not for the loop";
  EXPECT_EQ(jobs_to_read(1, 11, bytes), 4 + jobs_for_several(7)) << "the first few wait for nobody";
  reboot();
  run();
  EXPECT_EQ(jobs_to_read(0, 8, bytes), jobs_for_several(8)) << "with their states";
}

TEST_P(ReplicaLoading, LargerValuesHaveAJobEach) {
  constexpr std::size_t bytes = StoredKey::shared_job_value_bytes_max + 1;
  leave_out(8, bytes);
  const std::uint64_t small_jobs = disk_.counters().small_jobs;
  EXPECT_EQ(jobs_to_read(0, 8, bytes), 8u);
  EXPECT_EQ(disk_.counters().small_jobs, small_jobs) << "many of them would not be bounded";
}

TEST_P(ReplicaLoading, OnlyOnASlowDeviceDoJobsGoToTheManyThreads) {
  constexpr std::size_t keys = 8, bytes = StoredKey::shared_job_value_bytes_max;
  leave_out(keys, bytes);
  const std::uint64_t before = disk_.counters().small_jobs;
  jobs_to_read(0, keys, bytes);
  EXPECT_EQ(disk_.counters().small_jobs - before, GetParam().is_device_bound ? keys : 0);
}

TEST_P(ReplicaLoading, KeysThatWereQueuedTogetherPartOnceTheDeviceIsFoundSlow) {
  constexpr std::size_t together = 16, keys = 10 * together, bytes = 1000;
  leave_out(keys, bytes);
  disk_.options().is_device_bound = false;
  const std::uint64_t before = disk_.counters().small_jobs;
  std::vector<Question> asked;
  for (std::size_t i = 0; i < keys; ++i) asked.push_back(read(std::to_string(i)));
  ASSERT_EQ(disk_.counters().small_jobs, before);
  disk_.options().is_device_bound = true;
  for (std::size_t i = 0; i < keys; ++i) {
    EXPECT_EQ(answer(asked[i]).record.value.view(), value_of(i, bytes));
  }
  const std::uint64_t parted = disk_.counters().small_jobs - before;
  EXPECT_GT(parted, 0u);  // this engine runs half of its jobs at once, and those have not waited
  EXPECT_EQ(parted % together, 0u);
}

TEST_P(ReplicaLoading, ValuesAndStatesThatAreLoadedTogetherGetWhatIsTheirOwn) {
  for (const std::size_t pairs : {1u, 2u, 11u}) {
    shut_down();
    boot();
    for (std::size_t i = 0; i < pairs; ++i) {
      answer(accept("cold" + std::to_string(i), at(1), value_of(i, 7)));
      answer(prepare("cold" + std::to_string(i), at(2 + i)));
    }
    shut_down();
    leave_out(pairs, 1000);
    std::vector<Question> values, states;
    for (std::size_t i = 0; i < pairs; ++i) {
      values.push_back(read(std::to_string(i)));
      states.push_back(read("cold" + std::to_string(i)));
    }
    for (std::size_t i = 0; i < pairs; ++i) {
      EXPECT_EQ(answer(values[i]).record.value.view(), value_of(i, 1000));
      EXPECT_EQ(answer(states[i]).record.value.view(), value_of(i, 7));
      EXPECT_EQ(answer(states[i]).key_promise, at(2 + i));
    }
  }
}

// The engine does not have that promise yet.
TEST_P(ReplicaLoading, AValueThatComesLeavesTheStateAsItIs) {
  leave_out(1, 1000);
  disk_.options().sync_latency_min = disk_.options().sync_latency_max = milliseconds(50);
  ask("0", PrepareRequest{.ballot = at(5), .want_value = false});
  const Question asked = read("0");
  const Question late = accept("0", at(4));
  EXPECT_EQ(answer(asked).record.value.view(), value_of(0, 1000));
  EXPECT_EQ(answer(asked).key_promise, at(5));
  EXPECT_FALSE(answer(late).granted);
}

TEST_P(ReplicaLoading, AValueIsOnlyTakenFromTheRecordThatWasAccepted) {
  enum Fault : std::uint8_t { none, gone, empty, damaged, older, faults };
  for (const bool together : {false, true}) {
    shut_down();
    boot();
    storage::WriteBatch clean;
    for (int i = 0; i < faults; ++i) clean.remove(record_storage_key(name_of(std::to_string(i))));
    engine_->commit(std::move(clean), storage::Durability::sync, [](const Status&) {});
    run();
    shut_down();
    leave_out(faults, 1000);
    const auto key_of = [](Fault fault) {
      return record_storage_key(name_of(std::to_string(fault)));
    };
    storage::WriteBatch batch;
    Bytes scratch;
    batch.remove(key_of(gone));
    batch.put(key_of(empty), Bytes());
    batch.put(key_of(damaged), Bytes(1000, 'x'));
    put_sealed(batch, name_of(std::to_string(older)), key_of(older), value_at(at(1, 0), "older"),
               scratch);
    engine_->commit(std::move(batch), storage::Durability::sync, [](const Status&) {});
    run();
    std::vector<Question> asked;
    for (int i = 0; i < faults; ++i) {
      asked.push_back(read(std::to_string(i)));
      if (!together) run();
    }
    EXPECT_EQ(answer(asked[none]).record.value.view(), value_of(none, 1000));
    for (int i = gone; i < faults; ++i) {
      EXPECT_EQ(answer(asked[i]).error, ErrorCode::storage_corrupt) << i;
    }
  }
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

INSTANTIATE_TEST_SUITE_P(Engines, ReplicaLoading,
                         ::testing::Values(EngineState{"cold"}, EngineState{"cached", true},
                                           EngineState{"slow", false, true},
                                           EngineState{"cached_and_slow", true, true}),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace grey::cluster::testing
