// A priority queue for what mostly comes in the order in which it leaves, as timers do that are all
// set for about as long. Those wait in a plain queue; only what is overtaken goes to a heap. Each
// element moves there once at most, so no order of arrival costs more than a heap's O(log n),
// amortised.
//
// Not thread-safe.
#pragma once
#include <cstddef>
#include <deque>
#include <queue>

namespace grey::cluster {

/// As with std::priority_queue the greatest is on top.
template <typename T>
class TimerQueue {
 public:
  bool empty() const noexcept { return size() == 0; }
  std::size_t size() const noexcept { return in_order_.size() + overtaken_.size(); }

  void push(T element) {
    for (; !in_order_.empty() && in_order_.back() < element; in_order_.pop_back()) {
      overtaken_.push(in_order_.back());
    }
    in_order_.push_back(element);
  }
  /// Not if it is empty; nor pop().
  const T& top() const { return is_top_overtaken() ? overtaken_.top() : in_order_.front(); }
  void pop() { is_top_overtaken() ? overtaken_.pop() : in_order_.pop_front(); }

 private:
  bool is_top_overtaken() const {
    return in_order_.empty() || (!overtaken_.empty() && in_order_.front() < overtaken_.top());
  }

  std::deque<T> in_order_;  // the greatest first
  std::priority_queue<T> overtaken_;
};

}  // namespace grey::cluster
