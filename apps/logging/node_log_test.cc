// The log over real descriptors: pipes whose readers are there, slow, or gone.
#include "apps/logging/node_log.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace grey::logging {
namespace {

using namespace std::chrono_literals;

class Logging : public ::testing::Test {
 protected:
  Logging() {
    ::signal(SIGPIPE, SIG_IGN);
    int ends[2] = {-1, -1};
    EXPECT_EQ(::pipe2(ends, O_CLOEXEC), 0);
    reader_ = ends[0];
    writer_ = ends[1];
  }
  ~Logging() override {
    close_reader();
    // Not the writing end: a writer's thread may hold it still.
  }
  void close_reader() {
    if (reader_ >= 0) ::close(std::exchange(reader_, -1));
  }
  NodeLogOptions options() const {
    return {.node = 3, .descriptor = writer_, .writer = {.flush_timeout = 60s}};
  }
  /// What the pipe holds until all writing ends of this process are closed.
  std::string read_to_the_end() {
    ::close(writer_);
    std::string out;
    char buffer[4096];
    for (ssize_t size = 0; (size = ::read(reader_, buffer, sizeof buffer)) > 0;) {
      out.append(buffer, static_cast<std::size_t>(size));
    }
    return out;
  }
  template <typename Condition>
  static bool eventually(Condition condition) {
    for (int i = 0; i < 3000; ++i) {
      if (condition()) return true;
      std::this_thread::sleep_for(10ms);
    }
    return condition();
  }

  struct FixedClock final : Clock {
    MonotonicTime now() const override { return MonotonicTime(1h); }
    std::int64_t unix_time_ns() const override { return 0; }
  } clock_;
  int reader_ = -1;
  int writer_ = -1;
};

TEST_F(Logging, LinesComeInOrderWithTheirComponents) {
  {
    NodeLog log(options(), clock_);
    log.logger().info("one");
    log.logger("peers").warn("two");
    log.logger("peers").debug("not seen");
  }
  const std::string text = read_to_the_end();
  EXPECT_NE(text.find(" info n3 one\n"), std::string::npos) << text;
  EXPECT_NE(text.find(" warn n3 peers: two\n"), std::string::npos) << text;
  EXPECT_LT(text.find("one"), text.find("two"));
  EXPECT_EQ(text.find("not seen"), std::string::npos);
}

TEST_F(Logging, TheLevelChangesForAllLoggers) {
  {
    NodeLog log(options(), clock_);
    spdlog::logger& peers = log.logger("peers");
    EXPECT_EQ(log.toggle_debug(), "debug");
    peers.debug("seen");
    log.logger("later").debug("seen too");
    EXPECT_EQ(log.toggle_debug(), "info");
    peers.debug("not any more");
    EXPECT_EQ(log.counters().lines[1], 2u);
  }
  const std::string text = read_to_the_end();
  EXPECT_NE(text.find("debug n3 peers: seen\n"), std::string::npos) << text;
  EXPECT_NE(text.find("later: seen too\n"), std::string::npos) << text;
  EXPECT_EQ(text.find("any more"), std::string::npos) << text;
}

TEST_F(Logging, RepetitionsAreCounted) {
  NodeLogOptions few = options();
  few.repeats = {.lines_max = 2, .window = 10s};
  {
    NodeLog log(few, clock_);
    for (int i = 0; i < 100; ++i) log.logger().info("the same, number {}", i);
    EXPECT_EQ(log.counters().left_out, 98u);
    EXPECT_EQ(log.counters().lines[2], 100u);
  }
  const std::string text = read_to_the_end();
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 2);
}

TEST_F(Logging, AReaderThatIsGoneCostsLinesAndNothingElse) {
  close_reader();
  NodeLog log(options(), clock_);
  log.logger().info("nobody reads this");
  EXPECT_TRUE(eventually([&] { return log.counters().writer.lost_write == 1; }));
}

TEST_F(Logging, AReaderThatDoesNotReadHoldsNobodyUp) {
  NodeLogOptions small = options();
  small.writer = {.queued_bytes_max = 64u << 10, .flush_timeout = 10ms};
  small.repeats.lines_max = 1u << 30;
  const std::string long_text(1000, 'x');
  {
    NodeLog log(small, clock_);
    // More than the pipe and the queue hold together; each returns at once or this never ends.
    for (int i = 0; i < 1000; ++i) log.logger().info(long_text);
    EXPECT_GT(log.counters().writer.lost_queue, 0u);
  }
  SUCCEED() << "the destructor gave up on the reader";
}

}  // namespace
}  // namespace grey::logging
