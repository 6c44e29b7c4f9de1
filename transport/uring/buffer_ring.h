// Receive buffers that connections share (a provided-buffer ring): the kernel takes one only when
// bytes have arrived, so idle connections hold none. The loop gives each back as soon as its bytes
// have been handled. The kernel is offered no more of them than the quota allows, and those that
// were used last, so that large messages go round in a few that the processor's cache has.
#pragma once
#include <liburing.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "base/prefetch.h"
#include "transport/uring/buffer_quota.h"
#include "transport/uring/buffer_waiters.h"
#include "transport/uring/ring.h"

namespace grey::transport::uring {

class BufferRing {
 public:
  struct Options {
    unsigned count = 128;  // a power of two, at most 32,768
    unsigned buffer_bytes = 64 * 1024;
  };

  /// Registers the buffers with `ring`, which has to be destroyed before them. Receives name
  /// them by `group`.
  static Result<std::unique_ptr<BufferRing>> create(Ring& ring, std::uint16_t group,
                                                    const Options& options);
  std::uint16_t group() const noexcept { return group_; }

  /// The bytes of a completed receive.
  std::string_view view(std::uint16_t buffer, std::size_t size) const {
    return {data_.get() + offset_of(buffer), size};
  }
  /// The `size` bytes that came in this buffer have been handled.
  void give_back(std::uint16_t buffer, std::size_t size);

  BufferWaiters& waiters() noexcept { return waiters_; }
  /// Once a turn. True if some are left waiting.
  bool wake_waiters() {
    is_crowded_ = !spare_.empty() && waiters_.size() > offered();
    waiters_.wake(offered());
    return !waiters_.empty();
  }
  /// Messages are so large that the quota keeps buffers back, and more streams wait than get their
  /// turn. A stream's next message would then hardly ever find a buffer.
  bool is_crowded() const noexcept { return is_crowded_; }

 private:
  struct Free {
    void operator()(void* pointer) const { std::free(pointer); }
  };
  BufferRing(std::uint16_t group, const Options& options) : group_(group), options_(options) {}
  void offer();
  /// Those that the kernel has, or has filled.
  std::size_t offered() const noexcept { return options_.count - spare_.size(); }
  /// With a gap behind each. Mostly only their first bytes are used, and a power of two apart those
  /// would all compete for the same few places in the processor's caches.
  std::size_t offset_of(std::size_t buffer) const noexcept {
    return buffer * (options_.buffer_bytes + 9 * cache_line_bytes);
  }

  std::uint16_t group_;
  Options options_;
  BufferQuota quota_;
  BufferWaiters waiters_;
  bool is_crowded_ = false;
  std::vector<std::uint16_t> spare_;  // the last one was used last
  std::unique_ptr<io_uring_buf_ring, Free> entries_;
  std::unique_ptr<char, Free> data_;
};

}  // namespace grey::transport::uring
