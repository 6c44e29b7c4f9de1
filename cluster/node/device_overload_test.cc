// Whole nodes, in simulated time, with more to read than their devices can (ADR 0058).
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
  static constexpr Duration measured = 3s;

  void SetUp() override {
    ASSERT_TRUE(w.start());
    for (NodeId node = 1; node <= 3; ++node) clients_.push_back(w.client_of(node));
    protocol::SessionConfig session = w.client_session();
    session.client_id = {9, 0};
    neighbour_ = w.connect(60, 1, session);
    w.put(*neighbour_, "at hand", nullptr);
    ASSERT_TRUE(w.run_until_ended());
    w.world.run_for(1s);
    for (const auto& process : w.processes) process->disk().options().read_interval = read_interval;
  }

  /// Each node is asked for a new key in every half of a read's time. The neighbour asks as often
  /// for its key, and waits for 20 ms. What is asked in the first three seconds is in no result.
  template <typename Ask>
  void offer(const Ask& ask) {
    const MonotonicTime begin = w.world.now() + 3s;
    for (int key = 0; w.world.now() < begin + measured; w.world.run_for(read_interval / 2)) {
      const bool counts = w.world.now() >= begin;
      for (const auto& client : clients_) {
        ask(*client, std::to_string(++key), counts ? &cold_.emplace_back() : nullptr);
      }
      w.get(*neighbour_, "at hand", counts ? &at_hand_.emplace_back() : nullptr, 20ms);
    }
    ASSERT_TRUE(w.run_until_ended());
    for (const auto& process : w.processes) process->check_invariants();
  }
  /// `reads`: how many of the devices one operation needs.
  void expect_the_peak_and_refusals(ErrorCode done, std::int64_t reads) {
    const std::int64_t peak = 3 * (measured / read_interval) / reads;
    const std::int64_t done_count = std::ranges::count(cold_, done, &Ended::code);
    EXPECT_GE(done_count, peak * 85 / 100);
    EXPECT_EQ(done_count + std::ranges::count(cold_, ErrorCode::overloaded, &Ended::code),
              std::ssize(cold_));
    EXPECT_EQ(std::ranges::count(at_hand_, ErrorCode::ok, &Ended::code), std::ssize(at_hand_));
  }

  testing::NodeWorld w{1, {.is_device_bound = true}};
  std::vector<std::unique_ptr<rpc::Channel>> clients_;
  std::unique_ptr<rpc::Channel> neighbour_;
  std::deque<Ended> cold_, at_hand_;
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
