// One io_uring: set-up with the best flags the kernel knows, submission in batches, reaping.
// Operations prepared during a loop turn reach the kernel together, with the one system call that
// also waits. A ring is made disabled on any thread; the thread that calls enable() is the only one
// that may use it from then on (SINGLE_ISSUER), and completions are worked on only while that
// thread waits (DEFER_TASKRUN), never in the middle of a callback.
#pragma once
#include <liburing.h>

#include <memory>
#include <vector>

#include "base/error.h"
#include "transport/callback_clock.h"
#include "transport/uring/counters.h"
#include "transport/uring/target.h"

namespace grey::transport::uring {

class Ring {
 public:
  struct Options {
    unsigned submission_entries = 1024;
    /// A multishot operation completes many times, so more room than for submissions.
    unsigned completion_entries = 8192;
    /// False: do without it, as on Linux 6.0 (completions then also interrupt callbacks' system
    /// calls).
    bool deferred_task_run = true;
  };

  /// Fails with transport_unsupported if the kernel denies or lacks io_uring (the detail says why
  /// and what to do), or transport_io.
  static Result<std::unique_ptr<Ring>> create(const Options& options, Counters& counters);
  ~Ring();
  Ring(const Ring&) = delete;
  Ring& operator=(const Ring&) = delete;

  /// Hands the ring to the calling thread, once and for ever.
  Status enable();
  /// The ring's thread is done with it.
  void disable();

  /// An entry to be filled by io_uring_prep_*(), then launched at once.
  io_uring_sqe* next_entry();
  /// Aims the prepared entry's completions at `target`; it is submitted at the next wait or poll.
  void launch(io_uring_sqe* entry, Target& target, unsigned slot);
  /// The same for an operation that ends while it is submitted, whether it succeeds (then with
  /// `result`) or not. The kernel tells only of failures, so that success does not end the next
  /// wait. Whatever ends that, reap() hands out these completions, too, after the others.
  void launch_quiet(io_uring_sqe* entry, Target& target, unsigned slot, int result);
  /// How many have been launched, and of how many the next (or present) reap() tells the end.
  std::uint64_t quiet_launched() const noexcept { return first_quiet_ + quiet_.size(); }
  std::uint64_t quiet_submitted() const noexcept { return quiet_submitted_; }

  /// A send of so many bytes has been launched. When they add up they are submitted at once: the
  /// kernel then copies them out of the processor's cache, and the peer need not wait for the rest.
  void note_send(std::size_t bytes);

  /// Submits, then sleeps until a completion or for at most `limit` (never: no limit).
  void submit_and_wait(Duration limit);
  /// Submits and lets the kernel post what has completed, without sleeping; no system call if there
  /// is nothing of either.
  void submit_and_poll();
  /// Lets the kernel post what has completed since; no system call if its flag says that there is
  /// nothing. True if the flag has promised more than there was: it stays up then until something
  /// does complete.
  bool collect_rest();
  /// Hands the completions that are there to their targets, each a callback to `clock`. Once a
  /// target is preferred it may leave some, where a stream brings much.
  void reap(CallbackClock& clock);
  unsigned completions() const noexcept { return io_uring_cq_ready(&ring_); }
  bool has_completions() const noexcept { return completions() > 0; }
  /// From now on the target's completions are the first of each reap().
  void prefer(Target& target);

  /// Waits for the only completion of the operation launched in this slot, and keeps it from
  /// `target`. Those of others stay where they are.
  int take_result(Target& target, unsigned slot);

  /// Quiet operations that reap() could not tell the end of: the next wait must not be long.
  bool has_unknown_ends() const noexcept { return has_unknown_ends_; }
  /// Operations whose last completion has not been reaped.
  std::size_t in_flight() const noexcept { return in_flight_; }
  io_uring* raw() noexcept { return &ring_; }
  /// Otherwise the kernel may count a loop that sleeps as waiting for a disk (iowait, I/O
  /// pressure).
  bool can_sleep_without_iowait() const noexcept;
  bool deferred_task_run() const noexcept {
    return (ring_.flags & IORING_SETUP_DEFER_TASKRUN) != 0;
  }

 private:
  struct Quiet {
    Target* target;
    unsigned slot;
    int result;
  };

  explicit Ring(Counters& counters) : counters_(counters) {}
  void enter(unsigned completions_min, unsigned flags, io_uring_getevents_arg* argument);
  void hand_out(const io_uring_cqe& completion, CallbackClock& clock);
  void hand_out_preferred(unsigned count, CallbackClock& clock);
  void collect_failures();
  void end_quiet(CallbackClock& clock);

  Counters& counters_;
  io_uring ring_{};
  unsigned enter_flags_ = 0;
  std::size_t in_flight_ = 0;
  std::size_t unsubmitted_bytes_ = 0;
  Unanswered unanswered_;
  std::vector<Quiet> quiet_;
  std::uint64_t first_quiet_ = 0;  // the number of its first
  std::uint64_t quiet_submitted_ = 0;
  bool has_unknown_ends_ = false;
  bool has_preferred_ = false;
};

/// transport_unsupported: why `system_call` probably failed with `error_number`, and what to do.
Error kernel_denies(const std::string& system_call, int error_number);

}  // namespace grey::transport::uring
