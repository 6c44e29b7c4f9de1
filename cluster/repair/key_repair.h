// Brings one key to all of its replicas. Pure: it takes answers and returns the next step.
//
// All replicas are asked what they hold. If a majority reports the newest record, that is chosen
// (rule 4) and the others learn it as it is (rule 5). If not, and a second look finds the same, a
// GET has to finish what is pending first; repair itself proposes nothing and has no ballots.
#pragma once
#include <array>
#include <cstdint>

#include "cluster/register/agreement.h"
#include "cluster/register/messages.h"
#include "cluster/register/planted_bug.h"
#include "cluster/register/record.h"

namespace grey::cluster {

/// What became of a key's repair.
enum class RepairOutcome : std::uint8_t {
  in_sync,      // all replicas had the same
  healed,       // all have the same now
  incomplete,   // a replica did not answer: to be tried again
  contended,    // it changes too often to be caught: left to a comparison of its range
  no_majority,  // nothing can be said
};

struct RepairStep {
  enum class Kind : std::uint8_t {
    wait,
    read,    // ask all replicas; the value only of `replica`
    fetch,   // ask `replica` alone, with the value
    settle,  // run a GET of the key, of all replicas that are there
    teach,   // have `replicas` learn `record`
    finish
  };
  static constexpr std::size_t nobody = ReplicaSet::capacity;

  Kind kind = Kind::wait;
  std::size_t replica = nobody;
  std::uint16_t replicas = 0;  // bit i: replica i
  Record record;
  RepairOutcome outcome = RepairOutcome::in_sync;
};

class KeyRepair {
 public:
  /// `nearest`: the replica whose values cost least to read; RepairStep::nobody if there is none.
  KeyRepair(const ReplicaSet& replicas, std::size_t nearest, PlantedBugs bugs = {})
      : replicas_(replicas), nearest_(nearest), bugs_(bugs) {}

  RepairStep begin() { return read(); }
  /// A replica answered the current step.
  RepairStep on_reply(std::size_t replica, const ReplicaReply& reply);
  /// It will not, or not in time.
  RepairStep on_silence(std::size_t replica);
  /// The GET is over.
  RepairStep on_settled(bool ok);

  /// Records that replicas have learnt.
  std::uint32_t taught() const noexcept { return taught_; }

 private:
  enum class Phase : std::uint8_t { reading, fetching, settling, teaching };
  static constexpr int rounds_max = 6;

  std::uint16_t all() const noexcept {
    return static_cast<std::uint16_t>((1u << replicas_.count) - 1);
  }
  RepairStep read();
  RepairStep advance();
  RepairStep compare();
  RepairStep teach(const Record& record);
  RepairStep teach_last_writer();
  RepairStep finish(RepairOutcome outcome) const;

  ReplicaSet replicas_;
  std::size_t nearest_;
  [[no_unique_address]] PlantedBugs bugs_;
  Phase phase_ = Phase::reading;
  int rounds_ = 0;
  std::uint16_t awaited_ = 0;
  std::uint16_t answered_ = 0;  // of the reading
  std::uint16_t lagging_ = 0;
  bool silence_ = false;
  std::uint32_t taught_ = 0;
  Ballot wanted_;
  Ballot unsettled_;  // the last newest record that no majority had
  std::array<ReplicaReply, ReplicaSet::capacity> replies_{};
};

}  // namespace grey::cluster
