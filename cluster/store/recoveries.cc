#include "cluster/store/recoveries.h"

#include <algorithm>
#include <utility>

namespace grey::cluster {

namespace {

/// So many faulty keys are remembered; requests that meet the others find them again.
constexpr std::size_t keys_waiting_max = 10'000;
constexpr int part_bits = 40;

std::uint64_t part_of_ring(std::uint64_t tokens) { return tokens >> (64 - part_bits); }

}  // namespace

Recoveries::Recoveries(StoreNode& store, RecoveryPeers& peers, transport::Executor& executor,
                       storage::Engine& engine, Say say, const RecoveryOptions& options)
    : store_(store),
      peers_(peers),
      executor_(executor),
      engine_(engine),
      say_(std::move(say)),
      options_(options) {
  store_.replica().tell_of_faults(
      [this](RangeToken range, Token token) { recover_keys(range, token); });
}

void Recoveries::shut_down() {
  if (alive_ == nullptr) return;
  alive_.reset();
  store_.replica().tell_of_faults({});
  running_.clear();
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
}

void Recoveries::start() {
  for (const auto& [range, state] : store_.replica().ranges()) {
    if (state.memory != RangeMemory::whole) add({range, std::nullopt});
  }
  if (ranges_lost_ > 0) {
    say_("this node has lost its memory of " + std::to_string(ranges_lost_) +
         " ranges: it gives no vote on them until it has them back from the other replicas");
  }
}

void Recoveries::recover_all(const std::string& reason) {
  say_("this node has lost its memory (" + reason + "): it gives no vote until it has it back");
  for (const RangeId id : store_.ring().ranges_held_by(store_.self())) {
    const RangeToken range = store_.ring().end_of(id);
    if (store_.shard().holds(range)) forget(range);
  }
}

void Recoveries::forget(RangeToken range) {
  store_.replica().forget(range, [this, alive = std::weak_ptr(alive_), range] {
    if (!alive.expired()) add({range, std::nullopt});
  });
}

void Recoveries::recover_keys(RangeToken range, Token token) {
  // It comes back with the range.
  if (store_.replica().memory_of(range) != RangeMemory::whole) return;
  if (waiting_.size() < keys_waiting_max) add({range, token});
}

AcceptedLoss Recoveries::accept_loss() {
  AcceptedLoss accepted;
  for (const auto& [loss, held_up] : std::exchange(held_up_, {})) {
    accepted_.insert(loss);
    if (const auto waiting = waiting_.find(loss); waiting != waiting_.end()) waiting->second = {};
    ++(loss.part ? accepted.keys : accepted.ranges);
    if (loss.part) say_("the loss of a key is accepted: " + held_up.why);
  }
  if (accepted.ranges > 0) {
    say_("the loss of " + std::to_string(accepted.ranges) +
         " ranges is accepted: they go on with the newest records that any replica has left");
  }
  run_soon();
  return accepted;
}

void Recoveries::add(const Loss& loss) {
  if (waiting_.contains(loss)) return;
  // One that runs ends as a failure if its range is lost again, and one of keys is soon over.
  if (running_.contains(loss)) return;
  waiting_.emplace(loss, Waiting());
  if (!loss.part) {
    ++ranges_lost_;
    parts_lost_ += parts_of(loss.range);
  }
  run_soon();
}

void Recoveries::run_soon() {
  MonotonicTime at = never;
  for (const auto& [loss, waiting] : waiting_) at = std::min(at, waiting.not_before);
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
  if (at == never || running_.size() >= options_.at_once_max) return;
  timer_ = executor_.schedule_at(std::max(at, executor_.now()), [this] {
    timer_ = 0;
    run();
  });
}

void Recoveries::run() {
  const MonotonicTime now = executor_.now();
  while (!waiting_.empty() && running_.size() < options_.at_once_max) {
    // Who has waited longest: those that fail again and again must not keep others from their turn.
    const auto next = std::ranges::min_element(
        waiting_, {}, [](const auto& waiting) { return waiting.second.not_before; });
    if (next->second.not_before > now) break;
    const Loss loss = next->first;
    waiting_.erase(next);
    begin(loss);
  }
  run_soon();
}

void Recoveries::begin(const Loss& loss) {
  const auto place = running_
                         .emplace(loss, std::make_unique<RangeRecovery>(
                                            store_, peers_, executor_, engine_, loss.range,
                                            loss.part, counters_, options_.bugs))
                         .first;
  const auto done = [this, loss](std::optional<RangeRecovery::Failure> failure) {
    // Not from here: the recovery is in the middle of a step.
    executor_.post([this, alive = std::weak_ptr(alive_), loss, failure = std::move(failure)] {
      if (!alive.expired()) end(loss, failure);
    });
  };
  place->second->start(done,
                       accepted_.contains(loss) ? SharedLoss::is_accepted : SharedLoss::holds_up);
}

void Recoveries::end(const Loss& loss, std::optional<RangeRecovery::Failure> failure) {
  const std::vector<Token> left_faulty = running_.at(loss)->left_faulty();
  running_.erase(loss);
  if (failure && failure->is_held_up) {
    hold_up(loss, *failure);
  } else if (failure) {
    waiting_[loss] = {executor_.now() + options_.retry_delay, failure->node};
    std::string why =
        "lost data cannot be brought back yet, trying again: " + failure->error.message();
    if (why != last_said_) say_(why);
    last_said_ = std::move(why);
  } else {
    last_said_.clear();
    held_up_.erase(loss);
    accepted_.erase(loss);
    for (const Token token : left_faulty) recover_keys(loss.range, token);
  }
  if (!failure && !loss.part && progress().ranges_left == 0) {
    say_("all " + std::to_string(std::exchange(ranges_lost_, 0)) +
         " ranges that this node had lost have their vote back");
    parts_lost_ = 0;
  }
  run_soon();
}

void Recoveries::hold_up(const Loss& loss, const RangeRecovery::Failure& failure) {
  if (accepted_.contains(loss)) {  // while this try ran
    waiting_[loss] = {};
    return;
  }
  const std::string& why = failure.error.detail;
  const bool are_others_held_up =
      std::ranges::any_of(held_up_, [](const auto& other) { return !other.first.part; });
  const auto [place, is_new] = held_up_.try_emplace(loss, options_.retry_delay, why);
  Duration& delay = place->second.delay;
  if (!loss.part) {
    if (!are_others_held_up) {
      say_("ranges cannot be brought back: " + why + ". See `greyd accept-loss --help`");
    }
  } else if (is_new) {
    say_("a key cannot be mended: " + why +
         ". It is unavailable unless the remaining replicas are a majority. See `greyd accept-loss "
         "--help`");
  } else {
    delay = std::min(2 * delay, options_.held_up_delay_max);
  }
  waiting_[loss] = {executor_.now() + delay, loss.part ? 0 : failure.node};
}

std::uint64_t Recoveries::parts_of(RangeToken range) const {
  const Arc arc = store_.ring().arc_of(store_.ring().range_ending_at(range).value());
  return part_of_ring(arc.end - arc.start - 1);
}

RecoveryProgress Recoveries::progress() const {
  RecoveryProgress progress{.ranges_lost = ranges_lost_, .parts_lost = parts_lost_};
  for (const auto& [loss, held_up] : held_up_) {
    ++(loss.part ? progress.keys_held_up : progress.ranges_held_up);
  }
  for (const auto& [loss, waiting] : waiting_) {
    if (waiting.for_node != 0) ++progress.waits_for[waiting.for_node];
    if (loss.part) {
      ++progress.keys_left;
      continue;
    }
    ++progress.ranges_left;
    progress.parts_left += parts_of(loss.range);
  }
  for (const auto& [loss, recovery] : running_) {
    if (loss.part) {
      ++progress.keys_left;
      continue;
    }
    ++progress.ranges_left;
    progress.parts_left += part_of_ring(recovery->tokens_left());
  }
  return progress;
}

}  // namespace grey::cluster
