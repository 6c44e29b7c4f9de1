// Turns: a node has one proposer of a key at a time. A write or a resolve needs the turn from its
// start, a get only to prepare. So a node's operations never refuse one another, however many they
// are. And those that wait share rounds: of blind writes only the last has to be made, and one look
// at the key fails every CAS that expects something else (rule 20, ADR 0034).
#include <algorithm>
#include <memory>
#include <utility>

#include "cluster/register/coordinator.h"

namespace grey::cluster {

// Whether the answer to it says no more than that it has taken effect.
static bool is_plain_write(const OperationRequest& request) {
  return (request.kind == OperationKind::put || request.kind == OperationKind::remove) &&
         request.level == Level::majority && request.durability == Durability::synced;
}

// True if it has the turn now. If not it waits, or it has ended because too many do.
bool Coordinator::ask_for_turn(OperationHandle handle, Running& running, MonotonicTime now) {
  running.in_turns = turns_.hash_of(running.name());
  if (Running* const ahead = turns_.find(running.name(), running.in_turns)) {
    wait_in_line(handle, running, *ahead, now);
    return false;
  }
  give_turn(running, nullptr);
  return true;
}

void Coordinator::wait_in_line(OperationHandle handle, Running& running, Running& ahead,
                               MonotonicTime now) {
  if (ahead.line == nullptr) ahead.line = std::make_unique<Line>();
  Line& line = *ahead.line;
  if (line.size() >= options_.queue_per_key_max) {
    return refuse(handle, ErrorCode::overloaded, now);
  }
  const OperationKind kind = running.operation.request().kind;
  if (kind == OperationKind::get) {
    line.gets.push_back(handle);
  } else if (kind == OperationKind::resolve) {
    line.writes.push_front(handle);  // each write before it would hide more of what has happened
  } else {
    line.writes.push_back(handle);
  }
  running.is_in_line = true;
  running.number = counters_.started;
  ++waiting_for_turn_;
  watch(handle, running);
}

Coordinator::Running& Coordinator::take_from_line(std::list<OperationHandle>& part) {
  Running& running = operations_.at(part.front());
  part.pop_front();
  running.is_in_line = false;
  --waiting_for_turn_;
  return running;
}

void Coordinator::give_turn(Running& running, std::unique_ptr<Line> line) {
  running.line = std::move(line);
  running.operation.set_turn(true);
  turns_.insert(running, running.in_turns);
}

// Of an operation that has ended: it leaves the line, or its turn goes to the next.
void Coordinator::leave_turns(OperationHandle handle, Running& ended, const OperationResult& result,
                              MonotonicTime now) {
  if (ended.is_in_line) {
    turns_.at(ended.name()).line->leave(handle);
    --waiting_for_turn_;
  } else if (ended.operation.has_turn()) {
    turns_.erase(ended, ended.in_turns);
    if (ended.line == nullptr) return;
    settle_overtaken(*ended.line, result, now);
    if (is_write(ended.operation.request().kind)) fail_mismatched(*ended.line, result, now);
    pass_turn(ended);
  }
}

// All gets look again, since most likely there is agreement now. In case there is not, the first of
// them has the turn; but not after another get while writes wait, so that neither kind starves.
void Coordinator::pass_turn(Running& ended) {
  Line& line = *ended.line;
  const bool was_get = ended.operation.request().kind == OperationKind::get;
  Running* next = nullptr;
  while (!line.gets.empty()) {
    ready_.push_back(line.gets.front());
    Running& get = take_from_line(line.gets);
    if (next == nullptr && (!was_get || line.writes.empty())) next = &get;
  }
  if (next == nullptr && !line.writes.empty()) {
    ready_.push_back(line.writes.front());
    next = &take_from_line(line.writes);
  }
  if (next != nullptr) give_turn(*next, std::move(ended.line));
}

// Rule 20: the last of the plain writes at the head of the line goes first. Returns who has the
// turn then. A write that has stood back in vain a few times goes by itself, so that it ends.
OperationHandle Coordinator::overtake(OperationHandle handle, Running& first) {
  constexpr std::uint8_t times_max = 3;
  const auto may_take_part = [](const Running& running) {
    return is_plain_write(running.operation.request()) && running.overtaken_in_vain < times_max;
  };
  if (!may_take_part(first)) return handle;
  Line& line = *first.line;
  const auto end = std::ranges::find_if_not(
      line.writes, [&](OperationHandle next) { return may_take_part(operations_.at(next)); });
  if (end == line.writes.begin()) return handle;
  turns_.erase(first, first.in_turns);
  first.operation.set_turn(false);
  first.is_in_line = true;
  watch(handle, first);
  line.overtaken.push_back(handle);
  line.overtaken.splice(line.overtaken.end(), line.writes, line.writes.begin(), end);
  const OperationHandle last = line.overtaken.back();
  line.overtaken.pop_back();
  Running& overtaker = operations_.at(last);
  overtaker.is_in_line = false;
  give_turn(overtaker, std::move(first.line));
  return last;
}

// They have taken effect just before the write that is chosen, where nobody could see them. Any
// other end of that one tells nothing of them: they have not been sent, and are next.
void Coordinator::settle_overtaken(Line& line, const OperationResult& of_last, MonotonicTime now) {
  const bool is_chosen = of_last.error == ErrorCode::ok;
  while (options_.bugs.has(PlantedBug::overtaken_by_earlier) && is_chosen && !line.writes.empty() &&
         is_plain_write(operations_.at(line.writes.front()).operation.request())) {
    line.overtaken.splice(line.overtaken.end(), line.writes, line.writes.begin());
  }
  const auto others = line.writes.begin();
  while (!line.overtaken.empty()) {
    Running& running = operations_.at(line.overtaken.front());
    const bool is_applied = is_chosen ? running.operation.may_hide_behind(of_last.record)
                                      : options_.bugs.has(PlantedBug::overtaken_by_unchosen);
    if (!is_applied) {
      ++running.overtaken_in_vain;
      line.writes.splice(others, line.overtaken, line.overtaken.begin());
      continue;
    }
    end_in_line(line.overtaken, ErrorCode::ok, running.operation.blind_record(), now);
  }
}

// A write that has ended has shown what the key held. A CAS that is next, and was waiting before
// that one sent anything, fails at that same moment if it expects something else.
void Coordinator::fail_mismatched(Line& line, const OperationResult& shown, MonotonicTime now) {
  const bool is_known =
      shown.error == ErrorCode::ok || shown.error == ErrorCode::precondition_failed;
  if (!is_known || shown.record.expired(unix_time_ms())) return;
  while (!line.writes.empty()) {
    const OperationHandle handle = line.writes.front();
    const Running& running = operations_.at(handle);
    const OperationRequest& request = running.operation.request();
    const bool was_waiting = running.number <= line.started_before_turn ||
                             options_.bugs.has(PlantedBug::fails_by_earlier_round);
    if (request.kind != OperationKind::cas || !was_waiting) return;
    if (request.expected.needs_value() && shown.value_unread) return;
    if (request.expected.matches(shown.record)) return;
    end_in_line(line.writes, ErrorCode::precondition_failed, shown.record, now);
  }
}

// The first of `part`, which has sent nothing.
void Coordinator::end_in_line(std::list<OperationHandle>& part, ErrorCode error,
                              const Record& record, MonotonicTime now) {
  const OperationHandle handle = part.front();
  Running& running = take_from_line(part);
  running.stages.turn = running.stages.begun = now;
  ++counters_.shared_writes;
  OperationResult result;
  result.error = error;
  result.record = record;
  result.value_unread = error == ErrorCode::precondition_failed;
  result.round_seen = running.home.round_seen;
  end(handle, std::move(result), now);
}

}  // namespace grey::cluster
