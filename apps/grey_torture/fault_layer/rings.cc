// Writes that go through an io_uring, as the journal's do: the C library never sees those. While a
// disk is to misbehave, such a write is taken out of the ring. A thread makes it with pwrite(),
// where it meets the same faults as all others (files.cc), and puts the result into the ring as the
// write's completion (IORING_OP_MSG_RING, io_uring_enter(2)).
#include <liburing.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include "apps/grey_torture/fault_layer/files.h"
#include "apps/grey_torture/fault_layer/shared.h"

namespace {

using namespace grey::torture;

/// io_uring_enter2() is told a number only. Registering that number is where a ring is seen whole.
thread_local io_uring* ring_of_thread = nullptr;

/// False if it could not be told.
bool complete(int ring_file, std::uint64_t user_data, int result) noexcept {
  io_uring own{};
  if (io_uring_queue_init(1, &own, 0) < 0) return false;
  io_uring_prep_msg_ring(io_uring_get_sqe(&own), ring_file, static_cast<unsigned>(result),
                         user_data, 0);
  io_uring_submit(&own);
  io_uring_cqe* sent = nullptr;
  while (io_uring_wait_cqe(&own, &sent) == -EINTR) continue;
  const bool is_told = sent != nullptr && sent->res >= 0;
  io_uring_queue_exit(&own);
  return is_told;
}

/// The ring, the file and the bytes are there until then: their owner waits for the completion.
void write_beside(int ring_file, const io_uring_sqe& write) noexcept {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): that is how the kernel is told addresses
  const auto* bytes = reinterpret_cast<const void*>(write.addr);
  const ssize_t written = faulty_pwrite(write.fd, bytes, write.len, static_cast<off_t>(write.off));
  if (complete(ring_file, write.user_data, written < 0 ? -errno : static_cast<int>(written)))
    return;
  // A write that never ends would look like a fault of the program.
  (void)std::fputs("fault layer: cannot complete a write of an io_uring\n", stderr);
  std::abort();
}

/// Of the entries that the kernel has not seen yet.
void take_writes(const io_uring* ring) noexcept {
  if (ring == nullptr || !disks_misbehave()) return;
  for (unsigned i = *ring->sq.khead; i != ring->sq.sqe_tail; ++i) {
    io_uring_sqe& entry = ring->sq.sqes[i & ring->sq.ring_mask];
    if (entry.opcode != IORING_OP_WRITE || !is_on_disk(entry.fd)) continue;
    std::thread(write_beside, ring->ring_fd, entry).detach();
    io_uring_prep_nop(&entry);
    entry.flags = IOSQE_CQE_SKIP_SUCCESS;
  }
}

}  // namespace

GREY_REPLACES int io_uring_register_ring_fd(io_uring* ring) {
  static const auto real = next<decltype(::io_uring_register_ring_fd)>("io_uring_register_ring_fd");
  ring_of_thread = ring;
  return real(ring);
}

GREY_REPLACES int io_uring_unregister_ring_fd(io_uring* ring) {
  static const auto real =
      next<decltype(::io_uring_unregister_ring_fd)>("io_uring_unregister_ring_fd");
  ring_of_thread = nullptr;
  return real(ring);
}

GREY_REPLACES int io_uring_enter2(unsigned ring, unsigned submissions, unsigned completions_min,
                                  unsigned flags, sigset_t* argument, size_t argument_bytes) {
  static const auto real = next<decltype(::io_uring_enter2)>("io_uring_enter2");
  take_writes(ring_of_thread);
  return real(ring, submissions, completions_min, flags, argument, argument_bytes);
}

GREY_REPLACES int io_uring_submit(io_uring* ring) {
  static const auto real = next<decltype(::io_uring_submit)>("io_uring_submit");
  take_writes(ring);
  return real(ring);
}

GREY_REPLACES int io_uring_submit_and_wait(io_uring* ring, unsigned completions_min) {
  static const auto real = next<decltype(::io_uring_submit_and_wait)>("io_uring_submit_and_wait");
  take_writes(ring);
  return real(ring, completions_min);
}
