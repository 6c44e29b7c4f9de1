#include "breaker/concurrency_limit.h"

#include <algorithm>

#include "base/check.h"

namespace grey::breaker {

ConcurrencyLimit::ConcurrencyLimit(ConcurrencyLimitOptions options) : options_(options) {
  GREY_CHECK(options_.min > 0 && options_.min <= options_.max);
  GREY_CHECK(options_.target > Duration{} && options_.window > Duration{});
  limit_ = std::clamp(options_.initial, options_.min, options_.max);
}

void ConcurrencyLimit::on_success(WorkKind kind, Duration delay, MonotonicTime now) {
  Seen& seen = seen_[static_cast<std::size_t>(kind)];
  ++seen.samples;
  seen.least = std::min(seen.least, delay);
  if (now >= window_ends_) judge(now);
}

void ConcurrencyLimit::judge(MonotonicTime now) {
  window_ends_ = now + options_.window;
  Duration standing{-1};
  for (std::size_t kind = 0; kind < work_kind_count; ++kind) {
    Seen& seen = seen_[kind];
    if (seen.samples < options_.samples_min) continue;  // they count towards the next window
    standing = std::max(standing, seen.least);
    standing_of_[kind] = seen.least;
    seen = {};
  }
  if (standing < Duration{}) return;
  standing_ = standing;
  if (standing > options_.target) {
    const double wanted =
        static_cast<double>(options_.target.count()) / static_cast<double>(standing.count());
    const double lowered = static_cast<double>(limit_) * std::max(wanted, 0.8);
    limit_ = std::max(options_.min, static_cast<std::uint32_t>(lowered));
  } else if (reached_) {
    const std::uint32_t part = standing < options_.target / 2 ? 4 : 16;
    limit_ = std::min(options_.max, limit_ + limit_ / part + 1);
  }
  reached_ = false;
}

void ConcurrencyLimit::check_invariants() const noexcept {
  GREY_CHECK(limit_ >= options_.min && limit_ <= options_.max);
  for (const Seen& seen : seen_) GREY_CHECK((seen.samples == 0) == (seen.least == Duration::max()));
}

}  // namespace grey::breaker
