// Gets that come in bursts: which of their reads travel together, and whom they may wait for.
#include <gtest/gtest.h>

#include "cluster/node/group_answers.h"
#include "cluster/node/testing/node_world.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;
using testing::NodeWorld;

// Node 1 is the home of all keys, and asks node 2 first.
class GroupedReads : public ::testing::Test {
 protected:
  static constexpr std::size_t keys = 40;

  void SetUp() override {
    for (const auto& process : world_.processes) process->set_preferred_homes({1});
    ASSERT_TRUE(world_.start());
    client_ = world_.client_of(1);
    for (std::size_t i = 0; i < keys; ++i) world_.put(*client_, "key" + std::to_string(i), nullptr);
    ASSERT_TRUE(world_.run_until_ended());
    world_.world.run_for(20s);  // nobody counts as late any more
  }

  /// All at once. The most calls that node 1 had under way with node 2.
  std::size_t get_all(const std::string& prefix, ErrorCode expected) {
    std::vector<Ended> ended(keys);
    for (std::size_t i = 0; i < keys; ++i) {
      world_.get(*client_, prefix + std::to_string(i), &ended[i]);
    }
    std::size_t calls_max = 0;
    EXPECT_TRUE(world_.world.run_until(
        [&] {
          const PeerView second = world_.process(1).node().peers().view().front();
          calls_max = std::max(calls_max, second.lane(protocol::Lane::data).calls_outstanding);
          return world_.calls_out == 0;
        },
        10s));
    for (const Ended& get : ended) EXPECT_EQ(get.code, expected);
    return calls_max;
  }

  NodeWorld world_;
  std::unique_ptr<rpc::Channel> client_;
};

TEST_F(GroupedReads, KeysThatTheHomeHasInMemoryAreAskedForTogether) {
  const std::size_t calls = get_all("key", ErrorCode::ok);
  EXPECT_GE(calls, 1u);
  EXPECT_LE(calls, 3u);
}

TEST_F(GroupedReads, KeysThatItHasToLoadAreAskedForAlone) {
  EXPECT_EQ(get_all("never seen", ErrorCode::not_found), keys);
}

TEST_F(GroupedReads, APeerThatHasToWaitForItsDiskAfterAllIsReplacedByTheThird) {
  storage::MemoryDiskOptions& disk = world_.process(2).disk().options();
  disk.sync_latency_min = disk.sync_latency_max = 5s;
  const MonotonicTime began = world_.world.now();
  world_.put(*client_, "key7", nullptr);
  world_.world.run_for(1ms);
  get_all("key", ErrorCode::ok);
  EXPECT_LT(world_.world.now() - began, GroupAnswers::straggler_patience);
}

// Its own disk has the write; where both others are slow nobody can stand in.
TEST_F(GroupedReads, NobodyWaitsWithAKeyThatTheHomeIsStillWriting) {
  for (const NodeId slow : {2, 3}) {
    storage::MemoryDiskOptions& disk = world_.process(slow).disk().options();
    disk.sync_latency_min = disk.sync_latency_max = 40ms;
  }
  world_.put(*client_, "key7", nullptr);
  world_.world.run_for(5ms);
  for (std::size_t i = 0; i < keys; ++i) world_.get(*client_, "key" + std::to_string(i), nullptr);
  world_.world.run_for(5ms);
  EXPECT_EQ(world_.calls_out, 2) << "the put, and the get of its key";
  ASSERT_TRUE(world_.run_until_ended());
}

}  // namespace
}  // namespace grey::cluster
