#include "cluster/register/handle_table.h"

#include <gtest/gtest.h>

#include <map>

#include "base/random.h"

namespace grey::cluster {
namespace {

// Those that stay long share their places with later ones, before and after the table has grown.
TEST(HandleTable, FindsWhatIsThereAndNothingElse) {
  Random random(1);
  HandleTable<std::uint64_t> table;
  std::map<std::uint64_t, const std::uint64_t*> there;
  for (std::uint64_t handle = 1; handle < 20'000; ++handle) {
    ASSERT_EQ(table.find(handle), nullptr);
    there[handle] = &table.emplace(handle, 3 * handle);
    const std::uint64_t recent = handle - random.below(std::min<std::uint64_t>(handle, 40));
    if (there.erase(recent) > 0) {
      ASSERT_EQ(*table.take(recent), 3 * recent);
    }
    ASSERT_EQ(table.find(recent), nullptr);
    ASSERT_EQ(table.size(), there.size());
  }
  for (const auto& [handle, place] : there) ASSERT_EQ(table.find(handle), place);
  table.for_each([&](std::uint64_t handle, const std::uint64_t& object) {
    EXPECT_EQ(object, 3 * handle);
    EXPECT_EQ(there.erase(handle), 1u);
  });
  EXPECT_TRUE(there.empty());
}

TEST(HandleTable, WhatIsTakenLivesAsLongAsItIsHeldAndThenLeavesItsMemory) {
  const auto owners = std::make_shared<int>();
  HandleTable<std::shared_ptr<int>> table;
  const auto* const place = &table.emplace(1, owners);
  {
    const auto taken = table.take(1);
    EXPECT_NE(&table.emplace(2, nullptr), place);
    EXPECT_EQ(*taken, owners);
  }
  EXPECT_EQ(owners.use_count(), 1);
  EXPECT_EQ(&table.emplace(3, nullptr), place);
}

}  // namespace
}  // namespace grey::cluster
