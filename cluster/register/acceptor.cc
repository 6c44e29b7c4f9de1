#include "cluster/register/acceptor.h"

#include <algorithm>

#include "base/check.h"

namespace grey::cluster {

ReplicaReply Acceptor::reply_of(const RangeState& range, const KeyState& key, bool granted) const {
  ReplicaReply reply;
  reply.epoch = epoch_;
  reply.granted = granted;
  reply.range_promise = range.promised;
  reply.key_promise = key.promised;
  reply.purge_floor = range.purge_floor;
  return reply;
}

void Acceptor::include_record(ReplicaReply& reply, const RangeState& range, const KeyState& key,
                              bool want_value) const {
  const Record& record = key.accepted;
  reply.value_included = want_value || !record.has_value();
  // To share a value and let go of it again would wait for memory that nobody needs.
  reply.record = {.ballot = record.ballot,
                  .kind = record.kind,
                  .base = record.base,
                  .operation = record.operation,
                  .value = reply.value_included ? record.value : SharedBytes(),
                  .expires_at_ms = record.expires_at_ms};
  // Rule 6: absence is (G, bottom).
  if (record.kind == RecordKind::absent && !bugs_.has(PlantedBug::absence_without_floor)) {
    reply.record.ballot = range.purge_floor;
  }
}

static AcceptorOutcome refuse(std::uint64_t epoch, ErrorCode error) {
  AcceptorOutcome out;
  out.reply.error = error;
  out.reply.epoch = epoch;
  return out;
}

static AcceptorOutcome refuse_epoch(std::uint64_t epoch) {
  return refuse(epoch, ErrorCode::wrong_epoch);
}

// A record that no proposer makes would be unreadable once stored: refuse it while it is a message.
static bool is_possible(const Record& record) {
  if (record.kind == RecordKind::absent) return false;
  if (!record.has_value() && (!record.value.empty() || record.expires_at_ms != 0)) return false;
  return !record.base || *record.base < record.ballot;
}

AcceptorOutcome Acceptor::on_key_request(const ReplicaRequest& request, const RangeState& range,
                                         KeyState& key) const {
  if (request.epoch != epoch_) return refuse_epoch(epoch_);
  if (const auto* restore = std::get_if<RestoreRequest>(&request.body)) {
    return on_restore(restore->record, range, key);
  }
  if (range.memory != RangeMemory::whole && !bugs_.has(PlantedBug::votes_while_recovering)) {
    return without_vote(request, range, key);
  }
  if (const auto* read = std::get_if<ReadRequest>(&request.body)) {
    return {answer_read(*read, range, key), AcceptorChange::none};
  }
  if (const auto* p = std::get_if<PrepareRequest>(&request.body)) return on_prepare(*p, range, key);
  if (const auto* learn = std::get_if<LearnRequest>(&request.body)) {
    return on_learn(*learn, range, key);
  }
  if (std::holds_alternative<DropRequest>(request.body)) return on_drop(range, key);
  const auto* accept = std::get_if<AcceptRequest>(&request.body);
  GREY_CHECK(accept != nullptr);
  return on_accept(*accept, range, key);
}

AcceptorOutcome Acceptor::on_range_request(const ReplicaRequest& request, RangeState& range) const {
  const auto* prepare = std::get_if<PrepareRangeRequest>(&request.body);
  const auto* raise = std::get_if<RaiseFloorRequest>(&request.body);
  GREY_CHECK(prepare != nullptr || raise != nullptr);
  const Ballot& ballot = prepare != nullptr ? prepare->ballot : raise->floor;
  if (request.epoch != epoch_ || ballot.epoch != epoch_) return refuse_epoch(epoch_);
  if (range.memory != RangeMemory::whole && !bugs_.has(PlantedBug::votes_while_recovering)) {
    return refuse(epoch_, ErrorCode::replica_recovering);
  }
  AcceptorOutcome out;
  out.reply.epoch = epoch_;
  if (prepare != nullptr) {
    // A repeated PREPARE of the promise in force is answered again: the first reply may be lost.
    out.reply.granted = ballot >= range.promised;
    if (ballot > range.promised) {
      range.promised = ballot;
      out.change = AcceptorChange::range;
    }
  } else {
    // Rule 13: not before the promise.
    out.reply.granted = ballot <= range.promised;
    if (out.reply.granted && ballot > range.purge_floor) {
      range.purge_floor = ballot;
      out.change = AcceptorChange::range;
    }
  }
  out.reply.range_promise = range.promised;
  out.reply.purge_floor = range.purge_floor;
  return out;
}

ReplicaReply Acceptor::answer_read(const ReadRequest& read, const RangeState& range,
                                   const KeyState& key) const {
  ReplicaReply reply = reply_of(range, key, true);
  include_record(reply, range, key, read.want_value);
  return reply;
}

// Rule 2.
AcceptorOutcome Acceptor::on_prepare(const PrepareRequest& prepare, const RangeState& range,
                                     KeyState& key) const {
  const Ballot& b = prepare.ballot;
  if (b.epoch != epoch_) return refuse_epoch(epoch_);
  const bool in_vain = b <= range.promised || b <= key.promised || b <= key.accepted.ballot;
  if (in_vain && !bugs_.has(PlantedBug::prepare_unchecked)) {
    return {reply_of(range, key, false), AcceptorChange::none};
  }
  key.promised = std::max(b, key.accepted.ballot);
  AcceptorOutcome out{reply_of(range, key, true), AcceptorChange::key_promise};
  include_record(out.reply, range, key, prepare.want_value);
  if (bugs_.has(PlantedBug::promise_not_persisted)) out.change = AcceptorChange::none;
  return out;
}

// Rule 3.
AcceptorOutcome Acceptor::on_accept(const AcceptRequest& accept, const RangeState& range,
                                    KeyState& key) const {
  const Ballot& b = accept.record.ballot;
  if (b.epoch != epoch_) return refuse_epoch(epoch_);
  if (!is_possible(accept.record)) return refuse(epoch_, ErrorCode::bad_request);
  if (key.accepted.ballot == b && key.accepted.kind != RecordKind::absent) {
    return {reply_of(range, key, true), AcceptorChange::none};
  }
  const bool range_promised_away =
      b < range.promised && !bugs_.has(PlantedBug::accept_ignores_range_promise);
  const bool promised_away = range_promised_away || b < key.promised;
  if (b <= key.accepted.ballot ||
      (promised_away && !bugs_.has(PlantedBug::accept_ignores_promise))) {
    return {reply_of(range, key, false), AcceptorChange::none};
  }
  if (b > key.promised) key.promised = b;
  key.accepted = accept.record;
  const bool forgets = bugs_.has(PlantedBug::accept_not_persisted);
  return {reply_of(range, key, true), forgets ? AcceptorChange::none : AcceptorChange::key_record};
}

bool Acceptor::accepts_over_any(const ReplicaRequest& request, const RangeState& range,
                                const Ballot& ceiling) const {
  const auto* accept = std::get_if<AcceptRequest>(&request.body);
  if (accept == nullptr || range.memory != RangeMemory::whole) return false;
  const Ballot& b = accept->record.ballot;
  if (request.epoch != epoch_ || b.epoch != epoch_ || !is_possible(accept->record)) return false;
  return b >= range.promised && (b > ceiling || bugs_.has(PlantedBug::unread_accept_unchecked));
}

// Rule 5. No promise stands in the way: a majority has accepted the record before, so whoever was
// promised something has seen it, or something newer, at another replica.
AcceptorOutcome Acceptor::on_learn(const LearnRequest& learn, const RangeState& range,
                                   KeyState& key) const {
  const Record& record = learn.record;
  if (record.ballot.epoch != epoch_) return refuse_epoch(epoch_);
  if (!is_possible(record)) return refuse(epoch_, ErrorCode::bad_request);
  if (record.ballot <= key.accepted.ballot && !bugs_.has(PlantedBug::learn_goes_back)) {
    return {reply_of(range, key, true), AcceptorChange::none};
  }
  // Rule 13: it may have been on its way since before the key was removed. Below the floor there is
  // nothing left to learn.
  if (record.ballot <= range.purge_floor) {
    return {reply_of(range, key, !record.has_value()), AcceptorChange::none};
  }
  key.promised = std::max(key.promised, record.ballot);
  key.accepted = record;
  return {reply_of(range, key, true), AcceptorChange::key_record};
}

// Rule 13. Up to the floor a tombstone says no more than absence does. The key's promise goes with
// it, so that of the range has to cover it.
AcceptorOutcome Acceptor::on_drop(const RangeState& range, KeyState& key) const {
  const bool is_purged = key.accepted.ballot <= range.purge_floor ||
                         bugs_.has(PlantedBug::tombstone_dropped_above_floor);
  const bool may_go =
      key.accepted.kind == RecordKind::tombstone && is_purged && key.promised <= range.promised;
  if (!may_go) {
    AcceptorOutcome out{reply_of(range, key, false), AcceptorChange::none};
    include_record(out.reply, range, key, false);
    return out;
  }
  key = {};
  return {reply_of(range, key, true), AcceptorChange::key_dropped};
}

// Rule 17. What comes above the promise is accepted as by anybody, so that less is missing in the
// end; but nobody may count it. A LEARN may be from long ago: what it brings may have been removed
// and purged since, and this replica cannot tell.
AcceptorOutcome Acceptor::without_vote(const ReplicaRequest& request, const RangeState& range,
                                       KeyState& key) const {
  AcceptorOutcome out = refuse(epoch_, ErrorCode::replica_recovering);
  if (range.memory != RangeMemory::fenced) return out;
  if (const auto* accept = std::get_if<AcceptRequest>(&request.body)) {
    out.change = on_accept(*accept, range, key).change;
  }
  return out;
}

// Rules 16 and 17. The key has no vote here, so nobody has been promised anything since it was
// lost. Chosen or not does not matter: the other replica has it, and this one has it, too, as if
// the ACCEPT had reached it late.
AcceptorOutcome Acceptor::on_restore(const Record& record, const RangeState& range,
                                     KeyState& key) const {
  if (record.ballot <= key.accepted.ballot) {
    return {reply_of(range, key, true), AcceptorChange::none};
  }
  key.promised = std::max(key.promised, record.ballot);
  key.accepted = record;
  return {reply_of(range, key, true), AcceptorChange::key_record};
}

void Acceptor::check_invariants(const RangeState& range, const KeyState& key) {
  const Record& r = key.accepted;
  GREY_CHECK(key.promised >= r.ballot);
  GREY_CHECK(r.has_value() || (r.value.empty() && r.expires_at_ms == 0));
  GREY_CHECK(r.kind != RecordKind::absent || !r.ballot);
  GREY_CHECK(!r.base || *r.base < r.ballot);
  GREY_CHECK(range.purge_floor <= range.promised);
}

}  // namespace grey::cluster
