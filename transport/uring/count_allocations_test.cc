// The global allocator of this folder's test program, with a counter. Never inlined, so that
// the compiler does not take its insides for mismatched calls.
#include "transport/uring/count_allocations.h"

#include <cstdlib>
#include <new>

namespace {
thread_local std::uint64_t allocations = 0;
}

[[gnu::noinline]] void* operator new(std::size_t size) {
  ++allocations;
  if (void* block = std::malloc(size)) return block;
  std::abort();
}
[[gnu::noinline]] void operator delete(void* block) noexcept { std::free(block); }
[[gnu::noinline]] void operator delete(void* block, std::size_t) noexcept { std::free(block); }

namespace grey::transport::uring {
std::uint64_t heap_allocations() { return allocations; }
}  // namespace grey::transport::uring
