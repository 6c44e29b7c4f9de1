// Whole nodes, in simulated time, with more to read than their devices can (ADR 0058, 0059).
#include <gtest/gtest.h>

#include <deque>

#include "cluster/node/testing/node_world.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;

class DeviceOverload : public ::testing::Test {
 protected:
  static constexpr Duration read_interval = 2ms;
  static constexpr Duration timeout = 1s;  // of a client's first attempt
  static constexpr Duration measured = 6s;

  void SetUp() override {
    ASSERT_TRUE(w.start());
    for (NodeId node = 1; node <= 3; ++node) clients_.push_back(w.client_of(node));
    neighbour_ = w.other_client_of(1);
    w.put(*neighbour_, "at hand", nullptr);
    ASSERT_TRUE(w.run_until_ended());
    w.world.run_for(1s);
    for (const auto& process : w.processes) process->disk().options().read_interval = read_interval;
  }

  /// Each node is asked for a new key in every half of a read's time, from the first moment. The
  /// neighbour asks as often for its key, and waits for 20 ms; and for a new key once in fifty
  /// times, for which it waits as long as the others.
  template <typename Ask>
  void offer(const Ask& ask) {
    const MonotonicTime end = w.world.now() + measured;
    for (int key = 0; w.world.now() < end; w.world.run_for(read_interval / 2)) {
      for (const auto& client : clients_)
        ask(*client, std::to_string(++key), &cold_.emplace_back());
      w.get(*neighbour_, "at hand", &at_hand_.emplace_back(), 20ms);
      if (at_hand_.size() % 50 == 0) ask(*neighbour_, std::to_string(++key), &few_.emplace_back());
    }
    in_time_.assign(cold_.begin(), cold_.end());
    ASSERT_TRUE(w.run_until_ended());
    for (const auto& process : w.processes) process->check_invariants();
  }
  /// `reads`: how many of the devices one operation needs.
  void expect_the_peak_and_refusals(ErrorCode done, std::int64_t reads) {
    const std::int64_t peak = 3 * (measured / read_interval) / reads;
    const std::int64_t done_count = std::ranges::count(cold_, done, &Ended::code);
    const auto is_done = [&](const Ended& ended) { return ended.answered && ended.code == done; };
    EXPECT_GE(std::ranges::count_if(in_time_, is_done), peak * 85 / 100);
    EXPECT_EQ(done_count + std::ranges::count(cold_, ErrorCode::overloaded, &Ended::code),
              std::ssize(cold_));
    EXPECT_EQ(std::ranges::count(at_hand_, ErrorCode::ok, &Ended::code), std::ssize(at_hand_));
    EXPECT_EQ(std::ranges::count(few_, done, &Ended::code), std::ssize(few_));
  }

  testing::NodeWorld w{1, {.is_device_bound = true}};
  std::vector<std::unique_ptr<rpc::Channel>> clients_;
  std::unique_ptr<rpc::Channel> neighbour_;
  std::deque<Ended> cold_, at_hand_, few_;
  std::vector<Ended> in_time_;  // cold_ when the load ended
};

TEST_F(DeviceOverload, OfGetsKeepsThePeakAndHoldsUpNoKeyAtHand) {
  offer([&](rpc::Channel& client, const std::string& key, Ended* ended) {
    w.get(client, key, ended, timeout);
  });
  expect_the_peak_and_refusals(ErrorCode::not_found, 2);
}

TEST_F(DeviceOverload, OfPutsKeepsThePeakAndLeavesNoneInDoubt) {
  offer([&](rpc::Channel& client, const std::string& key, Ended* ended) {
    w.put(client, key, ended, timeout);
  });
  expect_the_peak_and_refusals(ErrorCode::ok, 3);
}

}  // namespace
}  // namespace grey::cluster
