#include "cluster/node/key_explanation.h"

#include <algorithm>

#include "cluster/node/wire_ballot.h"

namespace grey::cluster {

static_assert(protocol::limit::explained_replicas == ReplicaSet::capacity);

namespace {

using protocol::HeldState;
using protocol::WireOutlook;

WireOutlook wire_outlook_of(const ReadOutlook& outlook) noexcept {
  switch (outlook.kind) {
    case ReadOutlook::Kind::agreed:
      return outlook.record->has_value() ? WireOutlook::value : WireOutlook::not_found;
    case ReadOutlook::Kind::expired:
      return WireOutlook::ends_expired;
    case ReadOutlook::Kind::split:
      return WireOutlook::finishes_write;
    case ReadOutlook::Kind::no_quorum:
      break;
  }
  return WireOutlook::no_quorum;
}

HeldState state_of(const Record& record, std::uint64_t unix_time_ms) noexcept {
  switch (record.kind) {
    case RecordKind::absent:
      return HeldState::absent;
    case RecordKind::tombstone:
      return HeldState::removed;
    case RecordKind::value:
      break;
  }
  return record.expired(unix_time_ms) ? HeldState::expired : HeldState::value;
}

bool is_fault_of_record(ErrorCode code) noexcept {
  return code == ErrorCode::storage_corrupt || code == ErrorCode::storage_newer_format;
}

}  // namespace

KeyExplanation::KeyExplanation(const Ring& ring, const KeyName& key, const ReplicaSet& replicas)
    : epoch_(ring.topology().epoch),
      token_(key.token),
      arc_(ring.arc_of(ring.range_of(key.token))),
      set_(replicas) {}

void KeyExplanation::on_reply(std::size_t replica, Result<KeyDescription> told) {
  if (told && told->reply.error != ErrorCode::ok) told = fail(told->reply.error);
  if (told && told->reply.epoch != epoch_) told = fail(ErrorCode::wrong_epoch);
  if (told) {
    replicas_[replica].vote = *std::move(told);
  } else {
    replicas_[replica].why = std::move(told.error());
  }
}

bool KeyExplanation::is_complete() const noexcept {
  return std::all_of(replicas_.begin(), replicas_.begin() + set_.count,
                     [](const Replica& replica) { return replica.vote || replica.why; });
}

Answers KeyExplanation::answers() const {
  Ballot floor;
  for (const Replica& replica : replicas_) {
    if (replica.vote) floor = std::max(floor, replica.vote->reply.purge_floor);
  }
  Answers out(floor);
  for (const Replica& replica : replicas_) {
    if (replica.vote) out.add(replica.vote->reply.record);
  }
  return out;
}

ReadOutlook KeyExplanation::outlook(std::uint64_t unix_time_ms) const {
  return judge_read(answers(), set_.majority(), set_.majority(), unix_time_ms);
}

std::string KeyExplanation::sentence(std::uint64_t unix_time_ms) const {
  const Answers told = answers();
  const ReadOutlook outlook = judge_read(told, set_.majority(), set_.majority(), unix_time_ms);
  const std::string majority = std::to_string(set_.majority());
  const auto of_all = [this](std::size_t count) {
    return std::to_string(count) + " of " + std::to_string(set_.count) +
           (set_.count == 1 ? " replica" : " replicas");
  };
  if (outlook.kind == ReadOutlook::Kind::no_quorum) {
    return "a read would fail because only " + of_all(told.count()) + " can tell, and it takes " +
           majority;
  }
  const Record& record = *outlook.record;
  const std::string ballot = "ballot " + record.ballot.to_string();
  const std::string alike = of_all(told.count_like(record));
  if (outlook.kind == ReadOutlook::Kind::split) {
    return "a read would first have to finish a pending write: " + of_all(told.count()) +
           " can tell, and no " + majority + " of them report the same ballot; the newest is " +
           ballot;
  }
  if (outlook.kind == ReadOutlook::Kind::expired) {
    return "a read would first have to remove a value that has expired: " + alike +
           " report it at " + ballot;
  }
  switch (record.kind) {
    case RecordKind::value:
      return "a read would succeed because " + alike + " report " + ballot;
    case RecordKind::tombstone:
      return "a read would find no value because " + alike + " report its removal at " + ballot;
    case RecordKind::absent:
      break;
  }
  return "a read would find no value because " + alike + " have no record of the key";
}

NodeId KeyExplanation::home() const noexcept {
  for (const Replica& one : replicas_) {
    if (!one.vote || !one.vote->reply.range_promise) continue;
    const Ballot& promise = one.vote->reply.range_promise;
    const auto same = std::count_if(replicas_.begin(), replicas_.end(), [&](const Replica& other) {
      return other.vote && other.vote->reply.range_promise == promise;
    });
    if (static_cast<std::size_t>(same) >= set_.majority()) return promise.node;
  }
  return 0;
}

protocol::ExplainedReplica KeyExplanation::describe(std::size_t replica,
                                                    std::uint64_t unix_time_ms) const {
  const Replica& told = replicas_[replica];
  protocol::ExplainedReplica out;
  out.node = set_.nodes[replica];
  if (!told.vote) {
    out.state = is_fault_of_record(told.why.code) ? HeldState::faulty : HeldState::silent;
    out.error = told.why ? told.why.code : ErrorCode::deadline_exceeded;
    out.detail = told.why.detail;
    return out;
  }
  const Record& record = told.vote->reply.record;
  out.state = state_of(record, unix_time_ms);
  out.promised = to_wire(told.vote->reply.highest_promise());
  out.accepted = to_wire(record.ballot);
  out.version = record.operation;
  out.value_bytes = told.vote->value_bytes;
  out.value_hash = told.vote->value_hash;
  out.expires_at_ms = record.expires_at_ms;
  return out;
}

void KeyExplanation::encode(std::uint64_t unix_time_ms, std::uint64_t round_seen,
                            Bytes& body) const {
  const std::string words = sentence(unix_time_ms);
  protocol::ExplainReply reply;
  reply.round_seen = round_seen;
  reply.token = token_;
  reply.range_begin = arc_.start;
  reply.range_end = arc_.end;
  reply.home = home();
  reply.outlook = wire_outlook_of(outlook(unix_time_ms));
  reply.sentence = words;
  for (std::size_t i = 0; i < set_.count; ++i) reply.replicas.push_back(describe(i, unix_time_ms));
  protocol::encode(reply, body);
}

}  // namespace grey::cluster
