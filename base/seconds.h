// Durations as numbers with fractions, for reports and rates.
#pragma once
#include <chrono>

#include "base/clock.h"

namespace grey {

constexpr double in_seconds(Duration duration) noexcept {
  return std::chrono::duration<double>(duration).count();
}

constexpr double in_milliseconds(Duration duration) noexcept {
  return std::chrono::duration<double, std::milli>(duration).count();
}

}  // namespace grey
