#include "breaker/admission.h"

#include <algorithm>

#include "base/check.h"

namespace grey::breaker {

namespace {
constexpr Duration stretch = std::chrono::seconds(1);  // that the quickest are remembered for
constexpr Duration retry_after_min = std::chrono::milliseconds(10);
constexpr double pressure_max = 100;
// What a turn is taken to last before anything was measured: the quickest of few say little. Where
// the target is high that would be far too long, and a burst be refused for nothing.
constexpr Duration turn_guess_max = std::chrono::milliseconds(25);
}  // namespace

Admission::Admission(const AdmissionOptions& options, Random random)
    : options_(options), random_(random), limit_(options.limit) {
  GREY_CHECK(options_.queue_max > 0 && options_.in_service_max >= options_.limit.max);
}

Verdict Admission::on_arrival(WorkKind kind, MonotonicTime deadline, const QueueView& queue,
                              std::size_t parked, MonotonicTime now) {
  if (queue.units == 0) last_empty_ = now;
  if (deadline <= now) return refuse(Verdict::expired);
  const Duration left = deadline - now;
  const Duration quickest_of_kind = quickest(kind, now);
  const bool may_pass = kind == WorkKind::settle && in_service_ < options_.in_service_max;
  const bool start = may_pass || (queue.units == 0 && has_room(parked));
  // Where nothing has to wait, a try costs nobody anything: the quickest may be slow just because
  // a replica does not answer, and another coordinator's second try must not be turned away for it.
  if (start) return Verdict::start;
  limit_.on_reached();
  if (queue.of_this_flow == 0 && is_below_share(queue, parked)) return Verdict::start;
  const std::size_t fair_share = queue.units / std::max<std::size_t>(queue.flows, 1);
  if (is_full(queue) && queue.of_this_flow >= fair_share) return refuse(Verdict::refuse_full);
  const Duration wait = expected_wait(kind, queue);
  if (wait > wait_max(now)) return refuse(Verdict::refuse_delay);
  if (left < wait + quickest_of_kind) return refuse(Verdict::refuse_deadline);
  return Verdict::wait;
}

Verdict Admission::on_turn(WorkKind kind, MonotonicTime arrived, MonotonicTime wait_until,
                           MonotonicTime deadline, bool gone, MonotonicTime now) {
  if (deadline <= now) return refuse(Verdict::expired);
  if (gone) {
    ++counters_.abandoned;
    return Verdict::expired;
  }
  if (wait_until <= now) return refuse(Verdict::refuse_delay);
  if (deadline - now < quickest(kind, now)) return refuse(Verdict::refuse_deadline);
  ++counters_.waited;
  counters_.wait_total += now - arrived;
  return Verdict::start;
}

// Others may have more than their shares for as long as their units take; so the limit is exceeded.
// Flows that come one after the other could do that again and again.
bool Admission::is_below_share(const QueueView& queue, std::size_t parked) const noexcept {
  const std::size_t most = std::min(2 * limit_.limit(), options_.limit.max) + parked;
  return queue.served_of_this_flow < share(queue) &&
         in_service_ < std::min(most, options_.in_service_max);
}

// As many units as are in service go in about the delay that they take. So do those of the flow's
// own share, which may be of a quicker kind; but delays below the guess were not seen under load.
Duration Admission::expected_wait(WorkKind kind, const QueueView& queue) const noexcept {
  const std::size_t flows = queue.flows + (queue.of_this_flow == 0 ? 1 : 0);
  const std::size_t ahead = std::min(queue.units, (queue.of_this_flow + 1) * flows - 1);
  const Duration guess = std::min(options_.limit.target / 2, turn_guess_max);
  const Duration turn = std::max(limit_.standing_delay(), guess);
  const Duration in_turn = turn * static_cast<std::int64_t>(ahead) / limit_.limit();
  const Duration of_kind = limit_.standing_delay(kind);
  const auto places = static_cast<std::int64_t>(share(queue));
  if (turn == guess || of_kind == Duration{} || places == 0) return in_turn;
  return std::min(in_turn, of_kind * static_cast<std::int64_t>(queue.of_this_flow + 1) / places);
}

void Admission::finished(WorkKind kind, Duration delay, bool succeeded, MonotonicTime now) {
  GREY_CHECK(in_service_ > 0);
  --in_service_;
  if (!succeeded) return;
  if (kind != WorkKind::listing) limit_.on_success(kind, delay, now);
  Quickest& seen = quickest_[static_cast<std::size_t>(kind)];
  if (now >= seen.ends) {
    seen.before = now < seen.ends + stretch ? seen.current : Duration::max();
    seen.current = Duration::max();
    seen.ends = now + stretch;
  }
  seen.current = std::min(seen.current, delay);
}

Duration Admission::quickest(WorkKind kind, MonotonicTime now) const noexcept {
  const Quickest& seen = quickest_[static_cast<std::size_t>(kind)];
  if (now >= seen.ends + stretch) return {};
  const Duration least = std::min(seen.current, seen.before);
  return least == Duration::max() ? Duration{} : least;
}

Verdict Admission::refuse(Verdict verdict) noexcept {
  switch (verdict) {
    case Verdict::refuse_full:
      ++counters_.refused_full;
      break;
    case Verdict::refuse_delay:
      ++counters_.refused_delay;
      break;
    case Verdict::refuse_deadline:
      ++counters_.refused_deadline;
      break;
    case Verdict::expired:
      ++counters_.expired;
      break;
    case Verdict::start:
    case Verdict::wait:
      break;
  }
  return verdict;
}

// Those who are refused come back as so many more than fit: the more of them, the later.
std::uint32_t Admission::retry_after_ms(MonotonicTime now) {
  if (now >= pressure_until_) {
    const auto refused = static_cast<double>(counters_.refused() - refused_before_);
    const auto started = static_cast<double>(counters_.started - started_before_);
    pressure_ = std::min(refused / std::max(started, 1.0), pressure_max);
    refused_before_ = counters_.refused();
    started_before_ = counters_.started;
    pressure_until_ = now + options_.standing_after;
  }
  const auto target = static_cast<double>(options_.limit.target.count());
  const Duration middle(static_cast<std::int64_t>(target * (1 + pressure_)));
  const Duration chosen = std::clamp<Duration>(random_.between(middle / 2, middle * 3 / 2),
                                               retry_after_min, options_.retry_after_max);
  return static_cast<std::uint32_t>(chosen / std::chrono::milliseconds(1));
}

void Admission::check_invariants() const noexcept {
  limit_.check_invariants();
  GREY_CHECK(in_service_ <= counters_.started);
  GREY_CHECK(counters_.waited <= counters_.started + 1);
  GREY_CHECK(pressure_ >= 0 && pressure_ <= pressure_max);
}

}  // namespace grey::breaker
