// The layer is loaded beside the C library here, not in front of it, and called by name.
#include <dlfcn.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string>

#include "apps/grey_torture/fault_layer/control.h"

namespace grey::torture {
namespace {

TEST(FaultLayer, SyncsFailOnlyWhereADiskCouldMakeThem) {
  const int file = ::memfd_create("faults", MFD_CLOEXEC);
  ASSERT_EQ(::ftruncate(file, sizeof(FaultControl)), 0);
  void* page = ::mmap(nullptr, sizeof(FaultControl), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  ASSERT_NE(page, MAP_FAILED);
  ::setenv(fault_file_variable, ("/proc/self/fd/" + std::to_string(file)).c_str(), 1);
  void* const layer = ::dlopen(FAULT_LAYER, RTLD_NOW | RTLD_LOCAL);
  ASSERT_NE(layer, nullptr) << ::dlerror();
  const auto sync_range =
      reinterpret_cast<decltype(&::sync_file_range)>(::dlsym(layer, "sync_file_range"));
  FaultControl& control = *static_cast<FaultControl*>(page);
  control.sync_error = EIO;

  EXPECT_EQ(sync_range(file, 0, 0, 0), 0);
  EXPECT_EQ(control.harmed, 0u);

  EXPECT_EQ(sync_range(file, 0, 0, SYNC_FILE_RANGE_WRITE), -1);
  EXPECT_EQ(errno, EIO);
  EXPECT_EQ(control.harmed, 1u);
}

}  // namespace
}  // namespace grey::torture
