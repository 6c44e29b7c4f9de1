#include "cluster/register/timer_queue.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "base/random.h"

namespace grey::cluster {
namespace {

TEST(TimerQueue, IsAPriorityQueueHoweverMuchIsOutOfOrder) {
  for (const std::uint64_t disorder : {1u, 3u, 50u, 100'000u}) {
    Random random(disorder);
    TimerQueue<std::uint64_t> queue;
    std::priority_queue<std::uint64_t> model;
    for (std::uint64_t left = 5000; left > 0 || !model.empty();) {
      if (left > 0 && (model.empty() || random.next() % 100 < 52)) {
        const std::uint64_t element = --left + random.next() % disorder;
        queue.push(element);
        model.push(element);
      } else {
        ASSERT_EQ(queue.top(), model.top());
        queue.pop();
        model.pop();
      }
      ASSERT_EQ(queue.size(), model.size());
    }
    EXPECT_TRUE(queue.empty());
  }
}

}  // namespace
}  // namespace grey::cluster
