// Disks that are full or fail, for writes that go through an io_uring: the C library never sees
// those, and the journal's are such.
#include <fcntl.h>
#include <liburing.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "apps/grey_torture/fault_layer/shared.h"

namespace {

using namespace grey::torture;

/// io_uring_enter2() is told a number only. Registering that number is where a ring is seen whole.
thread_local io_uring* ring_of_thread = nullptr;

/// An entry cannot be told which error to end with, so it is always EBADF.
void spoil(io_uring_sqe& write, const FaultControl& faults) noexcept {
  if (!fails(faults.write_error, write.fd)) {
    const bool syncs = (::fcntl(write.fd, F_GETFL) & O_DSYNC) != 0;
    if (!syncs || !fails(faults.sync_error, write.fd)) return;
    // Only its sync fails: the bytes may well be there after a restart.
    ::syscall(SYS_pwrite64, write.fd, write.addr, std::size_t{write.len}, write.off);
  }
  write.fd = -1;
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
  if (control() != nullptr && ring_of_thread != nullptr) {
    const io_uring_sq& queue = ring_of_thread->sq;
    for (unsigned i = *queue.khead; i != queue.sqe_tail; ++i) {
      io_uring_sqe& entry = queue.sqes[i & queue.ring_mask];
      if (entry.opcode == IORING_OP_WRITE) spoil(entry, *control());
    }
  }
  return real(ring, submissions, completions_min, flags, argument, argument_bytes);
}
