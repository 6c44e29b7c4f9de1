#include "sim/lincheck/reduction.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "base/random.h"

namespace grey::lincheck {
namespace {

using Chosen = std::set<OperationIndex>;

/// True if nobody can notice that `write` is gone: whatever asks for the state either cannot have
/// found what it wrote, or came before it, or after another write that came after it and stays.
bool is_dispensable(KeyModel& model, const Step& write, const Chosen& leaving) {
  std::uint64_t overwritten = std::numeric_limits<std::uint64_t>::max();
  for (const Step& other : model.steps) {
    const bool is_later = other.invoked > write.returned;
    if (is_later && other.blind() && other.must_happen && !leaving.contains(other.operation)) {
      overwritten = std::min(overwritten, other.returned);
    }
  }
  return std::ranges::none_of(model.steps, [&](const Step& other) {
    if (&other == &write || other.blind()) return false;
    if (other.returned < write.invoked || other.invoked > overwritten) return false;
    return write.appends || model.applicable(other, write.result);
  });
}

class Reduction {
 public:
  Reduction(const History& history, Stretch stretch, const IsImpossible& is_impossible)
      : history_(history), stretch_(stretch), is_impossible_(is_impossible) {}

  /// Leaves out what it can, in this order: many at a time at first, one at a time in the end.
  Operations run(const Operations& order) const {
    Operations left = order;
    std::size_t size = std::max<std::size_t>(1, left.size() / 2);
    while (true) {
      const bool smaller = pass(left, size);
      if (size == 1 && !smaller) break;
      size = std::max<std::size_t>(1, size / 2);
    }
    std::ranges::sort(left);
    return left;
  }

 private:
  bool pass(Operations& left, std::size_t size) const {
    const std::size_t before = left.size();
    for (std::size_t at = 0; at < left.size();) {
      const std::size_t end = std::min(left.size(), at + size);
      const Chosen leaving(left.begin() + static_cast<std::ptrdiff_t>(at),
                           left.begin() + static_cast<std::ptrdiff_t>(end));
      if (can_spare(left, leaving)) {
        std::erase_if(left, [&](OperationIndex i) { return leaving.contains(i); });
      } else {
        at = end;
      }
    }
    return left.size() < before;
  }

  bool can_spare(const Operations& operations, const Chosen& leaving) const {
    const auto writes = [&](OperationIndex i) {
      const Operation& operation = history_.operations()[i];
      return operation.call.kind != Kind::get && operation.reply.outcome != Outcome::failed;
    };
    Operations rest;
    Operations with_leaving_writes;
    for (const OperationIndex i : operations) {
      if (!leaving.contains(i)) rest.push_back(i);
      if (!leaving.contains(i) || writes(i)) with_leaving_writes.push_back(i);
    }
    std::ranges::sort(rest);
    std::ranges::sort(with_leaving_writes);
    KeyModel model(history_, with_leaving_writes, stretch_);
    const bool unnoticed = std::ranges::all_of(model.steps, [&](const Step& step) {
      return !leaving.contains(step.operation) || is_dispensable(model, step, leaving);
    });
    return unnoticed && is_impossible_(rest, stretch_);
  }

  const History& history_;
  Stretch stretch_;
  const IsImpossible& is_impossible_;
};

/// The latest start of an impossible stretch that ends at event `to`; 0 if only the whole is.
std::uint64_t latest_start(std::span<const OperationIndex> operations, std::uint64_t to,
                           const IsImpossible& is_impossible) {
  const auto holds = [&](std::uint64_t from) { return is_impossible(operations, {from, to}); };
  std::uint64_t length = 2;
  while (length < to && !holds(to - length)) length *= 2;
  std::uint64_t good = length < to ? to - length : 0;
  std::uint64_t bad = to - length / 2;
  while (bad - good > 1) {
    const std::uint64_t middle = good + (bad - good) / 2;
    (holds(middle) ? good : bad) = middle;
  }
  return good;
}

/// What the stretch has of the operations.
Operations within(const History& history, std::span<const OperationIndex> operations,
                  const Stretch& stretch) {
  const KeyModel model(history, operations, stretch);
  Operations out;
  for (const Step& step : model.steps) out.push_back(step.operation);
  return out;
}

}  // namespace

Core reduce(const History& history, std::span<const OperationIndex> operations, std::uint64_t to,
            const IsImpossible& is_impossible) {
  const Stretch stretch{latest_start(operations, to, is_impossible), to};

  // The result depends on the order in which things are left out, so several are tried.
  constexpr int orders = 12;
  constexpr std::size_t several_orders_max = 200;
  Operations order = within(history, operations, stretch);
  const Reduction reduction(history, stretch, is_impossible);
  Operations best = reduction.run(order);
  Random random(1);
  for (int i = 1; i < orders && order.size() <= several_orders_max; ++i) {
    for (std::size_t j = order.size(); j > 1; --j) {
      std::swap(order[j - 1], order[random.below(j)]);
    }
    Operations core = reduction.run(order);
    if (core.size() < best.size()) best = std::move(core);
  }
  return {std::move(best), stretch};
}

}  // namespace grey::lincheck
