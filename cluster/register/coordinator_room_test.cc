// Room for values, and at the device: which operations wait, for what, and how long.
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <utility>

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
    request.flow = flow_;
    return cluster_.start(outsider, ScriptedCluster::on_key(request, std::to_string(puts_)),
                          time_limit);
  }

  ScriptedCluster cluster_;
  flowcontrol::FlowId flow_ = 1;  // of the next puts
  std::uint64_t puts_ = 0;
};

TEST_F(Room, WritesBeginInOrderAsOthersEnd) {
  const OperationHandle first = put(large), second = put(large), third = put(large);
  EXPECT_FALSE(cluster_.has_sent(second));
  cluster_.run_to_end(first, {1, 2});
  EXPECT_TRUE(cluster_.has_sent(second));
  EXPECT_FALSE(cluster_.has_sent(third));
}

TEST_F(Room, ClientsTakeTurnsByTheBytesOfTheirValues) {
  OperationHandle last = put("0123456789");
  const std::array others = {put("0123456789"), put("0123456789")};
  flow_ = 2;
  for (const OperationHandle next : {put("four"), put("four"), others[0], put("four"), others[1]}) {
    ASSERT_FALSE(cluster_.has_sent(next));
    cluster_.run_to_end(std::exchange(last, next), {1, 2});
    ASSERT_TRUE(cluster_.has_sent(next));
  }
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

class RoomAtTheDevice : public ::testing::Test {
 protected:
  static constexpr NodeId self = 1;

  void start(std::size_t cold_operations_max,
             CoordinatorOptions options = ScriptedCluster::asks_everybody()) {
    options.cold_operations_max = cold_operations_max;
    options.use_home = false;
    options.small_values_bytes_max = 1;
    cluster_.add_coordinator(self, options);
    cluster_.set_device_bound(true);
  }
  OperationRequest on_new_key(const OperationRequest& request) {
    return ScriptedCluster::on_key(request, std::to_string(++keys_));
  }
  OperationHandle cold_get(Duration time_limit = 1h, NodeId at = self) {
    return cluster_.start(at, cluster_.cold(on_new_key(ScriptedCluster::get())), time_limit);
  }
  OperationHandle cold_put() {
    return cluster_.start(self, cluster_.cold(on_new_key(ScriptedCluster::put(keys_ + 1, "v"))));
  }
  /// Begins cold gets until one has to wait; they are at the end of `begun_`.
  void fill() {
    while (coordinator().waiting_for_room() == 0) {
      ASSERT_LT(begun_.size(), 2000u);
      begun_.push_back(cold_get());
    }
  }
  std::size_t places() {
    return coordinator().waiting_for_device() - coordinator().waiting_for_room();
  }
  Coordinator& coordinator() { return cluster_.coordinator(self); }

  ScriptedCluster cluster_;
  std::uint64_t keys_ = 0;
  std::deque<OperationHandle> begun_;
};

TEST_F(RoomAtTheDevice, IsGivenInOrderAsTheOwnReplicaAnswers) {
  start(1);
  const OperationHandle first = cold_get(), second = cold_put(), third = cold_get();
  cluster_.exchange(first, {2});
  EXPECT_FALSE(cluster_.has_sent(second));
  cluster_.exchange(first, {self});
  EXPECT_TRUE(cluster_.has_sent(second));
  EXPECT_FALSE(cluster_.has_sent(third));
  cluster_.exchange(second, {self});
  EXPECT_FALSE(cluster_.finished(second));
  EXPECT_TRUE(cluster_.has_sent(third)) << "other nodes cannot keep the room taken";
}

TEST_F(RoomAtTheDevice, IsFreeWhenTheOthersHaveEndedTheFirstRound) {
  start(1);
  const OperationHandle get = cold_get(), put = cold_put(), last = cold_get();
  cluster_.exchange(get, {2, 3});
  EXPECT_FALSE(cluster_.has_sent(last));
  cluster_.exchange(put, {2, 3});
  EXPECT_FALSE(cluster_.finished(put));
  EXPECT_TRUE(cluster_.has_sent(last));
}

TEST_F(RoomAtTheDevice, IsNotNeededForAKeyAtHandNorWithoutAReplicaNorWithAQuickDevice) {
  start(1);
  cold_get();
  EXPECT_TRUE(cluster_.has_sent(cluster_.start(self, ScriptedCluster::get())));
  EXPECT_TRUE(cluster_.has_sent(cluster_.start(self, ScriptedCluster::put(99, "v"))));
  CoordinatorOptions cramped;
  cramped.cold_operations_max = 1;
  cluster_.add_coordinator(outsider, cramped);
  cold_get(1h, outsider);
  EXPECT_TRUE(cluster_.has_sent(cold_get(1h, outsider)));
  cluster_.set_device_bound(false);
  EXPECT_TRUE(cluster_.has_sent(cold_get()));
}

TEST_F(RoomAtTheDevice, AfterHalfOfItsTimeAGetIsRefusedUnsent) {
  start(1);
  cold_get();
  const OperationHandle waiting = cold_get(100ms);
  cluster_.advance(49ms);
  EXPECT_FALSE(cluster_.finished(waiting));
  cluster_.advance(1ms);
  EXPECT_EQ(cluster_.error(waiting), ErrorCode::overloaded);
  EXPECT_FALSE(cluster_.has_sent(waiting));
}

TEST_F(RoomAtTheDevice, IsNotHeldByAWriteThatWaitsForRoomForItsValue) {
  start(1);
  cluster_.start(self, ScriptedCluster::put(99, "v"));
  EXPECT_FALSE(cluster_.has_sent(cold_put()));
  EXPECT_TRUE(cluster_.has_sent(cold_get()));
}

TEST_F(RoomAtTheDevice, DoesNotLetEverybodyBeginWhileTheOwnReplicaIsLate) {
  start(1, {});
  const OperationHandle first = cold_get(), second = cold_get(), third = cold_get();
  cluster_.advance(50ms);
  cluster_.exchange(first, {2, 3});
  ASSERT_TRUE(cluster_.finished(first));
  EXPECT_TRUE(cluster_.has_sent(second));
  EXPECT_FALSE(cluster_.has_sent(third));
}

// Found with one slow device among quick ones: a third fewer gets.
TEST_F(RoomAtTheDevice, GrowsWhereOtherReplicasStandIn) {
  start(1000);
  fill();
  const std::size_t at_first = places();
  cluster_.advance(50ms);
  cluster_.exchange(begun_.front(), {2, 3});
  fill();
  EXPECT_EQ(places(), at_first + 1);
}

TEST_F(RoomAtTheDevice, ShrinksWithSlowAnswersThoughMostAreInstantAndGrowsWithQuickOnes) {
  start(1000);
  fill();
  const std::size_t at_first = places();
  cluster_.advance(400ms);
  for (int slow = 0; slow < 40; ++slow) {
    cluster_.exchange(begun_.front(), {self, 2});
    begun_.pop_front();
  }
  fill();
  const std::size_t after_slow = places();
  EXPECT_LT(after_slow, at_first);
  for (int instant = 0; instant < 100; ++instant) {
    const auto newest = begun_.end() - 2;  // the last one waits
    cluster_.exchange(*newest, {self, 2});
    begun_.erase(newest);
    fill();
  }
  EXPECT_EQ(places(), after_slow);
  cluster_.advance(50ms);
  cluster_.exchange(*(begun_.end() - 2), {self, 2});
  fill();
  EXPECT_EQ(places(), after_slow + 1);
}

}  // namespace
}  // namespace grey::cluster
