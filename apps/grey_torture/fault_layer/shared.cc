#include "apps/grey_torture/fault_layer/shared.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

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

}  // namespace grey::torture
