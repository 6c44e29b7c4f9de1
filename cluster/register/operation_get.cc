// A get while it only reads: nearly all end here, and no replica writes anything for them.
#include <algorithm>

#include "base/check.h"
#include "cluster/register/operation.h"

namespace grey::cluster {

Step Operation::begin_read() {
  GREY_CHECK(request_.kind == OperationKind::get);
  return request_.level == Level::stale_one ? stale_read() : read(reads_ > 0);
}

Step Operation::read(bool want_values) {
  ++reads_;
  Step step = enter(Phase::reading, Step::Kind::read);
  step.want_values = want_values;
  step.no_values = !request_.wants_value;
  step.majority_first = reads_ == 1 && request_.level == Level::majority;
  return step;
}

// The nearest replica first; if it cannot, whoever answers first.
Step Operation::stale_read() {
  ++reads_;
  Step step = enter(Phase::stale_reading, Step::Kind::read);
  step.want_values = true;
  step.no_values = !request_.wants_value;
  step.nearest_only = reads_ == 1;
  return step;
}

Step Operation::pause_before_read() {
  next_read_ = true;
  Step step = enter(Phase::pausing, Step::Kind::pause);
  step.hurry = true;
  step.tries = reads_;
  return step;
}

// A home's writes differ in their sequence. To be wrong about others costs only time.
void Operation::look_for_writer(const Ballot& reported) noexcept {
  if (reported.sequence <= sequence_seen_) return;
  sequence_seen_ = reported.sequence;
  has_seen_writer_ = reads_ > 1;
}

// Rules 6 and 19, as judge_read() has them.
Step Operation::advance_reading() {
  const std::size_t alike = bugs_.has(PlantedBug::read_of_one) ? 1 : needed();
  const std::size_t majority = request_.placement.replicas.majority();
  if (count(Vote::granted) < std::min(alike, majority) && !all_settled()) return {};
  const ReadOutlook outlook = judge_read(answers(), alike, majority, ballots_->unix_time_ms());
  if (outlook.kind == ReadOutlook::Kind::expired) {
    if (bugs_.has(PlantedBug::local_clock_hides_value)) return finish(ErrorCode::not_found);
    return prepare();  // gone is what is chosen, not what a clock says
  }
  if (outlook.kind == ReadOutlook::Kind::agreed) {
    if (const Record* whole = with_value(*outlook.record)) return answer_get(*whole);
    if (!all_settled()) return hurry();
    if (reads_ < 2) return read(true);  // the ballot is agreed, its bytes were not asked for
    return pause_before_read();
  }
  const bool enough = outlook.kind == ReadOutlook::Kind::split;
  if (enough && bugs_.has(PlantedBug::read_without_identity_round)) {
    if (const Record* whole = with_value(answers().newest())) return answer_get(*whole);
  }
  if (request_.level == Level::all) {
    if (!all_settled()) return {};
    if (reads_ < 2) return pause_before_read();
    const bool all_answered = count(Vote::granted) == request_.placement.replicas.count;
    return all_answered ? read_again_or_prepare() : finish(ErrorCode::not_all_agreed);
  }
  if (!all_settled()) return enough ? hurry() : Step{};
  // Rule 18: ask once more before preparing, which would take the key from its home.
  if (!enough || reads_ < 2) return pause_before_read();
  return read_again_or_prepare();
}

// Of a get whose reads have found no agreement. Without the turn the coordinator asks the same once
// it has given it.
Step Operation::read_again_or_prepare() {
  return has_turn_ && defers_to_writer() ? read(true) : prepare();
}

Step Operation::advance_stale_reading() {
  for (std::size_t i = 0; i < request_.placement.replicas.count; ++i) {
    if (votes_[i] == Vote::granted) return answer_get(reports_[i].record);
  }
  if (reads_ == 1) return stale_read();
  return all_settled() ? pause_before_read() : Step{};
}

}  // namespace grey::cluster
