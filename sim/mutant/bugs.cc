#include "sim/mutant/bugs.h"

namespace grey::sim {

using cluster::PlantedBug;

static constexpr BugEntry bugs[] = {
    {PlantedBug::ballots_reused, "ballots_reused", 1, "contention"},
    {PlantedBug::prepare_unchecked, "prepare_unchecked", 2, "home"},
    {PlantedBug::promise_not_persisted, "promise_not_persisted", 2, "contention"},
    {PlantedBug::accept_ignores_promise, "accept_ignores_promise", 3, "contention"},
    {PlantedBug::accept_ignores_range_promise, "accept_ignores_range_promise", 3, "home"},
    {PlantedBug::unread_accept_unchecked, "unread_accept_unchecked", 3, "busy"},
    {PlantedBug::unread_key_has_name, "unread_key_has_name", 3, "busy"},
    {PlantedBug::accept_not_persisted, "accept_not_persisted", 3, "contention"},
    {PlantedBug::answered_before_durable, "answered_before_durable", 3, "contention"},
    {PlantedBug::written_without_sync, "written_without_sync", 3, "contention"},
    {PlantedBug::refusal_counts_as_vote, "refusal_counts_as_vote", 3, "contention"},
    {PlantedBug::old_answers_count, "old_answers_count", 3, "contention"},
    {PlantedBug::one_replica_counts_twice, "one_replica_counts_twice", 3, "contention"},
    {PlantedBug::chosen_by_one, "chosen_by_one", 4, "contention"},
    {PlantedBug::repair_learns_unchosen, "repair_learns_unchosen", 5, "repair"},
    {PlantedBug::repair_last_writer_wins, "repair_last_writer_wins", 5, "repair"},
    {PlantedBug::learn_goes_back, "learn_goes_back", 5, "repair"},
    {PlantedBug::read_of_one, "read_of_one", 6, "contention"},
    {PlantedBug::read_without_identity_round, "read_without_identity_round", 6, "contention"},
    {PlantedBug::builds_on_any_record, "builds_on_any_record", 6, "contention"},
    {PlantedBug::copy_loses_operation, "copy_loses_operation", 6, "contention"},
    {PlantedBug::absence_without_floor, "absence_without_floor", 6, "purge"},
    {PlantedBug::blind_write_claims_base, "blind_write_claims_base", 8, "contention"},
    {PlantedBug::home_writes_side_by_side, "home_writes_side_by_side", 8, "contention"},
    {PlantedBug::home_fails_unread, "home_fails_unread", 8, "home"},
    {PlantedBug::home_builds_on_any_record, "home_builds_on_any_record", 8, "home"},
    {PlantedBug::own_replica_misses_nothing, "own_replica_misses_nothing", 8, "swamped"},
    {PlantedBug::promise_outlives_marks, "promise_outlives_marks", 8, "forgetful"},
    {PlantedBug::in_doubt_by_last_attempt, "in_doubt_by_last_attempt", 11, "contention"},
    {PlantedBug::newer_means_died, "newer_means_died", 11, "contention"},
    {PlantedBug::own_record_is_enough, "own_record_is_enough", 11, "contention"},
    {PlantedBug::failure_before_chosen, "failure_before_chosen", 11, "contention"},
    {PlantedBug::purged_means_died, "purged_means_died", 11, "purge"},
    {PlantedBug::doubt_is_failure, "doubt_is_failure", 11, "contention"},
    {PlantedBug::doubt_is_success, "doubt_is_success", 11, "contention"},
    {PlantedBug::cas_ignores_expectation, "cas_ignores_expectation", 11, "contention"},
    {PlantedBug::purge_without_convergence, "purge_without_convergence", 13, "purge"},
    {PlantedBug::purge_by_majority, "purge_by_majority", 13, "purge"},
    {PlantedBug::tombstone_dropped_above_floor, "tombstone_dropped_above_floor", 13, "purge"},
    {PlantedBug::attempts_leave_window, "attempts_leave_window", 15, "contention"},
    {PlantedBug::resolve_before_chosen, "resolve_before_chosen", 15, "contention"},
    {PlantedBug::resolve_on_agreement, "resolve_on_agreement", 15, "contention"},
    {PlantedBug::faulty_record_is_absent, "faulty_record_is_absent", 16, "memory"},
    {PlantedBug::mending_erases_new_votes, "mending_erases_new_votes", 16, "rotting"},
    {PlantedBug::faulty_copy_passed_over, "faulty_copy_passed_over", 17, "twofold"},
    {PlantedBug::votes_while_recovering, "votes_while_recovering", 16, "memory"},
    {PlantedBug::recovers_without_copying, "recovers_without_copying", 16, "memory"},
    {PlantedBug::recovers_from_one_replica, "recovers_from_one_replica", 16, "memory"},
    {PlantedBug::local_clock_hides_value, "local_clock_hides_value", 19, "expiry"},
    {PlantedBug::fails_by_earlier_round, "fails_by_earlier_round", 20, "home"},
    {PlantedBug::overtaken_by_unchosen, "overtaken_by_unchosen", 20, "home"},
    {PlantedBug::overtaken_by_earlier, "overtaken_by_earlier", 20, "home"},
    {PlantedBug::remains_passed_over, "remains_passed_over", 21, "mistrusted"},
};
static_assert(std::size(bugs) + 1 == static_cast<std::size_t>(PlantedBug::end));

std::span<const BugEntry> planted_bugs() { return bugs; }

}  // namespace grey::sim
