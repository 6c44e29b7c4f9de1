#include "storage/rocksdb/giving_way.h"

#include <sched.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <future>
#include <optional>

namespace grey::storage {
namespace {

constexpr int niceness_for_a_third = 5;  // more than the process has
/// Above the kernel's default on any machine (3 ms at most). Much more gains nothing, and whoever
/// has lost the processor without sleeping may have to wait for all of it.
constexpr std::uint64_t long_slice_ns = 4'000'000;

/// struct sched_attr of sched_setattr(2), which Debian 12's C library does not have.
struct SchedulerAttributes {
  std::uint32_t size = sizeof(SchedulerAttributes);
  std::uint32_t policy = 0;
  std::uint64_t flags = 0;
  std::int32_t niceness = 0;
  std::uint32_t priority = 0;
  std::uint64_t runtime_ns = 0;  // the slice
  std::uint64_t deadline_ns = 0;
  std::uint64_t period_ns = 0;
};

/// None, too, under a policy without slices that the operator has chosen.
std::optional<SchedulerAttributes> own_attributes() {
  SchedulerAttributes own;
  if (::syscall(SYS_sched_getattr, 0, &own, sizeof own, 0) != 0) return std::nullopt;
  if (own.policy != SCHED_OTHER && own.policy != SCHED_BATCH) return std::nullopt;
  return own;
}

}  // namespace

bool give_way(ProcessorShare share) {
  bool is_allowed = true;
  if (share == ProcessorShare::third) {
    const int usual = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
    is_allowed = ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()),
                               usual + niceness_for_a_third) == 0;
  }
  if (auto own = own_attributes(); own && own->runtime_ns < long_slice_ns) {
    own->runtime_ns = long_slice_ns;
    if (::syscall(SYS_sched_setattr, 0, &*own, 0) != 0) is_allowed = false;
  }
  return is_allowed;
}

bool can_give_way() {
  return std::async(std::launch::async, give_way, ProcessorShare::third).get();
}

Duration scheduler_slice() {
  const auto own = own_attributes();
  return std::chrono::nanoseconds(own ? own->runtime_ns : 0);
}

}  // namespace grey::storage
