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
#include <thread>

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
  void SetUp() override {
    ASSERT_EQ(io_uring_queue_init(4, &ring_, 0), 0);
    ASSERT_EQ(replaced(io_uring_register_ring_fd, "io_uring_register_ring_fd")(&ring_), 1);
  }
  void TearDown() override {
    control_->write_error = control_->sync_error = 0;
    control_->syncs_stall = control_->writes_are_short = 0;
    control_->harmed = 0;
    replaced(io_uring_unregister_ring_fd, "io_uring_unregister_ring_fd")(&ring_);
    io_uring_queue_exit(&ring_);
    ::close(writer_);
    ::close(file_);
  }

  template <typename Function>
  static Function* replaced(Function&, const char* name) {
    return reinterpret_cast<Function*>(::dlsym(layer_, name));
  }
  /// Of four bytes to the end of the file; not yet submitted.
  void prepare_append(int open_flags) {
    ::close(writer_);
    writer_ = ::open(path_of(file_).c_str(), O_WRONLY | O_CLOEXEC | open_flags);
    io_uring_sqe* const entry = io_uring_get_sqe(&ring_);
    io_uring_prep_write(entry, writer_, "grey", 4, static_cast<__u64>(size()));
    entry->user_data = ++appends_;
  }
  void enter() {
    *ring_.sq.ktail = ring_.sq.sqe_head = ring_.sq.sqe_tail;
    replaced(io_uring_enter2, "io_uring_enter2")(static_cast<unsigned>(ring_.ring_fd), 1, 0, 0,
                                                 nullptr, 0);
  }
  /// Waits for that of the last append, which is to be the only completion.
  int result() {
    io_uring_cqe* completion = nullptr;
    EXPECT_EQ(io_uring_wait_cqe(&ring_, &completion), 0);
    EXPECT_EQ(io_uring_cq_ready(&ring_), 1u);
    EXPECT_EQ(completion->user_data, appends_);
    const int result = completion->res;
    io_uring_cqe_seen(&ring_, completion);
    return result;
  }
  int append_through_ring(int open_flags) {
    prepare_append(open_flags);
    enter();
    return result();
  }
  off_t size() const { return ::lseek(file_, 0, SEEK_END); }

  static inline FaultControl* control_ = nullptr;
  static inline void* layer_ = nullptr;
  const int file_ = ::memfd_create("data", MFD_CLOEXEC);
  int writer_ = -1;
  io_uring ring_{};
  std::uint64_t appends_ = 0;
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
  EXPECT_EQ(append_through_ring(O_DSYNC), -ENOSPC);
  EXPECT_EQ(size(), 4);
  EXPECT_EQ(control_->harmed, 1u);
}

TEST_F(FaultLayer, AWriteThroughARingWhoseSyncFailsLeavesItsBytes) {
  control_->sync_error = EIO;
  EXPECT_EQ(append_through_ring(0), 4);
  EXPECT_EQ(append_through_ring(O_DSYNC), -EIO);
  EXPECT_EQ(size(), 8);
  EXPECT_EQ(control_->harmed, 1u);
}

TEST_F(FaultLayer, AWriteThroughARingIsShort) {
  control_->writes_are_short = 1;
  EXPECT_EQ(append_through_ring(O_DSYNC), 2);
  EXPECT_EQ(size(), 2);
}

TEST_F(FaultLayer, AWriteThroughARingStallsWithNothingWrittenAndItsThreadGoesOn) {
  control_->syncs_stall = 1;
  prepare_append(O_DSYNC);
  enter();
  while (control_->harmed == 0 && io_uring_cq_ready(&ring_) == 0) std::this_thread::yield();
  EXPECT_EQ(io_uring_cq_ready(&ring_), 0u);
  EXPECT_EQ(size(), 0);

  control_->syncs_stall = 0;
  EXPECT_EQ(result(), 4);
  EXPECT_EQ(size(), 4);
}

TEST_F(FaultLayer, NoWayOfSubmittingPassesItBy) {
  control_->write_error = ENOSPC;
  prepare_append(0);
  replaced(io_uring_submit, "io_uring_submit")(&ring_);
  EXPECT_EQ(result(), -ENOSPC);
  prepare_append(0);
  replaced(io_uring_submit_and_wait, "io_uring_submit_and_wait")(&ring_, 1);
  EXPECT_EQ(result(), -ENOSPC);
}

}  // namespace
}  // namespace grey::torture
