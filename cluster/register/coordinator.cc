#include "cluster/register/coordinator.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace grey::cluster {

static RoundKind round_kind_of(Step::Kind kind) {
  return kind == Step::Kind::prepare  ? RoundKind::prepare
         : kind == Step::Kind::accept ? RoundKind::accept
                                      : RoundKind::read;
}

// What no honest client sends: a write without a name would be taken for any other one, and from
// the top of the rounds nobody could go higher any more.
static ErrorCode check_request(const OperationRequest& request, std::uint64_t epoch) {
  constexpr std::uint64_t round_max = std::uint64_t{1} << 62;
  if (request.kind == OperationKind::get) return ErrorCode::ok;
  const BallotWindow& window = request.window;
  if (window.epoch != epoch) return ErrorCode::wrong_epoch;
  const bool possible = request.id && window.low.epoch <= epoch && window.low.round <= round_max &&
                        window.round_high <= round_max;
  return possible ? ErrorCode::ok : ErrorCode::bad_request;
}

static std::size_t bytes_of(const OperationRequest& request) {
  return request.key.packed.size() + request.value.size() + request.expected.value.size();
}

Coordinator::Coordinator(const CoordinatorOptions& options, Random random,
                         CoordinatorEnvironment& environment)
    : options_(options),
      random_(random),
      environment_(environment),
      next_sequence_(options.sequence_first),
      read_patience_(options.patience_max),
      write_patience_(options.patience_max) {}

Coordinator::~Coordinator() = default;

// A node that was away may know of lower rounds than an honest client: each refusal moves the
// bound, so that whoever asks again is served in the end, while a liar needs 2^42 requests to use
// up the rounds.
bool Coordinator::window_is_near(const OperationRequest& request, std::uint64_t round_seen) {
  if (request.kind == OperationKind::get) return true;
  const std::uint64_t wanted = std::max(request.window.low.round, request.window.round_high);
  const std::uint64_t end = std::max(windows_end_, round_seen + options_.window_rounds_ahead_max);
  if (wanted <= end) return true;
  windows_end_ = end + options_.window_rounds_ahead_max;
  return false;
}

Ballot Coordinator::mint(std::uint64_t round) {
  highest_round_ = std::max(highest_round_, round);
  const std::uint64_t step =
      options_.bugs.has(PlantedBug::ballots_reused) ? 0 : options_.sequence_step;
  return {options_.epoch, round, options_.self, options_.incarnation,
          std::exchange(next_sequence_, next_sequence_ + step)};
}

// ---- operations -------------------------------------------------------------------------------

void Coordinator::start(OperationHandle handle, OperationRequest&& request, MonotonicTime deadline,
                        MonotonicTime now) {
  ++counters_.started;
  if (!has_room_for(request)) {
    ++counters_.refused;
    ++counters_.finished;
    OperationResult refused;
    refused.error = ErrorCode::overloaded;
    return environment_.finish(handle, std::move(refused));
  }
  HomeRange& home = range_of(request.placement);
  const OperationKind kind = request.kind;
  const std::size_t request_bytes = bytes_of(request);
  // Rule 19: once, so that what is proposed again lives no longer.
  if (request.ttl_ms != 0) request.expires_at_ms = unix_time_ms() + request.ttl_ms;
  Running& running = operations_.emplace(handle, *this, std::move(request), home, deadline);
  running.request_bytes = request_bytes;
  operation_bytes_ += request_bytes;
  running.stages.started = now;

  if (const ErrorCode error = check_request(running.operation.request(), options_.epoch);
      error != ErrorCode::ok) {
    refuse(handle, error, now);
  } else if (const std::uint64_t seen = std::max(home.round_seen, highest_round_);
             !window_is_near(running.operation.request(), seen)) {
    OperationResult refused;
    refused.error = ErrorCode::window_stale;
    refused.round_seen = seen;
    end(handle, std::move(refused), now);
  } else if (kind == OperationKind::get) {
    run_get(handle, running, now);
  } else if ((is_write(kind) && options_.bugs.has(PlantedBug::home_writes_side_by_side)) ||
             ask_for_turn(handle, running, now)) {
    ready_.push_back(handle);
  }
  run_ready(now);
}

void Coordinator::run_ready(MonotonicTime now) {
  while (!ready_.empty() || (waiting_for_room() > 0 && run_next_with_room(now))) {
    if (ready_.empty()) continue;
    OperationHandle handle = ready_.front();
    ready_.pop_front();
    Running* running = operations_.find(handle);
    if (running == nullptr) continue;
    if (running->line != nullptr) {
      running->line->started_before_turn = counters_.started;
      handle = overtake(handle, *running);
      running = &operations_.at(handle);
    }
    Operation& operation = running->operation;
    operation.note_round(running->home.round_seen);  // it may have waited while others went ahead
    if (operation.request().kind == OperationKind::get) {
      execute(handle, *running, operation.begin_read(), now);
    } else if (operation.request().kind == OperationKind::resolve) {
      execute(handle, *running, operation.begin_prepare(), now);
    } else {
      run_write(handle, *running, now);
    }
  }
}

void Coordinator::run_get(OperationHandle handle, Running& running, MonotonicTime now) {
  if (!ask_for_device(handle, running, now)) return;
  execute(handle, running, running.operation.begin_read(), now);
}

void Coordinator::run_write(OperationHandle handle, Running& running, MonotonicTime now) {
  const OperationRequest& request = running.operation.request();
  HomeRange& home = running.home;
  if (running.stages.turn == MonotonicTime{}) running.stages.turn = now;
  const bool renew = home.state == HomeRange::State::held && now >= home.not_before &&
                     home_keys_.raised(request.key.packed, home.promise) &&
                     is_majority_connected(home.replicas);
  const bool wanted = home.state == HomeRange::State::idle && may_acquire(home, now);
  if (renew || wanted) acquire(request.placement.range, home, now);
  if (home.state == HomeRange::State::acquiring) {
    home.waiting.push_back(handle);
    return watch(handle, running);
  }
  if (!ask_for_room(handle, running, now)) return;
  execute(handle, running,
          home.state == HomeRange::State::held ? first_step_at_home(running.operation, home)
                                               : running.operation.begin_prepare(),
          now);
}

Step Coordinator::first_step_at_home(Operation& operation, const HomeRange& home) {
  const OperationRequest& request = operation.request();
  const ByteView key = request.key.packed;
  // All attempts stay inside the client's window (rule 15); begin_prepare() answers a stale one.
  Ballot next = home.promise;
  next.sequence = next_sequence_;
  if (!request.window.contains(next) || home_keys_.raised(key, home.promise)) {
    return operation.begin_prepare();
  }
  // What only a minority accepts leaves the write in doubt; a PREPARE in vain does not.
  if (!is_majority_connected(request.placement.replicas)) return operation.begin_prepare();
  if (request.kind != OperationKind::cas) return operation.begin_home_accept(home.promise, nullptr);
  if (home_keys_.fast_cas_banned(key, home.promise)) return operation.begin_prepare();
  const Record* const last = last_write(request, home);
  if (last != nullptr && last->expired(unix_time_ms())) return operation.begin_prepare();
  if (last != nullptr &&
      (request.expected.matches(*last) || options_.bugs.has(PlantedBug::home_fails_unread))) {
    return operation.begin_home_accept(home.promise, last);
  }
  return operation.begin_home_read(home.promise);
}

void Coordinator::execute(OperationHandle handle, Running& running, Step step, MonotonicTime now) {
  // The first round is over without the own replica's answer: later ones wait for other things.
  if (running.device_room == Running::Room::held && running.step > 0 &&
      step.kind != Step::Kind::wait) {
    leave_device(handle, running, now);
  }
  switch (step.kind) {
    case Step::Kind::finish:
      return end(handle, running.operation.take_result(), now);
    case Step::Kind::wait:
      if (step.hurry) wait_shortly(running, now);
      if (running.operation.waits_for_all()) leave_room(handle, running, true, now);
      break;
    case Step::Kind::turn:
      ++running.step;
      running.due = never;
      running.is_round = false;
      running.spared.reset();
      count_reply_values(running, 0);
      if (!ask_for_turn(handle, running, now)) return;
      // What it has seen half way at a home was most likely a write of that, and is over by now.
      if (running.home.state == HomeRange::State::held || running.operation.defers_to_writer()) {
        return execute(handle, running, running.operation.begin_read(), now);
      }
      return execute(handle, running, running.operation.begin_prepare(), now);
    case Step::Kind::pause:
    case Step::Kind::read:
    case Step::Kind::prepare:
    case Step::Kind::accept: {
      const MonotonicTime cut_off = cut_off_at(running, now);
      if (cut_off <= now) return end_cut_off(handle, running, now);
      ++running.step;
      running.due = std::min(now + wait_of(running, step), cut_off);
      running.is_round = step.kind != Step::Kind::pause;
      running.spared.reset();
      running.stand_ins.reset();
      if (step.kind == Step::Kind::pause) break;
      const std::optional<ReplicaReply> own = send_step(handle, running, step, now);
      if (step.kind == Step::Kind::accept) answer_early(handle, running);
      watch(handle, running);
      if (own) {
        const ReplicaSet& replicas = running.operation.request().placement.replicas;
        const auto self = static_cast<std::size_t>(replicas.index_of(options_.self));
        take_answer(handle, running, self, *own, now);
      }
      return;
    }
  }
  watch(handle, running);
}

Duration Coordinator::wait_of(const Running& running, const Step& step) {
  if (step.kind != Step::Kind::pause) {
    const int doublings = std::clamp(running.rounds_timed_out - 1, 0, 4);
    const bool has_value = step.kind == Step::Kind::accept;
    return options_.step_timeout * (1 << doublings) +
           time_for_value(has_value ? running.operation.record().value.size() : 0);
  }
  // A read that found a write half way asks again soon; one without a majority less and less often.
  if (step.hurry) {
    const std::uint32_t doublings = std::min(std::max(step.tries, 1u) - 1, 8u);
    return std::min(options_.read_retry_delay * (1 << doublings), options_.read_retry_delay_max);
  }
  // Contenders draw lots, as in Ethernet's truncated binary exponential backoff.
  const std::uint32_t doublings = std::clamp(step.tries, 2u, 16u) - 2;
  const Duration most =
      std::min(options_.contention_delay * (1 << doublings), options_.step_timeout);
  return random_.between(options_.read_retry_delay, std::max(most, options_.contention_delay));
}

std::size_t Coordinator::nearest_of(const Placement& placement) const {
  const ReplicaSet& replicas = placement.replicas;
  const int self = replicas.index_of(options_.self);
  const bool can_answer = self >= 0 && environment_.has_vote(placement.range);
  if (can_answer && !own_is_late_) return static_cast<std::size_t>(self);
  for (std::size_t i = 0; i < replicas.count; ++i) {
    const NodeId node = replicas.nodes[i];
    if (node != options_.self && environment_.reachable(node)) return i;
  }
  return can_answer ? static_cast<std::size_t>(self) : 0;
}

std::optional<ReplicaReply> Coordinator::send_step(OperationHandle handle, Running& running,
                                                   const Step& step, MonotonicTime now) {
  const OperationRequest& request = running.operation.request();
  const ReplicaSet& replicas = request.placement.replicas;
  ReplicaRequest message{options_.epoch, request.placement.range, request.key, {}};
  const std::size_t nearest = nearest_of(request.placement);
  running.round = step;
  running.nearest = static_cast<std::uint8_t>(nearest);
  if (step.kind == Step::Kind::prepare) {
    ++counters_.prepares;
    message.body = PrepareRequest{running.operation.ballot(), step.want_values};
  } else if (step.kind == Step::Kind::accept) {
    message.body.emplace<AcceptRequest>(running.operation.record());
  } else {
    ++counters_.read_rounds;
  }
  running.spared = spared_by(step, request, nearest, now);
  if (running.spared.any()) {
    running.due = now + (step.kind == Step::Kind::read ? read_patience_ : write_patience_).get();
    running.is_round = false;
  }
  running.stages.begin_round(round_kind_of(step.kind), now);
  const RequestId id{handle, running.step, false};
  if (step.kind == Step::Kind::read) return send_reads(id, running, step, nearest, message);
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (running.spared.test(i)) {
      environment_.send_unhurried(replicas.nodes[i], id, message);
    } else {
      environment_.send(replicas.nodes[i], id, message);
    }
  }
  return std::nullopt;
}

// This node's own replica first: what it has at hand, the others most likely have, too. Not so
// while this node writes the key: their disks may be behind, and their links.
std::optional<ReplicaReply> Coordinator::send_reads(const RequestId& id, const Running& running,
                                                    const Step& step, std::size_t nearest,
                                                    ReplicaRequest& message) {
  const ReplicaSet& replicas = running.operation.request().placement.replicas;
  const auto is_asked = [&](std::size_t i) {
    return (!step.nearest_only || i == nearest) && !running.spared.test(i);
  };
  const bool is_first = step.majority_first || step.nearest_only;
  const bool is_at_rest = running.operation.has_turn() || turns_.find(running.name()) == nullptr;
  const auto read_at = [&](std::size_t i, bool likely_at_hand) {
    return ReadRequest{.want_value = step.asks_for_value(i == nearest),
                       .may_overtake = is_first && is_at_rest,
                       .likely_at_hand = likely_at_hand && is_at_rest};
  };
  const auto self = static_cast<std::size_t>(replicas.index_of(options_.self));
  const bool asks_own = self < replicas.count && is_asked(self);
  if (asks_own) message.body = read_at(self, false);
  std::optional<ReplicaReply> own = asks_own ? environment_.read_own(message) : std::nullopt;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    if (!is_asked(i) || (own && i == self)) continue;
    // One that is not among the first may have yet to get this node's last writes.
    if (!is_first) environment_.hurry(replicas.nodes[i]);
    message.body = read_at(i, own && step.majority_first);
    environment_.send(replicas.nodes[i], id, message);
  }
  return own;
}

// Answers come in bursts, in the order in which their operations began, and by then the processor
// has forgotten these. So each answer has a later operation fetched, and what a nearer one points
// to.
[[gnu::always_inline]] inline void Coordinator::fetch_following(OperationHandle handle) const {
  operations_.fetch(handle + 6);
  if (const Running* const third = operations_.find(handle + 3)) {
    prefetch(third->home);
    third->operation.fetch_reports();
    third->operation.request().value.fetch_owners();
    if (third->operation.has_turn()) turns_.fetch_place(third->in_turns);
  }
}

void Coordinator::on_reply(NodeId from, const RequestId& id, const ReplicaReply& reply,
                           MonotonicTime now) {
  if (from == options_.self) {
    own_is_late_ = false;
    own_answered_at_ = now;
  }
  if (id.for_range) {
    auto* const found = ranges_.find(id.operation);
    if (found == nullptr || found->second.generation != id.step) return;
    const int replica = found->second.replicas.index_of(from);
    if (replica >= 0) {
      on_range_vote(id.operation, found->second, static_cast<std::size_t>(replica), &reply, now);
    }
    return run_ready(now);
  }
  Running* const found = operations_.find(id.operation);
  if (found == nullptr) return;
  fetch_following(id.operation);
  Running& running = *found;
  const Placement& placement = running.operation.request().placement;
  const int replica = placement.replicas.index_of(from);
  if (replica < 0) return;
  note_promise(running.home, reply.range_promise, now);
  if (running.step != id.step && !options_.bugs.has(PlantedBug::old_answers_count)) return;
  if (from == options_.self) leave_device(id.operation, running, now);
  take_answer(id.operation, running, static_cast<std::size_t>(replica), reply, now);
  run_ready(now);
}

/// To the current step.
void Coordinator::take_answer(OperationHandle handle, Running& running, std::size_t replica,
                              const ReplicaReply& reply, MonotonicTime now) {
  running.stages.note_answer(replica, reply.commit_wait, now);
  if (!has_room_for(running, reply)) {
    // It must not wait for room while it holds some: those who do could all wait for one another.
    ++counters_.replies_dropped;
    OperationResult refused;
    refused.error = ErrorCode::overloaded;
    refused.dropped_value_bytes = static_cast<std::uint32_t>(reply.record.value.size());
    return end(handle, std::move(refused), now);
  }
  const Step step = running.operation.on_reply(replica, reply);
  count_reply_values(running, running.operation.reply_value_bytes());
  if (running.stand_ins.test(replica) && reply.error == ErrorCode::ok) {
    note_stand_in(running, replica, now);
  }
  advance(handle, running, step, now);
}

bool Coordinator::has_room_for(const OperationRequest& request) const noexcept {
  return operations_.size() < options_.operations_max &&
         operation_bytes_ + bytes_of(request) <= options_.operation_bytes_max;
}

// Only what has not been proposed can be given up as not applied.
bool Coordinator::has_room_for(const Running& running, const ReplicaReply& reply) const noexcept {
  const std::size_t bytes = reply.record.value.size();
  return bytes == 0 || running.reply_value_bytes > 0 || running.operation.attempted() ||
         reply_value_bytes_ + bytes <= options_.reply_values_bytes_max;
}

void Coordinator::count_reply_values(Running& running, std::size_t bytes) {
  reply_value_bytes_ -= running.reply_value_bytes;
  reply_value_bytes_ += bytes;
  running.reply_value_bytes = bytes;
}

void Coordinator::on_no_reply(NodeId from, const RequestId& id, MonotonicTime now) {
  if (id.for_range) {
    auto* const found = ranges_.find(id.operation);
    if (found == nullptr || found->second.generation != id.step) return;
    const int replica = found->second.replicas.index_of(from);
    if (replica >= 0) {
      on_range_vote(id.operation, found->second, static_cast<std::size_t>(replica), nullptr, now);
    }
    return run_ready(now);
  }
  Running* const found = operations_.find(id.operation);
  if (found == nullptr || found->step != id.step) return;
  Running& running = *found;
  const int replica = running.operation.request().placement.replicas.index_of(from);
  if (replica < 0) return;
  advance(id.operation, running, running.operation.on_no_reply(static_cast<std::size_t>(replica)),
          now);
  // The majority may have gone with this connection, while another message waits for one.
  if (Running* const waiting = operations_.find(id.operation)) {
    waiting->due = std::min(waiting->due, cut_off_at(*waiting, now));
    watch(id.operation, *waiting);
  }
  run_ready(now);
}

// Async durability. The option never reaches a replica: what is promised and accepted is on disk
// before it counts, as ever, and the write keeps its turn until it has ended. Only the client's
// answer leaves early, and it is evidence of nothing.
void Coordinator::answer_early(OperationHandle handle, Running& running) {
  const OperationRequest& request = running.operation.request();
  if (request.durability != Durability::async || running.answered ||
      !running.operation.attempted() || answered_early_ >= options_.early_answers_max) {
    return;
  }
  running.answered = true;
  ++answered_early_;
  ++counters_.async_answers;
  OperationResult result;
  result.early = true;
  result.record = running.operation.record();
  result.record.value = {};
  result.round_seen = running.operation.round_seen();
  result.home_ballot = home_ballot_of(running.home);
  environment_.finish(handle, std::move(result));
}

Ballot Coordinator::home_ballot_of(const HomeRange& home) const {
  if (home.state != HomeRange::State::held) return {};
  Ballot latest = home.promise;
  latest.sequence = latest_sequence();
  return latest;
}

void Coordinator::count(const OperationRequest& request, const OperationResult& result) {
  ++counters_.finished;
  counters_.fast_writes += result.fast_path ? 1 : 0;
  counters_.unknown += result.error == ErrorCode::outcome_unknown ? 1 : 0;
  counters_.expiry_writes += result.expiry ? 1 : 0;
  const bool answered = result.error == ErrorCode::ok || result.error == ErrorCode::not_found;
  counters_.stale_reads += request.level == Level::stale_one && answered ? 1 : 0;
  const bool unmet =
      result.error == ErrorCode::not_all_replicas || result.error == ErrorCode::not_all_agreed;
  counters_.all_unmet += unmet ? 1 : 0;
}

void Coordinator::end(OperationHandle handle, OperationResult&& result, MonotonicTime now) {
  const auto ended = operations_.take(handle);
  Running& running = *ended;
  count_reply_values(running, 0);
  operation_bytes_ -= running.request_bytes;
  leave_room(handle, running, result.error == ErrorCode::ok, now);
  const OperationRequest& request = running.operation.request();
  HomeRange& home = running.home;
  home.round_seen = std::max(home.round_seen, running.operation.round_seen());
  highest_round_ = std::max(highest_round_, home.round_seen);
  if (result.error == ErrorCode::ok && request.kind == OperationKind::get) {
    read_patience_.note(running.stages.begun, now);
  } else if (result.fast_path) {
    write_patience_.note(running.stages.last.sent, now);
  }
  after_write(running, result);
  leave_turns(handle, running, result, now);
  result.home_ballot = home_ballot_of(home);
  note_lagging(running, result);
  count(request, result);
  if (running.answered) {
    --answered_early_;
    counters_.async_unsettled += result.error == ErrorCode::ok ? 0 : 1;
    return;
  }
  if (now - running.stages.started >= options_.slow_after) {
    result.stages = std::make_shared<const EndedStages>(
        EndedStages{std::move(running.stages), now, request.placement.replicas, request.key});
  }
  environment_.finish(handle, std::move(result));
}

void Coordinator::refuse(OperationHandle handle, ErrorCode error, MonotonicTime now) {
  OperationResult refused;
  refused.error = error;
  end(handle, std::move(refused), now);
}

// For repair. A majority has the record; who was asked in vain may not.
void Coordinator::note_lagging(const Running& running, const OperationResult& result) {
  const OperationRequest& request = running.operation.request();
  const bool chosen = result.error == ErrorCode::ok || result.error == ErrorCode::not_all_replicas;
  if (!chosen || request.level == Level::stale_one) return;
  const ReplicaSet& replicas = request.placement.replicas;
  for (std::size_t i = 0; i < replicas.count; ++i) {
    const bool silent = is_write(request.kind) && !running.operation.settled(i) &&
                        !environment_.reachable(replicas.nodes[i]);
    if (silent || running.operation.may_lack_record(i, result.record)) {
      environment_.note_lagging(request.key, replicas.nodes[i]);
    }
  }
}

void Coordinator::check_invariants() const {
  std::size_t reply_value_bytes = 0;
  std::size_t operation_bytes = 0;
  std::size_t answered_early = 0;
  std::size_t turns = 0;
  std::size_t waiting = 0;
  std::size_t in_lines = 0;
  operations_.for_each([&](OperationHandle, const Running& running) {
    running.operation.check_invariants();
    GREY_CHECK(running.timer_at <= std::min(running.due, running.deadline));
    GREY_CHECK(next_deadline() <= running.timer_at);
    GREY_CHECK(running.reply_value_bytes == running.operation.reply_value_bytes());
    reply_value_bytes += running.reply_value_bytes;
    operation_bytes += bytes_of(running.operation.request());
    answered_early += running.answered ? 1 : 0;
    // An answered write has been proposed, and keeps its key's turn.
    const bool has_turn = running.operation.has_turn();
    GREY_CHECK(!running.answered || (has_turn && running.operation.attempted()));
    GREY_CHECK(has_turn == (turns_.find(running.name()) == &running));
    GREY_CHECK(has_turn || running.line == nullptr);
    // One proposer of a key, and nobody waits for a turn that is free.
    const bool proposes = running.operation.prepared() || running.operation.attempted();
    GREY_CHECK(has_turn || !proposes || options_.bugs.has(PlantedBug::home_writes_side_by_side));
    GREY_CHECK(!running.is_in_line || (!has_turn && turns_.find(running.name()) != nullptr));
    turns += has_turn ? 1 : 0;
    waiting += running.is_in_line ? 1 : 0;
    in_lines += running.line != nullptr ? running.line->size() : 0;
  });
  GREY_CHECK(reply_value_bytes == reply_value_bytes_);
  GREY_CHECK(operation_bytes == operation_bytes_);
  GREY_CHECK(turns == turns_.size());
  GREY_CHECK(waiting == waiting_for_turn_ && waiting == in_lines);
  GREY_CHECK(answered_early == answered_early_);
  check_room();
  for (const auto& [token, home] : ranges_) {
    const bool named = home.promise.epoch != 0;
    GREY_CHECK((home.state == HomeRange::State::idle) != named);
    GREY_CHECK(home.state == HomeRange::State::acquiring || home.waiting.empty());
  }
}

}  // namespace grey::cluster
