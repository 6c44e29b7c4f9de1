#include "apps/load/core/results.h"

#include <algorithm>

#include "base/check.h"
#include "base/seconds.h"

namespace grey::load {

namespace {

constexpr Duration intervals_of[] = {
    std::chrono::milliseconds(100), std::chrono::milliseconds(250), std::chrono::milliseconds(500),
    std::chrono::seconds(1),        std::chrono::seconds(2),        std::chrono::seconds(5),
    std::chrono::seconds(10),       std::chrono::seconds(30),       std::chrono::minutes(1),
    std::chrono::minutes(5),        std::chrono::minutes(15)};
constexpr std::int64_t intervals_max = 120;

Duration interval_for(Duration measured) {
  for (const Duration interval : intervals_of) {
    if (measured <= interval * intervals_max) return std::min(interval, measured);
  }
  return measured / intervals_max;
}

}  // namespace

std::uint64_t Results::unknown() const {
  const auto found = errors.find(ErrorCode::outcome_unknown);
  return found == errors.end() ? 0 : found->second;
}

double Results::per_second() const noexcept {
  return static_cast<double>(in_time) / in_seconds(measured);
}

Account::Account(Duration warm_up, Duration measured) : warm_up_(warm_up) {
  GREY_CHECK(measured > Duration{0});
  results_.measured = measured;
  results_.interval = interval_for(measured);
  const std::int64_t count = (measured + results_.interval - Duration{1}) / results_.interval;
  results_.intervals.resize(static_cast<std::size_t>(count));
}

Interval* Account::interval_at(Duration moment) {
  if (!measures(moment)) return nullptr;
  return &results_.intervals[static_cast<std::size_t>((moment - warm_up_) / results_.interval)];
}

void Account::add(const Ended& operation) {
  const bool ok = operation.code == ErrorCode::ok;
  // Throughput is what ends in an interval, whenever it was due.
  Interval* const now = interval_at(operation.ended);
  if (now != nullptr) (ok ? now->ok : now->failed) += 1;
  if (ok && now != nullptr) ++results_.in_time;
  Interval* const then = interval_at(operation.due);
  if (then == nullptr) return;
  const Duration latency = operation.ended - operation.due;
  KindResults& kind = results_.by_kind[static_cast<std::size_t>(operation.kind)];
  if (operation.sent - operation.due > late_after) ++results_.late;
  if (ok) {
    kind.latency.record(latency);
    results_.latency.record(latency);
    then->latency.record(latency);
  } else {
    ++kind.failed;
    ++results_.errors[operation.code];
    results_.failed_latency.record(latency);
  }
}

void Account::add_unsent(Duration due) { results_.unsent += measures(due) ? 1 : 0; }

}  // namespace grey::load
