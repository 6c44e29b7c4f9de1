#include "cluster/store/name_scanner.h"

#include "cluster/listing/scan_messages.h"
#include "cluster/ring/token.h"
#include "cluster/store/record_prefetch.h"
#include "cluster/store/testing/replica_fixture.h"

namespace grey::cluster {
namespace {

using namespace testing;

constexpr Duration sync_time = milliseconds(10);  // on the simulated clock

class NameScannerTest : public ReplicaTest {
 protected:
  NameScannerTest() {
    disk_.options().sync_latency_min = disk_.options().sync_latency_max = sync_time;
    disk_.options().early_visibility_chance = 1;
    boot();
    scanner_.emplace(ring_, 1, *replica_, *engine_);
  }

  /// Begins to; it is durable once the loop has run.
  void write(ByteView key, std::uint64_t round, ByteView value) {
    const Token token = token_of("t", key);
    replica_->handle({1, ring_.end_of(ring_.range_of(token)), KeyName::make("t", key, token),
                      AcceptRequest{value_at(at(round), value)}},
                     [](const ReplicaReply& reply) { EXPECT_TRUE(reply.granted); });
  }
  /// Its answer is added to `pages_`.
  void scan(Bytes prefix) {
    const ScanRequest request{.epoch = 1, .tenant = "t", .prefix = prefix, .values_for = 1};
    scanner_->scan(request, [this, request](Result<Bytes> body) {
      pages_.push_back(body ? decode_scan_answer(*body, request) : std::unexpected(body.error()));
    });
  }

  const Ring ring_ = *Ring::make({.cluster_id = "test", .nodes = {{1, "host:1", "", ""}}});
  std::optional<NameScanner> scanner_;
  std::vector<Result<NamePage>> pages_;
};

TEST_F(NameScannerTest, APageThatShowsAWriteWaitsForItsSync) {
  write("k", 1, "old");
  run();
  const MonotonicTime began = executor_.now();
  write("k", 2, "new");
  const std::uint64_t syncs = disk_.counters().syncs;
  while (disk_.counters().syncs == syncs) ASSERT_TRUE(executor_.run_one());
  scan("k");
  while (pages_.empty()) ASSERT_TRUE(executor_.run_one());
  EXPECT_EQ(pages_[0].value().entries.at(0).value, "new");
  EXPECT_GE(executor_.now() - began, sync_time);
}

TEST_F(NameScannerTest, ARangeThatIsLostMeanwhileLeavesNoPage) {
  write("k", 1, "v");
  run();
  scan("k");
  replica_->forget(range, [] {});
  run();
  EXPECT_EQ(pages_.at(0).error().code, ErrorCode::replica_recovering);
}

TEST_F(NameScannerTest, RecordsOnASlowDeviceAreFetchedSideBySideFirst) {
  constexpr std::size_t keys = 40;
  for (std::size_t i = 0; i < keys; ++i) write("k" + std::to_string(10 + i), 1, "v");
  run();
  scanner_.reset();
  reboot();
  run();
  scanner_.emplace(ring_, 1, *replica_, *engine_);
  const auto work_of_a_page = [&] {
    const std::uint64_t jobs = disk_.counters().reads, gets = engine_->counters().gets;
    scan("k");
    run();
    return std::pair(disk_.counters().reads - jobs, engine_->counters().gets - gets);
  };
  const auto [jobs, gets] = work_of_a_page();
  disk_.options().is_device_bound = true;
  EXPECT_EQ(work_of_a_page(), std::pair(jobs + prefetch_jobs_max, gets + keys));
  EXPECT_EQ(disk_.counters().small_jobs, prefetch_jobs_max);
  EXPECT_EQ(pages_.at(0).value().entries.size(), keys);
  EXPECT_EQ(pages_.at(1).value().entries, pages_[0]->entries);

  scan("k");
  const std::uint64_t began = disk_.counters().reads;
  while (disk_.counters().reads < began + 2) ASSERT_TRUE(executor_.run_one());
  scanner_.reset();
  run();
  EXPECT_EQ(pages_.size(), 2u) << "the scanner has ended while it prefetched";
}

TEST_F(NameScannerTest, ScansThatShareJobsGetTheirOwnPagesAndOneTooManyIsRefused) {
  write("a", 1, "of a");
  write("b", 1, "of b");
  run();
  for (std::size_t i = 0; i <= NameScanner::waiting_max; ++i) scan(i % 2 == 0 ? "a" : "b");
  ASSERT_EQ(pages_.size(), 1u);
  EXPECT_EQ(pages_[0].error().code, ErrorCode::overloaded);
  run();
  ASSERT_EQ(pages_.size(), NameScanner::waiting_max + 1);
  for (std::size_t i = 1; i < pages_.size(); ++i) {
    EXPECT_EQ(pages_[i].value().entries.at(0).value, i % 2 == 1 ? "of a" : "of b");
  }
}

}  // namespace
}  // namespace grey::cluster
