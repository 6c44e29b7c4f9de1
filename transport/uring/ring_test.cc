// What the machine is told of a ring that sleeps.
#include "transport/uring/ring.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <latch>
#include <thread>

#include "transport/descriptor.h"

namespace grey::transport::uring {
namespace {

/// Of the whole machine: what its iowait is made from (proc_stat(5)).
int threads_waiting_for_io() {
  std::ifstream file("/proc/stat");
  for (std::string word; file >> word && word != "procs_blocked";) {
  }
  int count = -1;
  file >> count;
  return count;
}

TEST(Ring, ThoseThatSleepAreNotCountedAsWaitingForADisk) {
  constexpr int rings = 64;  // more than other tests have waiting for the disk all the time
  const Descriptor wake(::eventfd(0, EFD_CLOEXEC));
  std::atomic<bool> kernel_can = true;
  std::latch ready(rings);
  std::vector<std::jthread> threads;
  for (int i = 0; i < rings; ++i) {
    threads.emplace_back([&] {
      Counters counters;
      Unanswered nobody;
      const auto ring =
          std::move(*Ring::create({.submission_entries = 4, .completion_entries = 8}, counters));
      EXPECT_TRUE(ring->enable());
      kernel_can = ring->can_sleep_without_iowait();
      io_uring_sqe* entry = ring->next_entry();
      io_uring_prep_poll_add(entry, wake.get(), POLLIN);
      ring->launch(entry, nobody, 0);
      ready.count_down();
      while (!ring->has_completions()) ring->submit_and_wait(Duration::max());
      ring->disable();
    });
  }
  ready.wait();
  int fewest = rings;
  for (int look = 0; look < 10; ++look) {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    fewest = std::min(fewest, threads_waiting_for_io());
  }
  ::eventfd_write(wake.get(), 1);
  EXPECT_GE(fewest, 0);
  EXPECT_TRUE(fewest < rings / 2 || !kernel_can) << fewest;
}

}  // namespace
}  // namespace grey::transport::uring
