#include "base/testing/heap_allocations.h"

#include <malloc.h>

#include <algorithm>
#include <cstdlib>
#include <new>

namespace {
thread_local std::uint64_t allocations = 0;
thread_local std::int64_t held_bytes = 0;
}  // namespace

// Not inlined: g++ would take the pairing of malloc and delete for a mistake.
[[gnu::noinline]] void* operator new(std::size_t size) {
  ++allocations;
  void* const block = std::malloc(size);
  if (block == nullptr) throw std::bad_alloc();
  held_bytes += static_cast<std::int64_t>(::malloc_usable_size(block));
  return block;
}
[[gnu::noinline]] void operator delete(void* block) noexcept {
  held_bytes -= static_cast<std::int64_t>(::malloc_usable_size(block));
  std::free(block);
}
[[gnu::noinline]] void operator delete(void* block, std::size_t) noexcept {
  operator delete(block);
}

extern "C" void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  ++allocations;
  void* block = nullptr;
  return ::posix_memalign(&block, std::max(alignment, sizeof block), size) == 0 ? block : nullptr;
}

namespace grey {

std::uint64_t heap_allocations() { return allocations; }
std::int64_t heap_held_bytes() { return held_bytes; }

}  // namespace grey
