// Disks that are full, fail or stall.
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <ctime>

#include "apps/grey_torture/fault_layer/shared.h"

namespace {

using namespace grey::torture;

bool write_fails(int file) noexcept {
  return control() != nullptr && fails(control()->write_error, file);
}

/// How many of so many bytes a write takes. One past the page cache ends between two blocks of the
/// device or not at all.
std::size_t accepted(int file, std::size_t size) noexcept {
  if (size < 2 || control() == nullptr || control()->writes_are_short == 0 || !is_on_disk(file)) {
    return size;
  }
  constexpr std::size_t block_bytes = 4096;  // no device has larger ones
  const bool is_direct = (::fcntl(file, F_GETFL) & O_DIRECT) != 0;
  const std::size_t taken = is_direct ? size / 2 / block_bytes * block_bytes : size / 2;
  if (taken == 0) return size;
  ++control()->harmed;
  return taken;
}

/// The same; waits first, if syncs stall.
bool sync_fails(int file) noexcept {
  if (control() == nullptr) return false;
  if (control()->syncs_stall != 0 && is_on_disk(file)) {
    ++control()->harmed;
    constexpr timespec pause{0, 5'000'000};
    while (control()->syncs_stall != 0) ::nanosleep(&pause, nullptr);
  }
  return fails(control()->sync_error, file);
}

}  // namespace

GREY_REPLACES ssize_t write(int file, const void* bytes, size_t size) {
  static const auto real = next<decltype(::write)>("write");
  return write_fails(file) ? -1 : real(file, bytes, accepted(file, size));
}

GREY_REPLACES ssize_t writev(int file, const iovec* parts, int count) {
  static const auto real = next<decltype(::writev)>("writev");
  return write_fails(file) ? -1 : real(file, parts, count);
}

GREY_REPLACES ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
  static const auto real = next<decltype(::pwrite)>("pwrite");
  return write_fails(file) ? -1 : real(file, bytes, accepted(file, size), offset);
}

GREY_REPLACES int fallocate(int file, int mode, off_t offset, off_t size) {
  static const auto real = next<decltype(::fallocate)>("fallocate");
  return write_fails(file) ? -1 : real(file, mode, offset, size);
}

GREY_REPLACES int fsync(int file) {
  static const auto real = next<decltype(::fsync)>("fsync");
  return sync_fails(file) ? -1 : real(file);
}

GREY_REPLACES int fdatasync(int file) {
  static const auto real = next<decltype(::fdatasync)>("fdatasync");
  return sync_fails(file) ? -1 : real(file);
}

GREY_REPLACES int sync_file_range(int file, off64_t offset, off64_t size, unsigned flags) {
  static const auto real = next<decltype(::sync_file_range)>("sync_file_range");
  // Without flags the kernel does not go to the disk. RocksDB asks so, of each new file, whether
  // the call exists, and aborts at an error that no kernel gives.
  return flags != 0 && sync_fails(file) ? -1 : real(file, offset, size, flags);
}
