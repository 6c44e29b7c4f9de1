// For tests: how often the heap has been asked for memory. A program that links this has its global
// allocator replaced.
#pragma once
#include <cstdint>

namespace grey {

/// Calls of this thread to operator new and to aligned_alloc(), which is what Asio uses. Not those
/// to malloc().
std::uint64_t heap_allocations();

}  // namespace grey
