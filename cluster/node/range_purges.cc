#include "cluster/node/range_purges.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "cluster/node/peer_messages.h"
#include "cluster/repair/tree_messages.h"

namespace grey::cluster {

RangePurges::RangePurges(StoreNode& store, PeerCalls& peers, RangeComparer& comparer,
                         transport::Executor& executor, Random random, Tell tell,
                         const PurgeOptions& options)
    : store_(store),
      peers_(peers),
      comparer_(comparer),
      executor_(executor),
      random_(random),
      tell_(std::move(tell)),
      options_(options) {}

void RangePurges::shut_down() {
  alive_.reset();
  running_.clear();
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
}

// ---- when -------------------------------------------------------------------------------------

void RangePurges::look_again() {
  plan();
  start_some();
  tell_change();
  const Duration interval = std::clamp<Duration>(
      options_.tombstone_age / 4, std::chrono::milliseconds(20), std::chrono::seconds(1));
  timer_ = executor_.schedule_after(interval, [this] { look_again(); });
}

void RangePurges::plan() {
  const std::map<RangeToken, MonotonicTime>& with_tombstones = store_.tombstones().waiting();
  std::erase_if(plans_, [&](const auto& plan) {
    return !plan.second.under_way && !with_tombstones.contains(plan.first);
  });
  for (const auto& [range, since] : with_tombstones) {
    const auto found = plans_.find(range);
    if (found != plans_.end() && (found->second.under_way || found->second.since == since)) {
      continue;
    }
    const int place = replicas_of(range).index_of(store_.self());
    const Duration jitter = random_.between(Duration(0), options_.tombstone_age / 4);
    plans_[range] = {.since = since,
                     .due = since + options_.tombstone_age * (1 + 2 * place) + jitter,
                     .in_the_way = {}};
  }
}

void RangePurges::start_some() {
  const MonotonicTime now = executor_.now();
  for (auto& [range, plan] : plans_) {
    if (plan.under_way || now < plan.due) continue;
    const ReplicaSet replicas = replicas_of(range);
    if (!all_reachable(replicas)) {
      plan.in_the_way = PurgeOutcome::no_answer;
      continue;
    }
    if (running_.size() >= options_.at_once_max) break;
    plan.under_way = true;
    begin(range, replicas);
  }
}

ReplicaSet RangePurges::replicas_of(RangeToken range) const {
  ReplicaSet replicas;
  const auto found = store_.ring().range_ending_at(range);
  GREY_CHECK(found.has_value());
  for (const NodeId node : store_.ring().replicas_of(*found)) {
    replicas.nodes[replicas.count++] = node;
  }
  return replicas;
}

bool RangePurges::all_reachable(const ReplicaSet& replicas) const {
  return std::all_of(replicas.nodes.begin(), replicas.nodes.begin() + replicas.count,
                     [&](NodeId node) { return node == store_.self() || peers_.reachable(node); });
}

RangePurges::Outcomes RangePurges::held_up() const {
  Outcomes counts{};
  for (const auto& [range, plan] : plans_) {
    if (plan.in_the_way) ++counts[static_cast<std::size_t>(*plan.in_the_way)];
  }
  return counts;
}

void RangePurges::tell_change() {
  std::string reasons;
  const Outcomes now = held_up();
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (now[i] == 0) continue;
    reasons += reasons.empty() ? "" : ", ";
    reasons += outcome_name(static_cast<PurgeOutcome>(i));
  }
  if (reasons == told_) return;
  told_ = reasons;
  tell_(reasons.empty() ? "purge: no range waits any more"
                        : "purge: ranges with tombstones wait: " + reasons);
}

// ---- what -------------------------------------------------------------------------------------

template <typename Take>
auto RangePurges::step_with(std::uint64_t id, Take take) {
  return [this, alive = std::weak_ptr(alive_), id, take = std::move(take)](auto&&... result) {
    if (alive.expired()) return;
    const auto found = running_.find(id);
    if (found == running_.end()) return;
    execute(id, take(found->second.purge, std::forward<decltype(result)>(result)...));
  };
}

void RangePurges::begin(RangeToken range, const ReplicaSet& replicas) {
  const std::uint64_t id = next_id_++;
  const auto at = running_.emplace(
      id, Running{range, replicas, RangePurge(replicas.count, options_.bugs), executor_.now()});
  execute(id, at.first->second.purge.begin());
}

void RangePurges::execute(std::uint64_t id, const PurgeStep& step) {
  const Running& running = running_.at(id);
  switch (step.kind) {
    case PurgeStep::Kind::wait:
      return;
    case PurgeStep::Kind::fence:
      return store_.fence(running.range, store_.tombstones().round_in_the_way(running.range), {},
                          step_with(id, [](RangePurge& purge, const Result<Ballot>& ballot) {
                            return purge.on_fenced(ballot);
                          }));
    case PurgeStep::Kind::compare:
      // Writes that the fence has refused are made again above it. If they found the floor there
      // already, what is absent might have been purged, and their outcome would stay unknown.
      executor_.schedule_after(options_.repair_time, [this, alive = std::weak_ptr(alive_), id] {
        if (alive.expired()) return;
        store_.when_at_rest([this, alive, id] {
          if (!alive.expired() && running_.contains(id)) compare(id);
        });
      });
      return;
    case PurgeStep::Kind::list:
      return list(id, step);
    case PurgeStep::Kind::repair:
      for (const RecordPlace& key : step.keys) store_.repair({ShortBytes(key.name), key.token});
      executor_.schedule_after(options_.repair_time, step_with(id, [](RangePurge& purge) {
                                 return purge.on_repaired();
                               }));
      return;
    case PurgeStep::Kind::raise_floor:
      return store_.raise_floor(running.range, step.ballot,
                                step_with(id, [](RangePurge& purge, const Result<Ballot>& floor) {
                                  return purge.on_floor_raised(floor);
                                }));
    case PurgeStep::Kind::finish:
      return finish(id, step.outcome);
  }
}

void RangePurges::compare(std::uint64_t id) {
  const Running& running = running_.at(id);
  const RangeToken range = running.range;
  const ReplicaSet replicas = running.replicas;
  const LeafTree* tree = store_.replica().leaves().tree_of(range);
  GREY_CHECK(tree != nullptr);
  // One moment's: what the others have is held against the same sums, or a key could be missed that
  // this replica loses meanwhile.
  const auto own = std::make_shared<const LeafTree>(tree->snapshot());
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (replicas.nodes[i] == store_.self()) continue;
    comparer_.compare_sums(own, range, replicas.nodes[i],
                           step_with(id, [](RangePurge& purge, Result<ComparedRange> found) {
                             if (!found) return purge.on_compared(fail(found.error().code));
                             return purge.on_compared(DifferentSums{std::move(found->different),
                                                                    std::move(found->uncounted)});
                           }));
  }
}

void RangePurges::list(std::uint64_t id, const PurgeStep& step) {
  const Running& running = running_.at(id);
  const StatesRequest request{store_.ring().topology().epoch, running.range, step.spans,
                              step.ballot};
  Bytes body;
  encode(request, body);
  const auto take = [](RangePurge& purge, const auto& answer) {
    if (!answer) return purge.on_listed(std::unexpected(answer.error()));
    Result<StatesReply> reply = decode_states_reply(*answer);
    if (!reply) return purge.on_listed(std::unexpected(std::move(reply.error())));
    return purge.on_listed(std::move(reply->pages));
  };
  const ReplicaSet replicas = running.replicas;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (replicas.nodes[i] == store_.self()) {
      store_.comparisons().answer(request, step_with(id, take));
    } else {
      peers_.ask(replicas.nodes[i], peer_method::states, body, step_with(id, take));
    }
  }
}

void RangePurges::finish(std::uint64_t id, PurgeOutcome outcome) {
  const Running over = std::move(running_.extract(id).mapped());
  ++ended_[static_cast<std::size_t>(outcome)];
  Plan& plan = plans_.at(over.range);
  plan.under_way = false;
  if (outcome == PurgeOutcome::purged) {
    plans_.erase(over.range);
  } else {
    plan.in_the_way = outcome;
    // Not at the same time as another replica that tries it: one fence would end the other's work.
    plan.due =
        executor_.now() + random_.between(options_.retry_delay / 2, options_.retry_delay * 3 / 2);
  }
  // Foreground work goes first: half of the time at least nothing is done here.
  executor_.schedule_after(executor_.now() - over.began, [this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) start_some();
  });
}

}  // namespace grey::cluster
