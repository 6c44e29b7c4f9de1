// Bugs planted on purpose, to prove that the simulator and its checkers would find them. They exist
// only in the mutant build of the tests (GREY_PLANTED_BUGS); in the product every question below is
// the constant `false` and the compiler removes the branch.
#pragma once
#include <cstdint>

namespace grey::cluster {

/// Each is said by what it does wrong; the numbers are those of the rules in docs/register.md.
enum class PlantedBug : std::uint8_t {
  none,
  // 1: ballots
  ballots_reused,
  // 2: promises
  prepare_unchecked,
  promise_not_persisted,
  // 3: accepting
  accept_ignores_promise,
  accept_ignores_range_promise,
  unread_accept_unchecked,
  unread_key_has_name,
  accept_not_persisted,
  answered_before_durable,
  written_without_sync,
  refusal_counts_as_vote,
  old_answers_count,
  one_replica_counts_twice,
  // 4: chosen
  chosen_by_one,
  // 5: repair
  repair_learns_unchosen,
  repair_last_writer_wins,
  learn_goes_back,
  // 6 and 7: reading
  read_of_one,
  read_without_identity_round,
  builds_on_any_record,
  copy_loses_operation,
  absence_without_floor,
  // 8 to 10: the home
  blind_write_claims_base,
  home_writes_side_by_side,
  home_fails_unread,
  home_builds_on_any_record,
  own_replica_misses_nothing,
  promise_outlives_marks,
  // 11 and 12: doubt
  in_doubt_by_last_attempt,
  newer_means_died,
  own_record_is_enough,
  failure_before_chosen,
  purged_means_died,
  doubt_is_failure,
  doubt_is_success,
  cas_ignores_expectation,
  // 13: purge
  purge_without_convergence,
  purge_by_majority,
  tombstone_dropped_above_floor,
  // 15: other coordinators
  attempts_leave_window,
  resolve_before_chosen,
  resolve_on_agreement,
  // 16 and 17: lost memory
  faulty_record_is_absent,
  mending_erases_new_votes,
  faulty_copy_passed_over,
  votes_while_recovering,
  recovers_without_copying,
  recovers_from_one_replica,
  // 19: expiry
  local_clock_hides_value,
  // 20: shared rounds
  fails_by_earlier_round,
  overtaken_by_unchosen,
  overtaken_by_earlier,
  // 21: accepted losses
  remains_passed_over,
  end
};

class PlantedBugs {
 public:
#ifdef GREY_PLANTED_BUGS
  constexpr PlantedBugs() = default;
  constexpr explicit PlantedBugs(PlantedBug bug) : bug_(bug) {}
  constexpr bool has(PlantedBug bug) const { return bug_ == bug; }

 private:
  PlantedBug bug_ = PlantedBug::none;
#else
  constexpr bool has(PlantedBug) const { return false; }
#endif
};

}  // namespace grey::cluster
