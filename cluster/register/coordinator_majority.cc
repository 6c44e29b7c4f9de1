// Whom a round waits for: at first no more replicas than have to agree, and nobody if this node's
// own replica decides alone. The others are not asked to read; what is written they get with much
// else, some milliseconds later.
#include <algorithm>
#include <utility>

#include "cluster/register/coordinator.h"

namespace grey::cluster {

/// Beside the nearest, a node asks the same one whenever it can: the messages of many operations
/// then go there together and wake one node, not all, and what was written there is read there.
std::bitset<ReplicaSet::capacity> Coordinator::spared_by(const Step& step,
                                                         const OperationRequest& request,
                                                         std::size_t nearest,
                                                         MonotonicTime now) const {
  const ReplicaSet& replicas = request.placement.replicas;
  std::bitset<ReplicaSet::capacity> spared;
  if (!step.majority_first || options_.patience_max == Duration::zero()) return spared;
  for (std::size_t i = 0; i < replicas.count; ++i) spared.set(i, i != nearest);
  for (std::size_t wanted = replicas.majority() - 1; wanted > 0; --wanted) {
    std::size_t next = replicas.count;
    for (std::size_t i = 0; i < replicas.count; ++i) {
      if (!spared.test(i) || !environment_.reachable(replicas.nodes[i])) continue;
      // Who is late, or was, comes last. Else it is the next one up from this node, and from the
      // last round to the first: everybody has another.
      const auto place = [&](std::size_t of) {
        const NodeId node = replicas.nodes[of];
        return std::tuple(node == options_.self && own_is_late_, latecomers_.includes(node, now),
                          NodeId(node - options_.self));
      };
      if (next == replicas.count || place(i) < place(next)) next = i;
    }
    if (next == replicas.count) return {};
    spared.reset(next);
  }
  return spared;
}

/// A write is on its way to the others in any case. A read is more work for them.
void Coordinator::end_patience(OperationHandle handle, Running& running, MonotonicTime now) {
  if (running.round.kind == Step::Kind::read && are_awaited_busy(running, now)) {
    const Duration waited = now - running.stages.last.sent;
    if (!hedges_.try_take(now)) {
      ++counters_.hedges_withheld;
      running.due = now + std::min(std::max(waited, Patience::least), options_.patience_max);
      return watch(handle, running);
    }
    running.stand_ins = running.spared;
    running.hedge_helps_until = now + waited;
  }
  ask_spared(handle, running, now);
}

/// Whether all that have yet to answer are answering others. A peer answers much from its memory,
/// so a moment's silence means something; of the own replica only what it needs its disk for shows.
/// But where devices are waited for, all of one's queue may be other nodes' reads.
bool Coordinator::are_awaited_busy(const Running& running, MonotonicTime now) const {
  const ReplicaSet& replicas = running.operation.request().placement.replicas;
  Duration own_moment = options_.patience_max;
  Duration moment = std::min((now - running.stages.last.sent) / 2, own_moment);
  if (environment_.is_device_bound()) moment = own_moment = options_.cold_target;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (running.spared.test(i) || running.operation.settled(i)) continue;
    const NodeId node = replicas.nodes[i];
    const bool is_busy = node == options_.self ? own_answered_at_ > now - own_moment
                                               : environment_.has_progressed(node, now - moment);
    if (!is_busy) return false;
  }
  return true;
}

void Coordinator::note_stand_in(Running& running, std::size_t replica, MonotonicTime now) {
  latecomers_.forget(running.operation.request().placement.replicas.nodes[replica]);
  if (now < std::exchange(running.hedge_helps_until, {})) hedges_.note_helped();
}

void Coordinator::ask_spared(OperationHandle handle, Running& running, MonotonicTime now) {
  const OperationRequest& request = running.operation.request();
  const Placement& placement = request.placement;
  const bool is_read = running.round.kind == Step::Kind::read;
  ++(is_read ? counters_.wider_reads : counters_.wider_writes);
  const bool replaces_nearest = !running.operation.settled(running.nearest);
  const bool want_value = running.round.asks_for_value(replaces_nearest);
  const ReplicaRequest read{options_.epoch, placement.range, request.key, ReadRequest{want_value}};
  for (std::size_t i = 0; i < placement.replicas.count; ++i) {
    const NodeId node = placement.replicas.nodes[i];
    if (!running.spared.test(i)) {
      const bool is_late = !running.operation.settled(i) || running.operation.useless(i);
      if (node == options_.self) {
        own_is_late_ = own_is_late_ || !running.operation.settled(i);
      } else if (is_late) {
        latecomers_.note(node, now);
        running.stand_ins = running.spared;
      }
      continue;
    }
    environment_.hurry(node);  // also before a read: the node may yet have to get what is read
    if (is_read) environment_.send(node, {handle, running.step, false}, read);
  }
  running.spared.reset();
  running.due = now + options_.step_timeout;
  running.is_round = true;
  watch(handle, running);
}

/// A majority has answered, and that has not settled the round. Where answers take long, for a
/// large value or on slow disks, the others are not stragglers as soon.
void Coordinator::wait_shortly(Running& running, MonotonicTime now) const {
  const Duration taken = now - running.stages.last.sent;
  const MonotonicTime until = now + std::max(options_.settle_time, 3 * taken);
  if (until >= running.due) return;
  running.due = until;
  running.is_round = false;
}

/// One replica is a majority of one, and always agrees with itself (rule 6).
std::optional<LoneRead> Coordinator::read_alone(RangeToken range, const RangeState& range_state,
                                                const KeyState& key) {
  auto* const known = ranges_.find(range);
  const Record& record = key.accepted;
  const bool expires = record.expires_at_ms != 0;
  // Rule 19: the end of an expired value has to be chosen first.
  if (known == nullptr || (expires && record.expired(unix_time_ms()))) return std::nullopt;
  ++counters_.started;
  ++counters_.finished;
  HomeRange& home = known->second;
  home.round_seen = std::max(
      {home.round_seen, range_state.promised.round, key.promised.round, record.ballot.round});
  highest_round_ = std::max(highest_round_, home.round_seen);
  return LoneRead{record, home.round_seen, home_ballot_of(home)};
}

/// After an answer, or the news that none will come.
void Coordinator::advance(OperationHandle handle, Running& running, Step step, MonotonicTime now) {
  if (step.kind == Step::Kind::wait && running.spared.any()) {
    bool is_enough = !step.hurry, is_open = false;  // is_open: somebody still has to answer
    for (std::size_t i = 0; i < running.operation.request().placement.replicas.count; ++i) {
      if (running.spared.test(i)) continue;
      is_enough = is_enough && !running.operation.useless(i);
      is_open = is_open || !running.operation.settled(i);
    }
    if (!is_enough || !is_open) ask_spared(handle, running, now);
  }
  execute(handle, running, step, now);
}

}  // namespace grey::cluster
