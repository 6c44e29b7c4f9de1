#include "cluster/node/slow_operation.h"

#include <array>
#include <cstdio>

#include "base/seconds.h"
#include "cluster/node/operation_figures.h"
#include "cluster/store/key_text.h"

namespace grey::cluster {

namespace {

std::string milliseconds(Duration duration) {
  std::array<char, 32> text{};
  const double value = in_milliseconds(duration);
  std::snprintf(text.data(), text.size(), "%.1f", value);
  return text.data();
}

// How long after `began` something was; "-" if it was not.
std::string after(MonotonicTime at, MonotonicTime began) {
  return at == MonotonicTime{} ? "-" : milliseconds(at - began);
}

std::string_view name_of(RoundKind kind) {
  switch (kind) {
    case RoundKind::read:
      return "read";
    case RoundKind::prepare:
      return "prepare";
    case RoundKind::accept:
      return "accept";
  }
  return "unnamed";
}

}  // namespace

std::string describe_slow(OperationKind kind, ErrorCode outcome, const EndedStages& stages) {
  std::string out = "slow operation kind=" + std::string(kind_name(kind));
  if (!stages.key.packed.empty()) out += " " + show_name(stages.key);
  out.append(" outcome=").append(outcome == ErrorCode::ok ? "ok" : error_name(outcome));
  out += " total_ms=" + milliseconds(stages.ended - stages.started);
  if (stages.turn != MonotonicTime{}) {
    out += " turn_ms=" + after(stages.turn, stages.started);
    out += " promise_ms=" + after(stages.begun, stages.turn);
  }
  out += " rounds=" + std::to_string(stages.rounds);
  std::vector<RoundTimes> kept = stages.before;
  if (stages.rounds > 0) kept.push_back(stages.last);
  std::size_t number = stages.rounds - kept.size();
  for (const RoundTimes& round : kept) {
    out += " round" + std::to_string(++number) + "=";
    out.append(name_of(round.kind)).append(" at_ms=" + after(round.sent, stages.started));
    if (round.commit_wait > Duration{0}) out += " commit_ms=" + milliseconds(round.commit_wait);
    for (std::size_t replica = 0; replica < stages.replicas.count; ++replica) {
      out += " n" + std::to_string(stages.replicas.nodes[replica]) +
             "_ms=" + after(round.answered[replica], round.sent);
    }
  }
  return out;
}

bool LineBudget::take(MonotonicTime now) noexcept {
  if (now - second_began_ >= std::chrono::seconds(1)) {
    second_began_ = now;
    taken_ = 0;
  }
  if (taken_ >= lines_max_) return false;
  ++taken_;
  return true;
}

}  // namespace grey::cluster
