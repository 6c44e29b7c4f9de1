// Links that carry less than the limits of time and of bytes would have it (ADR 0044).
#include <gtest/gtest.h>

#include "protocol/list_messages.h"
#include "sim/full_stack/testing/with_clients.h"

namespace grey::sim::full_stack {
namespace {

using transport::sim::HostId;

class SlowLinks : public WithClients {
 protected:
  explicit SlowLinks(std::size_t nodes = 3) : WithClients(nodes) {}
  void SetUp() override { ASSERT_TRUE(w.start()); }

  /// Between it and each node, both ways.
  void slow_down(HostId host, std::uint64_t bytes_per_s, transport::sim::NetworkOptions link = {}) {
    link.bandwidth_bytes_per_s = bytes_per_s;
    for (HostId node = 1; node <= w.processes.size(); ++node) {
      w.world.set_link_options(host, node, link);
      w.world.set_link_options(node, host, link);
    }
  }
  void list(OperationTable& table, bool with_values) {
    auto page = request(OperationType::list, "");
    page->list = {.after = {}, .keys_max = 1000, .with_values = with_values};
    start(table, std::move(page));
  }
  std::size_t keys_listed() const {
    protocol::ListReply page;
    EXPECT_EQ(protocol::decode(last_got, {}, page), ErrorCode::ok);
    return page.entries.size();
  }
  /// The first client, which has put key 1.
  OperationTable& client_with_value(std::size_t bytes) {
    OperationTable& table = connect();
    put(table, 1, bytes);
    EXPECT_EQ(ends(), (Ends{{"ok", 1}}));
    return table;
  }
};

TEST_F(SlowLinks, AValueThatTravelsForSecondsIsRead) {
  OperationTable& table = client_with_value(megabyte);
  slow_down(first_client_host, 250'000);
  get(table, 1, 1);
  EXPECT_EQ(ends(), (Ends{{"ok", 1}}));
  EXPECT_EQ(admitted(), 3u) << "the put, a get that finds it large, and one that gets it";
}

TEST_F(SlowLinks, AndWritten) {
  slow_down(first_client_host, 250'000);
  put(connect(), 1, megabyte);
  EXPECT_EQ(ends(), (Ends{{"ok", 1}}));
  EXPECT_EQ(admitted(), 1u);
}

TEST_F(SlowLinks, GetsThatWaitBehindTheAnswersOfOthersAreAskedOnce) {
  OperationTable& table = client_with_value(50'000);
  slow_down(first_client_host, 400'000);
  get(table, 40, 1);
  EXPECT_EQ(ends(), (Ends{{"ok", 40}}));
  EXPECT_EQ(admitted(), 41u);
}

TEST_F(SlowLinks, OfMoreWritesThanAClientsLinkCarriesNoneEndsInDoubt) {
  slow_down(first_client_host, 500'000);
  put(connect(), 400, 100'000);
  Ends all = ends();
  EXPECT_GE(all["ok"], 110) << "what it carries in three quarters of their time";
  EXPECT_EQ(all["ok"] + all["overloaded"], 400);
}

TEST_F(SlowLinks, BetweenNodesEachWriteStillTakesOneRound) {
  for (const HostId node : {1, 2, 3}) slow_down(node, 2 * megabyte);
  OperationTable& table = connect();
  for (const std::size_t bytes : {megabyte / 10, megabyte}) {
    const std::uint64_t before = one_round_writes();
    put(table, 120, bytes, 60s);
    EXPECT_EQ(ends(), (Ends{{"ok", 120}})) << bytes;
    EXPECT_EQ(one_round_writes() - before, 120u) << bytes;
  }
}

TEST_F(SlowLinks, ANodeThatHasMissedLargeValuesGetsThem) {
  w.process(3).kill();
  put(connect(), 40, megabyte);
  ASSERT_EQ(ends(), (Ends{{"ok", 40}}));
  slow_down(3, megabyte);
  w.process(3).boot();
  w.world.run_for(60s);
  std::uint64_t healed = 0, bytes = 0;
  for (const auto& process : w.processes) {
    healed += process->node().store().repairer().counters().keys_healed;
    bytes += process->node().store().repairer().counters().bytes_taught;
  }
  EXPECT_GE(healed, 40u);
  EXPECT_LE(bytes, 2 * 40 * megabyte) << "each of the two others may send it";
}

TEST_F(SlowLinks, ANewDiskGetsValuesThatTravelLongerThanAnAnswerIsWaitedFor) {
  put(connect(), 12, megabyte);
  ASSERT_EQ(ends(), (Ends{{"ok", 12}}));
  w.process(3).lose_disk();
  // As 64 MiB at 16 Mbit/s with the usual window, behind which PINGs wait.
  slow_down(3, 30'000, {.window_bytes = 4096});
  w.process(3).boot();
  ASSERT_TRUE(w.world.run_until([this] { return w.process(3).has_whole_memory(); }, 12 * 40s));
  EXPECT_EQ(w.process(3).node().recoveries().counters().records, 12u);
  EXPECT_EQ(w.process(3).node().recoveries().counters().failures, 0u);
}

TEST_F(SlowLinks, AnAnswerThatOnlyTricklesLeavesTimeToAskAnotherNode) {
  OperationTable& table = client_with_value(megabyte);
  for (const HostId node : {1, 2, 3}) {  // one of them is asked first
    w.world.set_link_options(node, first_client_host, {.bandwidth_bytes_per_s = 50'000});
    get(table, 1, 1);
    EXPECT_EQ(ends(), (Ends{{"ok", 1}})) << node;
    w.world.set_link_options(node, first_client_host, {});
  }
}

TEST_F(SlowLinks, NamesThatTravelForSecondsAreListed) {
  OperationTable& table = connect();
  put(table, 1000, 1);
  ASSERT_EQ(ends(), (Ends{{"ok", 1000}}));
  w.world.run_for(10s);
  for (const HostId node : {1, 2, 3}) slow_down(node, 80'000, {.window_bytes = 4096});
  const std::uint64_t before = admitted();
  for (int i = 0; i < 4; ++i) list(table, false);
  EXPECT_EQ(ends(), (Ends{{"ok", 4}}));
  EXPECT_EQ(keys_listed(), 1000u);
  EXPECT_EQ(admitted() - before, 4u);
}

class SlowLinksOfFive : public SlowLinks {
 protected:
  SlowLinksOfFive() : SlowLinks(5) {}
};

TEST_F(SlowLinksOfFive, ValuesThatTheListingNodeLacksAreWaitedFor) {
  OperationTable& table = connect();
  put(table, 40, 20'000);
  ASSERT_EQ(ends(), (Ends{{"ok", 40}}));
  w.world.run_for(10s);
  for (const HostId node : {1, 2, 3, 4, 5}) slow_down(node, 400'000);
  for (int i = 0; i < 6; ++i) list(table, true);
  EXPECT_EQ(ends(), (Ends{{"ok", 6}}));
  EXPECT_EQ(keys_listed(), 40u);
  EXPECT_EQ(prepares(), 0u);
}

}  // namespace
}  // namespace grey::sim::full_stack
