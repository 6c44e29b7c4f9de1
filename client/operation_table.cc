#include "client/operation_table.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/check.h"
#include "cluster/ring/token.h"
#include "protocol/explain_messages.h"
#include "protocol/list_messages.h"

namespace grey::client {
namespace {

/// How long a node that left a request unanswered, or sees no majority, is asked last.
constexpr Duration suspect_time = std::chrono::seconds(1);
constexpr std::uint32_t reply_overhead_bytes = 1024;
constexpr std::uint32_t write_reply_bytes = 4096;
/// Nodes allow a value twice this pace between them, and it has to get to the first of them, too.
constexpr std::size_t slowest_bytes_per_ms = 4u << 10;

// An operation's calls are told apart by their cookie: operation, attempt, first call or hedge.
constexpr unsigned cookie_bits = 17;

constexpr std::uint64_t cookie_of(std::uint64_t id, std::uint16_t attempt, std::size_t which) {
  return id << cookie_bits | std::uint64_t{attempt} << 1 | which;
}

}  // namespace

OperationTable::OperationTable(transport::Transport& transport, Config config,
                               std::function<void()> on_topology)
    : transport_(transport),
      config_(std::move(config)),
      on_topology_(std::move(on_topology)),
      random_(config_.seed),
      links_(transport_, config_, map_, book_, *this),
      retries_(config_.retries),
      hedges_(config_.hedge_percent) {}

OperationTable::~OperationTable() {
  const auto operations = std::exchange(running_, {});
  links_.stop();
}

void OperationTable::start(std::uint64_t id, RequestPtr request, MonotonicTime now,
                           MonotonicTime deadline) {
  if (Status taken = closed_ ? fail(ErrorCode::cancelled) : check_limits(*request); !taken) {
    FlowResult refused;
    refused.code = taken.error().code;
    refused.detail = std::move(taken.error().detail);
    return request->end(refused, {});
  }
  FlowOptions options = config_.flow;
  options.all_replicas = request->terms.level == protocol::Level::all;
  // A node gives a missing replica a second before it says so.
  if (request->level == protocol::Level::all) options.read_attempt = options.submit_attempt;
  // Else a value that needs longer than an attempt may take would never arrive.
  const std::chrono::milliseconds travel((request->value.size() + request->expect.bytes().size()) /
                                         slowest_bytes_per_ms);
  options.submit_attempt += travel;
  options.resolve_attempt += travel;
  const cluster::Token token = cluster::token_of(config_.tenant, request->key);
  Guide& guide = *this;
  const auto [place, is_new] =
      running_.try_emplace(id, id, std::move(request), token, options, guide);
  GREY_CHECK(is_new);
  Running& running = place->second;
  running.began = now;
  counters_.operations.add();
  retries_.on_call();
  carry_out(running, running.flow.start(now, deadline), now);
}

// Until the operation waits for something or is over.
void OperationTable::carry_out(Running& running, Action action, MonotonicTime now) {
  for (;;) {
    if (action.refresh) links_.refresh();
    switch (action.kind) {
      case Action::Kind::finish:
        return finish(running.id);
      case Action::Kind::wait:
        if (running.flow.is_asking()) return;  // cancelled: the call's end is awaited
        running.waits_for_node = action.on_node_news;
        running.timer = transport_.schedule_at(action.at, [this, id = running.id] { wake(id); });
        return;
      case Action::Kind::send:
        if (!ask_for_room(running, action)) {
          action = running.flow.on_no_room(now);
          break;
        }
        if (send(running, action, now)) return;
        leave_room(running);
        action = running.flow.on_reply({.end = {ErrorCode::connection_refused, false, false}}, now);
    }
  }
}

// Only gets and writes need room. Above all, a question about a write in doubt must not wait.
bool OperationTable::ask_for_room(Running& running, const Action& action) {
  const Request& request = *running.request;
  const bool is_get = request.type == OperationType::get;
  if (!is_get && action.attempt != AttemptKind::submit) return true;
  Pacer& pacer = pacers_[action.node];
  running.pacer = &pacer;
  running.room = is_get ? pacer.claim_of_get()
                        : pacer.claim_of_write(request.key.size() + request.value.size() +
                                               request.expect.bytes().size());
  return running.room.window->enter_or_wait(running.id, running.room.cost);
}

flowcontrol::WorkWindow* OperationTable::leave_room(Running& running) noexcept {
  const Pacer::Claim room = std::exchange(running.room, {});
  if (room.window != nullptr) room.window->leave(room.cost);
  return room.window;
}

void OperationTable::stop_waiting_for_room(Running& running) noexcept {
  const Pacer::Claim room = std::exchange(running.room, {});
  if (room.window != nullptr) room.window->stop_waiting(running.id);
}

// Each chooses its node anew: this one may have failed meanwhile.
void OperationTable::wake_for_room(flowcontrol::WorkWindow& window) {
  while (const std::optional<std::uint64_t> id = window.take_next()) {
    transport_.cancel(running_.at(*id).timer);
    wake(*id);
  }
}

// The room is at the node that was asked first. What a hedge meets says nothing of that one.
void OperationTable::note_refusal(Running& running, std::size_t which, const rpc::Reply& reply) {
  if (reply.code != ErrorCode::overloaded || !reply.answered) return;
  if (which != 0 || running.room.window == nullptr) return;
  running.has_yielded = running.pacer->note_refusal(running.room, transport_.now());
}

void OperationTable::pace_by(Running& running, std::size_t which, const rpc::Reply& reply,
                             MonotonicTime now) {
  if (running.room.window == nullptr) return;
  Pacer& pacer = *running.pacer;
  // A condition that does not hold has been carried out as well as one that does.
  const bool is_done = reply.ok() || reply.code == ErrorCode::not_found ||
                       reply.code == ErrorCode::precondition_failed;
  if (running.flow.type() == OperationType::get) {
    if (is_done) pacer.note_size(reply.body.size());
    if (reply.code == ErrorCode::reply_too_large && reply.answered) {
      pacer.note_size(std::uint64_t{4} * running.asked.reply_bytes_max);  // a guess
    }
  }
  pacer.note_end(running.room, now - running.asked_at, is_done && which == 0, now);
}

void OperationTable::check_invariants() const {
  struct Claimed {
    std::uint64_t used = 0;
    std::size_t waiting = 0;
  };
  std::map<const flowcontrol::WorkWindow*, Claimed> claimed;
  for (const auto& [id, running] : running_) {
    GREY_CHECK(running.is_asking() || running.timer != 0);
    if (running.is_asking()) {
      claimed[running.room.window].used += running.room.cost;
    } else {
      ++claimed[running.room.window].waiting;
    }
  }
  for (const auto& [node, pacer] : pacers_) {
    for (const flowcontrol::WorkWindow* window : pacer.windows()) {
      GREY_CHECK(window->used() == claimed[window].used);
      GREY_CHECK(window->waiting() == claimed[window].waiting);
      GREY_CHECK(window->is_full() || window->waiting() == 0);
    }
  }
}

bool OperationTable::send(Running& running, const Action& action, MonotonicTime now) {
  running.asked = action;
  running.asked_at = now;
  // Else each large value would be read twice: first to learn that it is large.
  if (running.flow.type() == OperationType::get &&
      running.pacer->usual_answer_bytes() > action.reply_bytes_max) {
    running.asked.reply_bytes_max = std::max(action.reply_bytes_max, reply_bytes_full());
  }
  ++running.attempts;
  if (!call(running, 0, action.node)) return false;
  if (action.attempt == AttemptKind::resolve) counters_.resolves.add();
  if (is_quick_read(running)) arm_hedge(running);
  return true;
}

// Those whose latencies are alike: a get or exists, not what gathers the answers of many.
bool OperationTable::is_quick_read(const Running& running) noexcept {
  const OperationType type = running.flow.type();
  return running.asked.attempt == AttemptKind::read && type != OperationType::list &&
         type != OperationType::explain;
}

bool OperationTable::call(Running& running, std::size_t which, NodeId node) {
  if (closed_) return false;
  const cluster::RangeId range = map_.range_of(running.flow.token());
  const std::uint64_t link = links_.link_to(node, map_.end_of(range));
  rpc::Channel* channel = links_.channel(link);
  if (channel == nullptr) return false;
  const Action& action = running.asked;
  head_.clear();
  const bool with_value =
      encode_attempt(*running.request, action, running.asked_at - running.began, head_) &&
      !running.request->value.empty();
  protocol::Body body{.head = head_, .value = {}};
  if (with_value) body.value = running.request->value;
  rpc::CallOptions options;
  options.method = method_of(running.flow.type(), action.attempt);
  options.deadline = action.at;
  options.deadline_with_progress = action.at_with_progress;
  options.reply_bytes_max =
      action.attempt == AttemptKind::read ? action.reply_bytes_max : write_reply_bytes;
  options.tenant = config_.tenant;
  // A write keeps its credit until it is durable: behind a few MiB of them a get would wait for
  // several syncs (ADR 0060).
  options.priority = action.attempt == AttemptKind::read;
  if (action.attempt == AttemptKind::submit) options.idempotency = action.submission.operation;
  Running::Call& made = running.calls[which];
  made = {.node = node, .link = link, .id = 0, .out = true};
  made.id = channel->call(options, body, *this, cookie_of(running.id, running.attempts, which));
  return true;
}

// A get that waits for longer than nearly all of them do is asked of a second node too; the first
// answer counts. Never a write: only gets may be done twice.
void OperationTable::arm_hedge(Running& running) {
  hedges_.on_get();
  const std::optional<Duration> delay = hedges_.delay();
  if (!delay || running.asked_at + *delay >= running.asked.at) return;
  running.timer =
      transport_.schedule_at(running.asked_at + *delay, [this, id = running.id] { hedge(id); });
}

void OperationTable::hedge(std::uint64_t id) {
  Running& running = running_.at(id);
  running.timer = 0;
  const NodeId first = running.calls[0].node;
  const std::span<const NodeId> nodes = candidates(running.flow.token(), transport_.now());
  const auto second = std::ranges::find_if(nodes, [&](NodeId node) { return node != first; });
  if (second == nodes.end()) return;
  if (!hedges_.try_hedge()) return counters_.hedges_denied.add();
  if (!call(running, 1, *second)) return;
  running.flow.note_hedge(*second);
  counters_.hedges.add();
}

/// Its answer, if one comes yet, concerns nobody.
void OperationTable::withdraw(Running& running, std::size_t which) {
  Running::Call& call = running.calls[which];
  if (!std::exchange(call.out, false)) return;
  if (rpc::Channel* channel = links_.channel(call.link)) channel->cancel(call.id);
}

void OperationTable::on_reply(std::uint64_t cookie, const rpc::Reply& reply) {
  const std::uint64_t id = cookie >> cookie_bits;
  const std::size_t which = cookie & 1;
  const auto found = running_.find(id);
  if (found == running_.end())
    return;  // ended by the other call, or the context is being destroyed
  Running& running = found->second;
  if (cookie != cookie_of(id, running.attempts, which) || !running.calls[which].out) return;
  running.calls[which].out = false;
  note_node(running.calls[which].node, reply, running.asked.at);
  note_refusal(running, which, reply);
  if (running.is_asking()) {
    const Meaning meaning =
        meaning_of(running.asked.attempt, {reply.code, reply.sent, reply.answered});
    if (meaning == Meaning::elsewhere || meaning == Meaning::later) return;  // the other may do
    withdraw(running, 1 - which);
  }
  transport_.cancel(std::exchange(running.timer, 0));
  const MonotonicTime now = transport_.now();
  note_latency(running, which, reply, now);
  pace_by(running, which, reply, now);
  FlowReply read = read_reply(running, reply);  // the last to look at the reply
  read.has_yielded = std::exchange(running.has_yielded, false);
  flowcontrol::WorkWindow* const window = leave_room(running);
  carry_out(running, running.flow.on_reply(read, now), now);
  if (window != nullptr) wake_for_room(*window);
}

void OperationTable::note_latency(const Running& running, std::size_t which,
                                  const rpc::Reply& reply, MonotonicTime now) {
  if (!is_quick_read(running) || !reply.answered) return;
  if (reply.code != ErrorCode::ok && reply.code != ErrorCode::not_found) return;
  hedges_.on_answer(now - running.asked_at);
  if (which == 1) counters_.hedges_won.add();
}

void OperationTable::note_node(NodeId node, const rpc::Reply& reply, MonotonicTime due) {
  // Whether it says so itself or nothing at all.
  const bool is_out_of_time =
      (reply.code == ErrorCode::deadline_exceeded || reply.code == ErrorCode::outcome_unknown) &&
      reply.sent && transport_.now() >= due;
  const bool is_cut_off = reply.answered && reply.code == ErrorCode::no_quorum;
  if (is_out_of_time || is_cut_off) {
    map_.set_suspect(node, transport_.now() + suspect_time);
  } else if (reply.answered) {
    map_.clear_suspect(node);
  }
}

bool OperationTable::may_retry(bool has_yielded, MonotonicTime now) {
  const bool may = has_yielded || retries_.try_retry(now);
  (may ? counters_.retries : counters_.retries_denied).add();
  return may;
}

FlowReply OperationTable::read_reply(Running& running, const rpc::Reply& reply) {
  FlowReply out{.end = {reply.code, reply.sent, reply.answered},
                .retry_after_ms = reply.retry_after_ms,
                .detail = reply.detail};
  if (!reply.answered || !map_.known()) return out;
  protocol::WireHint hint;
  ByteView wanted;  // of the body, by whoever has asked
  ErrorCode bad = ErrorCode::ok;
  if (reply.ok() && running.flow.type() == OperationType::exists) {
    protocol::ExistsReply found;
    bad = protocol::decode(reply.body, found);
    hint = found.hint;
    out.version = found.version;
    out.expires_at_ms = found.expires_at_ms;
  } else if (reply.ok() && running.flow.type() == OperationType::list) {
    protocol::ListReply page;
    bad = protocol::decode(reply.body, {}, page);
    hint.round_seen = page.round_seen;
    wanted = reply.body;
  } else if (reply.ok() && running.flow.type() == OperationType::explain) {
    protocol::ExplainReply told;
    bad = protocol::decode(reply.body, told);
    hint.round_seen = told.round_seen;
    wanted = reply.body;
  } else if (reply.ok() && running.asked.attempt == AttemptKind::read) {
    protocol::GetReply got;
    bad = protocol::decode(reply.body, {}, got);
    hint = got.hint;
    out.version = got.version;
    out.expires_at_ms = got.expires_at_ms;
    wanted = got.value;
  } else if (reply.ok() && running.asked.attempt == AttemptKind::resolve) {
    protocol::ResolveReply resolved;
    bad = protocol::decode(reply.body, resolved);
    hint = resolved.hint;
    out.resolution = resolved.outcome;
  } else {
    protocol::WriteReply written;
    // Errors of the rpc layer have bodies of their own or none: only success must decode.
    const ErrorCode decoded = protocol::decode(reply.body, written);
    if (reply.ok()) bad = decoded;
    hint = written.hint;
    out.version = written.version;
    out.early = reply.ok() && written.durability == protocol::Durability::async;
  }
  if (bad != ErrorCode::ok) {
    out.end.code = bad;
    return out;
  }
  book_.note_hint(map_.range_of(running.flow.token()), hint);
  if (!wanted.empty()) {
    running.got = reply.take(wanted);
    out.detail = {};  // it was a view of the reply, and success needs no explaining
  }
  return out;
}

void OperationTable::wake(std::uint64_t id) {
  Running& running = running_.at(id);
  running.timer = 0;
  running.waits_for_node = false;
  stop_waiting_for_room(running);
  const MonotonicTime now = transport_.now();
  carry_out(running, running.flow.on_wake(now), now);
}

void OperationTable::wake_all_for_nodes() {
  std::vector<std::uint64_t> waiting;
  for (const auto& [id, running] : running_) {
    if (running.waits_for_node) waiting.push_back(id);
  }
  std::sort(waiting.begin(), waiting.end());  // first come, first served
  for (const std::uint64_t id : waiting) {
    transport_.cancel(running_.at(id).timer);
    wake(id);
  }
}

void OperationTable::finish(std::uint64_t id) {
  auto node = running_.extract(id);
  Running& running = node.mapped();
  if (running.timer != 0) transport_.cancel(running.timer);
  stop_waiting_for_room(running);
  if (running.flow.result().code == ErrorCode::outcome_unknown &&
      running.flow.type() != OperationType::resolve) {
    counters_.outcomes_unknown.add();
  }
  running.request->end(running.flow.result(), std::move(running.got));
}

bool OperationTable::cancel(std::uint64_t id) {
  const auto found = running_.find(id);
  if (found == running_.end()) return false;
  Running& running = found->second;
  const std::array<Running::Call, 2> calls = running.calls;
  transport_.cancel(std::exchange(running.timer, 0));
  const MonotonicTime now = transport_.now();
  carry_out(running, running.flow.cancel(now), now);
  // The last of the calls to end says what became of the operation.
  for (const Running::Call& call : calls) {
    rpc::Channel* channel = call.out ? links_.channel(call.link) : nullptr;
    if (channel != nullptr) channel->cancel(call.id);
  }
  return true;
}

std::span<const NodeId> OperationTable::candidates(cluster::Token token, MonotonicTime now) {
  if (!map_.known() || closed_) return {};
  map_.candidates(map_.range_of(token), now, candidates_);
  return candidates_;
}

protocol::WireWindow OperationTable::window(cluster::Token token) {
  return book_.window(map_.range_of(token));
}

OperationId OperationTable::next_operation() { return {config_.client_id, ++next_sequence_}; }

std::uint32_t OperationTable::reply_bytes_full() {
  std::uint64_t value = links_.info().value_bytes_max;
  if (value == 0) value = protocol::limit::value_bytes_default;
  return static_cast<std::uint32_t>(value) + reply_overhead_bytes;
}

void OperationTable::on_node_news() { wake_all_for_nodes(); }

void OperationTable::on_topology() {
  wake_all_for_nodes();
  if (on_topology_) on_topology_();
}

std::shared_ptr<void> OperationTable::take_all() {
  return std::make_shared<decltype(running_)>(std::exchange(running_, {}));
}

// Operations that wait end here; those that have a call out end when the links go, because only
// then it is known whether anything left.
void OperationTable::shut_down() {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, running] : running_) ids.push_back(id);
  std::sort(ids.begin(), ids.end());
  const MonotonicTime now = transport_.now();
  for (const std::uint64_t id : ids) {
    Running& running = running_.at(id);
    carry_out(running, running.flow.cancel(now), now);
  }
  closed_ = true;
  links_.stop();
  GREY_CHECK(running_.empty());
}

}  // namespace grey::client
