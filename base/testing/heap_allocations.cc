#include "base/testing/heap_allocations.h"

#include <algorithm>
#include <cstdlib>
#include <new>

namespace {
thread_local std::uint64_t allocations = 0;
}

// Not inlined: g++ would take the pairing of malloc and delete for a mistake.
[[gnu::noinline]] void* operator new(std::size_t size) {
  ++allocations;
  if (void* block = std::malloc(size)) return block;
  throw std::bad_alloc();
}
[[gnu::noinline]] void operator delete(void* block) noexcept { std::free(block); }
[[gnu::noinline]] void operator delete(void* block, std::size_t) noexcept { std::free(block); }

extern "C" void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  ++allocations;
  void* block = nullptr;
  return ::posix_memalign(&block, std::max(alignment, sizeof block), size) == 0 ? block : nullptr;
}

namespace grey {

std::uint64_t heap_allocations() { return allocations; }

}  // namespace grey
