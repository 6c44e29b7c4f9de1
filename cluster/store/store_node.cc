#include "cluster/store/store_node.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"

namespace grey::cluster {

namespace {

/// The ballot that a request of another coordinator brings to a key; null if it brings none.
const Ballot* key_ballot_of(const ReplicaRequest& request) {
  if (const auto* prepare = std::get_if<PrepareRequest>(&request.body)) return &prepare->ballot;
  const Record* record = record_of(request);
  return record == nullptr ? nullptr : &record->ballot;
}

RepairOptions repair_options(const StoreNodeOptions& options) {
  RepairOptions repair = options.repair;
  repair.epoch = options.coordinator.epoch;
  repair.self = options.coordinator.self;
  return repair;
}

// A GET on behalf of a repair: longer than a node that is lost takes to be noticed.
constexpr Duration settle_timeout = std::chrono::seconds(5);

// A fence needs the slowest replica, and perhaps several tries; no client waits for it.
constexpr int fence_patience = 5;

ReplicaOptions with_ranges(const StoreNodeOptions& options, const Ring& ring) {
  ReplicaOptions replica = options.replica;
  for (const RangeId range : ring.ranges_held_by(options.coordinator.self)) {
    if (options.shard.holds(ring.end_of(range))) replica.ranges.push_back(ring.arc_of(range));
  }
  return replica;
}

}  // namespace

StoreNode::StoreNode(const StoreNodeOptions& options, const Ring& ring,
                     transport::Executor& executor, storage::Engine& engine, PeerSender& peers,
                     Random random, Replica::FatalCallback on_fatal)
    : ring_(ring),
      executor_(executor),
      peers_(peers),
      shard_(options.shard),
      self_(options.coordinator.self),
      replica_(with_ranges(options, ring), options.shard, executor, engine, std::move(on_fatal)),
      scanner_(ring, options.coordinator.self, replica_, engine),
      comparisons_(replica_, executor, engine,
                   {.add = [this](const KeyName& key) { repair(key); },
                    .has_backlog = [this] { return repairer_.has_backlog(); }}),
      coordinator_(options.coordinator, random, *this),
      copies_(replica_, coordinator_, engine),
      repairer_(repair_options(options), *this),
      outside_(options.repair.hint_bytes_max),
      fences_(options.coordinator.epoch, fence_patience * options.repair.step_timeout, *this) {
  replica_.tell_of_misses([this](const KeyName& key) {
    note_lagging(key, self_);
    arm();
  });
}

StoreNode::~StoreNode() {
  if (timer_ != 0) executor_.cancel(timer_);
}

void StoreNode::open(std::move_only_function<void(Status)> done) {
  replica_.open([this, done = std::move(done)](Status status) mutable {
    if (status) {
      for (const auto& [token, state] : replica_.ranges()) {
        coordinator_.note_range_round(token, state.promised.round);
      }
    }
    done(std::move(status));
  });
}

static Placement placement_of(const Ring& ring, RangeId range) {
  Placement placement;
  placement.range = ring.end_of(range);
  for (const NodeId node : ring.homes_of(range)) {
    placement.replicas.nodes[placement.replicas.count++] = node;
  }
  return placement;
}

Placement StoreNode::placement_of(const KeyName& key) const {
  return cluster::placement_of(ring_, ring_.range_of(key.token));
}

Placement StoreNode::placement_in(RangeToken range) const {
  const auto found = ring_.range_ending_at(range);
  GREY_CHECK(found.has_value());
  return cluster::placement_of(ring_, *found);
}

void StoreNode::submit(OperationRequest&& request, MonotonicTime deadline, ResultCallback&& done) {
  request.placement = placement_of(request.key);
  GREY_CHECK(shard_.holds(request.placement.range));
  const OperationHandle handle = next_handle_++;
  callbacks_.emplace(handle, std::move(done));
  coordinator_.start(handle, std::move(request), deadline, executor_.now());
  arm();
}

std::optional<LoneRead> StoreNode::read_alone(const KeyName& key, bool wants_value) {
  const RangeId id = ring_.range_of(key.token);
  const RangeToken range = ring_.end_of(id);
  const auto replicas = ring_.replicas_of(id);
  if (replicas.size() != 1 || replicas[0] != self_ || !shard_.holds(range)) return std::nullopt;
  const auto seen = replica_.look(range, key.packed, wants_value);
  if (!seen) return std::nullopt;
  return coordinator_.read_alone(range, seen->range, seen->key);
}

void StoreNode::finish(OperationHandle handle, OperationResult&& result) {
  callbacks_.fetch(handle + 2);  // operations mostly end in the order in which they began
  prefetch_room(finished_->waiting);
  // The coordinator may not be entered again from here, and the callback may want to: defer it.
  finished_->waiting.emplace_back(std::move(*callbacks_.take(handle)), std::move(result));
  if (finished_->waiting.size() > 1) return;
  executor_.post([finished = finished_] {
    finished->waiting.swap(finished->told);
    for (auto& [callback, outcome] : finished->told) {
      std::exchange(callback, nullptr)(outcome);
    }
    finished->told.clear();
  });
}

void StoreNode::on_peer_request(const ReplicaRequest& request, Replica::ReplyCallback&& reply) {
  GREY_CHECK(shard_.holds(request.range));
  // A peer with the same topology never asks for what is not here; state is kept for no other.
  const auto range = ring_.range_ending_at(request.range);
  const bool of_range = is_of_range(request) || (range && !request.key.packed.empty() &&
                                                 ring_.arc_of(*range).contains(request.key.token));
  if (!range || !of_range || !ring_.is_replica(*range, self_)) {
    ReplicaReply refusal;
    refusal.error = ErrorCode::not_replica;
    refusal.epoch = ring_.topology().epoch;
    return reply(refusal);
  }
  if (const Ballot* ballot = key_ballot_of(request)) {
    coordinator_.note_foreign_ballot(request.range, request.key.packed, *ballot);
    if (!ring_.is_replica(*range, ballot->node) &&
        std::holds_alternative<AcceptRequest>(request.body)) {
      return accept_from_outside(request, std::move(reply));
    }
  }
  if (!std::holds_alternative<PrepareRangeRequest>(request.body)) {
    return replica_.handle(request, std::move(reply));
  }
  replica_.handle(request, [this, alive = std::weak_ptr(alive_), token = request.range,
                            reply = std::move(reply)](const ReplicaReply& answer) mutable {
    if (!alive.expired()) {
      coordinator_.note_range_promise(token, answer.range_promise, executor_.now());
    }
    reply(answer);
  });
}

// Noted with the answer: a look that began before it might not see the record.
void StoreNode::accept_from_outside(const ReplicaRequest& request, Replica::ReplyCallback&& reply) {
  replica_.handle(request, [this, range = request.range, key = request.key,
                            value_bytes = record_of(request)->value.size(),
                            reply = std::move(reply)](const ReplicaReply& answer) mutable {
    if (answer.granted && !outside_.note(key, value_bytes)) repairer_.leave_unchecked(range);
    reply(answer);
  });
}

void StoreNode::check_outside_writes() {
  const MonotonicTime now = executor_.now();
  for (const KeyName& key : outside_.take_keys(now)) repairer_.check(key, now);
  arm();
}

void StoreNode::fetch(std::span<const ReplicaRequest> requests) const {
  for (const ReplicaRequest& next : requests) {
    ring_.fetch_place(next.range);
    coordinator_.fetch_place(next.range);
    replica_.ranges().fetch_place(next.range);
  }
  for (const ReplicaRequest& next : requests) {
    ring_.fetch(next.range);
    if (key_ballot_of(next) != nullptr) coordinator_.fetch(next.range);
  }
  replica_.fetch(requests);
}

// A blind write needs no more than its range as yet: the replica comes later, and fetches for
// itself.
void StoreNode::fetch(std::span<const OperationRequest> requests) const {
  std::array<RangeToken, fetched_together_max> ranges;
  std::array<ByteView, fetched_together_max> read;
  std::size_t reads = 0;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const RangeId range = ring_.range_of(requests[i].key.token);
    __builtin_prefetch(ring_.homes_of(range).data());
    ranges.at(i) = ring_.end_of(range);
    coordinator_.fetch_place(ranges[i]);
    replica_.ranges().fetch_place(ranges[i]);
    const OperationKind kind = requests[i].kind;
    const ByteView key = requests[i].key.packed;
    if (kind == OperationKind::get || kind == OperationKind::cas) read[reads++] = key;
    if (kind != OperationKind::get) coordinator_.fetch_turn(key);
  }
  for (std::size_t i = 0; i < requests.size(); ++i) fetch(ranges[i]);
  replica_.fetch({read.data(), reads});
}

void StoreNode::on_peer_reply(NodeId from, const RequestId& id, const ReplicaReply& reply) {
  if (id.for_repair && id.for_range) {
    fences_.on_reply(from, id, reply);
  } else if (id.for_repair) {
    repairer_.on_reply(from, id, reply, executor_.now());
  } else {
    coordinator_.on_reply(from, id, reply, executor_.now());
  }
  arm();
}

void StoreNode::on_peer_silence(NodeId from, const RequestId& id) {
  if (id.for_repair && id.for_range) {
    fences_.on_no_reply(from, id);
  } else if (id.for_repair) {
    repairer_.on_no_reply(from, id, executor_.now());
  } else {
    coordinator_.on_no_reply(from, id, executor_.now());
  }
  arm();
}

std::uint64_t StoreNode::unix_time_ms() const {
  constexpr std::int64_t ns_per_ms = 1'000'000;
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(0, executor_.unix_time_ns() / ns_per_ms));
}

void StoreNode::send(NodeId to, const RequestId& id, const ReplicaRequest& request) {
  if (to != self_) return peers_.send(to, id, request);
  // The coordinator is in the middle of a step: its own replica answers once that is over.
  prefetch_room(local_.requests);
  local_.ids.push_back(id);
  local_.requests.push_back(request);
  if (!std::exchange(local_posted_, true)) {
    executor_.post([this, alive = std::weak_ptr(alive_)] {
      if (!alive.expired()) run_local();
    });
  }
}

void StoreNode::send_unhurried(NodeId to, const RequestId& id, const ReplicaRequest& request) {
  if (to == self_) return send(to, id, request);
  peers_.send_unhurried(to, id, request);
}

void StoreNode::run_local() {
  local_posted_ = false;
  std::swap(local_, local_served_);
  auto& [ids, requests] = local_served_;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (i % fetched_together_max == 0) {
      fetch({&requests[i], std::min(ids.size() - i, fetched_together_max)});
    }
    serve_local(ids[i], requests[i]);
  }
  ids.clear();
  requests.clear();
}

void StoreNode::serve_local(const RequestId& id, const ReplicaRequest& request) {
  // The replica answers nothing once it is gone, and it goes with this.
  auto reply = [this, id](const ReplicaReply& answer) { on_peer_reply(self_, id, answer); };
  // To this node's coordinator, too, a fence is another node that takes the range.
  if (id.for_repair && id.for_range) return on_peer_request(request, std::move(reply));
  replica_.handle(request, std::move(reply));
}

// What finds no room is no miss: a comparison that has found the key goes on until it is repaired.
void StoreNode::repair(const KeyName& key) {
  repairer_.note_lagging(key, self_, executor_.now());
  arm();
}

std::uint64_t StoreNode::own_misses() const noexcept {
  return replica_.counters().overloaded + replica_.counters().unreadable + own_hints_dropped_;
}

void StoreNode::note_lagging(const KeyName& key, NodeId node) {
  if (!repairer_.note_lagging(key, node, executor_.now()) && node == self_) ++own_hints_dropped_;
}

void StoreNode::settle(std::uint64_t repair, const KeyName& key) {
  // Not from here: the repairer is in the middle of a step.
  executor_.post([this, alive = std::weak_ptr(alive_), repair, key] {
    if (alive.expired()) return;
    OperationRequest get;
    get.key = key;
    // A majority may agree on an older record while one replica has a newer one that nobody chose:
    // only a read of all of them settles that. While one is away the others are not to wait for it:
    // the record may have a single copy among them.
    const ReplicaSet replicas = placement_of(key).replicas;
    const bool are_all_there =
        std::ranges::all_of(std::span(replicas.nodes).first(replicas.count),
                            [this](NodeId node) { return is_connected(node); });
    get.level = are_all_there ? Level::all : Level::majority;
    submit(std::move(get), executor_.now() + settle_timeout,
           [this, alive, repair](const OperationResult& result) {
             if (alive.expired()) return;
             const bool ok = result.error == ErrorCode::ok || result.error == ErrorCode::not_found;
             repairer_.on_settled(repair, ok, executor_.now());
             arm();
           });
  });
}

void StoreNode::fence(RangeToken range, std::uint64_t round_above,
                      const std::vector<NodeId>& excepted,
                      std::move_only_function<void(Result<Ballot>)> done) {
  const Placement placement = placement_in(range);
  std::uint16_t mask = 0;
  for (const NodeId node : excepted) {
    const int index = placement.replicas.index_of(node);
    if (index >= 0) mask |= static_cast<std::uint16_t>(1u << index);
  }
  if (std::cmp_equal(std::popcount(mask), +placement.replicas.count)) {
    return executor_.post([done = std::move(done),
                           ballot = mint_above(range, round_above)]() mutable { done(ballot); });
  }
  const std::uint64_t id = fences_.begin(placement, round_above, mask, executor_.now());
  fence_callbacks_.emplace(id, std::move(done));
  arm();
}

void StoreNode::raise_floor(RangeToken range, const Ballot& floor,
                            std::move_only_function<void(Result<Ballot>)> done) {
  const std::uint64_t id = fences_.raise_floor(placement_in(range), floor, executor_.now());
  fence_callbacks_.emplace(id, std::move(done));
  arm();
}

Ballot StoreNode::mint_above(RangeToken range, std::uint64_t round) {
  return coordinator_.mint_above(range, round);
}

void StoreNode::fenced(std::uint64_t fence, Result<Ballot> result) {
  auto found = fence_callbacks_.extract(fence);
  GREY_CHECK(!found.empty());
  executor_.post([callback = std::move(found.mapped()), result = std::move(result)]() mutable {
    callback(std::move(result));
  });
}

bool StoreNode::reachable(NodeId node) const { return node == self_ || peers_.reachable(node); }

bool StoreNode::is_connected(NodeId node) const {
  return node == self_ || peers_.is_connected(node);
}

void StoreNode::arm() {
  const MonotonicTime at =
      std::min({coordinator_.next_deadline(), repairer_.next_deadline(), fences_.next_deadline()});
  if (at >= timer_at_) return;  // the timer set fires earlier and arms again
  if (timer_ != 0) executor_.cancel(timer_);
  timer_at_ = at;
  timer_ = executor_.schedule_at(at, [this] {
    timer_ = 0;
    timer_at_ = never;
    coordinator_.tick(executor_.now());
    if (repairer_.next_deadline() <= executor_.now()) repairer_.tick(executor_.now());
    fences_.tick(executor_.now());
    arm();
  });
}

void StoreNode::check_invariants() const {
  replica_.check_invariants();
  coordinator_.check_invariants();
  repairer_.check_invariants();
}

}  // namespace grey::cluster
