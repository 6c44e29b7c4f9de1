// A counter that misses a way to the heap makes every test pass that relies on it.
#include "base/testing/heap_allocations.h"

#include <gtest/gtest.h>

#include <boost/asio/recycling_allocator.hpp>

namespace grey {
namespace {

// volatile: a compiler may leave out a pair that it sees through.

TEST(HeapAllocations, OperatorNewCounts) {
  const std::uint64_t before = heap_allocations();
  int* volatile block = new int(1);
  delete block;
  EXPECT_EQ(heap_allocations(), before + 1);
}

TEST(HeapAllocations, ThoseOfAsioCount) {
  boost::asio::recycling_allocator<int> allocator;
  const std::uint64_t before = heap_allocations();
  int* volatile block = allocator.allocate(1);
  allocator.deallocate(block, 1);
  EXPECT_EQ(heap_allocations(), before + 1);
}

}  // namespace
}  // namespace grey
