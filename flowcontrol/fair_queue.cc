#include "flowcontrol/fair_queue.h"

#include <algorithm>

#include "base/check.h"

namespace grey::flowcontrol {

void FairQueue::push(FlowId flow, std::uint64_t number, std::uint64_t cost) {
  const auto [place, is_new] = flows_.try_emplace(flow);
  Flow& of = place->second;
  const std::size_t before = of.costs.size();
  const auto piece = of.costs.emplace_hint(of.costs.end(), number, cost);
  GREY_CHECK(of.costs.size() > before);
  ++size_;
  if (is_new) {
    of.paid_from = clock_;
    of.turn = {clock_ + cost, ++tickets_};
    turns_.emplace(of.turn, flow);
  } else if (piece == of.costs.begin()) {
    reschedule(place, of.turn.second);
  }
}

std::optional<std::uint64_t> FairQueue::pop() {
  if (empty()) return std::nullopt;
  const auto place = flows_.find(turns_.begin()->second);
  Flow& of = place->second;
  const std::uint64_t number = of.costs.extract(of.costs.begin()).key();
  --size_;
  of.paid_from = clock_ = of.turn.first;
  reschedule(place, ++tickets_);
  return number;
}

void FairQueue::erase(FlowId flow, std::uint64_t number) noexcept {
  const auto place = flows_.find(flow);
  if (place == flows_.end()) return;
  size_ -= place->second.costs.erase(number);
  reschedule(place, place->second.turn.second);
}

std::optional<std::uint64_t> FairQueue::take_oldest_of(FlowId flow) noexcept {
  const auto place = flows_.find(flow);
  if (place == flows_.end()) return std::nullopt;
  const std::uint64_t number = place->second.costs.begin()->first;
  erase(flow, number);
  return number;
}

std::optional<std::uint64_t> FairQueue::take_from_one_longer_than(FlowId flow) noexcept {
  const auto longest = std::ranges::max_element(
      flows_, {}, [](const Flows::value_type& each) { return each.second.costs.size(); });
  if (longest == flows_.end() || longest->second.costs.size() <= waiting(flow)) return std::nullopt;
  const std::uint64_t number = longest->second.costs.rbegin()->first;
  erase(longest->first, number);
  return number;
}

// What a flow has paid towards a large piece that is gone buys it one small piece, and no more.
void FairQueue::reschedule(Flows::iterator flow, std::uint64_t ticket) noexcept {
  Flow& of = flow->second;
  auto turn = turns_.extract(of.turn);
  if (of.costs.empty()) {
    flows_.erase(flow);
    return;
  }
  of.turn = {std::max(of.paid_from + of.costs.begin()->second, clock_), ticket};
  turn.key() = of.turn;
  turns_.insert(std::move(turn));
}

bool FairQueue::is_behind(FlowId flow, std::uint64_t number) const noexcept {
  if (flows_.size() != 1) return empty();
  const auto& [only, of] = *flows_.begin();
  return only == flow && number < of.costs.begin()->first;
}

bool FairQueue::contains(FlowId flow, std::uint64_t number) const noexcept {
  const auto place = flows_.find(flow);
  return place != flows_.end() && place->second.costs.contains(number);
}

std::size_t FairQueue::waiting(FlowId flow) const noexcept {
  const auto place = flows_.find(flow);
  return place == flows_.end() ? 0 : place->second.costs.size();
}

void FairQueue::check_invariants() const noexcept {
  std::size_t size = 0;
  for (const auto& [id, flow] : flows_) {
    GREY_CHECK(!flow.costs.empty());
    GREY_CHECK(flow.paid_from <= clock_ && clock_ <= flow.turn.first);
    const auto turn = turns_.find(flow.turn);
    GREY_CHECK(turn != turns_.end() && turn->second == id);
    size += flow.costs.size();
  }
  GREY_CHECK(size == size_ && turns_.size() == flows_.size());
}

}  // namespace grey::flowcontrol
