#include "client/flow.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace grey::client {
namespace {
// Windows are renewed without a pause this often in a row; then the flow slows down.
constexpr std::uint32_t rewindows_at_once_max = 3;
constexpr int doublings_max = 4;
// What a page with one key takes more than the answer of a get.
constexpr std::uint32_t page_overhead_bytes = 16u << 10;
}  // namespace

Flow::Flow(OperationType type, cluster::Token token, const FlowOptions& options, Guide& guide,
           const Submission& question)
    : type_(type),
      token_(token),
      options_(options),
      guide_(guide),
      reply_bytes_max_(type == OperationType::list ? options.list_bytes_first
                                                   : options.reply_bytes_first),
      backoff_(options.retry) {
  if (type_ == OperationType::resolve) doubt_ = question;
}

Action Flow::start(MonotonicTime now, MonotonicTime deadline) {
  GREY_CHECK(phase_ == Phase::idle);
  deadline_ = deadline;
  give_up_connecting_ = std::min(deadline, now + options_.connect_wait);
  give_up_home_ = now + (deadline - now) / 4;
  give_up_queueing_ = deadline - (deadline - now) / 4;
  return next(now);
}

Action Flow::next(MonotonicTime now) {
  const std::span<const NodeId> candidates = guide_.candidates(token_, now);
  const bool never_asked = candidates.empty() && result_.attempts == 0;
  if (now >= deadline_ && !never_asked) return expire();
  if (candidates.empty()) return wait_for_nodes(now);
  // Elsewhere a write takes two rounds, and may leave those at its home in doubt.
  if (const MonotonicTime until = std::min(give_up_home_, guide_.home_expected_until(token_, now));
      until > now && !is_read()) {
    phase_ = Phase::waiting;
    return {.submission = {}, .at = until, .on_node_news = true};
  }
  for (const NodeId node : candidates) {
    if (!is_tried(node)) return send(node, now);
  }
  return refusal_.error ? retry(now) : pause(now);
}

Action Flow::send(NodeId node, MonotonicTime now) {
  Action action{.kind = Action::Kind::send, .node = node, .submission = {}};
  action.at_with_progress = deadline_ - std::min(options_.reserve, (deadline_ - now) / 4);
  // One that is slow may be the node's fault. More say that the work is long: a large value, say.
  const int times = 1 << std::clamp(timeouts_ - 1, 0, doublings_max);
  if (doubt_) {
    attempt_ = AttemptKind::resolve;
    action.submission = *doubt_;
    action.at = std::min(deadline_, now + times * options_.resolve_attempt);
  } else if (is_read()) {
    attempt_ = AttemptKind::read;
    action.reply_bytes_max = reply_bytes_max_;
    const bool gathers = type_ == OperationType::list || type_ == OperationType::explain;
    action.at = std::min(deadline_,
                         now + times * (gathers ? options_.list_attempt : options_.read_attempt));
  } else {
    attempt_ = AttemptKind::submit;
    result_.submission = {guide_.next_operation(), guide_.window(token_)};
    action.submission = result_.submission;
    action.at = std::min(action.at_with_progress, now + times * options_.submit_attempt);
  }
  attempt_due_ = action.at;
  action.attempt = attempt_;
  action.refresh = std::exchange(refresh_, false);
  node_ = node;
  phase_ = Phase::sent;
  ++result_.attempts;
  return action;
}

Action Flow::on_reply(const FlowReply& reply, MonotonicTime now) {
  GREY_CHECK(phase_ == Phase::sent);
  phase_ = Phase::waiting;
  const Meaning meaning = meaning_of(attempt_, reply.end);
  if (meaning == Meaning::success) return on_success(reply, now);
  // That a question about a write is refused says nothing of the write: others are asked.
  if (meaning == Meaning::failure && !has_write_in_doubt()) {
    result_.version = reply.version;
    return finish(reply.end.code, std::string(reply.detail));
  }
  last_error_ = {reply.end.code, std::string(reply.detail)};
  if (now >= attempt_due_) ++timeouts_;
  if (meaning == Meaning::in_doubt) {
    doubt_ = result_.submission;
    tried_.clear();
    pauses_ = 0;
    refusal_ = {};
  }
  if (cancelled_) return cancel(now);
  switch (meaning) {
    case Meaning::larger_reply:
      if (reply_bytes_max_ >= reply_bytes_full()) {
        return finish(reply.end.code,
                      "a stored value is above the nodes' limits.value_bytes: raise that again, or "
                      "remove the key");
      }
      reply_bytes_max_ = reply_bytes_full();
      return next(now);
    case Meaning::rewindow:
      if (++rewindows_ <= rewindows_at_once_max) return next(now);
      return pause(now);
    case Meaning::refresh:
      refresh_ = true;
      tried_.push_back(node_);
      return pause(now);
    case Meaning::later:
      if (!reply.end.answered) return pause(now);  // our own queue is full: the node knows nothing
      note_refusal(reply);
      return retry(now);
    default:
      if (reply.end.sent || reply.end.answered) note_refusal(reply);
      tried_.push_back(node_);
      return next(now);
  }
}

Action Flow::on_success(const FlowReply& reply, MonotonicTime now) {
  using Outcome = protocol::ResolveReply::Outcome;
  result_.version = reply.version;
  result_.early = reply.early;
  result_.expires_at_ms = reply.expires_at_ms;
  if (attempt_ != AttemptKind::resolve) {
    if (type_ == OperationType::put || type_ == OperationType::cas) {
      result_.version = result_.submission.operation;
    }
    const bool not_on_all = reply.end.code == ErrorCode::not_all_replicas;
    return finish(not_on_all && options_.all_replicas ? reply.end.code : ErrorCode::ok);
  }
  result_.resolution = reply.resolution;
  if (type_ == OperationType::resolve) {
    result_.submission = *std::exchange(doubt_, std::nullopt);
    return finish(ErrorCode::ok);
  }
  switch (reply.resolution) {
    case Outcome::applied:
      result_.version = doubt_->operation;
      doubt_.reset();
      if (!options_.all_replicas) return finish(ErrorCode::ok);
      return finish(ErrorCode::not_all_replicas,
                    "applied; its answer was lost, and nobody knows whether all replicas have it");
    case Outcome::never:
      // Not first to the node that left it in doubt: the one that could tell has a majority.
      doubt_.reset();
      refusal_ = {};
      return cancelled_ ? finish(ErrorCode::cancelled) : next(now);
    case Outcome::unknown:
      break;
  }
  return finish(ErrorCode::outcome_unknown, "what was written since then hides it");
}

Action Flow::on_no_room(MonotonicTime now) {
  GREY_CHECK(phase_ == Phase::sent && !doubt_);
  --result_.attempts;
  if (now >= give_up_queueing_) {
    return finish(ErrorCode::overloaded, "it has waited too long behind others of this client");
  }
  phase_ = Phase::waiting;
  return {.submission = {}, .at = give_up_queueing_};
}

Action Flow::on_wake(MonotonicTime now) {
  GREY_CHECK(phase_ == Phase::waiting);
  return next(now);
}

Action Flow::cancel(MonotonicTime) {
  cancelled_ = true;
  if (phase_ == Phase::sent) return {.submission = {}, .at = deadline_};
  return finish(has_write_in_doubt() ? ErrorCode::outcome_unknown : ErrorCode::cancelled);
}

Action Flow::pause(MonotonicTime now) {
  const Duration ceiling =
      std::min(options_.pause_max, options_.pause_first * (1 << std::min(pauses_, 8u)));
  ++pauses_;
  return wait_until(now + guide_.random().between(ceiling / 2, ceiling));
}

void Flow::note_refusal(const FlowReply& reply) {
  refusal_ = {last_error_, std::chrono::milliseconds(reply.retry_after_ms), reply.has_yielded};
}

Action Flow::retry(MonotonicTime now) {
  const Refusal refusal = std::exchange(refusal_, {});
  if (doubt_) return pause(now);
  const auto give_up = [&](std::string why) {
    return finish(refusal.error.code, std::move(why) + "; last: " + refusal.error.message());
  };
  const std::optional<Duration> delay = backoff_.next(guide_.random());
  if (!delay) return give_up("tried " + std::to_string(result_.attempts) + " times");
  if (!guide_.may_retry(refusal.has_yielded, now)) {
    return give_up("too many retries are under way to try again");
  }
  return wait_until(now + std::max(refusal.retry_after, *delay));
}

Action Flow::wait_until(MonotonicTime at) {
  tried_.clear();
  phase_ = Phase::waiting;
  return {
      .submission = {}, .at = std::min(deadline_, at), .refresh = std::exchange(refresh_, false)};
}

Action Flow::wait_for_nodes(MonotonicTime now) {
  if (result_.attempts == 0 && now >= give_up_connecting_) {
    Error why = guide_.why_unreachable();
    if (!why) why = {ErrorCode::deadline_exceeded, "no node could be reached"};
    return finish(why.code, std::move(why.detail));
  }
  tried_.clear();
  phase_ = Phase::waiting;
  return {.submission = {},
          .at = result_.attempts == 0 ? give_up_connecting_ : deadline_,
          .on_node_news = true};
}

Action Flow::expire() {
  if (doubt_) {
    // Only the name: its text may say "not applied", which is true of the question, not of the
    // write.
    const std::string last =
        last_error_ ? "; last: " + std::string(error_name(last_error_.code)) : "";
    return finish(ErrorCode::outcome_unknown, "no node could tell before the deadline" + last);
  }
  // What kept the operation from running, where that says more than that time ran out.
  switch (last_error_.code) {
    case ErrorCode::no_quorum:
    case ErrorCode::overloaded:
      return finish(last_error_.code, last_error_.detail);
    default:
      break;
  }
  if (!last_error_) last_error_ = guide_.why_unreachable();
  return finish(ErrorCode::deadline_exceeded,
                last_error_ ? "last: " + last_error_.message() : std::string());
}

Action Flow::finish(ErrorCode code, std::string detail) {
  if (doubt_) result_.submission = *doubt_;
  result_.code = code;
  result_.detail = std::move(detail);
  phase_ = Phase::over;
  return {.kind = Action::Kind::finish, .submission = {}};
}

std::uint32_t Flow::reply_bytes_full() {
  return guide_.reply_bytes_full() + (type_ == OperationType::list ? page_overhead_bytes : 0);
}

bool Flow::is_tried(NodeId node) const noexcept {
  return std::find(tried_.begin(), tried_.end(), node) != tried_.end();
}

}  // namespace grey::client
