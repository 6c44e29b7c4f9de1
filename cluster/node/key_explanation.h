// What EXPLAIN tells of a key, made of its replicas' descriptions: who holds what, and what a
// read would do, in words. Pure.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "cluster/node/key_description.h"
#include "cluster/register/agreement.h"
#include "cluster/register/messages.h"
#include "cluster/ring/ring.h"
#include "protocol/explain_messages.h"

namespace grey::cluster {

class KeyExplanation {
 public:
  KeyExplanation(const Ring& ring, const KeyName& key, const ReplicaSet& replicas);

  /// An error: no answer will come.
  void on_reply(std::size_t replica, Result<KeyDescription> told);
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
    std::optional<KeyDescription> vote;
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
