#include "transport/callback_clock.h"

#include <gtest/gtest.h>

namespace grey::transport {
namespace {

void await_next_nanosecond() {
  const SystemClock machine;
  const MonotonicTime began = machine.now();
  const std::int64_t unix_began_ns = machine.unix_time_ns();
  while (machine.now() <= began || machine.unix_time_ns() <= unix_began_ns) {
  }
}

TEST(CallbackClock, StandsStillWhileACallbackRuns) {
  CallbackClock clock;
  clock.begin_callback();
  const MonotonicTime now = clock.now();
  const std::int64_t unix_time_ns = clock.unix_time_ns();
  await_next_nanosecond();
  EXPECT_EQ(clock.now(), now);
  EXPECT_EQ(clock.unix_time_ns(), unix_time_ns);
  clock.begin_callback();
  EXPECT_GT(clock.now(), now);
  EXPECT_GT(clock.unix_time_ns(), unix_time_ns);
}

TEST(CallbackClock, GoesOnWhereNoneRuns) {
  CallbackClock clock;
  clock.begin_callback();
  clock.end_callbacks();
  const MonotonicTime now = clock.now();
  await_next_nanosecond();
  EXPECT_GT(clock.now(), now);
}

struct Dials {
  MonotonicTime now{std::chrono::seconds(5)};
  std::int64_t unix_time_ns = 1'000'000'000'000;
  int unix_reads = 0;

  void pass(Duration time) {
    now += time;
    unix_time_ns += time.count();
  }
};

struct DialledMachine {
  Dials* dials;
  MonotonicTime now() const { return dials->now; }
  std::int64_t unix_time_ns() const {
    ++dials->unix_reads;
    return dials->unix_time_ns;
  }
};
using DialledClock = BasicCallbackClock<DialledMachine>;

TEST(CallbackClock, UnixTimeIsRightThoughItIsSeldomRead) {
  Dials dials;
  DialledClock clock({&dials});
  for (int callback = 0; callback < 100; ++callback) {
    clock.begin_callback();
    EXPECT_EQ(clock.unix_time_ns(), dials.unix_time_ns);
    dials.pass(DialledClock::distance_age_max / 10);
  }
  EXPECT_EQ(dials.unix_reads, 10);
}

TEST(CallbackClock, FollowsUnixTimeThatWasSet) {
  Dials dials;
  DialledClock clock({&dials});
  for (const std::int64_t step_ns : {0L, 3'600'000'000'000, -7'000'000'000}) {
    dials.unix_time_ns += step_ns;
    dials.pass(DialledClock::distance_age_max);
    clock.begin_callback();
    EXPECT_EQ(clock.unix_time_ns(), dials.unix_time_ns);
  }
}

TEST(CallbackClock, ALongCallbackDoesNotPutTheNextOneAhead) {
  Dials dials;
  DialledClock clock({&dials});
  clock.begin_callback();
  const std::int64_t began_ns = dials.unix_time_ns;
  (void)clock.now();
  dials.pass(DialledClock::distance_age_max / 2);
  EXPECT_EQ(clock.unix_time_ns(), began_ns);
  clock.begin_callback();
  EXPECT_EQ(clock.unix_time_ns(), dials.unix_time_ns);
}

}  // namespace
}  // namespace grey::transport
