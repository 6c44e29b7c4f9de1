// A fixture: three simulated nodes, and as many clients of the library as a test wants.
#pragma once
#include <gtest/gtest.h>

#include <map>
#include <optional>

#include "cluster/node/testing/node_world.h"
#include "sim/full_stack/client_process.h"

namespace grey::sim::full_stack {

using namespace std::chrono_literals;
using client::OperationTable;
using client::OperationType;
using Ends = std::map<std::string_view, int>;  // by the names of their codes

inline constexpr std::size_t megabyte = 1'000'000;

class WithClients : public ::testing::Test {
 protected:
  static constexpr transport::sim::HostId first_client_host = 100;

  /// One that has just begun to connect.
  OperationTable& new_client() {
    const auto number = static_cast<std::uint32_t>(clients_.size());
    client::Config config = simulated_client_config(number, w.topology, w.random);
    config.flow.submit_attempt = write_attempt_timeout.value_or(config.flow.submit_attempt);
    OperationTable& table = *clients_.emplace_back(std::make_unique<OperationTable>(
        w.world.transport(first_client_host + number), std::move(config)));
    table.begin();
    return table;
  }
  OperationTable& connect() {
    OperationTable& table = new_client();
    w.world.run_for(50ms);
    return table;
  }
  /// Each to a key of its own: the operation's id.
  void put(OperationTable& table, int count, std::size_t bytes, Duration timeout = 10s) {
    const SharedBytes value(Bytes(bytes, 'v'));
    for (int i = 0; i < count; ++i) start(table, OperationType::put, last_id + 1, value, timeout);
  }
  void get(OperationTable& table, int count, std::uint64_t key, Duration timeout = 10s) {
    for (int i = 0; i < count; ++i) start(table, OperationType::get, key, {}, timeout);
  }
  Ends ends() {
    EXPECT_TRUE(w.world.run_until([this] { return open == 0; }, 60s));
    return std::exchange(ends_, {});
  }
  std::uint64_t admitted() {
    std::uint64_t all = 0;
    for (const auto& p : w.processes) all += p->node().admission().counters().started;
    return all;
  }
  std::uint64_t one_round_writes() {
    std::uint64_t all = 0;
    for (const auto& p : w.processes) all += p->node().store().coordinator().counters().fast_writes;
    return all;
  }

  cluster::testing::NodeWorld w;
  std::optional<Duration> write_attempt_timeout;  // of later clients
  std::uint64_t last_id = 0;
  int open = 0;
  std::vector<std::uint64_t> ended;  // ids

 private:
  void start(OperationTable& table, OperationType type, std::uint64_t key, const SharedBytes& value,
             Duration timeout) {
    ++open;
    auto request = client::make_request(
        type, std::to_string(key),
        [this, id = ++last_id](const client::FlowResult& result, const Bytes&) {
          --open;
          ++ends_[error_name(result.code)];
          ended.push_back(id);
        });
    request->value = value;
    table.start(last_id, std::move(request), w.world.now(), w.world.now() + timeout);
  }

  Ends ends_;
  std::vector<std::unique_ptr<OperationTable>> clients_;
};

}  // namespace grey::sim::full_stack
