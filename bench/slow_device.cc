// For LD_PRELOAD: a device like a cloud's block storage, which is far away and serves many reads at
// once. Each pread() that the kernel's cache cannot serve takes a millisecond at least.
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <thread>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): the library's are reserved
extern "C" ssize_t pread(int file, void* to, std::size_t bytes, off_t offset) {
  const iovec buffer{to, bytes};
  const ssize_t cached = ::preadv2(file, &buffer, 1, offset, RWF_NOWAIT);
  if (cached == static_cast<ssize_t>(bytes)) return cached;
  std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return ::syscall(SYS_pread64, file, to, bytes, offset);
}
