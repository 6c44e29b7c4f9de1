// What a node does with more operations than it can carry, in simulated time. Node 1 may have eight
// in service, and the disks take 10 ms to sync: writes to ranges whose home it is take one sync,
// others two at each of two replicas, so it carries between two and three hundred a second.
#include "cluster/node/admission_gate.h"

#include <gtest/gtest.h>

#include <deque>

#include "cluster/node/testing/node_world.h"
#include "protocol/list_messages.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;
using testing::NodeProcess;
using testing::NodeWorld;

class Overload : public ::testing::Test {
 protected:
  static storage::MemoryDiskOptions slow_disk() {
    storage::MemoryDiskOptions disk;
    disk.sync_latency_min = disk.sync_latency_max = 10ms;
    return disk;
  }

  void start(std::uint32_t operations = 8) {
    NodeConfig config = testing::simulated_config(1, w.topology);
    config.overload_operations_max = operations;
    w.processes[0] = std::make_unique<NodeProcess>(w.world, config, w.random.fork(), slow_disk());
    ASSERT_TRUE(w.start());
    // Every range's promise is taken: the first write of each costs more.
    const auto client = client_of(1, 99);
    for (int i = 0; i < 100; ++i) w.put(*client, "warm" + std::to_string(i), nullptr, 60s);
    ASSERT_TRUE(w.run_until_ended(60s));
    w.world.run_for(1s);
  }
  /// A client of its own, so that it is served fairly beside the others.
  std::unique_ptr<rpc::Channel> client_of(NodeId node, std::uint64_t number) {
    protocol::SessionConfig session = w.client_session();
    session.client_id = {number, 0};
    return w.connect(static_cast<transport::sim::HostId>(50 + number), node, session);
  }
  const AdmissionGate& gate() { return w.process(1).node().admission(); }
  /// `count` writes, one every `interval`, to keys of their own.
  std::vector<Ended> offer(rpc::Channel& client, const std::string& name, std::size_t count,
                           Duration interval) {
    std::vector<Ended> ended(count);
    for (std::size_t i = 0; i < count; ++i) {
      w.put(client, name + std::to_string(i), &ended[i]);
      w.world.run_for(interval);
      gate().check_invariants();
    }
    EXPECT_TRUE(w.run_until_ended());
    return ended;
  }
  /// How many writes a closed loop of eight brings to an end in two seconds: what fits.
  std::size_t peak_in_two_seconds() {
    const auto client = client_of(1, 98);
    const MonotonicTime end = w.world.now() + 2s;
    std::vector<std::unique_ptr<Ended>> ended;
    std::size_t open = 0;
    while (w.world.now() < end) {
      for (open = 0; const auto& e : ended) open += !e->answered;
      for (; open < 8; ++open) {
        ended.push_back(std::make_unique<Ended>());
        w.put(*client, "peak" + std::to_string(ended.size()), ended.back().get());
      }
      w.world.run_for(200us);
    }
    std::size_t done = 0;
    for (const auto& e : ended) done += e->answered && e->code == ErrorCode::ok;
    EXPECT_TRUE(w.run_until_ended());
    return done;
  }
  static std::size_t count(const std::vector<Ended>& all, ErrorCode code) {
    return static_cast<std::size_t>(
        std::ranges::count_if(all, [code](const Ended& e) { return e.code == code; }));
  }

  NodeWorld w{1, slow_disk()};
};

TEST_F(Overload, ThreeTimesThePeakLeavesFourFifthsOfItAndTheRestIsToldSoAndNotApplied) {
  start();
  const std::size_t peak = peak_in_two_seconds();
  EXPECT_GT(peak, 300u);
  const std::uint64_t refused_before = gate().counters().refused();
  const auto client = client_of(1, 1);
  const std::vector<Ended> ended =
      offer(*client, "key", 3 * peak, Duration(2s) / static_cast<std::int64_t>(3 * peak));
  for (const Ended& e : ended) {
    EXPECT_TRUE(e.answered) << error_name(e.code);
    EXPECT_TRUE(e.code == ErrorCode::ok || e.code == ErrorCode::overloaded) << error_name(e.code);
    if (e.code == ErrorCode::overloaded) {
      EXPECT_GE(e.retry_after_ms, 10u);
    }
  }
  EXPECT_GE(count(ended, ErrorCode::ok), peak * 8 / 10);
  EXPECT_GE(count(ended, ErrorCode::overloaded), peak);
  EXPECT_EQ(gate().counters().refused() - refused_before, count(ended, ErrorCode::overloaded));
  EXPECT_EQ(gate().in_service(), 0u);
  EXPECT_EQ(gate().waiting(), 0u);
  for (std::size_t i = 0; i < ended.size(); i += 7) {
    Ended get;
    w.get(*client, "key" + std::to_string(i), &get);
    ASSERT_TRUE(w.run_until_ended());
    EXPECT_EQ(get.code, ended[i].code == ErrorCode::ok ? ErrorCode::ok : ErrorCode::not_found);
  }
}

// The value of a metric of node 1, the sum over its labels.
double metric(NodeWorld& w, std::string_view name) {
  double sum = -1;
  for (const metrics::Family& family : w.process(1).node().metrics()) {
    if (family.about.name != name) continue;
    sum = 0;
    for (const metrics::Sample& sample : family.samples) sum += std::get<double>(sample.value);
  }
  EXPECT_GE(sum, 0) << "no metric " << name;
  return sum;
}

TEST_F(Overload, IsSeenInTheMetrics) {
  start();
  const auto client = client_of(1, 1);
  const double admitted = metric(w, "grey_admitted_total");
  EXPECT_EQ(metric(w, "grey_admission_limit"), 8);
  for (int i = 0; i < 40; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  w.world.run_for(1ms);
  EXPECT_EQ(metric(w, "grey_admission_in_service"), 8);
  EXPECT_GT(metric(w, "grey_admission_waiting"), 0);
  ASSERT_TRUE(w.run_until_ended());
  offer(*client, "more", 600, 833us);
  EXPECT_GT(metric(w, "grey_admitted_total"), admitted + 40);
  EXPECT_GT(metric(w, "grey_admitted_after_waiting_total"), 30);
  EXPECT_GT(metric(w, "grey_admission_wait_seconds_total"), 0.1);
  EXPECT_GT(metric(w, "grey_refused_total"), 100);
  EXPECT_EQ(metric(w, "grey_admission_in_service"), 0);
}

TEST_F(Overload, EndsWithTheLoad) {
  start();
  const auto client = client_of(1, 1);
  offer(*client, "key", 1200, 833us);
  w.world.run_for(200ms);
  EXPECT_EQ(count(offer(*client, "after", 100, 10ms), ErrorCode::ok), 100u);
}

TEST_F(Overload, AFloodOfOneClientDoesNotStarveAnother) {
  start();
  const auto flooding = client_of(1, 1);
  const auto behaved = client_of(1, 2);
  std::vector<Ended> flood(4000), polite(40);
  std::size_t sent = 0;
  for (Ended& e : polite) {
    for (int i = 0; i < 100; ++i) {
      w.put(*flooding, "flood" + std::to_string(sent), &flood[sent]);
      ++sent;
      w.world.run_for(500us);
    }
    w.put(*behaved, "polite" + std::to_string(sent), &e);
  }
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(count(polite, ErrorCode::ok), polite.size());
  EXPECT_GT(count(flood, ErrorCode::overloaded), flood.size() / 2);
}

// Puts hold the 32 places for a tenth of a second each. The gets' share is eight of them.
TEST_F(Overload, GetsWaitForNoSlowPutsNotEvenThoseOfTheirOwnClient) {
  start(4096);
  const std::array flooding = {client_of(1, 1), client_of(1, 2)};
  const auto behaved = client_of(1, 3);
  for (const auto& process : w.processes) {
    process->disk().options().sync_latency_min = process->disk().options().sync_latency_max = 100ms;
  }
  std::deque<Ended> puts, gets;
  const auto flood_for = [&](Duration time) {
    for (const MonotonicTime end = w.world.now() + time; w.world.now() < end;
         w.world.run_for(2ms)) {
      for (const auto& client : flooding) {
        const std::string key = "flood" + std::to_string(puts.size());
        w.put(*client, key, &puts.emplace_back());
      }
    }
    gate().check_invariants();
  };
  flood_for(3s);
  ASSERT_EQ(gate().limit(), 32u);
  for (const int burst : {1, 8, 8, 8, 40, 40, 1}) {
    for (rpc::Channel* client : {behaved.get(), flooding[0].get()}) {
      for (int i = 0; i < burst; ++i) w.get(*client, "warm0", &gets.emplace_back(), 10ms);
    }
    flood_for(230ms);
  }
  flood_for(1s);
  EXPECT_LE(gate().in_service(), 32u) << "the limit holds again";
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(std::ranges::count(gets, ErrorCode::ok, &Ended::code), std::ssize(gets));
  EXPECT_GT(std::ranges::count(puts, ErrorCode::overloaded, &Ended::code), std::ssize(puts) / 2);
}

TEST_F(Overload, WhoHasFilledTheQueueMakesRoomForAnother) {
  start();
  const auto flooding = client_of(1, 1);
  const auto behaved = client_of(1, 2);
  for (const NodeId node : {2, 3}) w.process(node).pause();
  const SharedBytes value(Bytes(1u << 20, 'v'));
  std::vector<Ended> flood(40);
  for (std::size_t i = 0; i < flood.size(); ++i) {
    w.put(*flooding, "flood" + std::to_string(i), value, &flood[i]);
  }
  constexpr std::uint64_t beyond = 40 - 8 - 16;  // those in service, and 16 MiB that wait
  ASSERT_TRUE(w.world.run_until([&] { return gate().counters().refused_full == beyond; }, 1s));
  Ended polite;
  w.put(*behaved, "polite", value, &polite);
  ASSERT_TRUE(w.world.run_until([&] { return gate().counters().refused_full > beyond; }, 1s));
  gate().check_invariants();
  for (const NodeId node : {2, 3}) w.process(node).resume();
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(polite.code, ErrorCode::ok);
}

TEST_F(Overload, MessagesOfTheRegisterAreNeverRefused) {
  start();
  const auto flooding = client_of(1, 1);
  const auto elsewhere = client_of(2, 2);
  w.process(3).pause();  // so that node 2 needs node 1
  std::vector<Ended> flood(2000), others(50);
  for (std::size_t i = 0; i < flood.size(); ++i) {
    w.put(*flooding, "flood" + std::to_string(i), &flood[i], 20s);
    if (i % 40 == 0) w.get(*elsewhere, "other" + std::to_string(i), &others[i / 40], 20s);
    w.world.run_for(500us);
  }
  ASSERT_TRUE(w.run_until_ended(60s));
  EXPECT_GT(count(flood, ErrorCode::overloaded), 500u);
  EXPECT_EQ(count(others, ErrorCode::not_found), others.size());
}

TEST_F(Overload, WritesThatWaitForTheirKeyTakeNoRoomFromOthers) {
  start();
  const auto hot = client_of(1, 1);
  const auto others = client_of(1, 2);
  std::vector<Ended> contended(200);
  for (Ended& e : contended) w.put(*hot, "hot", &e, 60s);
  w.world.run_for(100ms);
  EXPECT_EQ(count(offer(*others, "cool", 100, 10ms), ErrorCode::ok), 100u);
  ASSERT_TRUE(w.run_until_ended(60s));
  EXPECT_EQ(count(contended, ErrorCode::ok), contended.size());
}

TEST_F(Overload, WhatExpiresWhileItWaitsIsNotBegun) {
  start(1);
  const auto client = client_of(1, 1);
  const std::uint64_t started = gate().counters().started;
  Ended first, second;
  w.put(*client, "first", &first);
  w.world.run_for(1ms);
  // A read of that kind has not been seen, so nothing says how long it takes.
  w.get(*client, "second", &second, 5ms);
  w.world.run_for(4ms);
  EXPECT_EQ(gate().waiting(), 1u);
  ASSERT_TRUE(w.run_until_ended());
  w.world.run_for(20ms);
  EXPECT_EQ(first.code, ErrorCode::ok);
  EXPECT_EQ(second.code, ErrorCode::deadline_exceeded);
  EXPECT_EQ(gate().waiting(), 0u);
  EXPECT_EQ(gate().counters().expired, 1u);
  EXPECT_EQ(gate().counters().started, started + 1);
}

TEST_F(Overload, WhatWouldWaitAndCannotMeetItsDeadlineIsRefusedAtOnce) {
  start(1);
  const auto client = client_of(1, 1);
  w.put(*client, "in service", nullptr);
  w.world.run_for(1ms);
  Ended put;
  w.put(*client, "key", &put, 5ms);  // a sync takes 10 ms
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(put.code, ErrorCode::overloaded);
  EXPECT_TRUE(put.answered);
  EXPECT_EQ(gate().counters().refused_deadline, 1u);
}

TEST_F(Overload, WhatWaitsForAClientThatHasGoneIsDropped) {
  start(1);
  auto client = client_of(1, 1);
  const std::uint64_t started = gate().counters().started;
  for (int i = 0; i < 5; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  w.world.run_for(1ms);
  EXPECT_EQ(gate().waiting(), 4u);
  client.reset();
  w.world.run_for(200ms);
  EXPECT_EQ(gate().waiting(), 0u);
  EXPECT_EQ(gate().in_service(), 0u);
  EXPECT_EQ(gate().counters().abandoned, 4u);
  EXPECT_EQ(gate().counters().started, started + 1);
}

TEST_F(Overload, ANodeThatEndsWithOperationsWaitingLeavesNothingBehind) {
  start(1);
  const auto client = client_of(1, 1);
  std::vector<Ended> ended(20);
  for (std::size_t i = 0; i < ended.size(); ++i) {
    w.put(*client, "key" + std::to_string(i), &ended[i], 10s);
  }
  w.world.run_for(5ms);
  ASSERT_GT(gate().waiting(), 10u);
  w.process(1).kill();
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_EQ(count(ended, ErrorCode::ok), 0u);
}

TEST_F(Overload, ListingsPassTheGateAsOperationsDo) {
  start(1);
  const auto client = client_of(1, 1);
  for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  Bytes head;
  protocol::encode_head(protocol::ListRequest{.prefix = "key", .after = {}}, head);
  const auto list = [&](Ended* ended, Duration timeout) {
    w.call(*client, protocol::method::list, head, {}, ended, timeout);
  };
  Ended hasty, patient;
  list(&patient, 5s);
  list(&hasty, 2ms);
  w.world.run_for(1ms);
  EXPECT_GT(gate().waiting(), 2u) << "they wait for their turn";
  ASSERT_TRUE(w.run_until_ended());
  EXPECT_NE(hasty.code, ErrorCode::ok);
  EXPECT_EQ(patient.code, ErrorCode::ok);
  bool is_listed = false;
  for (const metrics::Family& family : w.process(1).node().metrics()) {
    if (family.about.name != "grey_operation_seconds") continue;
    for (const metrics::Sample& sample : family.samples) {
      is_listed = is_listed || sample.labels.front().second == "list";
    }
  }
  EXPECT_TRUE(is_listed);
}

TEST_F(Overload, QuestionsAboutTheNodePassBy) {
  start(1);
  const auto client = client_of(1, 1);
  for (int i = 0; i < 20; ++i) w.put(*client, "key" + std::to_string(i), nullptr);
  Ended status;
  w.call(*client, protocol::method::status, {}, {}, &status);
  ASSERT_TRUE(w.world.run_until([&] { return status.answered; }, 5ms));
  EXPECT_EQ(status.code, ErrorCode::ok);
  ASSERT_TRUE(w.run_until_ended());
}

}  // namespace
}  // namespace grey::cluster
