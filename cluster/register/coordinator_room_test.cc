// Room for values: which writes wait, for what, and how long.
#include <gtest/gtest.h>

#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class Room : public ::testing::Test {
 protected:
  static constexpr ByteView large = "a large value";

  Room() {
    CoordinatorOptions options = ScriptedCluster::asks_everybody();
    options.large_value_bytes_min = large.size();
    options.large_values_bytes_max = large.size();
    options.small_values_bytes_max = 1;
    cluster_.add_coordinator(outsider, options);
  }
  OperationHandle put(ByteView value, Duration time_limit = 1h, Level level = Level::majority) {
    OperationRequest request = ScriptedCluster::put(++puts_, value);
    request.level = level;
    return cluster_.start(outsider, ScriptedCluster::on_key(request, std::to_string(puts_)),
                          time_limit);
  }

  ScriptedCluster cluster_;
  std::uint64_t puts_ = 0;
};

TEST_F(Room, WritesBeginInOrderAsOthersEnd) {
  const OperationHandle first = put(large), second = put(large), third = put(large);
  EXPECT_FALSE(cluster_.has_sent(second));
  cluster_.run_to_end(first, {1, 2});
  EXPECT_TRUE(cluster_.has_sent(second));
  EXPECT_FALSE(cluster_.has_sent(third));
}

TEST_F(Room, NeitherSmallWritesNorGetsWaitForLargeOnes) {
  put(large);
  put(large);
  EXPECT_TRUE(cluster_.has_sent(put("small")));
  EXPECT_FALSE(cluster_.has_sent(put("small")));
  EXPECT_TRUE(cluster_.has_sent(cluster_.start(outsider, ScriptedCluster::get())));
}

TEST_F(Room, AfterHalfOfItsTimeAWriteIsRefusedUnsent) {
  put(large);
  const OperationHandle waiting = put(large, 100ms);
  cluster_.advance(49ms);
  EXPECT_FALSE(cluster_.finished(waiting));
  cluster_.advance(1ms);
  EXPECT_EQ(cluster_.error(waiting), ErrorCode::overloaded);
  EXPECT_FALSE(cluster_.has_sent(waiting));
}

TEST_F(Room, OneThatHasBegunHasAllOfItsTime) {
  put(large, 10ms);
  const OperationHandle second = put(large, 100ms);
  cluster_.advance(10ms);
  cluster_.advance(80ms);
  cluster_.run_to_end(second, {1, 2});
  EXPECT_EQ(cluster_.error(second), ErrorCode::ok);
}

TEST_F(Room, AWriteThatOnlyWaitsForTheLastReplicaHoldsNobodyUp) {
  const OperationHandle to_all = put(large, 1h, Level::all), next = put(large);
  cluster_.exchange(to_all, {1, 2});  // PREPARE
  cluster_.exchange(to_all, {1});
  EXPECT_FALSE(cluster_.has_sent(next));
  cluster_.exchange(to_all, {2});
  EXPECT_FALSE(cluster_.finished(to_all));
  EXPECT_TRUE(cluster_.has_sent(next));
}

}  // namespace
}  // namespace grey::cluster
