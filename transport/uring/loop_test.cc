// What looking out costs. All else of the loop is tested through the transport.
#include "transport/uring/loop.h"

#include <gtest/gtest.h>

namespace grey::transport::uring {
namespace {

TEST(Loop, AFlagThatIsLeftOverCostsFewSystemCalls) {
  const auto loop = std::move(*Loop::create({}));
  loop->post([&] {
    // As the kernel leaves it when work has come while it ran other work; no test can time that.
    *loop->ring().raw()->sq.kflags |= IORING_SQ_TASKRUN;
    loop->schedule_at(loop->clock().now() + 100 * BusyPoll::length, [&] { loop->stop(); });
  });
  loop->run();
  constexpr auto looks_max = BusyPoll::length / BusyPoll::false_alarm_pause;
  constexpr auto others_max = 10;  // to submit, to sleep and to end
  EXPECT_LE(loop->counters().syscalls, std::uint64_t{looks_max + others_max});
}

}  // namespace
}  // namespace grey::transport::uring
