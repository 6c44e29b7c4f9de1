// How much each flow has here, and how many flows have anything: cheap enough for every operation.
// The table is fixed, so owners fold their flows into it, and those that meet count as one
// (P. McKenney, "Stochastic Fairness Queueing", INFOCOM, 1990).
//
// A value; never allocates. Not thread-safe.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "flowcontrol/fair_queue.h"

namespace grey::flowcontrol {

class FlowCounts {
 public:
  /// All flows are below this.
  static constexpr FlowId flows_max = 4096;

  void add(FlowId flow) noexcept { flows_ += counts_[flow]++ == 0 ? 1 : 0; }
  void remove(FlowId flow) noexcept {
    GREY_CHECK(counts_[flow] > 0);
    flows_ -= --counts_[flow] == 0 ? 1 : 0;
  }

  std::size_t of(FlowId flow) const noexcept { return counts_[flow]; }
  /// Those that have anything.
  std::size_t flows() const noexcept { return flows_; }

 private:
  std::size_t flows_ = 0;
  std::array<std::uint32_t, flows_max> counts_ = {};
};

}  // namespace grey::flowcontrol
