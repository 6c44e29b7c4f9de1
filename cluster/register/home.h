// The home of ranges: the promises this coordinator holds for whole ranges, which let it write in
// one round, and what it knows of single keys under them (register.md, rules 8 to 10 and 18).
// Home is an optimisation, never a requirement: losing a promise costs a round, nothing else.
// Pure; used by Coordinator.
#pragma once
#include <array>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "cluster/register/record.h"

namespace grey::cluster {

/// One range's promise, from this coordinator's point of view.
struct HomeRange {
  enum class State : std::uint8_t { idle, acquiring, held };
  State state = State::idle;
  Ballot promise;                   // being acquired, or held by a majority
  std::uint64_t promise_round = 0;  // of the latest one that was asked for here, held or not
  /// Of the latest write that was chosen here while the home's own replica did not seem to have it.
  /// A coordinator's sequences rise whatever the promise.
  std::uint64_t missed_sequence = 0;
  ReplicaSet replicas;
  std::array<bool, ReplicaSet::capacity> granted{};
  std::array<bool, ReplicaSet::capacity> settled{};
  bool is_refused = false;  // by some replica
  std::uint32_t generation = 0;
  std::uint32_t tries = 0;
  std::uint64_t round_seen = 0;
  std::uint64_t key_round = 0;         // acquiring: the highest that a key is promised to
  MonotonicTime due{};                 // acquiring: when to give up
  MonotonicTime not_before{};          // idle: do not try again earlier; held: nor promise again
  std::vector<std::uint64_t> waiting;  // operations that wait for the promise

  /// Rule 9: whether a record that the home's own replica has accepted at this ballot is the home's
  /// last chosen write of its key. For who has the turn of a key that is not banned.
  bool is_last_write(const Ballot& accepted) const noexcept {
    // An operation of this node may have prepared in the promise's round before that was asked for.
    return accepted.same_interval(promise) && accepted.sequence > promise.sequence &&
           accepted.sequence >= missed_sequence;
  }
};

/// What the home knows of keys under its current promises, beyond what its own replica holds: only
/// exceptions, so that a write that goes well leaves nothing here (ADR 0048). Marks of an older
/// promise are stale and count as absent. Others may not be forgotten, so a full table of them
/// makes the caller promise its ranges anew.
class HomeKeys {
 public:
  static constexpr std::size_t mark_bytes = 128;  // beside its key's name

  /// Rule 9: no one-round CAS on the key until a later write of this promise is chosen.
  void ban_fast_cas(ByteView key, const Ballot& promise);
  bool fast_cas_banned(ByteView key, const Ballot& promise) const;
  /// Such a write is chosen: earlier attempts on the key are dead.
  void lift_ban(ByteView key);
  /// Rule 18: somebody prepared the key above the home's interval.
  void mark_raised(ByteView key, const Ballot& promise);
  bool raised(ByteView key, const Ballot& promise) const;

  /// About what the marks take of memory.
  std::size_t size_bytes() const noexcept { return marks_.size() * mark_bytes + names_bytes_; }
  /// Drops all marks; allowed only once no promise that they were made under is held.
  void drop_marks() { *this = {}; }

 private:
  struct Mark {
    Ballot promise;
    bool no_fast_cas = false;
    bool raised = false;
  };
  Mark& mark(ByteView key, const Ballot& promise);
  const Mark* find_mark(ByteView key, const Ballot& promise) const;

  std::unordered_map<Bytes, Mark> marks_;
  std::size_t names_bytes_ = 0;
};

}  // namespace grey::cluster
