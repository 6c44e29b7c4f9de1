// Writes of keys that exist, to a home that has just fallen silent. RESOLVE says "never" only of a
// record from below the write's window (register.md, rule 15), so it counts where that begins
// (ADR 0053).
#include <gtest/gtest.h>

#include "cluster/ring/shard.h"
#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

/// With so many shards in each node.
class SilentHome : public WithClients, public ::testing::WithParamInterface<std::uint16_t> {
 protected:
  void SetUp() override {
    for (const auto& process : w.processes) process->set_shards(GetParam());
    ASSERT_TRUE(w.start());
    tenant = "tests";
    other_client = &connect();
    ASSERT_EQ(write(*other_client), all_applied);
  }
  static std::string name_of(int key) { return "key" + std::to_string(key); }
  /// A key of a range that this shard of the node that falls silent is the home of.
  std::string key_of_shard(std::uint16_t shard) {
    const cluster::Ring ring = cluster::Ring::make(w.topology).value();
    for (int key = 0;; ++key) {
      const cluster::RangeId range = ring.range_of(cluster::token_of(*tenant, name_of(key)));
      if (ring.homes_of(range).front() == silent &&
          cluster::shard_of(ring.end_of(range), GetParam()) == shard) {
        return name_of(key);
      }
    }
  }
  void start_writes(OperationTable& table) {
    for (int key = 0; key < keys; ++key) {
      start(table, request(OperationType::put, name_of(key)));
    }
  }
  Ends write(OperationTable& table) {
    start_writes(table);
    return ends();
  }
  Ends write_to_silence(OperationTable& table) {
    w.process(silent).pause();
    return write(table);
  }
  std::uint64_t counted(std::string_view name) {
    std::uint64_t all = 0;
    for (const auto& process : w.processes) {
      for (const auto& [counter, count] : process->status().counters) {
        if (counter == name) all += count;
      }
    }
    return all;
  }

  static constexpr NodeId silent = 2;
  static constexpr int keys = 90;
  const Ends all_applied = {{"ok", keys}};
  OperationTable* other_client = nullptr;
};

TEST_P(SilentHome, CostsANewClientNoWrite) { EXPECT_EQ(write_to_silence(connect()), all_applied); }

TEST_P(SilentHome, CostsNoWriteThatWasStartedBeforeTheConnectionWheneverItFallsSilent) {
  for (Duration after = 0us; after < 2ms; after += 50us) {
    start_writes(new_client());
    w.world.run_for(after);
    w.process(silent).pause();
    EXPECT_EQ(ends(), all_applied) << after.count();
    w.process(silent).resume();
    w.world.run_for(5s);
    for (int i = 0; i < 2; ++i) {  // it takes its ranges back
      ASSERT_EQ(write(*other_client), all_applied);
      w.world.run_for(2s);
    }
  }
}

TEST_P(SilentHome, CostsNoWriteOfAClientThatHasHeardFromItSinceAboutOtherRanges) {
  OperationTable& table = connect();
  ASSERT_EQ(write(*other_client), all_applied);
  for (std::uint16_t shard = 0; shard < GetParam(); ++shard) {
    start(table, request(OperationType::put, key_of_shard(shard)));
  }
  ASSERT_EQ(ends(), (Ends{{"ok", GetParam()}}));
  EXPECT_EQ(write_to_silence(table), all_applied);
}

TEST_P(SilentHome, LeavesWritesUnknownIfOthersHaveWrittenTheirKeysSinceItWasLastHeardFrom) {
  OperationTable& table = connect();
  ASSERT_EQ(write(*other_client), all_applied);
  Ends ends = write_to_silence(table);
  EXPECT_GT(ends["outcome_unknown"], 0);
  EXPECT_EQ(ends["ok"] + ends["outcome_unknown"], keys);
}

// A window that began too high would still be safe, and only show here.
TEST_P(SilentHome, WindowsThatBeginSoLateLeaveTheHomeItsOneRound) {
  OperationTable& table = connect();
  for (int i = 0; i < 500; ++i) start(table, request(OperationType::put, "one shard runs ahead"));
  ASSERT_EQ(ends(), (Ends{{"ok", 500}}));
  const std::uint64_t before = counted("one_round_writes");
  EXPECT_EQ(write(table), all_applied);
  EXPECT_EQ(write(new_client()), all_applied);
  EXPECT_EQ(counted("one_round_writes") - before, 2u * keys);
}

INSTANTIATE_TEST_SUITE_P(Shards, SilentHome, ::testing::Values(1, 3));

}  // namespace
}  // namespace grey::sim::full_stack
