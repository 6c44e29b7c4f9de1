// Repair, purge and recovery with what is at the limits: their pages and messages have to hold it.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "cluster/node/testing/node_world.h"
#include "cluster/register/record_codec.h"

namespace grey::cluster {
namespace {

using namespace std::chrono_literals;
using testing::Ended;
using testing::NodeProcess;
using testing::NodeWorld;

struct Extreme {
  const char* name;
  int keys;
  std::size_t key_bytes;
  std::size_t value_bytes;
  std::size_t value_bytes_max;  // the nodes' limit; one value is so long
};
void PrintTo(const Extreme& extreme, std::ostream* out) { *out << extreme.name; }

class Extremes : public ::testing::TestWithParam<Extreme> {
 protected:
  void SetUp() override {
    w_.topology.virtual_nodes = 1;
    for (const NodeId id : {1, 2, 3}) {
      NodeConfig config = testing::simulated_config(id, w_.topology);
      config.tombstone_age = 1s;
      config.value_bytes_max = GetParam().value_bytes_max;
      config.memory_budget_bytes = std::uint64_t{4} << 30;
      w_.processes[id - 1] = std::make_unique<NodeProcess>(w_.world, config, w_.random.fork());
    }
    ASSERT_TRUE(w_.start());
  }

  static std::string key_of(int number) {
    std::string key = std::to_string(number);
    key.resize(std::max(key.size(), GetParam().key_bytes), '.');
    return key;
  }
  static bool is_removed_later(int number) { return number % 3 == 1; }

  void write_all(bool removes_some) {
    const auto client = w_.client_of(1);
    std::array<Ended, 50> ended;
    for (int first = 0; first < GetParam().keys; first += ended.size()) {
      for (int i = first; i < first + std::ssize(ended); ++i) {
        Ended* const end = &ended[i - first];
        const std::size_t size = i == 0 ? GetParam().value_bytes_max : GetParam().value_bytes;
        if (removes_some && is_removed_later(i)) {
          w_.remove(*client, key_of(i), end, 30s);
        } else {
          w_.put(*client, key_of(i), SharedBytes(Bytes(size, 'v')), end, 30s);
        }
      }
      ASSERT_TRUE(w_.run_until_ended());
      for (const Ended& end : ended) ASSERT_EQ(end.code, ErrorCode::ok);
    }
  }

  /// Keys of which that node does not have what node 1 has, or still has a tombstone.
  int behind(NodeId id) {
    int count = 0;
    for (int i = 0; i < GetParam().keys; ++i) {
      const std::string key = key_of(i);
      const Bytes stored = record_storage_key(KeyName::make("test", key, token_of("test", key)));
      const Bytes* own = w_.process(id).disk().durable(stored);
      const Bytes* first = w_.process(1).disk().durable(stored);
      const bool is_right = is_removed_later(i)
                                ? own == nullptr
                                : own != nullptr && first != nullptr && *own == *first;
      if (!is_right) ++count;
    }
    return count;
  }
  void expect_to_catch_up(NodeId id) {
    for (int look = 0; look < 60 && behind(id) > 0; ++look) w_.world.run_for(5s);
    EXPECT_EQ(behind(id), 0) << "node " << id;
  }

  NodeWorld w_;
};

INSTANTIATE_TEST_SUITE_P(Limits, Extremes,
                         ::testing::Values(Extreme{"many_keys", 20'000, 1, 1, 1},
                                           Extreme{"longest_keys", 1'500,
                                                   protocol::limit::key_bytes, 1, 1},
                                           Extreme{"largest_value", 100, protocol::limit::key_bytes,
                                                   16u << 10, protocol::limit::value_bytes}),
                         ::testing::PrintToStringParamName());

TEST_P(Extremes, WhatANodeHasMissedOrLostComesBackAndWhatWasRemovedGoes) {
  ASSERT_NO_FATAL_FAILURE(write_all(false));
  w_.process(3).kill();
  ASSERT_NO_FATAL_FAILURE(write_all(true));
  for (const NodeId id : {1, 2}) w_.process(id).kill();  // nobody remembers what it has missed
  ASSERT_TRUE(w_.start());
  for (const NodeId id : {3, 2, 1}) expect_to_catch_up(id);

  w_.process(2).lose_disk();
  w_.process(2).boot();
  ASSERT_TRUE(w_.world.run_until([&] { return w_.process(2).has_whole_memory(); }, 60s));
  EXPECT_EQ(behind(2), 0);
}

}  // namespace
}  // namespace grey::cluster
