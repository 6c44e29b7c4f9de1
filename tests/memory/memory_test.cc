// What others do to a node does not make it grow: clients that do not read, clients that send more
// than fits, a replica that takes nothing.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "protocol/data_messages.h"
#include "tests/cluster/scene.h"
#include "tests/unruly/process_memory.h"
#include "tests/unruly/raw_client.h"

namespace grey::cluster_test {
namespace {

using unruly::RawClient;

constexpr std::uint64_t mib = 1 << 20;
constexpr std::uint64_t own_bytes = 64 * mib;  // of the process, beside its budget
constexpr std::uint32_t target = 1;            // the node that is attacked
constexpr std::size_t attackers = 10;

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool memory_is_real = false;  // a sanitizer multiplies it
#else
constexpr bool memory_is_real = true;
#endif

class Memory : public ::testing::Test {
 protected:
  void start(std::uint64_t budget_bytes, std::uint64_t value_bytes_max = mib,
             std::uint64_t connections = 100) {
    budget_bytes_ = budget_bytes;
    scene_ = std::make_unique<Scene>(
        chosen_transport(), "memory: {budget_bytes: " + std::to_string(budget_bytes) +
                                "}\nlimits: {connections: " + std::to_string(connections) +
                                ", value_bytes: " + std::to_string(value_bytes_max) + "}\n");
    ASSERT_NO_FATAL_FAILURE(scene_->start_all());
    client_ = std::make_unique<SyncClient>(scene_->client_options());
  }

  const dev::DevCluster::Node& node(std::uint32_t id) const {
    return scene_->cluster.nodes()[id - 1];
  }

  std::vector<std::unique_ptr<RawClient>> connect_attackers() const {
    std::vector<std::unique_ptr<RawClient>> clients;
    for (std::size_t i = 0; i < attackers; ++i) {
      clients.push_back(RawClient::connect(node(target).port, i + 1));
      EXPECT_NE(clients.back(), nullptr);
    }
    return clients;
  }

  /// An honest client writes and reads, through whichever node it likes. It may be told to come
  /// back later, which the library itself does five times, and is served in the end.
  void expect_served(const std::string& prefix) {
    for (int i = 0; i < 30; ++i) {
      const std::string key = prefix + std::to_string(i);
      boost::system::error_code ec;
      EXPECT_TRUE(eventually([&] {
        client_->put(key, "value of " + key, ec);
        return ec != errc::overloaded;
      }));
      ASSERT_FALSE(ec) << key << ": " << ec.message();
      GetResult got;
      EXPECT_TRUE(eventually([&] {
        got = client_->get(key, ec);
        return ec != errc::overloaded;
      }));
      ASSERT_FALSE(ec) << key << ": " << ec.message();
      EXPECT_EQ(got.value, "value of " + key);
    }
  }

  std::map<std::string, std::uint64_t> counters(std::uint32_t id) {
    std::map<std::string, std::uint64_t> out;
    EXPECT_TRUE(eventually([&] {
      const auto told = scene_->status(*client_, id);
      if (!told) return false;
      out = {told->counters.begin(), told->counters.end()};
      return true;
    }));
    return out;
  }

  void expect_within_budget(std::uint32_t id) {
    auto figures = counters(id);
    for (const char* pool : {"ingress", "messages", "egress", "state"}) {
      const std::string name = std::string("memory_") + pool;
      EXPECT_GT(figures[name + "_limit"], 0u);
      EXPECT_LE(figures[name + "_used_max"], figures[name + "_limit"]) << pool;
    }
    const std::uint64_t most = unruly::process_memory(node(id).pid, "VmHWM");
    EXPECT_GT(most, 0u);
    RecordProperty("node" + std::to_string(id) + "_mib", static_cast<int>(most / mib));
    if (memory_is_real) {
      EXPECT_LE(most, budget_bytes_ + own_bytes) << "node " << id << ": " << most / mib << " MiB";
    }
  }

  std::uint64_t budget_bytes_ = 0;
  std::unique_ptr<Scene> scene_;
  std::unique_ptr<SyncClient> client_;
};

TEST_F(Memory, ClientsThatDoNotReadAreBoundedAndCutOff) {
  ASSERT_NO_FATAL_FAILURE(start(128 * mib));
  boost::system::error_code ec;
  const std::string large(256 << 10, 'L');
  client_->put("large", large, ec);
  ASSERT_FALSE(ec) << ec.message();
  const std::uint64_t honest = counters(target)["connections_of_clients"];
  const auto clients = connect_attackers();
  ASSERT_FALSE(::testing::Test::HasFailure());

  // Each asks for answers until its own are no longer taken by the kernel (not all at once: then
  // most would be refused and be small), offers 103 MiB of writes, and reads nothing.
  const SharedBytes value(Bytes(64 << 10, 'v'));
  std::uint64_t offered = 0;
  bool stalled = false;
  for (int round = 0; round < 40; ++round) {
    for (const auto& client : clients) {
      for (int i = 0; i < 10; ++i) EXPECT_TRUE(client->get("large", 1u << 20));
    }
    for (int i = 0; i < 20; ++i) unruly::pump(clients, false);
    stalled = stalled || counters(target)["memory_egress_used"] >= mib;
  }
  EXPECT_TRUE(stalled) << "the node never had answers that it could not get rid of";
  for (std::uint64_t sent = 0; sent < 103 * mib; sent += value.size()) {
    for (std::size_t i = 0; i < clients.size(); ++i) {
      (void)clients[i]->put("unread/" + std::to_string(i) + "/" + std::to_string(sent), value);
      offered += value.size();
    }
    unruly::pump(clients, false);
  }
  EXPECT_GE(offered, 1024 * mib);
  ASSERT_NO_FATAL_FAILURE(expect_served("beside/"));
  expect_within_budget(target);

  // Their writes stall: the node ends them, and everything they held comes back. The node is asked:
  // a client that has nothing left to send does not notice behind its own full window.
  EXPECT_TRUE(eventually([&] {
    for (const auto& client : clients) client->send();
    return counters(target)["connections_of_clients"] == honest;
  }));
  EXPECT_TRUE(eventually([&] {
    auto figures = counters(target);
    return figures["memory_egress_used"] < mib && figures["memory_messages_used"] == 0;
  }));
  ASSERT_NO_FATAL_FAILURE(expect_served("after/"));
  expect_within_budget(target);
}

TEST_F(Memory, MessagesThatDoNotFitAreRefusedWhole) {
  ASSERT_NO_FATAL_FAILURE(start(1536 * mib, 64 * mib));
  const auto clients = connect_attackers();
  ASSERT_FALSE(::testing::Test::HasFailure());
  const SharedBytes value(Bytes(64 * mib, 'c'));
  for (std::size_t i = 0; i < clients.size(); ++i) {
    EXPECT_TRUE(clients[i]->put("huge/" + std::to_string(i), value));
  }
  // All at once; each is answered, one way or the other.
  EXPECT_TRUE(eventually(
      [&] {
        for (int i = 0; i < 20; ++i) unruly::pump(clients, true);
        for (const auto& client : clients) {
          if (client->answer_count() == 0) return false;
        }
        return true;
      },
      seconds(60)));
  // A disk that is busy may not sync 64 MiB within the deadline: what was admitted may end so.
  std::uint64_t refused = 0;
  for (const auto& client : clients) {
    for (const auto& [code, count] : client->answers()) {
      EXPECT_THAT(code, testing::AnyOf(ErrorCode::ok, ErrorCode::overloaded, ErrorCode::no_quorum,
                                       ErrorCode::deadline_exceeded, ErrorCode::outcome_unknown))
          << error_name(code);
      if (code != ErrorCode::overloaded) continue;
      refused += count;
      EXPECT_GT(client->retry_after_ms_max(), 0u);
    }
  }
  EXPECT_GT(refused, 0u);
  EXPECT_LT(refused, attackers) << "some were admitted";
  ASSERT_NO_FATAL_FAILURE(expect_served("beside/"));
  expect_within_budget(target);
  EXPECT_EQ(counters(target)["memory_messages_used"], 0u);
}

// Idle connections keep little of what they used when they were busy.
TEST_F(Memory, AThousandConnectionsThatIdleAreCheap) {
  constexpr std::uint64_t connections = 1000;
  constexpr std::uint64_t each = 24 << 10;  // some of it the allocator's
  ASSERT_NO_FATAL_FAILURE(start(1024 * mib, mib, connections));
  ASSERT_NO_FATAL_FAILURE(expect_served("before/"));
  const std::uint64_t before = unruly::process_memory(node(target).pid, "VmRSS");
  std::vector<std::unique_ptr<RawClient>> clients;
  const SharedBytes value(Bytes(1 << 10, 'i'));
  for (std::uint64_t i = 0; i + 10 < connections; ++i) {
    clients.push_back(RawClient::connect(node(target).port, i + 1));
    ASSERT_NE(clients.back(), nullptr) << i;
    for (int k = 0; k < 3; ++k) {
      ASSERT_TRUE(clients.back()->put("idle/" + std::to_string(i % 64 + 64 * k), value));
      ASSERT_TRUE(clients.back()->get("idle/" + std::to_string(i % 64), 8 << 10));
    }
  }
  ASSERT_TRUE(eventually([&] {
    unruly::pump(clients, true);
    return std::ranges::all_of(clients, [](const auto& c) { return c->answer_count() == 6; });
  }));
  auto figures = counters(target);
  EXPECT_GE(figures["connections_of_clients"], connections - 10);
  EXPECT_LE(figures["credit_window_bytes"], figures["memory_ingress_limit"]);
  // Idle from here on: what the requests have freed goes back to the system within seconds.
  std::uint64_t after = 0;
  const bool is_cheap = eventually([&] {
    after = unruly::process_memory(node(target).pid, "VmRSS");
    return after <= before + connections * each;
  });
  RecordProperty("bytes_each", static_cast<int>((after - std::min(before, after)) / connections));
  if (memory_is_real) {
    EXPECT_TRUE(is_cheap) << after << " bytes, " << before << " before";
  }
}

TEST_F(Memory, WhatLargeValuesHaveTakenGoesBackWhenTheNodeIsIdle) {
  constexpr std::uint64_t value_bytes = 64 * mib;
  ASSERT_NO_FATAL_FAILURE(start(4096 * mib, value_bytes, 100));
  ASSERT_NO_FATAL_FAILURE(expect_served("before/"));
  const auto memory = [&](const char* kind) {
    return unruly::process_memory(node(target).pid, kind);
  };
  const std::uint64_t before = memory("VmRSS");
  boost::system::error_code error;
  client_->put("k", std::string(value_bytes, 'v'), error,
               {.timeout = std::chrono::minutes(1), .level = WriteLevel::all});
  ASSERT_FALSE(error) << error.message();
  if (!memory_is_real) return;
  EXPECT_GT(memory("VmHWM"), before + value_bytes * 3 / 4);
  EXPECT_TRUE(eventually([&] { return memory("VmRSS") < before + value_bytes / 2; }))
      << memory("VmRSS") << " bytes, " << before << " before";
}

// The state of a key used to keep the room of all requests that had waited for it to be loaded.
TEST_F(Memory, BurstsOfGetsForKeysThatAreNotInMemoryLeaveNothingBehind) {
  ASSERT_NO_FATAL_FAILURE(start(128 * mib));
  ASSERT_NO_FATAL_FAILURE(expect_served("before/"));
  constexpr std::uint64_t keys = memory_is_real ? 2500 : 100;
  constexpr std::uint64_t burst = 130;
  std::vector<std::unique_ptr<RawClient>> clients;
  ASSERT_NE(clients.emplace_back(RawClient::connect(node(target).port, 1)), nullptr);
  RawClient& client = *clients.front();
  for (std::uint64_t key = 1; key <= keys; ++key) {
    for (std::uint64_t i = 0; i < burst; ++i) ASSERT_TRUE(client.get(std::to_string(key), 1 << 10));
    client.send();
    while (client.answer_count() < key * burst) {
      ASSERT_TRUE(client.is_connected());
      unruly::pump(clients, true);
    }
  }
  auto answers = client.answers();
  EXPECT_GT(answers[ErrorCode::not_found], keys * burst / 2) << "refusals load nothing";
  for (std::uint32_t id = 1; id <= 3; ++id) expect_within_budget(id);
}

TEST_F(Memory, AFrozenReplicaUnderFullWriteLoadCostsItsShare) {
  ASSERT_NO_FATAL_FAILURE(start(128 * mib));
  load::PutLoadOptions options = scene_->load_options("frozen/");
  options.outstanding = 64;
  options.value_bytes = 32 << 10;
  load::PutLoad load(*client_, options);
  load.start();
  ASSERT_TRUE(load.wait_for_more(100, seconds(60)));
  ASSERT_TRUE(succeeded(scene_->cluster.freeze(3)));
  EXPECT_TRUE(load.wait_for_more(2000, seconds(90)));
  ASSERT_TRUE(succeeded(scene_->cluster.thaw(3)));
  EXPECT_TRUE(load.wait_for_more(100, seconds(60)));
  load.stop();
  EXPECT_THAT(load.failures(), testing::IsEmpty());
  EXPECT_THAT(load.verify(), testing::IsEmpty());
  for (std::uint32_t id = 1; id <= 3; ++id) expect_within_budget(id);
}

}  // namespace
}  // namespace grey::cluster_test
