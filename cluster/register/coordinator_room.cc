// Room for values: writes begin only as fast as their values can reach the replicas (ADR 0042).
// With more under way, rounds would run out of time or find the links full, and each would be
// followed by a PREPARE that fetches values and by another ACCEPT: more bytes, for as long as the
// load lasts.
//
// A write asks for room when it has its turn and its home is settled. So who has room waits for
// nothing but replicas, and who waits for it has sent nothing.
#include <utility>

#include "cluster/register/coordinator.h"

namespace grey::cluster {

flowcontrol::PacedWindow& Coordinator::room_for(const Running& running) noexcept {
  return running.value_bytes() >= options_.large_value_bytes_min ? large_values_ : small_values_;
}

bool Coordinator::ask_for_room(OperationHandle handle, Running& running, MonotonicTime now) {
  if (room_for(running).enter_or_wait(handle, running.value_bytes())) {
    running.room = Running::Room::held;
    running.has_room_since = now;
    return true;
  }
  running.room = Running::Room::awaited;
  ++counters_.paced_writes;
  // One that began at its last moment would end in doubt, and in a long line all of them would.
  running.due = now + (running.deadline - now) / 2;
  watch(handle, running);
  return false;
}

void Coordinator::leave_room(OperationHandle handle, Running& running, bool is_chosen,
                             MonotonicTime now) {
  const Running::Room room = std::exchange(running.room, Running::Room::none);
  if (room == Running::Room::none) return;
  flowcontrol::PacedWindow& window = room_for(running);
  if (room == Running::Room::awaited) return window.stop_waiting(handle);
  window.note_end(running.value_bytes(), now - running.has_room_since, is_chosen);
  window.leave(running.value_bytes());
}

bool Coordinator::run_next_with_room(MonotonicTime now) {
  std::optional<OperationHandle> next = small_values_.take_next();
  if (!next) next = large_values_.take_next();
  if (!next) return false;
  Running& running = operations_.at(*next);
  running.room = Running::Room::none;
  running.due = never;
  running.operation.note_round(running.home.round_seen);
  run_write(*next, running, now);
  return true;
}

void Coordinator::check_room() const {
  std::size_t held_bytes = 0;
  std::size_t waiting = 0;
  operations_.for_each([&](OperationHandle, const Running& running) {
    if (running.room == Running::Room::none) return;
    GREY_CHECK(!running.is_in_line);
    if (running.room == Running::Room::held) {
      held_bytes += running.value_bytes();
    } else {
      GREY_CHECK(running.step == 0);
      ++waiting;
    }
  });
  GREY_CHECK(held_bytes == small_values_.used() + large_values_.used());
  GREY_CHECK(waiting == waiting_for_room());
  for (const flowcontrol::PacedWindow* room : {&small_values_, &large_values_}) {
    GREY_CHECK(room->waiting() == 0 || room->is_full());
  }
}

}  // namespace grey::cluster
