#include "sim/lincheck/checker.h"

#include <algorithm>
#include <map>
#include <memory>
#include <span>

#include "sim/lincheck/linearisation.h"
#include "sim/lincheck/model.h"
#include "sim/lincheck/reduction.h"
#include "sim/lincheck/search.h"

namespace grey::lincheck {
namespace {

std::map<Text, Operations> by_key(const History& history) {
  std::map<Text, Operations> keys;
  const std::vector<Operation>& operations = history.operations();
  for (OperationIndex i = 0; i < operations.size(); ++i) keys[operations[i].call.key].push_back(i);
  return keys;
}

struct Decision {
  Verdict verdict = Verdict::undecided;
  std::uint64_t steps = 0;
  std::unique_ptr<KeySearch> search = {};  // the last, which came to the verdict
};

/// Looks at the most promising configurations first, then at more and more.
Decision decide(KeyModel& model, const Limits& limits, const std::function<bool(double)>& go_on) {
  Decision out;
  std::uint64_t steps_left = limits.steps_max;
  for (std::size_t width = 256;; width *= 16) {
    width = std::min<std::size_t>(width, limits.configurations_max);
    out.search.reset();  // its memory first
    out.search = std::make_unique<KeySearch>(
        model, KeySearch::Bounds{width, steps_left, limits.memory_max, go_on});
    out.verdict = out.search->run();
    out.steps += out.search->steps_taken();
    steps_left -= std::min(steps_left, out.search->steps_taken());
    const bool is_last = width == limits.configurations_max || steps_left == 0;
    if (out.verdict != Verdict::undecided || is_last || out.search->was_stopped()) return out;
  }
}

/// The operations that show why: those under way when the culprit answered, and the latest finished
/// write of what was possible then.
Operations window_of(const History& history, const Operations& operations, KeyModel& model,
                     const KeySearch& search) {
  const Step& culprit = search.culprit();
  Operations window;
  for (const std::uint32_t step : search.under_way()) {
    window.push_back(model.steps[step].operation);
  }
  for (const OperationIndex i : operations) {
    const Operation& operation = history.operations()[i];
    const bool overlaps =
        operation.invoked < culprit.returned && operation.returned > culprit.invoked;
    if (overlaps && operation.reply.outcome != Outcome::not_applied) window.push_back(i);
  }
  for (const StateIndex state : search.possible_states()) {
    const auto writes_it = [&](const Step& step) {
      return step.blind() && step.must_happen && step.returned < culprit.returned &&
             step.result == state;
    };
    const auto latest = std::ranges::find_if(model.steps.rbegin(), model.steps.rend(), writes_it);
    if (latest != model.steps.rend()) window.push_back(latest->operation);
  }
  return window;
}

Violation violation_of(const History& history, Text key, const Operations& operations,
                       KeyModel& model, const KeySearch& search, const Limits& limits,
                       const std::function<bool(double)>& go_on) {
  Violation violation;
  violation.key = key;
  violation.operation = search.culprit().operation;
  for (const StateIndex s : search.possible_states()) {
    violation.possible.push_back(model.states.show(s));
  }
  violation.order = linearisation(model, search.effects(), search.culprit().returned);
  violation.window = window_of(history, operations, model, search);

  const Core core =
      reduce(history, operations, search.culprit().returned,
             [&](std::span<const OperationIndex> some, const Stretch& stretch) {
               KeyModel part(history, some, stretch);
               return decide(part, limits, go_on).verdict == Verdict::not_linearizable;
             });
  violation.core = core.operations;
  violation.needs_absence = core.stretch.from == 0;
  violation.window.insert(violation.window.end(), core.operations.begin(), core.operations.end());
  std::ranges::sort(violation.window);
  violation.window.erase(std::ranges::unique(violation.window).begin(), violation.window.end());
  return violation;
}

}  // namespace

CheckResult check(const History& history, const Limits& limits) {
  CheckResult result;
  const std::map<Text, Operations> keys = by_key(history);
  result.keys = keys.size();
  std::size_t keys_done = 0;
  const auto go_on = [&](double part) {
    return !limits.go_on || limits.go_on({keys_done, keys.size(), part});
  };
  for (const auto& [key, operations] : keys) {
    KeyModel model(history, operations);
    const Decision decision = go_on(0) ? decide(model, limits, go_on) : Decision{};
    result.steps += decision.steps;
    if (decision.search) {
      result.configurations_peak =
          std::max(result.configurations_peak, decision.search->configurations_peak());
    }
    if (decision.verdict == Verdict::undecided) ++result.undecided_keys;
    if (decision.verdict == Verdict::not_linearizable) {
      result.violations.push_back(
          violation_of(history, key, operations, model, *decision.search, limits, go_on));
    }
    ++keys_done;
  }
  if (!result.violations.empty()) {
    result.verdict = Verdict::not_linearizable;
  } else if (result.undecided_keys > 0) {
    result.verdict = Verdict::undecided;
  }
  return result;
}

Operations linearise(const History& history, Text key, const Limits& limits) {
  Operations operations;
  for (OperationIndex i = 0; i < history.operations().size(); ++i) {
    if (history.operations()[i].call.key == key) operations.push_back(i);
  }
  KeyModel model(history, operations);
  const Decision decision = decide(model, limits, {});
  if (decision.verdict != Verdict::linearizable) return {};
  return linearisation(model, decision.search->effects(), ~std::uint64_t{0});
}

}  // namespace grey::lincheck
