// Reads that wait for the device: that this is noticed, and that many of them can wait at once.
#include <fcntl.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <atomic>
#include <latch>
#include <thread>

#include "storage/rocksdb/device_watch.h"
#include "tests/storage/rocksdb_fixture.h"
#include "tests/storage/stalling_file_system.h"

namespace grey::storage {
namespace {

using std::chrono::microseconds;

ReadTimes from_device(int waited_us) {
  return {.device = microseconds(waited_us), .computed = microseconds(20)};
}
const ReadTimes from_memory = from_device(0);

bool is_bound_after(DeviceWatch& watch, const ReadTimes& read) {
  for (int i = 0; i < 500; ++i) watch.note(read);
  return watch.is_device_bound();
}

TEST(DeviceWatch, FollowsTheReads) {
  DeviceWatch watch;
  EXPECT_FALSE(is_bound_after(watch, from_memory));
  EXPECT_TRUE(is_bound_after(watch, from_device(1000)));
  EXPECT_FALSE(is_bound_after(watch, from_memory));
}

TEST(DeviceWatch, OneReadInFiveIsEnoughIfTheDeviceIsSlow) {
  DeviceWatch watch;
  for (int i = 0; i < 1000; ++i) {
    watch.note(i % 5 == 0 ? from_device(1000) : from_memory);
    ASSERT_TRUE(watch.is_device_bound()) << i;
  }
}

TEST(DeviceWatch, NearTheThresholdItStaysAsItIs) {
  DeviceWatch watch;
  EXPECT_FALSE(is_bound_after(watch, from_device(45)));
  EXPECT_TRUE(is_bound_after(watch, from_device(70)));
  EXPECT_TRUE(is_bound_after(watch, from_device(45)));
  EXPECT_FALSE(is_bound_after(watch, from_device(25)));
}

TEST(DeviceWatch, ProcessorsThatAreShorterStillKeepTheThreadsFew) {
  DeviceWatch watch;
  ReadTimes crowded = from_device(200);
  crowded.queued = microseconds(500);
  EXPECT_FALSE(is_bound_after(watch, crowded));
  crowded.device = microseconds(1000);
  EXPECT_TRUE(is_bound_after(watch, crowded));
}

TEST(DeviceWatch, WaitingForALockOrAProcessorIsNotWaitingForTheDevice) {
  const ThreadUsage began{microseconds(7), microseconds(5), 32};
  ThreadUsage ended{microseconds(1007), microseconds(25), 32};
  EXPECT_EQ(ReadTimes::between(began, ended, {}).device, Duration());
  ended.sectors_read += 8;
  EXPECT_EQ(ReadTimes::between(began, ended, microseconds(900)).device, microseconds(80));
  EXPECT_EQ(ReadTimes::between(began, ended, microseconds(999)).device, Duration());
}

long sectors_read() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  return usage.ru_inblock;
}

class SlowDevice : public RocksDbFixture {
 protected:
  SlowDevice() {
    options_.file_system = std::make_shared<StallingFileSystem>(
        disk_, [this](const std::string& call, const std::string&) {
          if (is_slow_ && call == "read")
            std::this_thread::sleep_for(std::chrono::milliseconds(200));
        });
  }
  /// Key 1 is in a table, and in no cache of RocksDB's.
  void fill() {
    ASSERT_EQ(commit(1, 1000), ErrorCode::ok);
    ASSERT_TRUE(RocksDbEngine::close_with_checkpoint(std::move(engine_)));
    open();
    is_slow_ = true;
  }
  /// False where there is no device, or the kernel does not count its reads.
  bool forget_tables() {
    bool has_device = false;
    for (const auto& entry : std::filesystem::directory_iterator(path_)) {
      if (entry.path().extension() != ".sst") continue;
      const int file = ::open(entry.path().c_str(), O_RDONLY | O_CLOEXEC);
      const long before = sectors_read();
      char byte = 0;
      ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
      has_device = ::read(file, &byte, 1) == 1 && sectors_read() > before;
      ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
      ::close(file);
    }
    return has_device;
  }

  std::atomic<bool> is_slow_ = false;
};

TEST_F(SlowDevice, IsNoticedByAGet) {
  fill();
  const bool has_device = forget_tables();
  ASSERT_FALSE(engine_->is_device_bound());
  EXPECT_TRUE(holds(1));
  EXPECT_EQ(engine_->is_device_bound(), has_device);
}

TEST_F(SlowDevice, IsNoticedByAPeek) {
  fill();
  const bool has_device = forget_tables();
  EXPECT_TRUE(peek({"n1"}).at(0).is_known);
  EXPECT_EQ(engine_->is_device_bound(), has_device);
}

TEST_F(SlowDevice, IsNoticedBehindAReadThatNeededNone) {
  fill();
  ASSERT_EQ(commit(2), ErrorCode::ok);
  const bool has_device = forget_tables();
  bool has_ended = false;
  engine_->run(
      [](BlockingReader& reader) {
        EXPECT_TRUE(reader.get("n2").value());
        EXPECT_TRUE(reader.get("n1").value());
        return Bytes();
      },
      [&](const Result<Bytes>&) { has_ended = true; });
  executor_.run_until([&] { return has_ended; });
  EXPECT_EQ(engine_->is_device_bound(), has_device);
}

TEST_F(SlowDevice, IsNotBlamedForWhatTheKernelHasCached) {
  fill();
  const long before = sectors_read();
  EXPECT_TRUE(holds(1));
  const bool was_cached = sectors_read() == before;  // the kernel may forget at any time
  EXPECT_FALSE(was_cached && engine_->is_device_bound());
}

TEST_F(SlowDevice, SmallJobsWaitSideBySideUpToTheirNumberAndHoldUpNoOthers) {
  constexpr std::size_t more = 3;
  ASSERT_EQ(commit(1), ErrorCode::ok);
  const std::size_t at_once = options_.small_reader_threads;
  std::latch device(1);
  std::atomic<std::size_t> begun = 0;
  std::size_t ended = 0;
  for (std::size_t i = 0; i < at_once + more; ++i) {
    engine_->run_small(
        [&](BlockingReader&) {
          ++begun;
          device.wait();
          return Bytes();
        },
        [&](const Result<Bytes>& result) { ended += result ? 1 : 0; });
  }
  while (begun < at_once) std::this_thread::yield();
  EXPECT_TRUE(holds(1));
  EXPECT_EQ(engine_->counters().queued_reads, more);
  device.count_down();
  executor_.run_until([&] { return ended == at_once + more; });
}

/// While it lives no thread can be made: each would need more addresses than there are.
class NoFurtherThreads {
 public:
  NoFurtherThreads() {
    ::pthread_getattr_default_np(&usual_);
    pthread_attr_t vast;
    ::pthread_attr_init(&vast);
    ::pthread_attr_setstacksize(&vast, std::size_t{1} << 60);
    ::pthread_setattr_default_np(&vast);
    ::pthread_attr_destroy(&vast);
  }
  ~NoFurtherThreads() {
    ::pthread_setattr_default_np(&usual_);
    ::pthread_attr_destroy(&usual_);
  }
  NoFurtherThreads(const NoFurtherThreads&) = delete;
  NoFurtherThreads& operator=(const NoFurtherThreads&) = delete;

 private:
  pthread_attr_t usual_{};
};

TEST_F(SlowDevice, WithoutFurtherThreadsAllIsReadAndThatIsToldOnce) {
  constexpr int jobs = 10;
  const auto told = std::make_shared<std::atomic<int>>(0);
  options_.on_note = [told](std::string_view line) {
    if (line.contains("wait for 1 of 32: raise the limit")) ++*told;
  };
  open();
  const std::uint64_t threads = engine_->counters().reader_threads;
  const NoFurtherThreads limit;
  int ended = 0;
  for (int i = 0; i < jobs; ++i) {
    engine_->run_small([](BlockingReader&) { return Bytes(); },
                       [&](const Result<Bytes>& result) { ended += result ? 1 : 0; });
  }
  executor_.run_until([&] { return ended == jobs; });
  EXPECT_EQ(engine_->counters().reader_threads, threads);
  EXPECT_EQ(*told, 1);
}

TEST_F(SlowDevice, AnEngineMayEndWhileItsThreadsAreBeingMade) {
  for (int round = 0; round < 20; ++round) {
    for (int i = 0; i < 100; ++i) {
      engine_->run_small(
          [](BlockingReader&) {
            std::this_thread::sleep_for(microseconds(200));
            return Bytes();
          },
          [](const Result<Bytes>&) { ADD_FAILURE() << "delivered after the end"; });
    }
    std::this_thread::sleep_for(microseconds(50 * round));
    open();
  }
  executor_.run_posted();
}

}  // namespace
}  // namespace grey::storage
