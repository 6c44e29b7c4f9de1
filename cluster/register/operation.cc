#include "cluster/register/operation.h"

#include <utility>

#include "base/check.h"

namespace grey::cluster {

Operation::Operation(OperationRequest&& request, std::uint64_t round_seen, BallotSource& ballots,
                     PlantedBugs bugs)
    : request_(std::move(request)), ballots_(&ballots), bugs_(bugs), round_seen_(round_seen) {
  GREY_CHECK(request_.placement.replicas.count > 0);
}

// ---- steps ------------------------------------------------------------------------------------

Step Operation::enter(Phase phase, Step::Kind kind) {
  phase_ = phase;
  asked_ = true;
  votes_.fill(Vote::none);
  floor_ = {};
  Step step;
  step.kind = kind;
  return step;
}

std::size_t Operation::reply_value_bytes() const noexcept {
  std::size_t bytes = 0;
  for (const Report& report : reports_) bytes += report.record.value.size();
  return bytes;
}

Step Operation::begin_prepare() { return prepare(); }

Step Operation::begin_home_accept(const Ballot& home, const Record* last_write) {
  home_ = home;
  note_round(home.round);  // rule 12: whatever is prepared later goes above this attempt
  fast_ = true;
  const Ballot b = ballots_->mint(home.round);
  GREY_CHECK(b.same_interval(home));
  if (request_.kind == OperationKind::cas) {
    // Rule 9: only the home's own last chosen write of this promise may be built on unseen.
    GREY_CHECK(last_write != nullptr);
    const bool matches = request_.expected.matches(*last_write);
    GREY_CHECK(matches || bugs_.has(PlantedBug::home_fails_unread));
    if (!matches) return finish(ErrorCode::precondition_failed, *last_write);
    return accept(proposal_on(last_write->ballot, b), Purpose::proposal);
  }
  Record record = proposal_on({}, b);
  // Rule 8: a blind write's base is unknown.
  if (!bugs_.has(PlantedBug::blind_write_claims_base)) record.base.reset();
  return accept(std::move(record), Purpose::proposal);
}

Step Operation::begin_home_read(const Ballot& home) {
  GREY_CHECK(request_.kind == OperationKind::cas);
  home_ = home;
  note_round(home.round);
  fast_ = true;
  Step step = enter(Phase::home_reading, Step::Kind::read);
  // This round copies no record: whatever has to be chosen again is found anew by a PREPARE.
  step.want_values = request_.expected.needs_value();
  step.no_values = !step.want_values;
  step.majority_first = true;
  return step;
}

Step Operation::prepare() {
  if (request_.kind == OperationKind::get && !has_turn_) return wait_for_turn();
  fast_ = false;
  note_round(ballots_->promise_round(request_.placement.range));
  const BallotWindow& window = request_.window;
  std::uint64_t round = round_seen_ + 1;
  if (request_.kind == OperationKind::resolve) {
    round = std::max(round, window.round_high + 1);  // rule 15: above all of its attempts
  } else if (request_.kind != OperationKind::get) {
    round = std::max(round, window.low.round + 1);
    if (round > window.round_high && !bugs_.has(PlantedBug::attempts_leave_window)) {
      return finish(attempted() ? ErrorCode::outcome_unknown : ErrorCode::window_stale);
    }
  }
  ballot_ = ballots_->mint(round);
  round_seen_ = std::max(round_seen_, round);
  prepared_ = true;
  Step step = enter(Phase::preparing, Step::Kind::prepare);
  // What a blind write replaces is nothing to it, unless it may be its own work.
  const bool is_blind =
      request_.kind == OperationKind::put || request_.kind == OperationKind::remove;
  step.want_values = !is_blind || attempted() || copies_;
  return step;
}

Step Operation::accept(Record&& record, Purpose purpose) {
  purpose_ = purpose;
  ballot_ = record.ballot;
  record_ = std::move(record);
  const bool is_copy = record_.operation != request_.id;
  if (is_copy && bugs_.has(PlantedBug::copy_loses_operation)) {
    record_.operation = {{ballot_.node, ballot_.round}, ballot_.sequence};
  }
  expiry_ = false;
  if (purpose == Purpose::proposal || purpose == Purpose::own) {
    if (!first_) first_ = ballot_;
    last_ = ballot_;
  }
  Step step = enter(Phase::accepting, Step::Kind::accept);
  // Larger ones travel alone, so that nothing is saved by sending them later.
  constexpr std::size_t value_bytes_max = 4096;
  step.majority_first =
      fast_ && request_.level == Level::majority && record_.value.size() <= value_bytes_max;
  return step;
}

Step Operation::wait_for_turn() {
  reports_.clear();
  return enter(Phase::idle, Step::Kind::turn);
}

// A get reads before it tries again: the winner has most likely done its work.
Step Operation::pause() {
  next_read_ = request_.kind == OperationKind::get;
  rounds_lost_ += count(Vote::refused) > 0 ? 1 : 0;
  Step step = enter(Phase::pausing, Step::Kind::pause);
  step.tries = rounds_lost_;
  return step;
}

Step Operation::finish(ErrorCode error, const Record& record) {
  ended_in_ = std::exchange(phase_, Phase::idle);
  outcome_ = error;
  if (&record != &record_) record_ = record;
  return {.kind = Step::Kind::finish};
}

OperationResult Operation::take_result() {
  const bool applied = outcome_ == ErrorCode::ok || outcome_ == ErrorCode::not_all_replicas;
  return {.error = outcome_,
          .record = std::move(record_),
          .round_seen = round_seen_,
          .home_ballot = {},
          .fast_path = fast_ && applied,
          .expiry = wrote_expiry_,
          .value_unread = ended_in_ == Phase::home_reading && !request_.expected.needs_value()};
}

Step Operation::answer_get(const Record& record) {
  return finish(record.has_value() ? ErrorCode::ok : ErrorCode::not_found, record);
}

// ---- votes ------------------------------------------------------------------------------------

Step Operation::on_reply(std::size_t replica, const ReplicaReply& reply) {
  if (phase_ == Phase::idle || phase_ == Phase::pausing) return {};
  if (settled(replica)) {
    const std::size_t next = (replica + 1) % request_.placement.replicas.count;
    if (!bugs_.has(PlantedBug::one_replica_counts_twice) || settled(next)) return {};
    replica = next;
  }
  if (reply.error != ErrorCode::ok || reply.epoch != ballots_->epoch()) {
    if (reply.error == ErrorCode::replica_recovering) recovering_.set(replica);
    return on_no_reply(replica);
  }
  note_rounds(reply);
  const bool granted = reply.granted || bugs_.has(PlantedBug::refusal_counts_as_vote);
  votes_[replica] = granted ? Vote::granted : Vote::refused;
  // A refusal that names our own ballot answers a duplicate of a message that was granted.
  if (!reply.granted && phase_ == Phase::preparing && reply.key_promise == ballot_) {
    votes_[replica] = Vote::none;
    return {};
  }
  // Rule 10: only replicas that have promised the home's ballot count, read after their promise.
  if (phase_ == Phase::home_reading && reply.range_promise != home_) {
    votes_[replica] = Vote::refused;
  }
  keep(replica, reply);
  if (phase_ == Phase::reading) look_for_writer(reply.record.ballot);
  if (phase_ != Phase::accepting) floor_ = std::max(floor_, reply.purge_floor);
  return advance();
}

Step Operation::on_no_reply(std::size_t replica) {
  if (phase_ == Phase::idle || phase_ == Phase::pausing || settled(replica)) return {};
  votes_[replica] = Vote::lost;
  return advance();
}

Step Operation::on_timeout() {
  switch (phase_) {
    case Phase::idle:
      return {};
    case Phase::pausing: {
      const bool again = next_read_;
      next_read_ = false;
      if (!again) return prepare();
      return request_.level == Level::stale_one ? stale_read() : read(true);
    }
    case Phase::stale_reading:
      return stale_read();
    case Phase::reading:
      // Rule 18: ask once more before preparing, which would take the key from its home.
      if (reads_ < 2) return read(true);
      return request_.level == Level::all ? finish(ErrorCode::not_all_agreed)
                                          : read_again_or_prepare();
    case Phase::accepting:
      if (count(Vote::granted) >= request_.placement.replicas.majority()) return on_chosen();
      [[fallthrough]];
    case Phase::preparing:
      return is_contested() ? pause() : prepare();
    case Phase::home_reading:
      return prepare();
  }
  return {};
}

OperationResult Operation::expire() const {
  OperationResult result;
  result.round_seen = round_seen_;
  const bool waits_for_all =
      phase_ == Phase::accepting && count(Vote::granted) >= request_.placement.replicas.majority();
  if (waits_for_all && request_.kind != OperationKind::get) {
    result.error = ErrorCode::not_all_replicas;
    result.record = record_;
    result.fast_path = fast_;
  } else if (waits_for_all) {
    result.error = ErrorCode::not_all_agreed;
  } else if (attempted() && !bugs_.has(PlantedBug::doubt_is_failure)) {
    const bool hopes = attempted() && bugs_.has(PlantedBug::doubt_is_success);
    result.error = hopes ? ErrorCode::ok : ErrorCode::outcome_unknown;
  } else {
    const bool in_vain = asked_ && !quorum_seen_;
    result.error = in_vain ? ErrorCode::no_quorum : ErrorCode::deadline_exceeded;
  }
  return result;
}

bool Operation::may_hide_behind(const Record& chosen) const noexcept {
  const BallotWindow& window = request_.window;
  return window.contains(chosen.ballot) && !(chosen.base && window.above(*chosen.base));
}

Step Operation::advance() {
  if (count(Vote::granted) + count(Vote::refused) >= request_.placement.replicas.majority()) {
    quorum_seen_ = true;
  }
  switch (phase_) {
    case Phase::reading:
      return advance_reading();
    case Phase::stale_reading:
      return advance_stale_reading();
    case Phase::home_reading:
      return advance_home_reading();
    case Phase::preparing:
      return advance_preparing();
    case Phase::accepting:
      return advance_accepting();
    case Phase::idle:
    case Phase::pausing:
      break;
  }
  return {};
}

const Record* Operation::with_value(const Record& wanted) const {
  for (std::size_t i = 0; i < request_.placement.replicas.count; ++i) {
    const bool whole = reports_[i].value_included || !request_.wants_value;
    if (votes_[i] == Vote::granted && whole && reports_[i].record.ballot == wanted.ballot) {
      return &reports_[i].record;
    }
  }
  return nullptr;
}

// After a PREPARE that asked for no values: true if a copy of this one has to be accepted all the
// same, because somebody else has proposed it for this very operation.
bool Operation::lacks_value(const Record& newest) const {
  return newest.has_value() && newest.operation == request_.id && with_value(newest) == nullptr;
}

Step Operation::hurry() const { return {.hurry = true}; }

// A majority has answered, but not all of it with yes. Those that are silent could still decide the
// round; another one can do without them. It must, if one has a disk that stalls: such a node is
// connected and not suspect.
bool Operation::is_contested() const noexcept {
  const std::size_t refused = count(Vote::refused);
  return refused > 0 && count(Vote::granted) + refused >= request_.placement.replicas.majority();
}

// Rule 10.
Step Operation::advance_home_reading() {
  const ReplicaSet& replicas = request_.placement.replicas;
  if (count(Vote::granted) >= replicas.majority()) {
    const Record newest = answers().newest_to_build_on();
    const bool in_reach = newest.ballot < home_ || newest.ballot.same_interval(home_);
    if (!in_reach || expired(newest)) return prepare();
    if (request_.expected.matches(newest)) {
      return accept(proposal_on(newest.ballot, ballots_->mint(home_.round)), Purpose::proposal);
    }
    // Rule 11: a failure needs agreement, and that no attempt was ever sent.
    if (answers().agreed_newest(replicas.majority()) != nullptr && !attempted()) {
      return finish(ErrorCode::precondition_failed, newest);
    }
    // Most likely one of them is only behind, and the next answer spares two writes to all disks.
    return all_settled() ? prepare() : hurry();
  }
  if (all_settled()) return prepare();
  return is_contested() ? hurry() : Step{};
}

Step Operation::advance_preparing() {
  const ReplicaSet& replicas = request_.placement.replicas;
  if (count(Vote::granted) >= replicas.majority()) {
    const Record newest = bugs_.has(PlantedBug::builds_on_any_record)
                              ? first_granted()
                              : answers().newest_to_build_on();
    if (lacks_value(newest)) {
      copies_ = true;
      return prepare();
    }
    return decide(newest, answers().agreed_newest(replicas.majority()) != nullptr);
  }
  if (replicas.count - count(Vote::refused) - count(Vote::lost) < replicas.majority()) {
    return pause();
  }
  return is_contested() ? hurry() : Step{};
}

// Rule 4: chosen is one ballot accepted by a majority.
Step Operation::advance_accepting() {
  const ReplicaSet& replicas = request_.placement.replicas;
  const std::size_t majority = bugs_.has(PlantedBug::chosen_by_one) ? 1 : replicas.majority();
  if (count(Vote::granted) >= majority) {
    const bool majority_will_do =
        purpose_ == Purpose::failure || purpose_ == Purpose::resolve_identity;
    const bool enough =
        majority_will_do || count(Vote::granted) >= needed() || majority < replicas.majority();
    return enough || all_settled() ? on_chosen() : Step{};
  }
  if (replicas.count - count(Vote::refused) - count(Vote::lost) < replicas.majority()) {
    return pause();  // in doubt
  }
  return is_contested() ? hurry() : Step{};
}

// The record is chosen; of level all it may not be on all replicas yet, and then it is said so.
Step Operation::on_chosen() {
  const bool on_all = count(Vote::granted) >= needed();
  wrote_expiry_ = wrote_expiry_ || expiry_;
  switch (purpose_) {
    case Purpose::proposal:
    case Purpose::own:
      return finish(on_all ? ErrorCode::ok : ErrorCode::not_all_replicas, record_);
    case Purpose::read_identity:
      return on_all ? answer_get(record_) : finish(ErrorCode::not_all_agreed);
    case Purpose::failure:
      return finish(ErrorCode::precondition_failed, record_);
    case Purpose::resolve_identity:
      return resolve_answer();
  }
  return {};
}

// ---- decisions --------------------------------------------------------------------------------

Step Operation::decide(const Record& newest, bool agreed) {
  switch (request_.kind) {
    case OperationKind::get:
      if (expired(newest)) return end_expired(newest, Purpose::read_identity);
      if (agreed && needed() == request_.placement.replicas.majority()) return answer_get(newest);
      return accept(newest.identity_at(ballot_), Purpose::read_identity);
    case OperationKind::resolve:
      // Rule 15: always choose it here. Agreement below the window would not do: an attempt may
      // sit on the replica that did not answer, and a later reader would finish it.
      source_ = newest.ballot;
      if (bugs_.has(PlantedBug::resolve_before_chosen) ||
          (agreed && bugs_.has(PlantedBug::resolve_on_agreement))) {
        record_ = newest;
        return resolve_answer();
      }
      return accept(newest.identity_at(ballot_), Purpose::resolve_identity);
    case OperationKind::put:
    case OperationKind::remove:
    case OperationKind::cas:
      return decide_write(newest, agreed);
  }
  return {};
}

// Rule 12, in the order of its cases.
Step Operation::decide_write(const Record& newest, bool agreed) {
  if (newest.kind != RecordKind::absent && newest.operation == request_.id) {
    if (bugs_.has(PlantedBug::own_record_is_enough)) return finish(ErrorCode::ok, newest);
    return accept(newest.identity_at(ballot_), Purpose::own);
  }
  if (!first_) {
    // Rule 11: nothing was sent yet, so an agreed mismatch is already the answer.
    return propose_on(newest, Purpose::failure, agreed);
  }
  const Ballot first = bugs_.has(PlantedBug::in_doubt_by_last_attempt) ? last_ : *first_;
  const bool older = newest.ballot < first || bugs_.has(PlantedBug::newer_means_died) ||
                     (!newest.has_value() && bugs_.has(PlantedBug::purged_means_died));
  const bool derived_from_older = newest.base && *newest.base < first;
  if (older || derived_from_older) {
    // No attempt of mine is below `newest`, and none can be chosen any more: b was promised.
    // `first_` stays; a failure needs the identity chosen at b, even if `newest` is agreed.
    return propose_on(newest, Purpose::failure, false);
  }
  return finish(ErrorCode::outcome_unknown);
}

// Rule 19: what is gone by this node's clock is gone for everybody once this is chosen.
Step Operation::end_expired(const Record& expired, Purpose purpose) {
  Step step = accept(expired.expiry_at(ballot_), purpose);
  expiry_ = true;
  return step;
}

Step Operation::propose_on(const Record& current, Purpose on_mismatch, bool mismatch_is_settled) {
  if (request_.kind == OperationKind::cas && expired(current)) {
    // A CAS meets an expired value as though the expiry write had come just before it. If it does
    // not match "absent" it fails, and then that write must be chosen first: nobody may see the
    // value after it was called gone.
    if (!request_.expected.matches(Record{})) return end_expired(current, on_mismatch);
    return accept(proposal_on(current.ballot, ballot_), Purpose::proposal);
  }
  if (request_.kind != OperationKind::cas || request_.expected.matches(current) ||
      bugs_.has(PlantedBug::cas_ignores_expectation)) {
    return accept(proposal_on(current.ballot, ballot_), Purpose::proposal);
  }
  const bool is_settled = mismatch_is_settled || bugs_.has(PlantedBug::failure_before_chosen);
  if (is_settled) return finish(ErrorCode::precondition_failed, current);
  return accept(current.identity_at(ballot_), on_mismatch);
}

// Rule 15. The record is chosen at our ballot by now; what counts is the one it was copied from.
Step Operation::resolve_answer() {
  if (record_.operation == request_.id) return finish(ErrorCode::ok, record_);
  const bool older = request_.window.above(source_);
  const bool derived_from_older = record_.base && request_.window.above(*record_.base);
  if (older || derived_from_older) return finish(ErrorCode::cancelled, record_);
  return finish(ErrorCode::outcome_unknown, record_);
}

Record Operation::proposal_on(const Ballot& base, const Ballot& at) const {
  Record record;
  record.ballot = at;
  record.base = base;
  record.operation = request_.id;
  const bool removes = request_.kind == OperationKind::remove ||
                       (request_.kind == OperationKind::cas && request_.cas_removes);
  record.kind = removes ? RecordKind::tombstone : RecordKind::value;
  if (!removes) {
    record.value = request_.value;
    record.expires_at_ms = request_.expires_at_ms;
  }
  return record;
}

// ---- counting ---------------------------------------------------------------------------------

std::size_t Operation::count(Vote vote) const noexcept {
  const auto end = votes_.begin() + request_.placement.replicas.count;
  return static_cast<std::size_t>(std::count(votes_.begin(), end, vote));
}

std::size_t Operation::needed() const noexcept {
  const ReplicaSet& replicas = request_.placement.replicas;
  return request_.level == Level::all ? replicas.count : replicas.majority();
}

const Record& Operation::first_granted() const noexcept {
  const auto first = std::find(votes_.begin(), votes_.end(), Vote::granted);
  return reports_[static_cast<std::size_t>(first - votes_.begin())].record;
}

bool Operation::all_settled() const noexcept { return count(Vote::none) == 0; }

Answers Operation::answers() const {
  Answers out(floor_);
  for (std::size_t i = 0; i < request_.placement.replicas.count; ++i) {
    if (votes_[i] == Vote::granted) out.add(reports_[i].record);
  }
  return out;
}

bool Operation::may_lack_record(std::size_t replica, const Record& result) const noexcept {
  if (recovering_.test(replica)) return false;  // its recovery brings everything
  if (ended_in_ == Phase::accepting) {
    return votes_[replica] == Vote::refused || votes_[replica] == Vote::lost;
  }
  return ended_in_ == Phase::reading && votes_[replica] == Vote::granted &&
         reports_[replica].record.ballot < result.ballot;
}

void Operation::note_rounds(const ReplicaReply& reply) {
  round_seen_ = std::max(
      {round_seen_, reply.range_promise.round, reply.key_promise.round, reply.record.ballot.round});
}

// Nobody looks at what was said to an ACCEPT, but it ends the value of an earlier answer.
void Operation::keep(std::size_t replica, const ReplicaReply& reply) {
  if (phase_ != Phase::accepting) {
    reports_.resize(request_.placement.replicas.count);
    reports_[replica].record = reply.record;
    reports_[replica].value_included = reply.value_included;
  } else if (!reports_.empty()) {
    reports_[replica] = {};
  }
}

void Operation::check_invariants() const {
  GREY_CHECK(is_write(request_.kind) || !first_);
  if (first_) {
    GREY_CHECK(*first_ <= last_);
    GREY_CHECK(bugs_.has(PlantedBug::attempts_leave_window) ||
               (request_.window.contains(*first_) && request_.window.contains(last_)));
  }
  if (phase_ == Phase::accepting) GREY_CHECK(record_.ballot == ballot_);
}

}  // namespace grey::cluster
