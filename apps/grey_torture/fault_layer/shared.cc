#include "apps/grey_torture/fault_layer/shared.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace grey::torture {

namespace {

FaultControl* the_control = nullptr;

__attribute__((constructor)) void map_control() {
  const char* path = std::getenv(fault_file_variable);  // NOLINT(concurrency-mt-unsafe)
  if (path == nullptr) return;
  const int file = ::open(path, O_RDWR | O_CLOEXEC);
  if (file < 0) return;
  void* page = ::mmap(nullptr, sizeof(FaultControl), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  ::close(file);
  if (page == MAP_FAILED) return;
  the_control = static_cast<FaultControl*>(page);
  ++the_control->users;
}

}  // namespace

FaultControl* control() noexcept { return the_control; }

bool is_on_disk(int file) noexcept {
  struct stat status;
  return file > STDERR_FILENO && ::fstat(file, &status) == 0 && S_ISREG(status.st_mode);
}

bool fails(const std::atomic<std::int32_t>& error, int file) noexcept {
  const int number = error.load(std::memory_order_relaxed);
  if (number == 0 || !is_on_disk(file)) return false;
  ++control()->harmed;
  errno = number;
  return true;
}

}  // namespace grey::torture
