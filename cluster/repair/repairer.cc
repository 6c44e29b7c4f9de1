#include "cluster/repair/repairer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/check.h"

namespace grey::cluster {

// How often a node that is away is looked for, and how long it is left alone after it did not
// answer.
static constexpr Duration retry_delay = std::chrono::milliseconds(500);
// Of a key whose replicas are up: one that cannot read its record would be asked for ever. The
// comparison of ranges comes back to it.
static constexpr int tries_max = 5;
// Keys that are to be looked at, whoever lacks them. Those of hints have a bound of their own.
static constexpr std::size_t own_bytes_max = 1u << 20;
// Enough to keep the window busy until whoever has more looks again.
static constexpr std::size_t backlog_keys = 1000;
// Checks alone make no backlog, and leave most of the room to keys that are known to be missed.
static constexpr std::size_t ahead_of_check_keys_max = backlog_keys / 4;
// So much of the rate may be used at once.
static constexpr Duration burst = std::chrono::milliseconds(50);

bool Repairer::note_lagging(const KeyName& key, NodeId node, MonotonicTime now) {
  ++counters_.hints;
  return add(hints_for(node), key, now);
}

void Repairer::check(const KeyName& key, MonotonicTime now) {
  Hints& own = hints_for(options_.self);
  if (own.keys.size() < ahead_of_check_keys_max && add(own, key, now)) return;
  leave_unchecked(environment_.placement_of(key).range);
}

bool Repairer::add(Hints& hints, const KeyName& key, MonotonicTime now) {
  if (hints.keys.empty()) hints.not_before = now + options_.hint_delay;
  wake_at(hints.not_before);
  return remember(hints, key, 0);
}

Repairer::Hints& Repairer::hints_for(NodeId node) {
  if (const auto found = hints_.find(node); found != hints_.end()) return found->second;
  const std::size_t bytes_max = node == options_.self ? own_bytes_max : options_.hint_bytes_max;
  return hints_.emplace(node, Hints{LaggingKeys(bytes_max)}).first->second;
}

bool Repairer::remember(Hints& hints, const KeyName& key, int tries) {
  if (hints.keys.add(key, tries)) return true;
  ++hints.dropped;
  ++counters_.hints_dropped;
  return false;
}

bool Repairer::has_backlog() const {
  std::size_t count = 0;
  for (const auto& [node, hints] : hints_) {
    if (environment_.reachable(node)) count += hints.keys.size();
  }
  return count >= backlog_keys;
}

std::size_t Repairer::hints_waiting() const noexcept {
  std::size_t count = 0;
  for (const auto& [node, hints] : hints_) count += hints.keys.size();
  return count;
}

std::uint64_t Repairer::hints_dropped_for(NodeId node) const noexcept {
  const auto found = hints_.find(node);
  return found == hints_.end() ? 0 : found->second.dropped;
}

void Repairer::tick(MonotonicTime now) {
  next_ = never;
  std::vector<std::uint64_t> late;
  for (const auto& [id, running] : running_) {
    if (running.due <= now) late.push_back(id);
  }
  for (const std::uint64_t id : late) on_late(id, now);
  start_some(now);
  for (const auto& [id, running] : running_) wake_at(running.due);
}

// Values that share a slow link are all late together. Given up and sent again, none of them would
// ever arrive (ADR 0044).
void Repairer::on_late(std::uint64_t id, MonotonicTime now) {
  Running& running = running_.at(id);
  const ReplicaSet& replicas = running.placement.replicas;
  running.due = now + options_.step_timeout;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (environment_.has_progressed(replicas.nodes[i], now - options_.step_timeout)) continue;
    const RepairStep step = running.repair.on_silence(i);
    if (step.kind != RepairStep::Kind::wait) return execute(id, running, step, now);
  }
}

void Repairer::spend(std::uint64_t bytes, MonotonicTime now) {
  counters_.bytes_taught += bytes;
  const double seconds = static_cast<double>(bytes) / static_cast<double>(options_.bytes_per_s_max);
  spent_until_ = std::max(spent_until_, now) +
                 std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
}

void Repairer::start_some(MonotonicTime now) {
  while (!without_place_.empty() && window_.has_free_place()) {
    const auto [id, step] = std::move(without_place_.front());
    without_place_.pop_front();
    execute(id, running_.at(id), step, now);
  }
  if (spent_until_ > now + burst && hints_waiting() > 0) return wake_at(spent_until_ - burst);
  for (auto& [node, hints] : hints_) {
    if (hints.keys.empty()) continue;
    if (now >= hints.not_before && !environment_.reachable(node)) {
      hints.not_before = now + retry_delay;
    }
    while (now >= hints.not_before && window_.is_open(now)) {
      const auto next = hints.keys.take();
      if (!next) break;
      begin(*next, node, now);
    }
    if (hints.keys.empty()) continue;
    wake_at(now < hints.not_before ? hints.not_before : window_.opens_at());
  }
}

void Repairer::begin(const LaggingKey& lagging, NodeId for_node, MonotonicTime now) {
  // While a value travels, every read and every comparison finds it missing again. The hint may be
  // of a newer record, though: so it is kept for afterwards.
  for (auto& [id, running] : running_) {
    if (running.key.packed.view() != lagging.key.packed.view()) continue;
    running.hinted_meanwhile.insert(for_node);
    return;
  }
  ++counters_.keys_checked;
  window_.begin_key(now);
  const Placement placement = environment_.placement_of(lagging.key);
  const int self = placement.replicas.index_of(options_.self);
  const std::size_t nearest = self < 0 ? RepairStep::nobody : static_cast<std::size_t>(self);
  const std::uint64_t id = next_id_++;
  Running& running =
      running_
          .emplace(id, Running{.key = lagging.key,
                               .placement = placement,
                               .for_node = for_node,
                               .tries = lagging.tries,
                               .repair = KeyRepair(placement.replicas, nearest, options_.bugs)})
          .first->second;
  execute(id, running, running.repair.begin(), now);
}

void Repairer::execute(std::uint64_t id, Running& running, const RepairStep& step,
                       MonotonicTime now) {
  const Placement& placement = running.placement;
  ReplicaRequest request{options_.epoch, placement.range, running.key, {}};
  const auto send = [&](std::size_t replica) {
    environment_.send(placement.replicas.nodes[replica],
                      {.operation = id, .step = running.step, .for_repair = true}, request);
  };
  if (step.kind == RepairStep::Kind::wait) return;
  if (step.kind == RepairStep::Kind::finish) return finish(id, step.outcome, now);
  ++running.step;
  running.asked_for_value = step.replica;
  const bool brings_value =
      step.replica != RepairStep::nobody || step.kind == RepairStep::Kind::settle;
  if (brings_value && !take_place(running)) {
    running.due = never;
    without_place_.emplace_back(id, step);
    return;
  }
  running.due = now + options_.step_timeout + time_for_value(step.record.value.size());
  wake_at(running.due);
  switch (step.kind) {
    case RepairStep::Kind::read:
      for (std::size_t i = 0; i < placement.replicas.count; ++i) {
        request.body = ReadRequest{i == step.replica};
        send(i);
      }
      break;
    case RepairStep::Kind::fetch:
      request.body = ReadRequest{true};
      send(step.replica);
      break;
    case RepairStep::Kind::teach:
      request.body = LearnRequest{step.record};
      for (std::size_t i = 0; i < placement.replicas.count; ++i) {
        if ((step.replicas >> i & 1) == 0) continue;
        if (placement.replicas.nodes[i] != options_.self) spend(step.record.value.size(), now);
        send(i);
      }
      break;
    case RepairStep::Kind::settle:
      running.due = never;  // a GET has a deadline of its own
      environment_.settle(id, running.key);
      break;
    case RepairStep::Kind::wait:
    case RepairStep::Kind::finish:
      break;
  }
}

bool Repairer::take_place(Running& running) {
  if (running.has_place) return true;
  if (!window_.has_free_place()) return false;
  window_.take_place();
  return running.has_place = true;
}

void Repairer::leave_place(Running& running, MonotonicTime now) {
  if (!std::exchange(running.has_place, false)) return;
  window_.leave_place();
  wake_at(now);
}

std::optional<std::size_t> Repairer::index_of(NodeId from, const RequestId& id) const {
  const auto found = running_.find(id.operation);
  if (found == running_.end() || found->second.step != id.step) return std::nullopt;
  const int replica = found->second.placement.replicas.index_of(from);
  if (replica < 0) return std::nullopt;
  return static_cast<std::size_t>(replica);
}

void Repairer::on_reply(NodeId from, const RequestId& id, const ReplicaReply& reply,
                        MonotonicTime now) {
  const auto replica = index_of(from, id);
  if (!replica) return;
  Running& running = running_.at(id.operation);
  if (reply.record.value.size() > RepairWindow::small_value_bytes_max) {
    running.has_had_large_value = true;
  }
  if (*replica == running.asked_for_value && !running.has_had_large_value) {
    leave_place(running, now);
  }
  execute(id.operation, running, running.repair.on_reply(*replica, reply), now);
}

void Repairer::on_no_reply(NodeId from, const RequestId& id, MonotonicTime now) {
  const auto replica = index_of(from, id);
  if (!replica) return;
  Running& running = running_.at(id.operation);
  execute(id.operation, running, running.repair.on_silence(*replica), now);
}

void Repairer::on_settled(std::uint64_t repair, bool ok, MonotonicTime now) {
  const auto found = running_.find(repair);
  if (found == running_.end()) return;
  execute(repair, found->second, found->second.repair.on_settled(ok), now);
}

void Repairer::finish(std::uint64_t id, RepairOutcome outcome, MonotonicTime now) {
  Running done = std::move(running_.extract(id).mapped());
  leave_place(done, now);
  window_.end_key();
  counters_.records_taught += done.repair.taught();
  switch (outcome) {
    case RepairOutcome::in_sync:
      break;
    case RepairOutcome::healed:
      ++counters_.keys_healed;
      break;
    case RepairOutcome::contended:
      give_up(done);
      break;
    case RepairOutcome::incomplete:
    case RepairOutcome::no_majority:
      try_again(done, now);
      break;
  }
  for (const NodeId node : done.hinted_meanwhile) hints_.at(node).keys.put_back(done.key, 0);
  wake_at(now);  // for the next one
}

// A key waits with the hints of a replica that is away. Among the others it would fail again, and
// make them pause each time.
void Repairer::try_again(const Running& failed, MonotonicTime now) {
  if (failed.tries + 1 >= tries_max) return give_up(failed);
  NodeId awaited = failed.for_node;
  const ReplicaSet& replicas = failed.placement.replicas;
  for (std::size_t i = 0; i < replicas.count && environment_.reachable(awaited); ++i) {
    if (!environment_.reachable(replicas.nodes[i])) awaited = replicas.nodes[i];
  }
  Hints& hints = hints_for(awaited);
  hints.not_before = now + retry_delay;
  if (awaited == failed.for_node) return hints.keys.put_back(failed.key, failed.tries + 1);
  if (!remember(hints, failed.key, failed.tries + 1)) {
    ++hints_for(failed.for_node).dropped;  // it may still lack the record
  }
}

void Repairer::give_up(const Running& failed) {
  ++counters_.keys_given_up;
  leave_unchecked(failed.placement.range);
}

void Repairer::check_invariants() const {
  GREY_CHECK(running_.size() == window_.keys());
  const auto placed =
      std::ranges::count_if(running_, [](const auto& one) { return one.second.has_place; });
  GREY_CHECK(static_cast<std::size_t>(placed) == window_.places());
  for (const auto& [id, step] : without_place_) GREY_CHECK(!running_.at(id).has_place);
  std::set<ByteView> keys;
  for (const auto& [id, running] : running_) GREY_CHECK(keys.insert(running.key.packed).second);
  for (const auto& [node, hints] : hints_) hints.keys.check_invariants(RepairWindow::keys_max);
}

}  // namespace grey::cluster
