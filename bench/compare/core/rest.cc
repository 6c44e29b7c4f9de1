#include "bench/compare/core/rest.h"

#include <algorithm>

namespace grey::compare {

bool await_rest(Duration turn, Duration patience, const WorkDuring& work_during) {
  constexpr Duration shortest_step = std::chrono::milliseconds(100);
  const Duration step = std::max(shortest_step, std::min(turn / 10, patience / 2));
  for (Duration waited{}; waited < patience; waited += step) {
    if (work_during(step) <= step / 10) return true;
  }
  return false;
}

}  // namespace grey::compare
