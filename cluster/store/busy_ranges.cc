#include "cluster/store/busy_ranges.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace grey::cluster {

// So many small records are scanned in the time that it takes to look one up.
static constexpr std::uint64_t weight_of_a_read = 16;
// Nobody knows whether an unread key is a new one. A range that may have grown by this factor is
// surveyed again: its writes may be too few for it by now.
static constexpr std::uint64_t growth_factor = 4;

BusyRanges::BusyRanges(const std::vector<Arc>& ranges, const BusyRangeOptions& options,
                       Surveyed surveyed, LeafKeeper& leaves, transport::Executor& executor,
                       storage::Engine& engine)
    : options_(options),
      surveyed_(std::move(surveyed)),
      leaves_(leaves),
      executor_(executor),
      engine_(engine) {
  for (const Arc& arc : ranges) ranges_[arc.end].arc = arc;
}

bool BusyRanges::note_cold_write(RangeToken token, const Ballot& range_promise) {
  auto* const found = ranges_.find(token);
  if (found == nullptr) return false;
  Range& range = found->second;
  ++range.writes;
  end_period_later();
  if (range.state == State::paused && executor_.now() >= range.not_before) end_pause(range);
  if (range.survey == nullptr && wants_survey(range)) {
    range.survey = std::make_shared<RangeSurvey>(range.arc, range_promise);
    const std::uint64_t paid_for = std::max(range.writes * weight_of_a_read, range.weight);
    turns_.push_back({&range, range.survey, 2 * (paid_for + std::exchange(range.growth, 0))});
    if (turns_.size() == 1) read_next_page();
  }
  return range.state == State::busy;
}

void BusyRanges::note_growth(RangeToken token, std::uint64_t weight) {
  auto* const found = ranges_.find(token);
  if (found != nullptr && found->second.state != State::calm) found->second.growth += weight;
}

void BusyRanges::want_sums(RangeToken token) {
  auto* const found = ranges_.find(token);
  if (found == nullptr) return;
  found->second.not_before = executor_.now() + options_.pause;
  if (found->second.state != State::busy) return;
  if (wanted_.empty()) next_wanted_ = 0;
  wanted_.insert(token);
  await_turn_to_count();
}

void BusyRanges::interrupt(RangeToken token) {
  auto* const found = ranges_.find(token);
  if (found == nullptr) return;
  calm(found->second);
  found->second.not_before = executor_.now() + options_.pause;
}

bool BusyRanges::is_busy(RangeToken token) const noexcept {
  const auto* const found = ranges_.find(token);
  return found != nullptr && found->second.state == State::busy;
}

std::size_t BusyRanges::count() const noexcept {
  return static_cast<std::size_t>(std::ranges::count_if(
      ranges_, [](const auto& range) { return range.second.state == State::busy; }));
}

std::uint64_t BusyRanges::writes_needed(const Range& range) const noexcept {
  return std::max(options_.writes_min, range.weight / weight_of_a_read);
}

bool BusyRanges::wants_survey(Range& range) const {
  if (range.state != State::calm) {
    return range.growth > growth_factor * weight_of_a_read * writes_needed(range);
  }
  if (range.writes < writes_needed(range) || executor_.now() < range.not_before) return false;
  const SpanSum sum = leaves_.tree_of(range.arc.end)->sum();
  range.weight = std::max(range.weight, sum.keys);
  if (!sum.known()) range.writes /= 2;  // a count is not to be in vain: another look later
  return sum.known() && range.writes >= writes_needed(range);
}

void BusyRanges::read_next_page() {
  while (!turns_.empty() && turns_.front().survey != turns_.front().range->survey) {
    turns_.pop_front();
  }
  if (turns_.empty()) return;
  engine_.run(
      [survey = turns_.front().survey](storage::BlockingReader& reader) -> Result<Bytes> {
        if (Status read = survey->read_page(reader); !read) return std::unexpected(read.error());
        return Bytes();
      },
      [this, alive = std::weak_ptr(alive_)](const Result<Bytes>& read) {
        if (alive.expired()) return;
        on_page(read.has_value());
        read_next_page();
      });
}

void BusyRanges::on_page(bool was_read) {
  const auto& [range, survey, weight_max] = turns_.front();
  if (range->survey != survey) return;
  // A fault is told by whoever reads that key, or by the scrubber.
  if (!was_read || survey->weight() > weight_max) {
    range->weight = std::max(range->weight, survey->weight());
    return interrupt(range->arc.end);
  }
  if (!survey->finished()) return;
  range->weight = survey->weight();
  range->survey = nullptr;
  if (range->state != State::calm) return;
  range->state = State::paused;
  // The period in which it begins is not held against it.
  range->writes = std::max(range->writes, writes_needed(*range));
  end_period_later();
  surveyed_(range->arc.end, survey->ballots());
  if (executor_.now() >= range->not_before) end_pause(*range);
}

void BusyRanges::await_turn_to_count() {
  leaves_.when_gaps_are_counted([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired() && !wanted_.empty()) pause_next();
  });
}

// By token, as the other replicas count. And round the ring, so that the last ones have their turn
// however often the first ones are wanted again.
void BusyRanges::pause_next() {
  const auto next = wanted_.lower_bound(next_wanted_);
  const RangeToken token = wanted_.extract(next == wanted_.end() ? wanted_.begin() : next).value();
  next_wanted_ = token + 1;
  Range& range = ranges_.find(token)->second;
  range.state = State::paused;
  range.not_before = executor_.now() + options_.pause;
  leaves_.resume(token);
  await_turn_to_count();
}

void BusyRanges::end_pause(Range& range) {
  if (leaves_.tree_of(range.arc.end)->sum().unreadable) return calm(range);
  range.state = State::busy;
  leaves_.suspend(range.arc.end);
}

void BusyRanges::calm(Range& range) {
  range.writes = range.growth = 0;
  range.survey = nullptr;
  if (std::exchange(range.state, State::calm) != State::busy) return;
  wanted_.erase(range.arc.end);
  leaves_.resume(range.arc.end);
}

void BusyRanges::end_period_later() {
  if (std::exchange(timer_set_, true)) return;
  executor_.schedule_after(options_.period, [this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    timer_set_ = false;
    for (auto& [token, range] : ranges_) {
      if (range.state != State::calm && 2 * range.writes < writes_needed(range)) calm(range);
      if (range.state != State::calm) end_period_later();
      range.writes = 0;
    }
  });
}

void BusyRanges::check_invariants() const {
  for (const auto& [token, range] : ranges_) {
    const LeafTree* const tree = leaves_.tree_of(token);  // none before the leaves are open
    GREY_CHECK((range.state == State::busy) == (tree != nullptr && tree->is_suspended()));
  }
  for (const RangeToken token : wanted_) GREY_CHECK(is_busy(token));
}

}  // namespace grey::cluster
