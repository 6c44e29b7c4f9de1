// What a coordinator asks of a replica and what the replica answers. Every request carries the
// topology epoch; replicas refuse another one, coordinators discard replies of another one.
#pragma once
#include <cstdint>
#include <variant>

#include "base/clock.h"
#include "base/error.h"
#include "cluster/register/ballot.h"
#include "cluster/register/record.h"

namespace grey::cluster {

/// Report the accepted record of a key (rule 6).
struct ReadRequest {
  bool want_value = true;  // false: everything but the value's bytes
  // For whoever carries the message; these do not travel.
  bool may_overtake = false;    // writes that wait for the link: it is not sent to find them
  bool likely_at_hand = false;  // the replica is expected to answer without its disk
};
/// Promise to accept nothing below `ballot` for this key, and report its record (rule 2).
struct PrepareRequest {
  Ballot ballot;
  bool want_value = true;  // as in a read
};
/// Accept `record` at record.ballot for this key (rule 3).
struct AcceptRequest {
  Record record;
};
/// Promise to accept nothing below `ballot` for any key of the range (rule 2).
struct PrepareRangeRequest {
  Ballot ballot;
};

/// Take over `record`, which is known to be chosen, if it is newer than what is there (rule 5).
struct LearnRequest {
  Record record;
};
/// From now on report what is absent as absent since `floor` (rule 13). Whoever asks has seen to it
/// that no replica lacks anything up to there, and that all have promised the range to `floor`.
struct RaiseFloorRequest {
  Ballot floor;
};
/// Forget the key's tombstone, if it may go. The replica asks itself; no message has it.
struct DropRequest {};

/// Take over what another replica holds of a key, as far as it is newer: for a replica that has no
/// vote on the key, because it has lost its memory of it (rules 16 and 17). It comes from the
/// replica's own node and is no message between nodes.
struct RestoreRequest {
  Record record;           // absent: nobody has one
  bool is_faulty = false;  // there, so nobody knows what is newest: it becomes faulty here, too
  /// KnownLives::news() when the sender was last known not to have started again. After any more
  /// the request is refused as `cancelled`: it may have waited for the disk meanwhile (rule 21).
  std::uint32_t news_of_lives = 0;
};

struct ReplicaRequest {
  std::uint64_t epoch = 0;
  RangeToken range = 0;
  KeyName key;  // empty for a range request
  std::variant<ReadRequest, PrepareRequest, AcceptRequest, PrepareRangeRequest, LearnRequest,
               RaiseFloorRequest, DropRequest, RestoreRequest>
      body;
};

/// Whether it is about the range as a whole.
inline bool is_of_range(const ReplicaRequest& request) noexcept {
  return std::holds_alternative<PrepareRangeRequest>(request.body) ||
         std::holds_alternative<RaiseFloorRequest>(request.body);
}

/// What a message with a value may take beyond one without: more than a slow link or a busy disk
/// needs. A replica that is gone is noticed by its connection, long before.
inline Duration time_for_value(std::size_t bytes) noexcept {
  constexpr std::size_t bytes_per_ms = 8u << 10;
  return std::chrono::milliseconds(bytes / bytes_per_ms);
}

/// The record that the request brings; null if it brings none.
inline const Record* record_of(const ReplicaRequest& request) noexcept {
  if (const auto* accept = std::get_if<AcceptRequest>(&request.body)) return &accept->record;
  if (const auto* restore = std::get_if<RestoreRequest>(&request.body)) return &restore->record;
  const auto* learn = std::get_if<LearnRequest>(&request.body);
  return learn == nullptr ? nullptr : &learn->record;
}

/// Whether the answer may have to hold the value.
inline bool wants_value(const ReplicaRequest& request) noexcept {
  const auto* read = std::get_if<ReadRequest>(&request.body);
  const auto* prepare = std::get_if<PrepareRequest>(&request.body);
  return (read != nullptr && read->want_value) || (prepare != nullptr && prepare->want_value);
}

struct ReplicaReply {
  /// ok, or why the replica gives no vote at all (wrong_epoch, storage_corrupt, shutting_down…).
  ErrorCode error = ErrorCode::ok;
  std::uint64_t epoch = 0;
  /// PREPARE: promised. ACCEPT: accepted; a refusal never proves "not accepted". READ, LEARN: true.
  /// RAISE_FLOOR: the floor is there. DROP: there was a tombstone, and it is gone.
  bool granted = false;
  Ballot range_promise;
  /// PREPARE_RANGE: the highest of a key in the range, as far as the replica remembers.
  Ballot key_promise;
  Ballot purge_floor;
  /// READ and granted PREPARE: the accepted record.
  Record record;
  bool value_included = false;
  /// How long the answer waited for stable storage. For the log of slow operations; it stays on the
  /// replica's own node.
  Duration commit_wait{};

  Ballot highest_promise() const noexcept {
    return range_promise > key_promise ? range_promise : key_promise;
  }
};

/// Whether the answer tells a home that has asked for an ACCEPT no more than: granted.
inline bool is_plain_vote(const ReplicaReply& reply) noexcept {
  const bool has_record = reply.value_included || reply.record.kind != RecordKind::absent;
  return reply.error == ErrorCode::ok && reply.granted && !has_record &&
         reply.range_promise.same_interval(reply.key_promise);
}

}  // namespace grey::cluster
