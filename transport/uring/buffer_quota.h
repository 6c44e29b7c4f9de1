// How many receive buffers the kernel may fill before the loop has seen any of them. Small messages
// want many, so that they share a system call. Large ones want few: megabytes that are copied ahead
// have left the processor's cache when their turn comes, and nothing else happens meanwhile. So it
// is the bytes that are limited, by the moving mean of what a receive brings, as Linux's byte queue
// limits do for a network device.
//
// Pure; not thread-safe.
#pragma once
#include <cstddef>

namespace grey::transport::uring {

class BufferQuota {
 public:
  /// A small second-level cache. With half of it a single stream has to ask again too often.
  static constexpr std::size_t bytes_max = 512u << 10;

  void received(std::size_t bytes) noexcept { sum_bytes_ += bytes - sum_bytes_ / weight; }
  /// Whether the kernel may have another one if it has so many. Always if it has none.
  bool allows_more_than(std::size_t buffers) const noexcept {
    return buffers * (sum_bytes_ / weight) < bytes_max;
  }

 private:
  static constexpr std::size_t weight = 16;  // about so many receives are remembered
  std::size_t sum_bytes_ = 0;
};

}  // namespace grey::transport::uring
