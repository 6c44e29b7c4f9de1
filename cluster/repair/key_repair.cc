#include "cluster/repair/key_repair.h"

#include <algorithm>
#include <utility>

namespace grey::cluster {

static std::uint16_t bit(std::size_t replica) { return static_cast<std::uint16_t>(1u << replica); }

RepairStep KeyRepair::read() {
  if (++rounds_ > rounds_max) return finish(RepairOutcome::contended);
  phase_ = Phase::reading;
  awaited_ = all();
  answered_ = 0;
  silence_ = false;
  RepairStep step;
  step.kind = RepairStep::Kind::read;
  step.replica = nearest_;
  return step;
}

RepairStep KeyRepair::on_reply(std::size_t replica, const ReplicaReply& reply) {
  if ((awaited_ & bit(replica)) == 0) return {};
  // A replica that cannot read its record has no vote (rule 16), and one that refuses to learn is
  // of another epoch.
  if (reply.error != ErrorCode::ok || !reply.granted) return on_silence(replica);
  awaited_ &= static_cast<std::uint16_t>(~bit(replica));
  answered_ |= bit(replica);
  if (phase_ == Phase::teaching) {
    ++taught_;
  } else {
    replies_[replica] = reply;
  }
  return advance();
}

RepairStep KeyRepair::on_silence(std::size_t replica) {
  if ((awaited_ & bit(replica)) == 0) return {};
  awaited_ &= static_cast<std::uint16_t>(~bit(replica));
  silence_ = true;
  return advance();
}

RepairStep KeyRepair::on_settled(bool ok) {
  if (phase_ != Phase::settling) return {};
  return ok ? read() : finish(RepairOutcome::no_majority);
}

RepairStep KeyRepair::advance() {
  if (awaited_ != 0) return {};
  switch (phase_) {
    case Phase::reading:
      return compare();
    case Phase::fetching: {
      const auto found = std::ranges::find_if(replies_, [this](const ReplicaReply& reply) {
        return reply.value_included && reply.record.ballot == wanted_;
      });
      // What was wanted has been replaced, or its holder is gone: look again.
      return found == replies_.end() ? read() : teach(found->record);
    }
    case Phase::teaching:
      return finish(silence_ ? RepairOutcome::incomplete : RepairOutcome::healed);
    case Phase::settling:
      break;
  }
  return {};
}

RepairStep KeyRepair::compare() {
  Ballot floor;
  for (std::size_t i = 0; i < replicas_.count; ++i) {
    if ((answered_ & bit(i)) != 0) floor = std::max(floor, replies_[i].purge_floor);
  }
  Answers answers(floor);
  for (std::size_t i = 0; i < replicas_.count; ++i) {
    if ((answered_ & bit(i)) != 0) answers.add(replies_[i].record);
  }
  if (answers.count() < replicas_.majority()) return finish(RepairOutcome::no_majority);
  const Record& newest = answers.newest();
  lagging_ = 0;
  // A tombstone that may be purged is the same as no record (rule 6): nobody needs it any more. But
  // who has a value beside that has learnt it late, and nothing can be taught below the floor.
  const bool is_nothing = !newest.has_value() && newest.ballot <= floor;
  for (std::size_t i = 0; i < replicas_.count; ++i) {
    const Record& record = replies_[i].record;
    const bool lags = is_nothing ? record.has_value() : record.ballot != newest.ballot;
    if ((answered_ & bit(i)) != 0 && lags) lagging_ |= bit(i);
  }
  if (lagging_ == 0) return finish(silence_ ? RepairOutcome::incomplete : RepairOutcome::in_sync);
  if (bugs_.has(PlantedBug::repair_last_writer_wins)) return teach_last_writer();
  if (is_nothing || (answers.agreed_newest(replicas_.majority()) == nullptr &&
                     !bugs_.has(PlantedBug::repair_learns_unchosen))) {
    // Mostly it is a write under way. To settle that would take the key from its home (rule 18).
    if (!is_nothing && std::exchange(unsettled_, newest.ballot) != newest.ballot) return read();
    phase_ = Phase::settling;
    RepairStep step;
    step.kind = RepairStep::Kind::settle;
    return step;
  }
  std::size_t holder = RepairStep::nobody;
  for (std::size_t i = 0; i < replicas_.count; ++i) {
    if ((answered_ & bit(i)) == 0 || replies_[i].record.ballot != newest.ballot) continue;
    if (replies_[i].value_included) return teach(replies_[i].record);
    if (holder == RepairStep::nobody) holder = i;
  }
  phase_ = Phase::fetching;
  wanted_ = newest.ballot;
  awaited_ = bit(holder);
  RepairStep step;
  step.kind = RepairStep::Kind::fetch;
  step.replica = holder;
  return step;
}

// As stores do that merge by time: the latest by its writer's count, above everything else.
RepairStep KeyRepair::teach_last_writer() {
  const Record* latest = nullptr;
  Ballot above;
  for (std::size_t i = 0; i < replicas_.count; ++i) {
    const Record& record = replies_[i].record;
    if ((answered_ & bit(i)) == 0 || record.kind == RecordKind::absent) continue;
    above = std::max(above, record.ballot);
    const bool is_whole = replies_[i].value_included;
    const bool is_later =
        latest == nullptr || record.operation.sequence > latest->operation.sequence;
    if (is_whole && is_later) latest = &record;
  }
  if (latest == nullptr) return finish(RepairOutcome::contended);
  Record merged = *latest;
  ++above.sequence;
  merged.ballot = above;
  lagging_ = answered_;
  return teach(merged);
}

RepairStep KeyRepair::teach(const Record& record) {
  phase_ = Phase::teaching;
  awaited_ = lagging_;
  RepairStep step;
  step.kind = RepairStep::Kind::teach;
  step.replicas = lagging_;
  step.record = record;
  return step;
}

RepairStep KeyRepair::finish(RepairOutcome outcome) const {
  RepairStep step;
  step.kind = RepairStep::Kind::finish;
  step.outcome = outcome;
  return step;
}

}  // namespace grey::cluster
