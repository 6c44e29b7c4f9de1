#include "storage/rocksdb/giving_way.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

namespace grey::storage {
namespace {

struct Standing {
  int niceness = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()));
  int policy = ::sched_getscheduler(0);
  Duration slice = scheduler_slice();
  bool operator==(const Standing&) const = default;
};

/// Of a new thread that has done this.
Standing standing_after(auto action) {
  Standing standing;
  std::thread([&] {
    action();
    standing = {};
  }).join();
  return standing;
}

/// Kernels before 6.12 have no slices to ask for.
bool is_interrupted_by(const Standing& thread, const Standing& usual) {
  return usual.slice == Duration::zero() || thread.slice > usual.slice;
}

TEST(GivingWay, ACompactionIsNicerAndIsInterrupted) {
  const Standing usual;
  const Standing compaction = standing_after([] {
    for (int job = 0; job < 2; ++job) JobsGiveWay().OnCompactionBegin(nullptr, {});
  });
  EXPECT_EQ(compaction.niceness, std::min(usual.niceness + 5, 19));
  EXPECT_TRUE(is_interrupted_by(compaction, usual));
  EXPECT_EQ(Standing(), usual) << "other threads stay as they are";
}

TEST(GivingWay, AFlushIsInterruptedButKeepsItsShare) {
  const Standing usual;
  const Standing flush = standing_after([] { JobsGiveWay().OnFlushBegin(nullptr, {}); });
  EXPECT_EQ(flush.niceness, usual.niceness);
  EXPECT_TRUE(is_interrupted_by(flush, usual));
}

TEST(GivingWay, TheOperatorsPolicyStays) {
  for (const int policy : {SCHED_BATCH, SCHED_IDLE}) {
    const Standing standing = standing_after([policy] {
      const sched_param none{};
      ASSERT_EQ(::sched_setscheduler(0, policy, &none), 0);
      give_way(ProcessorShare::third);
    });
    EXPECT_EQ(standing.policy, policy);
  }
}

}  // namespace
}  // namespace grey::storage
