// For tests: how often the heap has been asked for memory. A program that links this has its global
// allocator replaced.
#pragma once
#include <cstdint>

namespace grey {

/// Calls of this thread to operator new and to aligned_alloc(), which is what Asio uses. Not those
/// to malloc().
std::uint64_t heap_allocations();
/// What this thread has had from operator new, less what it has given to operator delete, as the
/// allocator has rounded it.
std::int64_t heap_held_bytes();

}  // namespace grey
