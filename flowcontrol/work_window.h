// So much work is under way at a time; the rest waits, fairly (fair_queue.h). Work that is begun
// all at once shares what carries it and ends all at once, too late; one after the other it takes
// no longer in all, and each piece is quick (ADR 0042).
//
// A piece enters while the limit is not reached, whatever it costs: so none is too large, and the
// limit is exceeded by less than one. Pieces are known by numbers, lower for older ones.
//
// A value; allocates only for what waits. Not thread-safe.
#pragma once
#include <cstdint>
#include <optional>

#include "base/check.h"
#include "flowcontrol/fair_queue.h"

namespace grey::flowcontrol {

class WorkWindow {
 public:
  /// `limit` is above 0, in the unit of the costs.
  explicit WorkWindow(std::uint64_t limit) : limit_(limit) {}

  /// True: it is under way until leave(). False: it waits until take_next() or stop_waiting().
  bool enter_or_wait(std::uint64_t number, std::uint64_t cost, FlowId flow = 0) {
    if (is_full() || !(waiting_.empty() || number == taken_ || waiting_.is_behind(flow, number))) {
      waiting_.push(flow, number, cost);
      return false;
    }
    used_ += cost;
    return true;
  }
  void leave(std::uint64_t cost) noexcept {
    GREY_CHECK(cost <= used_);
    used_ -= cost;
  }
  void stop_waiting(std::uint64_t number, FlowId flow = 0) noexcept {
    waiting_.erase(flow, number);
  }
  /// The one whose turn it is, if it could enter now. It waits no more, and need not enter.
  std::optional<std::uint64_t> take_next() noexcept {
    if (waiting_.empty() || is_full()) return std::nullopt;
    return taken_ = waiting_.pop();
  }

  void set_limit(std::uint64_t limit) noexcept { limit_ = limit; }
  bool is_full() const noexcept { return used_ >= limit_; }
  std::uint64_t used() const noexcept { return used_; }
  std::size_t waiting() const noexcept { return waiting_.size(); }

 private:
  std::uint64_t limit_;
  std::uint64_t used_ = 0;
  FairQueue waiting_;
  std::optional<std::uint64_t> taken_;  // last: it may enter though others wait
};

}  // namespace grey::flowcontrol
