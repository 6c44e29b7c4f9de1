// One replica with entries of every kind, some of them rotten.
#include "cluster/store/record_scrubber.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>

#include "cluster/register/record_codec.h"
#include "cluster/repair/leaf_codec.h"
#include "storage/memory/memory_engine.h"
#include "storage/testing/test_executor.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;

class NoPeers final : public PeerSender {
 public:
  void send(NodeId, const RequestId&, const ReplicaRequest&) override {}
  bool reachable(NodeId) const override { return false; }
};

class RecordScrubberTest : public ::testing::Test {
 protected:
  RecordScrubberTest() {
    StoreNodeOptions options;
    options.coordinator.self = 1;
    options.coordinator.incarnation = 1;
    store_ = std::make_unique<StoreNode>(options, ring_, executor_, engine_, peers_, Random(1),
                                         [](const Error&) {});
    std::optional<Status> opened;
    store_->open([&](Status status) { opened = std::move(status); });
    executor_.run_until([&] { return opened.has_value(); });
    store_->replica().tell_of_faults([this](RangeToken range, Token token) {
      EXPECT_EQ(range, ring_.end_of(ring_.range_of(token)));
      faults_.push_back(token);
    });
    scrubber_ = std::make_unique<RecordScrubber>(
        *store_, executor_, engine_, [this](const std::string&) { ++lines_; },
        RecordScrubOptions{.interval = 1h, .first_after = 1min});
    for (int i = 0; i < 100; ++i) accept(name(i));
  }
  ~RecordScrubberTest() override {
    scrubber_.reset();
    store_.reset();
  }

  static Topology one_node() {
    Topology topology;
    topology.cluster_id = "test";
    topology.virtual_nodes = 64;
    topology.replication_factor = 1;
    topology.nodes.push_back({1, "10.0.0.1:1", "", ""});
    return topology;
  }
  static KeyName name(int number) {
    const std::string key = "key" + std::to_string(number);
    return KeyName::make("t", key, token_of("t", key));
  }
  RangeToken range_of(const KeyName& key) const { return ring_.end_of(ring_.range_of(key.token)); }
  ReplicaReply ask(const KeyName& key, auto body) {
    std::optional<ReplicaReply> answer;
    store_->replica().handle({1, range_of(key), key, std::move(body)},
                             [&](ReplicaReply reply) { answer = std::move(reply); });
    executor_.run_until([&] { return answer.has_value(); });
    return *std::move(answer);
  }
  void accept(const KeyName& key) {
    Record record;
    record.ballot = {1, 5, 1, 1, 1};
    record.kind = RecordKind::value;
    record.value = SharedBytes::copy_of("value");
    record.operation = {{1, 1}, 1};
    EXPECT_EQ(ask(key, AcceptRequest{record}).error, ErrorCode::ok);
  }
  void scrub_once() {
    const std::uint64_t passes = scrubber_->counters().passes;
    if (passes == 0) scrubber_->start();
    executor_.run_until([&] { return scrubber_->counters().passes > passes; });
  }
  std::uint64_t findings(ScrubbedKind kind) const {
    return scrubber_->counters().findings[static_cast<std::size_t>(kind)];
  }

  storage::TestExecutor executor_;
  const Ring ring_ = Ring::make(one_node()).value();
  Random random_{5};
  storage::MemoryDisk disk_{Random(6)};
  storage::MemoryEngine engine_{disk_, executor_};
  NoPeers peers_;
  std::unique_ptr<StoreNode> store_;
  std::unique_ptr<RecordScrubber> scrubber_;
  std::vector<Token> faults_;
  int lines_ = 0;
};

TEST_F(RecordScrubberTest, WhatIsSoundIsReadOnceInAnInterval) {
  scrub_once();
  const RecordScrubCounters once = scrubber_->counters();
  EXPECT_GE(once.entries, 100u);
  EXPECT_EQ(lines_, 0);
  const MonotonicTime first = executor_.now();
  scrub_once();
  EXPECT_GE(executor_.now() - first, 15min);
  EXPECT_EQ(lines_, 0);
}

TEST_F(RecordScrubberTest, PagesWithNextToNothingArePacedToo) {
  const MonotonicTime first_page = executor_.now() + 1min;
  scrub_once();
  constexpr int pages = 64 * 3 / 16;  // ranges, kinds, parts of a page
  EXPECT_GE(executor_.now() - first_page, pages * 30ms);
  EXPECT_LT(executor_.now() - first_page, 2 * pages * 30ms) << "they share pages";
}

// Pages end inside of ranges, and between them.
TEST_F(RecordScrubberTest, EveryRecordIsSeenOnceWhereverItsPageEnds) {
  constexpr int keys = 5000;
  for (int i = 100; i < keys; ++i) accept(name(i));
  std::vector<Token> rotten;
  for (int i = 0; i < keys; ++i) {
    ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name(i)), random_));
    rotten.push_back(name(i).token);
  }
  scrub_once();
  EXPECT_EQ(findings(ScrubbedKind::record), keys);
  std::ranges::sort(rotten);
  std::ranges::sort(faults_);
  EXPECT_EQ(faults_, rotten);
}

// A page whose scans all had to succeed would take 400 attempts here, and the pass ten hours.
TEST_F(RecordScrubberTest, WhatWasSeenBeforeAScanFailedCounts) {
  std::vector<Token> rotten;
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name(i)), random_));
    rotten.push_back(name(i).token);
  }
  disk_.options().read_io_error_chance = 0.3;
  const MonotonicTime began = executor_.now();
  scrub_once();
  EXPECT_LT(executor_.now() - began, 1h);
  std::ranges::sort(rotten);
  std::ranges::sort(faults_);
  EXPECT_EQ(faults_, rotten);
}

TEST_F(RecordScrubberTest, AFaultyRecordIsFoundThoughItIsCached) {
  ASSERT_TRUE(disk_.rot_stored_bit(record_storage_key(name(7)), random_));
  EXPECT_EQ(ask(name(7), ReadRequest{}).error, ErrorCode::ok) << "from memory";
  scrub_once();
  EXPECT_EQ(findings(ScrubbedKind::record), 1u);
  EXPECT_EQ(lines_, 1);
  EXPECT_EQ(faults_, std::vector<Token>{name(7).token});
  EXPECT_EQ(ask(name(7), ReadRequest{}).error, ErrorCode::storage_corrupt);
}

TEST_F(RecordScrubberTest, AFaultyPromiseTakesTheVoteToo) {
  EXPECT_TRUE(ask(name(3), PrepareRequest{{1, 9, 1, 1, 1}}).granted);
  ASSERT_TRUE(disk_.rot_stored_bit(promise_storage_key(name(3)), random_));
  scrub_once();
  EXPECT_EQ(findings(ScrubbedKind::promise), 1u);
  EXPECT_EQ(ask(name(3), ReadRequest{}).error, ErrorCode::storage_corrupt);
}

TEST_F(RecordScrubberTest, AFaultyRangeStateIsWrittenAnew) {
  const KeyName key = name(1);
  std::optional<ReplicaReply> promised;
  store_->replica().handle({1, range_of(key), {}, PrepareRangeRequest{{1, 20, 1, 1, 1}}},
                           [&](ReplicaReply reply) { promised = std::move(reply); });
  executor_.run_until([&] { return promised.has_value(); });
  const Bytes stored = range_storage_key(range_of(key));
  const Bytes sound = *disk_.durable(stored);
  ASSERT_TRUE(disk_.rot_stored_bit(stored, random_));
  scrub_once();
  EXPECT_EQ(findings(ScrubbedKind::range_state), 1u);
  EXPECT_EQ(*disk_.durable(stored), sound);
  EXPECT_EQ(store_->replica().memory_of(range_of(key)), RangeMemory::whole);
}

TEST_F(RecordScrubberTest, AFaultyLeafGoes) {
  bool has_rested = false;
  executor_.schedule_after(10min, [&] { has_rested = true; });
  executor_.run_until([&] { return has_rested; });
  const Token first =
      store_->replica().leaves().tree_of(range_of(name(1)))->leaf_at(name(1).token).first;
  ASSERT_TRUE(disk_.rot_stored_bit(leaf_storage_key(first), random_));
  scrub_once();
  EXPECT_EQ(findings(ScrubbedKind::leaf), 1u);
  scrub_once();
  EXPECT_EQ(findings(ScrubbedKind::leaf), 1u);
}

}  // namespace
}  // namespace grey::cluster
