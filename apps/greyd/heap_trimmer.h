// A thread that gives jemalloc's free memory back to the system when trim_policy.h says so: that
// takes milliseconds, which no event loop has. Without jemalloc, as under a sanitizer, there is
// none.
#pragma once
#include <cstdint>
#include <thread>

namespace grey::greyd {

/// It ends with the returned object.
[[nodiscard]] std::jthread start_heap_trimmer(std::uint64_t budget_bytes);

}  // namespace grey::greyd
