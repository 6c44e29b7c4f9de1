// Gets while the links between nodes are full of values that wait for slow syncs (ADR 0060).
#include <gtest/gtest.h>

#include <deque>

#include "cluster/node/testing/node_world.h"
#include "cluster/ring/token.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;

// The parameter is the size of the values: in groups, or each a message.
class ReadsBesideWrites : public ::testing::TestWithParam<std::size_t> {
 protected:
  static constexpr Duration sync_time = 40ms;

  void SetUp() override {
    for (const auto& process : w.processes) process->set_preferred_homes({1});
    ASSERT_TRUE(w.start());
    // Several connections: one has credit for no more than a link.
    for (transport::sim::HostId host = 50; host < 54; ++host) {
      writers_.push_back(w.client_of(1, host));
    }
    reader = w.other_client_of(1);
    w.put(*reader, "at hand", nullptr);
    ASSERT_TRUE(w.run_until_ended());
    w.world.run_for(20s);  // nobody counts as late any more
    for (const auto& process : w.processes) {
      storage::MemoryDiskOptions& disk = process->disk().options();
      disk.sync_latency_min = disk.sync_latency_max = sync_time;
    }
  }

  /// Puts of 4 MB in all are under way: four times the credit of a link.
  void keep_writing() {
    const SharedBytes value(Bytes(GetParam(), 'v'));
    while (static_cast<std::size_t>(w.calls_out) * value.size() < 4'000'000) {
      w.put(*writers_[w.sequence % writers_.size()], std::to_string(w.sequence), value,
            &puts_.emplace_back());
    }
    w.world.run_for(3ms);
  }
  /// Of gets at all moments of several syncs, with a full link: how many have waited for one.
  template <typename KeyOf>
  int count_slow_gets(int gets, ErrorCode expected, const KeyOf& key_of) {
    int slow = 0;
    for (int i = 0; i < gets; ++i) {
      keep_writing();
      Ended ended{.code = ErrorCode::cancelled};
      const MonotonicTime began = w.world.now();
      w.get(*reader, key_of(), &ended);
      EXPECT_TRUE(w.world.run_until([&] { return ended.code != ErrorCode::cancelled; }, 10s));
      EXPECT_EQ(ended.code, expected);
      slow += w.world.now() - began > sync_time / 10 ? 1 : 0;
    }
    EXPECT_TRUE(w.run_until_ended());
    // Of the smallest values there are more than the gate lets in.
    const auto puts = [&](ErrorCode code) { return std::ranges::count(puts_, code, &Ended::code); };
    EXPECT_EQ(puts(ErrorCode::ok) + puts(ErrorCode::overloaded), std::ssize(puts_));
    EXPECT_GE(puts(ErrorCode::ok) * static_cast<std::int64_t>(GetParam()), 4'000'000);
    for (const auto& process : w.processes) process->check_invariants();
    return slow;
  }

  testing::NodeWorld w;
  std::unique_ptr<rpc::Channel> reader;

 private:
  std::vector<std::unique_ptr<rpc::Channel>> writers_;
  std::deque<Ended> puts_;
};

TEST_P(ReadsBesideWrites, OfAKeyAtHandWaitForNoSync) {
  EXPECT_EQ(count_slow_gets(100, ErrorCode::ok, [] { return "at hand"; }), 0);
}

TEST_P(ReadsBesideWrites, NorDoThoseThatTravelAlone) {
  // In a range that the home has: reads do wait for the sync of their range's new promise.
  const Ring& ring = w.process(1).node().store().ring();
  const auto range_of = [&](ByteView key) { return ring.range_of(token_of("test", key)); };
  int tries = 0;
  const auto new_key = [&] {
    std::string key;
    while (key.empty() || range_of(key) != range_of("at hand")) {
      key = "never seen " + std::to_string(++tries);
    }
    return key;
  };
  EXPECT_EQ(count_slow_gets(100, ErrorCode::not_found, new_key), 0);
}

INSTANTIATE_TEST_SUITE_P(ValueBytes, ReadsBesideWrites, ::testing::Values(4000, 60'000, 200'000));

}  // namespace
}  // namespace grey::cluster
