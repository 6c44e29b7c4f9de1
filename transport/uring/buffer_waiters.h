// Who waits for a receive buffer, when more bytes have arrived at once than the kernel has buffers.
// Buffers come back as soon as their bytes have been handled, but to let everybody try again then
// would only fail most of them. So they queue, and as many as there are buffers try in a turn. The
// first of those may take all; the others keep their places until they have got something.
//
// Pure; not thread-safe. Allocates only when more wait than ever before.
#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

namespace grey::transport::uring {

class BufferWaiter {
 public:
  /// The waiter's turn has come; it has left the queue.
  virtual void buffers_free() = 0;
  /// It has got a buffer: the next time it queues behind all others.
  void give_up_place() noexcept { place_ = 0; }

 protected:
  virtual ~BufferWaiter() = default;

 private:
  friend class BufferWaiters;
  std::uint64_t place_ = 0;
};

class BufferWaiters {
 public:
  bool empty() const noexcept { return heap_.empty(); }
  std::size_t size() const noexcept { return heap_.size(); }
  void push(BufferWaiter& waiter) {
    if (waiter.place_ == 0) waiter.place_ = ++last_place_;
    heap_.push_back({waiter.place_, &waiter});
    std::ranges::push_heap(heap_, std::greater{}, &Entry::place);
  }
  void remove(BufferWaiter& waiter) {
    std::erase_if(heap_, [&](const Entry& entry) { return entry.waiter == &waiter; });
    std::ranges::make_heap(heap_, std::greater{}, &Entry::place);
  }
  /// Gives the first `count` waiters their turn.
  void wake(std::size_t count) {
    for (; count > 0 && !heap_.empty(); --count) {
      std::ranges::pop_heap(heap_, std::greater{}, &Entry::place);
      BufferWaiter* first = heap_.back().waiter;
      heap_.pop_back();
      first->buffers_free();
    }
  }

 private:
  struct Entry {
    std::uint64_t place;
    BufferWaiter* waiter;
  };
  std::vector<Entry> heap_;
  std::uint64_t last_place_ = 0;
};

}  // namespace grey::transport::uring
