#include "base/done_signal.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <memory>
#include <thread>

namespace grey {
namespace {

TEST(DoneSignal, MayBeDestroyedByWhoHasWaited) {
  for (int round = 1; round <= 200; ++round) {
    auto done = std::make_unique<DoneSignal>();
    int result = 0;
    const std::jthread giver([&result, round, signal = done.get()] {
      result = round;
      signal->give();
    });
    done->wait();
    done.reset();
    EXPECT_EQ(result, round);
  }
}

TEST(DoneSignal, NeitherSignalsNorCancellationEndTheWait) {
  struct sigaction interrupting{}, before{};  // without SA_RESTART
  interrupting.sa_handler = [](int) {};
  ASSERT_EQ(::sigaction(SIGUSR1, &interrupting, &before), 0);
  DoneSignal done;
  std::atomic<bool> has_begun = false, is_given = false, has_waited = false;
  std::thread waiter([&] {
    has_begun = true;
    done.wait();
    ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, nullptr);  // to end as other threads do
    has_waited = is_given.load();
  });
  while (!has_begun) std::this_thread::yield();
  for (int i = 0; i < 20; ++i) {
    if (i == 10) ::pthread_cancel(waiter.native_handle());
    ::pthread_kill(waiter.native_handle(), SIGUSR1);
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  is_given = true;
  done.give();
  waiter.join();
  EXPECT_TRUE(has_waited);
  ::sigaction(SIGUSR1, &before, nullptr);
}

}  // namespace
}  // namespace grey
