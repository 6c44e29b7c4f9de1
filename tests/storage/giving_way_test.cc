#include "storage/rocksdb/giving_way.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <thread>

#include "tests/storage/rocksdb_fixture.h"
#include "transport/select/testing/deny_system_call.h"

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

class GivingWayInTheEngine : public RocksDbFixture {
 protected:
  bool complains_when_opened() {
    const auto complains = std::make_shared<std::atomic<bool>>(false);
    options_.on_note = [complains](std::string_view line) {
      if (line.contains("cannot give way")) *complains = true;
    };
    open();
    engine_.reset();
    return *complains;
  }
  static bool has_thread(std::string_view name, int niceness) {
    for (const auto& task : std::filesystem::directory_iterator("/proc/self/task")) {
      std::string its_name;
      std::ifstream(task.path() / "comm") >> its_name;
      const auto id = static_cast<id_t>(std::stoul(task.path().filename()));
      if (its_name.starts_with(name) && ::getpriority(PRIO_PROCESS, id) == niceness) return true;
    }
    return false;
  }
};

TEST_F(GivingWayInTheEngine, ARefusalOfTheKernelIsTold) {
  EXPECT_FALSE(complains_when_opened());
  for (const int call : {SYS_setpriority, SYS_sched_setattr}) {
    std::thread([&] {
      ASSERT_TRUE(transport::testing::deny_system_call(call, EPERM));
      EXPECT_TRUE(complains_when_opened()) << call;
    }).join();
  }
}

TEST_F(GivingWayInTheEngine, TheThreadThatCompactsBecomesNicer) {
  const int nicer = std::min(Standing().niceness + 5, 19);
  // Each start leaves a table, and six are merged.
  for (int start = 0; start < 100 && !has_thread("rocksdb:low", nicer); ++start) {
    ASSERT_EQ(commit(0), ErrorCode::ok);
    ASSERT_EQ(reopening(), ErrorCode::ok);
  }
  EXPECT_TRUE(has_thread("rocksdb:low", nicer));
}

}  // namespace
}  // namespace grey::storage
