// What EXPLAIN tells of a key, made of its replicas' answers to READ: who holds what, and what a
// read would do, in words. Pure.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "base/hash.h"
#include "cluster/register/agreement.h"
#include "cluster/register/messages.h"
#include "cluster/ring/ring.h"
#include "protocol/explain_messages.h"

namespace grey::cluster {

class KeyExplanation {
 public:
  KeyExplanation(const Ring& ring, const KeyName& key, const ReplicaSet& replicas);

  /// The value is hashed and dropped.
  void on_reply(std::size_t replica, ReplicaReply reply);
  /// No answer, or one that is no vote.
  void on_silence(std::size_t replica, Error why);
  /// True once each replica has answered, or will not.
  bool is_complete() const noexcept;

  ReadOutlook outlook(std::uint64_t unix_time_ms) const;
  /// "a read would succeed because 2 of 3 replicas report ballot 1.7.n2.3.42"
  std::string sentence(std::uint64_t unix_time_ms) const;
  /// The node whose promise for the range a majority reports, 0 if there is none.
  NodeId home() const noexcept;

  /// Appends the answer to EXPLAIN.
  void encode(std::uint64_t unix_time_ms, std::uint64_t round_seen, Bytes& body) const;

 private:
  struct Replica {
    std::optional<ReplicaReply> reply;  // a vote, without its value
    std::uint64_t value_bytes = 0;
    Hash128 value_hash;
    Error why;  // it has no vote; ok: nothing is known yet
  };

  Answers answers() const;
  protocol::ExplainedReplica describe(std::size_t replica, std::uint64_t unix_time_ms) const;

  std::uint64_t epoch_;
  Token token_;
  Arc arc_;
  ReplicaSet set_;
  std::array<Replica, ReplicaSet::capacity> replicas_;
};

}  // namespace grey::cluster
