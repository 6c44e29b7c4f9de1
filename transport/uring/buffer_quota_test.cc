#include "transport/uring/buffer_quota.h"

#include <gtest/gtest.h>

namespace grey::transport::uring {
namespace {

void receive(BufferQuota& quota, int times, std::size_t bytes) {
  for (int i = 0; i < times; ++i) quota.received(bytes);
}

TEST(BufferQuota, ClosesForLargeMessagesAndOpensAgainForSmallOnes) {
  BufferQuota quota;
  EXPECT_TRUE(quota.allows_more_than(1000));
  receive(quota, 1000, BufferQuota::bytes_max / 8);
  EXPECT_TRUE(quota.allows_more_than(7));
  EXPECT_FALSE(quota.allows_more_than(8));
  receive(quota, 100, 100);
  EXPECT_TRUE(quota.allows_more_than(1000));
}

TEST(BufferQuota, OneLargeMessageAmongSmallOnesChangesLittle) {
  BufferQuota quota;
  receive(quota, 100, 100);
  quota.received(64u << 10);
  EXPECT_TRUE(quota.allows_more_than(100));
}

TEST(BufferQuota, AlwaysAllowsOne) {
  BufferQuota quota;
  receive(quota, 1000, 4 * BufferQuota::bytes_max);
  EXPECT_TRUE(quota.allows_more_than(0));
}

}  // namespace
}  // namespace grey::transport::uring
