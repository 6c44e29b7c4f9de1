#include "cluster/repair/range_fence.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/check.h"

namespace grey::cluster {

// Each try goes above what refused the one before.
static constexpr std::uint32_t fence_tries_max = 4;

static std::uint16_t bit(int replica) { return static_cast<std::uint16_t>(1u << replica); }

std::uint64_t RangeFences::begin(const Placement& placement, std::uint64_t round_above,
                                 std::uint16_t excepted, MonotonicTime now) {
  const std::uint64_t id = next_id_++;
  Running& running = running_[id];
  running.placement = placement;
  running.asked =
      static_cast<std::uint16_t>(((1u << placement.replicas.count) - 1) & ~unsigned{excepted});
  GREY_CHECK(running.asked != 0);
  running.round_above = round_above;
  running.due = now + step_timeout_;
  ask(id, running);
  return id;
}

std::uint64_t RangeFences::raise_floor(const Placement& placement, const Ballot& floor,
                                       MonotonicTime now) {
  const std::uint64_t id = next_id_++;
  Running& running = running_[id];
  running.placement = placement;
  running.asked = static_cast<std::uint16_t>((1u << placement.replicas.count) - 1);
  running.ballot = floor;
  running.raises_floor = true;
  running.due = now + step_timeout_;
  ask(id, running);
  return id;
}

void RangeFences::ask(std::uint64_t id, Running& running) {
  ++running.tries;
  running.awaited = running.asked;
  ReplicaRequest request{epoch_, running.placement.range, {}, RaiseFloorRequest{running.ballot}};
  if (!running.raises_floor) {
    running.ballot = environment_.mint_above(running.placement.range, running.round_above);
    request.body = PrepareRangeRequest{running.ballot};
  }
  for (int i = 0; i < running.placement.replicas.count; ++i) {
    if ((running.asked & bit(i)) == 0) continue;
    environment_.send(
        running.placement.replicas.nodes[static_cast<std::size_t>(i)],
        {.operation = id, .step = running.tries, .for_range = true, .for_repair = true}, request);
  }
}

RangeFences::Running* RangeFences::find(NodeId from, const RequestId& id) {
  const auto found = running_.find(id.operation);
  if (found == running_.end() || found->second.tries != id.step) return nullptr;
  const int replica = found->second.placement.replicas.index_of(from);
  if (replica < 0 || (found->second.awaited & bit(replica)) == 0) return nullptr;
  found->second.awaited &= static_cast<std::uint16_t>(~bit(replica));
  return &found->second;
}

void RangeFences::on_reply(NodeId from, const RequestId& id, const ReplicaReply& reply) {
  Running* running = find(from, id);
  if (running == nullptr) return;
  if (reply.error != ErrorCode::ok) return finish(id.operation, fail(reply.error));
  if (running->raises_floor) {
    if (!reply.granted) return finish(id.operation, fail(ErrorCode::no_quorum, "no promise"));
  } else if (!reply.granted || reply.range_promise != running->ballot) {
    running->round_above = std::max(running->round_above, reply.range_promise.round);
    if (running->tries < fence_tries_max) return ask(id.operation, *running);
    return finish(id.operation, fail(ErrorCode::no_quorum, "others go on taking the range"));
  }
  if (running->awaited == 0) finish(id.operation, running->ballot);
}

void RangeFences::on_no_reply(NodeId from, const RequestId& id) {
  if (find(from, id) != nullptr) finish(id.operation, fail(ErrorCode::no_quorum));
}

void RangeFences::tick(MonotonicTime now) {
  std::vector<std::uint64_t> late;
  for (const auto& [id, running] : running_) {
    if (running.due <= now) late.push_back(id);
  }
  for (const std::uint64_t id : late) finish(id, fail(ErrorCode::no_quorum));
}

MonotonicTime RangeFences::next_deadline() const noexcept {
  MonotonicTime next = never;
  for (const auto& [id, running] : running_) next = std::min(next, running.due);
  return next;
}

void RangeFences::finish(std::uint64_t id, Result<Ballot> result) {
  running_.erase(id);
  environment_.fenced(id, std::move(result));
}

}  // namespace grey::cluster
