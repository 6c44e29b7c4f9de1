#include "flowcontrol/delay_limit.h"

#include <gtest/gtest.h>

#include <deque>

namespace grey::flowcontrol {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t piece_bytes = 32u << 10;
constexpr std::uint64_t bytes_max = 8u << 20;

/// A sender that always has more, and a link that carries one piece after the other.
class Pacing : public ::testing::Test {
 protected:
  /// Returns the longest time that a piece has taken.
  Duration run(std::uint64_t bytes_per_s, Duration length) {
    Duration longest{};
    for (const Duration end = now_ + length; now_ < end; begun_.pop_front()) {
      while (window_.enter_or_wait(0, piece_bytes)) begun_.push_back(now_);
      window_.stop_waiting(0);
      now_ += Duration(1s) * piece_bytes / bytes_per_s;
      longest = std::max(longest, now_ - begun_.front());
      window_.note_end(piece_bytes, now_ - begun_.front(), true);
      window_.leave(piece_bytes);
    }
    return longest;
  }

  PacedWindow window_{bytes_max, 1s};

 private:
  Duration now_{};
  std::deque<Duration> begun_;
};

TEST_F(Pacing, SettlesAtTheTargetWhicheverWayTheRateChanges) {
  for (const std::uint64_t bytes_per_s : {2'000'000, 7'000'000, 500'000, 4'000'000}) {
    run(bytes_per_s, 40s);
    const Duration longest = run(bytes_per_s, 10s);
    EXPECT_GT(longest, 900ms) << bytes_per_s;
    EXPECT_LT(longest, 1100ms) << bytes_per_s;
  }
}

TEST_F(Pacing, TheStartStaysBelowTwiceTheTarget) { EXPECT_LT(run(3'000'000, 20s), 2s); }

TEST_F(Pacing, StaysWithinItsBounds) {
  run(1'000'000'000, 20ms);
  EXPECT_EQ(window_.used() + piece_bytes, bytes_max);
  run(10'000, 1h);
  EXPECT_EQ(window_.used() + piece_bytes, DelayLimit::bytes_min);
}

TEST_F(Pacing, NeitherAPieceThatIsAloneNorARefusalRaisesTheLimit) {
  window_.note_end(piece_bytes, 1ms, true);
  ASSERT_TRUE(window_.enter_or_wait(0, DelayLimit::bytes_first));
  window_.note_end(piece_bytes, 1ms, false);
  EXPECT_TRUE(window_.is_full());
}

TEST(DelayLimit, ASmallPieceThatHangsCostsNoMoreThanItsBytes) {
  DelayLimit limit(bytes_max, 1s);
  limit.note_end(100, 1h, false);
  EXPECT_EQ(limit.bytes(), DelayLimit::bytes_first - 100);
}

}  // namespace
}  // namespace grey::flowcontrol
