// Disks that are full, fail or stall.
#include "apps/grey_torture/fault_layer/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>

#include "apps/grey_torture/fault_layer/shared.h"

namespace grey::torture {
namespace {

/// True if a call for this file is to fail with `error`, one of control()'s; errno says how.
bool fails(const std::atomic<std::int32_t>& error, int file) noexcept {
  const int number = error.load(std::memory_order_relaxed);
  if (number == 0 || !is_on_disk(file)) return false;
  ++control()->harmed;
  errno = number;
  return true;
}

bool write_fails(int file) noexcept {
  return control() != nullptr && fails(control()->write_error, file);
}

/// Of the file's device. Most groups of the journal are 4096 bytes: none would be cut if that were
/// assumed.
std::size_t device_block_bytes(int file) noexcept {
  struct statx status{};
  ::statx(file, "", AT_EMPTY_PATH, STATX_DIOALIGN, &status);  // Linux 6.1
  const std::size_t bytes = std::max(status.stx_dio_offset_align, status.stx_dio_mem_align);
  return bytes != 0 ? bytes : 4096;  // no device has larger ones
}

/// How many of so many bytes a write takes. One past the page cache ends between two blocks of the
/// device or not at all.
std::size_t accepted(int file, std::size_t size) noexcept {
  if (size < 2 || control() == nullptr || control()->writes_are_short == 0 || !is_on_disk(file)) {
    return size;
  }
  const bool is_direct = (::fcntl(file, F_GETFL) & O_DIRECT) != 0;
  const std::size_t block_bytes = is_direct ? device_block_bytes(file) : 1;
  const std::size_t taken = size / 2 / block_bytes * block_bytes;
  if (taken == 0) return size;
  ++control()->harmed;
  return taken;
}

void wait_while_syncs_stall(int file) noexcept {
  if (control()->syncs_stall == 0 || !is_on_disk(file)) return;
  ++control()->harmed;
  constexpr timespec pause{0, 5'000'000};
  while (control()->syncs_stall != 0) ::nanosleep(&pause, nullptr);
}

bool sync_fails(int file) noexcept {
  if (control() == nullptr) return false;
  wait_while_syncs_stall(file);
  return fails(control()->sync_error, file);
}

}  // namespace

bool is_on_disk(int file) noexcept {
  struct stat status;
  return file > STDERR_FILENO && ::fstat(file, &status) == 0 && S_ISREG(status.st_mode);
}

bool disks_misbehave() noexcept {
  const FaultControl* const faults = control();
  return faults != nullptr && (faults->write_error != 0 || faults->sync_error != 0 ||
                               faults->syncs_stall != 0 || faults->writes_are_short != 0);
}

ssize_t faulty_pwrite(int file, const void* bytes, std::size_t size, off_t offset) noexcept {
  static const auto real = next<decltype(::pwrite)>("pwrite");
  if (write_fails(file)) return -1;
  const bool syncs = disks_misbehave() && (::fcntl(file, F_GETFL) & O_DSYNC) != 0;
  // Each the worse way: a process that is killed meanwhile has written nothing, and one that is
  // told of a failure may find the bytes after its restart.
  if (syncs) wait_while_syncs_stall(file);
  const ssize_t written = real(file, bytes, accepted(file, size), offset);
  return syncs && fails(control()->sync_error, file) ? -1 : written;
}

}  // namespace grey::torture

using namespace grey::torture;

GREY_REPLACES ssize_t write(int file, const void* bytes, size_t size) {
  static const auto real = next<decltype(::write)>("write");
  return write_fails(file) ? -1 : real(file, bytes, accepted(file, size));
}

GREY_REPLACES ssize_t writev(int file, const iovec* parts, int count) {
  static const auto real = next<decltype(::writev)>("writev");
  return write_fails(file) ? -1 : real(file, parts, count);
}

GREY_REPLACES ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
  return faulty_pwrite(file, bytes, size, offset);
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
