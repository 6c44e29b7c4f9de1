#include "transport/uring/ring.h"

#include <array>
#include <cerrno>
#include <fstream>

#include "base/check.h"
#include "base/system_message.h"

namespace grey::transport::uring {
namespace {

constexpr unsigned common_flags = IORING_SETUP_CLAMP | IORING_SETUP_CQSIZE |
                                  IORING_SETUP_SUBMIT_ALL | IORING_SETUP_R_DISABLED |
                                  IORING_SETUP_SINGLE_ISSUER;
// Best first; a kernel that does not know a flag answers EINVAL.
constexpr std::array flag_sets{
    common_flags | IORING_SETUP_DEFER_TASKRUN | IORING_SETUP_TASKRUN_FLAG,  // Linux 6.1
    common_flags | IORING_SETUP_COOP_TASKRUN | IORING_SETUP_TASKRUN_FLAG    // Linux 6.0
};

// Linux 6.15; Debian's headers are older.
constexpr unsigned feature_no_iowait = 1u << 17;
constexpr unsigned enter_no_iowait = 1u << 7;

std::string disabled_by_sysctl() {
  std::ifstream file("/proc/sys/kernel/io_uring_disabled");
  char value = '0';
  file >> value;
  if (value == '0') return {};
  return std::string("sysctl kernel.io_uring_disabled is ") + value + ": set it to 0";
}

}  // namespace

Error kernel_denies(const std::string& system_call, int error_number) {
  std::string why = system_call + ": " + system_message(error_number);
  switch (error_number) {
    case EPERM:
    case EACCES:
      if (const std::string sysctl = disabled_by_sysctl(); !sysctl.empty()) {
        why += "; " + sysctl;
      } else {
        why +=
            "; probably a seccomp filter denies it (containers often have one): allow "
            "io_uring_setup, io_uring_enter and io_uring_register in its profile";
      }
      break;
    case ENOSYS:
      why += "; the kernel was built without io_uring, or a seccomp filter hides it";
      break;
    case EINVAL:
      why += "; Linux 6.0 or newer is needed";
      break;
    case ENOMEM:
      why += "; raise the memory limit (or RLIMIT_MEMLOCK)";
      break;
    default:
      break;
  }
  return Error{ErrorCode::transport_unsupported, why + "; or use transport: asio"};
}

Result<std::unique_ptr<Ring>> Ring::create(const Options& options, Counters& counters) {
  std::unique_ptr<Ring> ring(new Ring(counters));
  int result = -EINVAL;
  for (const unsigned flags : flag_sets) {
    if ((flags & IORING_SETUP_DEFER_TASKRUN) && !options.deferred_task_run) continue;
    io_uring_params params{};
    params.flags = flags;
    params.cq_entries = options.completion_entries;
    result = io_uring_queue_init_params(options.submission_entries, &ring->ring_, &params);
    if (result != -EINVAL) break;
  }
  if (result < 0) {
    ring->ring_.ring_fd = -1;
    return std::unexpected(kernel_denies("io_uring_setup", -result));
  }
  constexpr unsigned needed = IORING_FEAT_NODROP | IORING_FEAT_EXT_ARG | IORING_FEAT_FAST_POLL;
  if ((ring->ring_.features & needed) != needed)
    return std::unexpected(kernel_denies("io_uring_setup", EINVAL));
  return ring;
}

Ring::~Ring() {
  if (ring_.ring_fd >= 0) io_uring_queue_exit(&ring_);
}

Status Ring::enable() {
  // liburing 2.3 declares io_uring_enable_rings() but does not export it.
  const int result = io_uring_register(static_cast<unsigned>(ring_.ring_fd),
                                       IORING_REGISTER_ENABLE_RINGS, nullptr, 0);
  if (result < 0) {
    return std::unexpected(kernel_denies("io_uring_register", -result));
  }
  // A registered ring descriptor saves its look-up in every io_uring_enter. It belongs to the
  // thread; failing to get one costs only speed.
  if (io_uring_register_ring_fd(&ring_) == 1) enter_flags_ |= IORING_ENTER_REGISTERED_RING;
  if (can_sleep_without_iowait()) enter_flags_ |= enter_no_iowait;
  return {};
}

void Ring::disable() {
  io_uring_unregister_ring_fd(&ring_);
  enter_flags_ = 0;
}

bool Ring::can_sleep_without_iowait() const noexcept {
  return (ring_.features & feature_no_iowait) != 0;
}

io_uring_sqe* Ring::next_entry() {
  io_uring_sqe* entry = io_uring_get_sqe(&ring_);
  // A full queue is emptied into the kernel; that fails only for want of memory, and passes.
  for (int attempt = 0; entry == nullptr; ++attempt) {
    GREY_CHECK(attempt < 1000);
    ++counters_.submission_full;
    ++counters_.syscalls;
    io_uring_submit(&ring_);
    entry = io_uring_get_sqe(&ring_);
  }
  return entry;
}

void Ring::launch(io_uring_sqe* entry, Target& target, unsigned slot) {
  entry->user_data = target.user_data(slot);
  ++in_flight_;
}

void Ring::launch_quiet(io_uring_sqe* entry, Target& target, unsigned slot, int result) {
  entry->flags |= IOSQE_CQE_SKIP_SUCCESS;
  entry->user_data = quiet_launched() * Target::slots + Target::slot_quiet;
  quiet_.push_back({&target, slot, result});
  ++in_flight_;
}

void Ring::note_send(std::size_t bytes) {
  // More than half of what a turn receives (buffer_quota.h): one call more for its answers, not
  // two.
  constexpr std::size_t bytes_max = 320u << 10;
  unsubmitted_bytes_ += bytes;
  if (unsubmitted_bytes_ < bytes_max) return;
  // Not io_uring_submit(), which lets the kernel receive, too: the buffers that have just come back
  // would go to the same streams again and again, past all that wait for one.
  enter(0, 0, nullptr);
}

void Ring::submit_and_wait(Duration limit) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(limit);
  const __kernel_timespec timeout{.tv_sec = seconds.count(), .tv_nsec = (limit - seconds).count()};
  io_uring_getevents_arg argument{};
  if (limit != Duration::max()) argument.ts = reinterpret_cast<std::uintptr_t>(&timeout);
  enter(1, IORING_ENTER_GETEVENTS | IORING_ENTER_EXT_ARG, &argument);
  collect_rest();
}

/// Submits, with flags that liburing 2.3 has no way to pass. The result is of no interest: ETIME
/// and EINTR are ordinary ends of a sleep, and what the kernel does not take stays queued.
void Ring::enter(unsigned completions_min, unsigned flags, io_uring_getevents_arg* argument) {
  unsubmitted_bytes_ = 0;
  ++counters_.syscalls;
  io_uring_sq& queue = ring_.sq;
  queue.sqe_head = queue.sqe_tail;
  io_uring_smp_store_release(queue.ktail, queue.sqe_tail);
  io_uring_enter2(static_cast<unsigned>(ring_.enter_ring_fd), io_uring_sq_ready(&ring_),
                  completions_min, flags | enter_flags_, reinterpret_cast<sigset_t*>(argument),
                  argument != nullptr ? sizeof *argument : 0);
}

/// A kernel that was asked for one completion posts little more (Linux 6.13 and newer), though much
/// may have come while the thread slept. Its flag tells whether there is more, but may be left
/// over.
bool Ring::collect_rest() {
  constexpr int rounds_max = 16;
  unsigned before = io_uring_cq_ready(&ring_);
  for (int round = 0; round < rounds_max; ++round) {
    if ((IO_URING_READ_ONCE(*ring_.sq.kflags) & IORING_SQ_TASKRUN) == 0) return false;
    ++counters_.syscalls;
    io_uring_get_events(&ring_);
    const unsigned ready = io_uring_cq_ready(&ring_);
    if (ready == before) return true;
    before = ready;
  }
  return false;
}

void Ring::submit_and_poll() {
  constexpr unsigned holds_back = IORING_SQ_TASKRUN | IORING_SQ_CQ_OVERFLOW;
  if (io_uring_sq_ready(&ring_) == 0 && (IO_URING_READ_ONCE(*ring_.sq.kflags) & holds_back) == 0) {
    return;
  }
  enter(0, IORING_ENTER_GETEVENTS, nullptr);
}

void Ring::reap(CallbackClock& clock) {
  constexpr unsigned batch_max = 128;
  std::array<io_uring_cqe*, batch_max> batch;
  // What completes while a callback runs waits for the next turn, so that timers get theirs.
  unsigned left = io_uring_cq_ready(&ring_);
  if (!quiet_.empty()) collect_failures();
  if (has_preferred_) hand_out_preferred(left, clock);
  while (left > 0) {
    const unsigned count = io_uring_peek_batch_cqe(&ring_, batch.data(), std::min(left, batch_max));
    unsigned done = 0;
    bool look_again = false;
    while (done < count && !look_again) {
      const io_uring_cqe completion = *batch[done++];
      if ((completion.flags & IORING_CQE_F_MORE) == 0) --in_flight_;
      hand_out(completion, clock);
      // A stream that has more than a buffer holds has much: a preferred one must not wait for all
      // that others have brought of this kind.
      look_again = has_preferred_ && (completion.flags & IORING_CQE_F_SOCK_NONEMPTY) != 0;
    }
    io_uring_cq_advance(&ring_, done);
    counters_.completions += done;
    left = look_again ? 0 : left - done;
  }
  if (quiet_submitted_ > first_quiet_) end_quiet(clock);
}

void Ring::hand_out(const io_uring_cqe& completion, CallbackClock& clock) {
  clock.begin_callback();
  Target::from(completion.user_data)
      .on_completion(Target::slot_of(completion.user_data), completion.res, completion.flags);
}

void Ring::prefer(Target& target) {
  target.is_preferred = true;
  has_preferred_ = true;
}

/// Of the first `count`. They stay in the queue, for nobody, and are counted when their turn comes.
void Ring::hand_out_preferred(unsigned count, CallbackClock& clock) {
  unsigned head = 0;
  io_uring_cqe* entry = nullptr;
  io_uring_for_each_cqe(&ring_, head, entry) {
    if (count-- == 0) return;  // a callback may have brought more, also of those for no target
    if (!Target::from(entry->user_data).is_preferred) continue;
    const io_uring_cqe completion = *entry;
    entry->user_data = unanswered_.user_data(0);
    hand_out(completion, clock);
  }
}

void Ring::collect_failures() {
  // The kernel may yet tell of failures: those of entries that are still in the queue, and what the
  // completion queue had no room for.
  has_unknown_ends_ = io_uring_sq_ready(&ring_) > 0 || io_uring_cq_has_overflow(&ring_);
  if (!has_unknown_ends_) quiet_submitted_ = quiet_launched();
  unsigned head = 0;
  io_uring_cqe* completion = nullptr;
  io_uring_for_each_cqe(&ring_, head, completion) {
    if (Target::slot_of(completion->user_data) != Target::slot_quiet) continue;
    quiet_[completion->user_data / Target::slots - first_quiet_].result = completion->res;
    completion->user_data = unanswered_.user_data(0);
    ++in_flight_;  // counted for both of them
  }
}

/// Behind all else: who waits for an answer has it first.
void Ring::end_quiet(CallbackClock& clock) {
  const std::size_t count = quiet_submitted_ - first_quiet_;
  for (std::size_t i = 0; i < count; ++i) {
    const Quiet quiet = quiet_[i];
    --in_flight_;
    clock.begin_callback();
    quiet.target->on_completion(quiet.slot, quiet.result, 0);
  }
  first_quiet_ += count;
  quiet_.erase(quiet_.begin(), quiet_.begin() + static_cast<std::ptrdiff_t>(count));
}

int Ring::take_result(Target& target, unsigned slot) {
  const std::uint64_t wanted = target.user_data(slot);
  for (;;) {
    unsigned head = 0;
    io_uring_cqe* completion = nullptr;
    io_uring_for_each_cqe(&ring_, head, completion) {
      if (completion->user_data != wanted) continue;
      completion->user_data = unanswered_.user_data(0);  // for reap()
      return completion->res;
    }
    ++counters_.syscalls;
    io_uring_submit_and_wait(&ring_, io_uring_cq_ready(&ring_) + 1);
  }
}

}  // namespace grey::transport::uring
