// When a ring calls the kernel, and what the machine is told of one that sleeps.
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

/// A ring of this thread with room for so few completions.
class RingPoll : public ::testing::Test {
 protected:
  static constexpr unsigned completions_max = 4;

  void SetUp() override { ASSERT_TRUE(ring_->enable()); }
  void TearDown() override { ring_->disable(); }
  void watch_event() {
    io_uring_sqe* entry = ring_->next_entry();
    io_uring_prep_poll_add(entry, event_.get(), POLLIN);
    ring_->launch(entry, nobody_, 0);
  }

  const Descriptor event_{::eventfd(0, EFD_CLOEXEC)};
  Counters counters_;
  Unanswered nobody_;
  CallbackClock clock_;
  const std::unique_ptr<Ring> ring_ = std::move(
      *Ring::create({.submission_entries = 4, .completion_entries = completions_max}, counters_));
};

TEST_F(RingPoll, CallsTheKernelOnlyToSubmitOrToCollect) {
  watch_event();
  for (int i = 0; i < 10; ++i) ring_->submit_and_poll();
  EXPECT_EQ(counters_.syscalls, 1u);
  EXPECT_FALSE(ring_->has_completions());
  ::eventfd_write(event_.get(), 1);
  ring_->submit_and_poll();
  EXPECT_EQ(ring_->completions(), 1u);
}

TEST_F(RingPoll, CollectsWhatTheQueueHadNoRoomFor) {
  for (unsigned i = 0; i < completions_max + 2; ++i) {
    io_uring_sqe* entry = ring_->next_entry();
    io_uring_prep_nop(entry);
    ring_->launch(entry, nobody_, 0);
  }
  ring_->submit_and_poll();
  ASSERT_EQ(ring_->completions(), completions_max);
  ring_->reap(clock_);
  ring_->submit_and_poll();
  EXPECT_EQ(ring_->completions(), 2u);
}

}  // namespace
}  // namespace grey::transport::uring
