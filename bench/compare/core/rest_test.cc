#include "bench/compare/core/rest.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace grey::compare {
namespace {

using namespace std::chrono_literals;

/// When rest is seen in a system that keeps a processor busy in each of the spans (from, until).
std::optional<Duration> rests_at(Duration turn, Duration patience,
                                 const std::vector<std::pair<Duration, Duration>>& busy) {
  Duration now{};
  const bool rests = await_rest(turn, patience, [&](Duration step) {
    Duration work{};
    for (const auto& [from, until] : busy) {
      work += std::max(Duration{}, std::min(until, now + step) - std::max(from, now));
    }
    now += step;
    return work;
  });
  EXPECT_LE(now, patience);
  return rests ? std::optional(now) : std::nullopt;
}

TEST(Rest, AnIdleSystemIsWatchedForOneStep) {
  EXPECT_EQ(rests_at(1ms, 2s, {}), 100ms);
  EXPECT_EQ(rests_at(15s, 60s, {}), 1500ms);
  EXPECT_EQ(rests_at(420s, 2s, {}), 1s);
}

// As seen with ten million keys, where it made a missed goal look met.
TEST(Rest, ACompactionThatStandsStillIsNotOver) {
  for (Duration pause_at{}; pause_at < 3s; pause_at += 10ms) {
    ASSERT_GT(rests_at(15s, 60s, {{0s, pause_at}, {pause_at + 180ms, 20s}}), 20s);
  }
}

TEST(Rest, HeartbeatsAreNoWork) {
  EXPECT_TRUE(await_rest(1s, 2s, [](Duration step) { return step / 10; }));
  EXPECT_FALSE(await_rest(1s, 2s, [](Duration step) { return step / 9; }));
}

TEST(Rest, PatienceEnds) {
  EXPECT_EQ(rests_at(1s, 2s, {{0s, 1900ms}}), 2s);
  EXPECT_EQ(rests_at(1s, 2s, {{0s, 1h}}), std::nullopt);
}

}  // namespace
}  // namespace grey::compare
