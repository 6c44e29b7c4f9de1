#include "cluster/config/memory_plan.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "protocol/messages.h"

namespace grey::cluster {
namespace {

using flowcontrol::Pool;

NodeConfig config_of(std::uint64_t budget, std::size_t nodes = 3) {
  NodeConfig config;
  config.memory_budget_bytes = budget;
  config.topology.nodes.resize(nodes);
  return config;
}

std::uint64_t pool(const MemoryPlan& plan, Pool which) {
  return plan.pools[static_cast<std::size_t>(which)];
}

TEST(MemoryPlan, TheDefaultsFitTogether) {
  for (const std::size_t nodes : {1u, 3u, 5u, 9u}) {
    const auto plan = plan_memory(config_of(NodeConfig{}.memory_budget_bytes, nodes));
    EXPECT_TRUE(plan.has_value()) << nodes << ": " << plan.error().message();
  }
}

// Whatever is accepted: the bounds, each as often as it can be reached, fit into the budget, and
// clients at their limits leave room for nodes.
TEST(MemoryPlan, EverythingTogetherFitsIntoTheBudget) {
  Random random(3);
  int accepted = 0;
  for (int i = 0; i < 20'000; ++i) {
    NodeConfig config = config_of(random.between(std::uint64_t{128} << 20, std::uint64_t{8} << 30),
                                  random.between(1u, 20u));
    config.connections_max = random.between(1u, 4000u);
    config.value_bytes_max = std::uint64_t{1} << random.below(27);
    const auto made = plan_memory(config);
    if (!made) {
      EXPECT_EQ(made.error().code, ErrorCode::config_bad_value);
      continue;
    }
    ++accepted;
    const MemoryPlan& plan = *made;
    const std::uint64_t peers = config.topology.nodes.size() - 1;
    const std::uint64_t windows = pool(plan, Pool::ingress) * 3 / 2;
    const std::uint64_t links = peers * (plan.peer_queue_bytes + plan.peer_data_stream_bytes +
                                         plan.peer_stream_bytes + 3 * plan.peer_other_bytes);
    const std::uint64_t state = plan.replica_cache_bytes + plan.marks_bytes +
                                plan.connections_bytes + pool(plan, Pool::state);
    const std::uint64_t engine = plan.block_cache_bytes + plan.memtable_bytes +
                                 plan.read_results_bytes + plan.written_names_bytes +
                                 2 * plan.uncommitted_bytes;
    ASSERT_LE(engine, pool(plan, Pool::engine));
    ASSERT_LE(windows + links + state + pool(plan, Pool::messages) + pool(plan, Pool::egress) +
                  plan.reply_values_bytes + pool(plan, Pool::engine),
              config.memory_budget_bytes);
    ASSERT_LE(config.connections_max * plan.client_window_bytes_min + 2 * plan.node_windows_bytes,
              pool(plan, Pool::ingress));
    ASSERT_LE(config.value_bytes_max, pool(plan, Pool::messages) - plan.messages_spare_bytes);
    ASSERT_LE(config.value_bytes_max, pool(plan, Pool::egress) - plan.answers_spare_bytes);
    ASSERT_LE(config.value_bytes_max, plan.peer_stream_bytes);
  }
  EXPECT_GT(accepted, 5000);
}

TEST(MemoryPlan, ShardsShareTheBudget) {
  NodeConfig config = config_of(std::uint64_t{1} << 30);
  const auto one = plan_memory(config);
  config.cores = 4;
  const auto four = plan_memory(config);
  ASSERT_TRUE(one && four) << four.error().message();
  for (const Pool which : {Pool::ingress, Pool::messages, Pool::egress, Pool::state}) {
    EXPECT_LE(4 * pool(*four, which), pool(*one, which) + 1024) << "but for rounding";
  }
  EXPECT_LE(four->block_cache_bytes, one->block_cache_bytes) << "there is one, for all";
  EXPECT_GT(four->block_cache_bytes, one->block_cache_bytes * 9 / 10);
  config.cores = 64;
  const auto many = plan_memory(config);
  ASSERT_FALSE(many.has_value());
  EXPECT_NE(many.error().detail.find("in each of its 64 shards"), std::string::npos)
      << many.error().detail;
}

TEST(MemoryPlan, WhatCannotBeKeptIsRefusedWithWhatToChange) {
  NodeConfig config = config_of(std::uint64_t{128} << 20);
  config.connections_max = 5000;
  auto plan = plan_memory(config);
  ASSERT_FALSE(plan.has_value());
  EXPECT_EQ(plan.error().code, ErrorCode::config_bad_value);
  EXPECT_NE(plan.error().detail.find("lower limits.connections"), std::string::npos)
      << plan.error().detail;
  const auto at = plan.error().detail.find("raise memory.budget_bytes to ");
  ASSERT_NE(at, std::string::npos) << plan.error().detail;
  config.memory_budget_bytes = std::stoull(plan.error().detail.substr(at + 29));
  EXPECT_TRUE(plan_memory(config).has_value()) << "the advice works";
  config.memory_budget_bytes -= 16u << 20;
  EXPECT_FALSE(plan_memory(config).has_value()) << "and asks for no more than that";

  config = config_of(std::uint64_t{1} << 30);
  config.value_bytes_max = 64u << 20;
  plan = plan_memory(config);
  ASSERT_FALSE(plan.has_value());
  EXPECT_NE(plan.error().detail.find("lower limits.value_bytes"), std::string::npos)
      << plan.error().detail;
}

}  // namespace
}  // namespace grey::cluster
