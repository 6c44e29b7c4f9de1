// A fixture: simulated nodes, and as many clients of the library as a test wants.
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

  explicit WithClients(std::size_t nodes = 3) : w(1, {}, {}, nodes) {}

  /// One that has just begun to connect.
  OperationTable& new_client() {
    const auto number = static_cast<std::uint32_t>(clients_.size());
    client::Config config = simulated_client_config(number, w.topology, w.random);
    config.tenant = tenant.value_or(config.tenant);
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
  /// To be filled in further, and started.
  client::RequestPtr request(OperationType type, Bytes key) {
    return client::make_request(
        type, std::move(key), [this, id = ++last_id](const client::FlowResult& result, Bytes got) {
          --open;
          ++ends_[error_name(result.code)];
          ended.push_back(id);
          last_got = std::move(got);
        });
  }
  void start(OperationTable& table, client::RequestPtr latest, Duration timeout = 10s) {
    ++open;
    table.start(last_id, std::move(latest), w.world.now(), w.world.now() + timeout);
  }
  /// Each to a key of its own: the operation's id.
  void put(OperationTable& table, int count, std::size_t bytes, Duration timeout = 10s) {
    const SharedBytes value(Bytes(bytes, 'v'));
    for (int i = 0; i < count; ++i) {
      auto write = request(OperationType::put, std::to_string(last_id + 1));
      write->value = value;
      start(table, std::move(write), timeout);
    }
  }
  void get(OperationTable& table, int count, std::uint64_t key, Duration timeout = 10s) {
    for (int i = 0; i < count; ++i) {
      start(table, request(OperationType::get, std::to_string(key)), timeout);
    }
  }
  Ends ends() {
    EXPECT_TRUE(w.world.run_until([this] { return open == 0; }, 60s));
    return std::exchange(ends_, {});
  }
  std::uint64_t admitted() {
    return sum([](auto& node) { return node.admission().counters().started; });
  }
  std::uint64_t one_round_writes() {
    return sum([](auto& node) { return node.store().coordinator().counters().fast_writes; });
  }
  std::uint64_t prepares() {
    return sum([](auto& node) { return node.store().coordinator().counters().prepares; });
  }

  cluster::testing::NodeWorld w;
  std::optional<Duration> write_attempt_timeout;  // of later clients
  std::optional<Bytes> tenant;                    // likewise
  std::uint64_t last_id = 0;
  int open = 0;
  std::vector<std::uint64_t> ended;  // ids
  Bytes last_got;

 private:
  template <typename Count>
  std::uint64_t sum(const Count& of_node) {
    std::uint64_t all = 0;
    for (const auto& process : w.processes) all += of_node(process->node());
    return all;
  }

  Ends ends_;
  std::vector<std::unique_ptr<OperationTable>> clients_;
};

}  // namespace grey::sim::full_stack
