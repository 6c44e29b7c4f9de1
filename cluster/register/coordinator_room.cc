// Room: operations begin only as fast as what they need can be had. Who waits for it has sent
// nothing and holds none; who has it waits for nothing but replicas. Clients take turns (ADR 0059).
//
// For values (ADR 0042). With more under way than reaches the replicas, rounds would run out of
// time or find the links full, and each would be followed by a PREPARE that fetches values and by
// another ACCEPT: more bytes, for as long as the load lasts. A write asks when it has its turn and
// its home is settled.
//
// At the device, for cold operations: those whose keys this node's replica has to read from one
// (ADR 0058). Behind seconds of others each would be given up, and asked for again of other
// devices. That room is held until the own replica's first answer, so no other node can keep it
// taken.
#include <algorithm>
#include <utility>

#include "cluster/register/coordinator.h"

namespace grey::cluster {

flowcontrol::PacedWindow& Coordinator::room_for_value(const Running& running) noexcept {
  return running.value_bytes() >= options_.large_value_bytes_min ? large_values_ : small_values_;
}

// Also while the own replica is late and others are asked first: that lasts until its next answer,
// and all that wait would begin in such a moment.
bool Coordinator::is_cold(const OperationRequest& request) const {
  if (!environment_.is_device_bound()) return false;
  const Placement& placement = request.placement;
  const bool wants_value =
      request.kind == OperationKind::get ? request.wants_value : request.expected.needs_value();
  return placement.replicas.index_of(options_.self) >= 0 &&
         environment_.has_vote(placement.range) &&
         environment_.own_record(placement.range, request.key.packed, wants_value) == nullptr;
}

bool Coordinator::ask_for_device(OperationHandle handle, Running& running, MonotonicTime now) {
  if (!is_cold(running.operation.request())) return true;
  if (device_.enter_or_wait(handle, cold_bytes, running.flow())) {
    running.device_room = Running::Room::held;
    running.has_room_since = now;
    return true;
  }
  running.device_room = Running::Room::awaited;
  ++counters_.paced_cold;
  wait_for_room(handle, running, now);
  return false;
}

bool Coordinator::ask_for_room(OperationHandle handle, Running& running, MonotonicTime now) {
  if (!ask_for_device(handle, running, now)) return false;
  if (room_for_value(running).enter_or_wait(handle, running.value_bytes(), running.flow())) {
    running.value_room = Running::Room::held;
    running.has_room_since = now;
    return true;
  }
  leave_device(handle, running, now);
  running.value_room = Running::Room::awaited;
  ++counters_.paced_writes;
  wait_for_room(handle, running, now);
  return false;
}

// One that began at its last moment would end in doubt, and in a long line all of them would.
void Coordinator::wait_for_room(OperationHandle handle, Running& running, MonotonicTime now) {
  running.due = now + (running.deadline - now) / 2;
  watch(handle, running);
}

void Coordinator::leave_device(OperationHandle handle, Running& running, MonotonicTime now) {
  if (running.device_room == Running::Room::none) return;
  const Running::Room room = std::exchange(running.device_room, Running::Room::none);
  if (room == Running::Room::awaited) return device_.stop_waiting(handle, running.flow());
  // Most keys may come from the engine's caches while a few others have all of the room. So a quick
  // one makes more of it only as far as it has used it. It counts whoever has answered: where
  // other replicas stand in, this device is no limit.
  const Duration took = now - running.has_room_since;
  const double share = std::min(1.0, 2.0 * took / options_.cold_target);
  device_.note_end(static_cast<std::uint64_t>(share * cold_bytes), took, true);
  device_.leave(cold_bytes);
}

void Coordinator::leave_room(OperationHandle handle, Running& running, bool is_chosen,
                             MonotonicTime now) {
  leave_device(handle, running, now);
  const Running::Room room = std::exchange(running.value_room, Running::Room::none);
  if (room == Running::Room::none) return;
  flowcontrol::PacedWindow& window = room_for_value(running);
  if (room == Running::Room::awaited) return window.stop_waiting(handle, running.flow());
  window.note_end(running.value_bytes(), now - running.has_room_since, is_chosen);
  window.leave(running.value_bytes());
}

bool Coordinator::run_next_with_room(MonotonicTime now) {
  std::optional<OperationHandle> next = small_values_.take_next();
  if (!next) next = large_values_.take_next();
  if (!next) next = device_.take_next();
  if (!next) return false;
  Running& running = operations_.at(*next);
  running.value_room = running.device_room = Running::Room::none;
  running.due = never;
  running.operation.note_round(running.home.round_seen);
  if (running.operation.request().kind == OperationKind::get) {
    run_get(*next, running, now);
  } else {
    run_write(*next, running, now);
  }
  return true;
}

void Coordinator::check_room() const {
  using Room = Running::Room;
  std::size_t held_bytes = 0;
  std::size_t at_device = 0;
  std::size_t waiting = 0;
  operations_.for_each([&](OperationHandle, const Running& running) {
    if (running.value_room == Room::none && running.device_room == Room::none) return;
    GREY_CHECK(!running.is_in_line);
    if (running.awaits_room()) {
      GREY_CHECK(running.step == 0);
      GREY_CHECK(running.value_room == Room::none || running.device_room == Room::none);
      ++waiting;
    }
    held_bytes += running.value_room == Room::held ? running.value_bytes() : 0;
    at_device += running.device_room != Room::none ? 1 : 0;
    GREY_CHECK(running.device_room != Room::held || running.step == 1);
  });
  GREY_CHECK(held_bytes == small_values_.used() + large_values_.used());
  GREY_CHECK(at_device == waiting_for_device());
  GREY_CHECK(waiting == waiting_for_room());
  for (const flowcontrol::PacedWindow* room : {&small_values_, &large_values_, &device_}) {
    GREY_CHECK(room->waiting() == 0 || room->is_full());
  }
}

}  // namespace grey::cluster
