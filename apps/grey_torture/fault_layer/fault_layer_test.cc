// The layer is loaded beside the libraries here, not in front of them, and called by name.
#include <dlfcn.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <liburing.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string>

#include "apps/grey_torture/fault_layer/control.h"

namespace grey::torture {
namespace {

std::string path_of(int file) { return "/proc/self/fd/" + std::to_string(file); }

class FaultLayer : public ::testing::Test {
 protected:
  // The layer looks for its file once, when it is loaded.
  static void SetUpTestSuite() {
    const int file = ::memfd_create("faults", MFD_CLOEXEC);
    ASSERT_EQ(::ftruncate(file, sizeof(FaultControl)), 0);
    void* page = ::mmap(nullptr, sizeof(FaultControl), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    ASSERT_NE(page, MAP_FAILED);
    control_ = static_cast<FaultControl*>(page);
    ::setenv(fault_file_variable, path_of(file).c_str(), 1);
    layer_ = ::dlopen(FAULT_LAYER, RTLD_NOW | RTLD_LOCAL);
    ASSERT_NE(layer_, nullptr) << ::dlerror();
  }
  void TearDown() override {
    control_->write_error = control_->sync_error = 0;
    control_->harmed = 0;
    ::close(file_);
  }

  template <typename Function>
  static Function* replaced(Function&, const char* name) {
    return reinterpret_cast<Function*>(::dlsym(layer_, name));
  }
  /// The result of appending four bytes to the file through a ring.
  int append_through_ring(int open_flags) const {
    const int file = ::open(path_of(file_).c_str(), O_WRONLY | O_CLOEXEC | open_flags);
    io_uring ring{};
    EXPECT_EQ(io_uring_queue_init(4, &ring, 0), 0);
    EXPECT_EQ(replaced(io_uring_register_ring_fd, "io_uring_register_ring_fd")(&ring), 1);
    io_uring_prep_write(io_uring_get_sqe(&ring), file, "grey", 4, static_cast<__u64>(size()));
    *ring.sq.ktail = ring.sq.sqe_tail;
    replaced(io_uring_enter2, "io_uring_enter2")(static_cast<unsigned>(ring.ring_fd), 1, 1,
                                                 IORING_ENTER_GETEVENTS, nullptr, 0);
    const int result = ring.cq.cqes[0].res;
    replaced(io_uring_unregister_ring_fd, "io_uring_unregister_ring_fd")(&ring);
    io_uring_queue_exit(&ring);
    ::close(file);
    return result;
  }
  off_t size() const { return ::lseek(file_, 0, SEEK_END); }

  static inline FaultControl* control_ = nullptr;
  static inline void* layer_ = nullptr;
  const int file_ = ::memfd_create("data", MFD_CLOEXEC);
};

TEST_F(FaultLayer, SyncsFailOnlyWhereADiskCouldMakeThem) {
  const auto sync_range = replaced(sync_file_range, "sync_file_range");
  control_->sync_error = EIO;

  EXPECT_EQ(sync_range(file_, 0, 0, 0), 0);
  EXPECT_EQ(control_->harmed, 0u);

  EXPECT_EQ(sync_range(file_, 0, 0, SYNC_FILE_RANGE_WRITE), -1);
  EXPECT_EQ(errno, EIO);
  EXPECT_EQ(control_->harmed, 1u);
}

TEST_F(FaultLayer, AWriteThroughARingFailsAndLeavesNothing) {
  EXPECT_EQ(append_through_ring(O_DSYNC), 4);
  control_->write_error = ENOSPC;
  EXPECT_LT(append_through_ring(O_DSYNC), 0);
  EXPECT_EQ(size(), 4);
  EXPECT_EQ(control_->harmed, 1u);
}

TEST_F(FaultLayer, AWriteThroughARingWhoseSyncFailsLeavesItsBytes) {
  control_->sync_error = EIO;
  EXPECT_EQ(append_through_ring(0), 4);
  EXPECT_LT(append_through_ring(O_DSYNC), 0);
  EXPECT_EQ(size(), 8);
  EXPECT_EQ(control_->harmed, 1u);
}

}  // namespace
}  // namespace grey::torture
