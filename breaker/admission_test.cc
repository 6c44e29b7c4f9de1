#include "breaker/admission.h"

#include <gtest/gtest.h>

#include <cmath>
#include <functional>
#include <map>
#include <vector>

#include "base/random.h"
#include "flowcontrol/fair_queue.h"

namespace grey::breaker {
namespace {

using namespace std::chrono_literals;

constexpr MonotonicTime start_of_time{1000s};

TEST(Admission, LetsInUpToTheLimitAndThenTheRestWaits) {
  Admission admission({.limit = {.initial = 2, .min = 2}}, Random(1));
  const MonotonicTime now = start_of_time;
  for (int i = 0; i < 2; ++i) {
    ASSERT_EQ(admission.on_arrival(WorkKind::write, now + 1s, {}, 0, now), Verdict::start);
    admission.started();
  }
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 1s, {}, 0, now), Verdict::wait);
  EXPECT_FALSE(admission.has_room(0));
  admission.finished(WorkKind::write, 1ms, true, now);
  EXPECT_TRUE(admission.has_room(0));
}

TEST(Admission, ListingsTakeRoomAndTheirDelaysDoNotLowerTheLimit) {
  Admission admission({.limit = {.initial = 64, .min = 2}}, Random(1));
  MonotonicTime now = start_of_time;
  for (int i = 0; i < 640; ++i) {
    admission.started();
    now += 10ms;
    admission.finished(WorkKind::listing, 900ms, true, now);
  }
  EXPECT_EQ(admission.limit(), 64u);
  for (int i = 0; i < 64; ++i) admission.started();
  EXPECT_EQ(admission.on_arrival(WorkKind::listing, now + 9s, {}, 0, now), Verdict::wait);
}

TEST(Admission, WorkThatWaitsForAKeyTakesNoRoom) {
  Admission admission({.limit = {.initial = 2, .min = 2}}, Random(1));
  const MonotonicTime now = start_of_time;
  for (int i = 0; i < 12; ++i) admission.started();
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 1s, {}, 10, now), Verdict::wait);
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 1s, {}, 11, now), Verdict::start);
}

TEST(Admission, NobodyWithoutAShareOvertakesThoseWhoWait) {
  Admission admission({}, Random(1));
  EXPECT_EQ(admission.on_arrival(WorkKind::write, start_of_time + 1s,
                                 {.units = 1, .bytes = 1, .flows = 1}, 0, start_of_time),
            Verdict::wait);
}

TEST(Admission, AFlowBelowItsShareBeginsThoughThereIsNoRoom) {
  Admission admission({.limit = {.initial = 32}}, Random(1));
  const auto verdict = [&](std::size_t served, std::size_t waiting, std::size_t sharers) {
    const QueueView queue{.units = 9,
                          .flows = 3,
                          .of_this_flow = waiting,
                          .sharers = sharers,
                          .served_of_this_flow = served};
    return admission.on_arrival(WorkKind::read, start_of_time + 1s, queue, 0, start_of_time);
  };
  for (int i = 0; i < 32; ++i) admission.started();
  EXPECT_EQ(verdict(7, 0, 4), Verdict::start);
  EXPECT_EQ(verdict(8, 0, 4), Verdict::wait);
  EXPECT_EQ(verdict(0, 1, 4), Verdict::wait) << "its own older one is next";
  EXPECT_EQ(verdict(0, 0, 33), Verdict::wait) << "there is not a place for each";
}

TEST(Admission, SharesExceedNeitherTwiceTheLimitNorItsMaximum) {
  for (const auto& [max, most] : {std::pair(4096u, 64u), std::pair(40u, 40u)}) {
    Admission admission({.limit = {.initial = 32, .max = max}}, Random(1));
    for (std::uint32_t i = 0; i < 100 && admission.is_below_share({.sharers = 2}, 0); ++i) {
      admission.started();
    }
    EXPECT_EQ(admission.in_service(), most);
    EXPECT_TRUE(admission.is_below_share({.sharers = 2}, 1)) << "a parked one takes no room";
  }
}

TEST(Admission, AQuickKindIsNotRefusedForWhatASlowOneTakes) {
  Admission admission({.limit = {.initial = 32}}, Random(1));
  MonotonicTime now = start_of_time;
  for (int i = 0; i < 100; ++i, now += 5ms) {
    for (int started = 0; started < 3; ++started) admission.started();
    admission.finished(WorkKind::write, 200ms, true, now);
    admission.finished(WorkKind::read, 1ms, true, now);
  }
  const QueueView queue{
      .units = 30, .flows = 4, .of_this_flow = 10, .sharers = 4, .served_of_this_flow = 8};
  EXPECT_EQ(admission.on_arrival(WorkKind::read, now + 1s, queue, 0, now), Verdict::wait);
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 1s, queue, 0, now), Verdict::refuse_delay);
  EXPECT_EQ(admission.on_arrival(WorkKind::listing, now + 1s, queue, 0, now), Verdict::refuse_delay)
      << "nothing says that it is quick";
}

TEST(Admission, ABurstMayBeLongAndAQueueThatStandsMayNot) {
  Admission admission({.limit = {.initial = 10, .min = 10}}, Random(1));
  MonotonicTime now = start_of_time;
  admission.queue_is_empty(now);
  for (int i = 0; i < 10; ++i) admission.started();
  // Half a target for ten units: a hundred wait for 250 ms.
  const QueueView queue{.units = 100, .bytes = 100, .flows = 1, .of_this_flow = 100};
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 9s, queue, 0, now), Verdict::wait);
  const MonotonicTime wait_until = admission.may_wait_until(WorkKind::write, now);
  EXPECT_EQ(wait_until, now + 500ms);
  now += 200ms;
  EXPECT_EQ(admission.on_turn(WorkKind::write, now - 200ms, wait_until, now + 9s, false, now),
            Verdict::start);
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 9s, queue, 0, now), Verdict::refuse_delay);
  EXPECT_EQ(admission.may_wait_until(WorkKind::write, now), now + 50ms);
  EXPECT_EQ(admission.may_wait_until(WorkKind::settle, now), never);
  EXPECT_EQ(admission.on_turn(WorkKind::write, now - 50ms, now, now + 9s, false, now),
            Verdict::refuse_delay);
  // Someone else's first unit has only one of the others' ahead of it.
  const QueueView other{.units = 100, .bytes = 100, .flows = 1, .of_this_flow = 0};
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 9s, other, 0, now), Verdict::wait);
  EXPECT_EQ(admission.counters().refused_delay, 2u);
}

TEST(Admission, AHighTargetDoesNotMakeTheFirstBurstLookLong) {
  Admission admission({.limit = {.target = 1s}}, Random(1));
  const QueueView waiting{.units = 1000, .bytes = 1000, .flows = 50, .of_this_flow = 20};
  for (std::uint32_t i = 0; i < admission.limit(); ++i) admission.started();
  EXPECT_EQ(admission.on_arrival(WorkKind::write, start_of_time + 9s, waiting, 0, start_of_time),
            Verdict::wait);
}

TEST(Admission, AFullQueueTakesOnlyFromThoseWhoHaveLessThanTheirShareInIt) {
  Admission admission({.limit = {.initial = 64}, .queue_max = 100}, Random(1));
  const MonotonicTime now = start_of_time;
  const auto verdict = [&](std::size_t of_this_flow) {
    return admission.on_arrival(
        WorkKind::read, now + 9s,
        {.units = 100, .bytes = 1, .flows = 2, .of_this_flow = of_this_flow}, 0, now);
  };
  EXPECT_EQ(verdict(90), Verdict::refuse_full);
  EXPECT_EQ(verdict(10), Verdict::wait);
  EXPECT_TRUE(admission.must_displace(101, 1));
  EXPECT_FALSE(admission.must_displace(100, 1));
  admission.displaced();
  EXPECT_EQ(admission.counters().refused_full, 2u);
}

TEST(Admission, WhatCannotBeDoneInTimeIsRefusedAtOnce) {
  Admission admission({}, Random(1));
  MonotonicTime now = start_of_time;
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 1ms, {}, 0, now), Verdict::start)
      << "nothing is known yet";
  admission.started();
  admission.finished(WorkKind::write, 20ms, true, now);
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 10ms, {}, 0, now), Verdict::start)
      << "nothing waits: a try costs nobody anything";
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 30ms, {}, 0, now), Verdict::start);
  EXPECT_EQ(admission.on_arrival(WorkKind::read, now + 10ms, {}, 0, now), Verdict::start)
      << "a read is another kind";
  EXPECT_EQ(admission.on_turn(WorkKind::write, now, now + 50ms, now + 10ms, false, now),
            Verdict::refuse_deadline);
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now, {}, 0, now), Verdict::expired);
  EXPECT_EQ(admission.counters().refused_deadline, 1u);
  EXPECT_EQ(admission.counters().expired, 1u);
  // What was slow once is forgotten, so that a spell of refusals ends by itself.
  now += 3s;
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 10ms, {}, 0, now), Verdict::start);
}

TEST(Admission, WhatFailedSaysNothingOfHowLongThingsTake) {
  Admission admission({}, Random(1));
  const MonotonicTime now = start_of_time;
  admission.started();
  admission.finished(WorkKind::write, 5s, false, now);
  EXPECT_EQ(admission.on_arrival(WorkKind::write, now + 1ms, {}, 0, now), Verdict::start);
}

TEST(Admission, WhatSettlesADoubtGoesAheadOfNewWork) {
  Admission admission({.limit = {.initial = 1, .min = 1, .max = 1}}, Random(1));
  const MonotonicTime now = start_of_time;
  admission.started();
  EXPECT_EQ(admission.on_arrival(WorkKind::settle, now + 1s, {}, 0, now), Verdict::start);
}

TEST(Admission, WhoIsRefusedComesBackLaterTheMoreThereIs) {
  Admission admission({.limit = {.initial = 1, .min = 1, .max = 1}}, Random(1));
  MonotonicTime now = start_of_time;
  const auto refuse = [&](int count) {
    for (int i = 0; i < count; ++i) {
      (void)admission.on_arrival(WorkKind::write, now, {}, 0, now);
      admission.displaced();
    }
  };
  const auto mean = [&] {
    std::uint64_t sum = 0;
    for (int i = 0; i < 1000; ++i) {
      const std::uint32_t ms = admission.retry_after_ms(now);
      EXPECT_GE(ms, 10u);
      EXPECT_LE(ms, 2000u);
      sum += ms;
    }
    return sum / 1000;
  };
  now += 1s;
  for (int i = 0; i < 100; ++i) admission.started();
  const std::uint64_t calm = mean();
  EXPECT_NEAR(static_cast<double>(calm), 50, 5);
  now += 1s;
  refuse(200);
  for (int i = 0; i < 100; ++i) admission.started();
  EXPECT_NEAR(static_cast<double>(mean()), 150, 15);
  now += 1s;
  refuse(100'000);
  EXPECT_EQ(mean(), 2000u);
}

// ---- a node under load, in simulated time -----------------------------------------------------

// A machine that carries out `per_second` units one after the other, each some time after it was
// begun; saying no costs it a fifteenth of that. Clients send whatever happens (open loop), and
// want an answer within `deadline`.
class Machine {
 public:
  struct Unit {
    flowcontrol::FlowId flow;
    MonotonicTime arrived, deadline, wait_until;
  };
  struct Ends {
    std::uint64_t offered = 0, in_time = 0, late = 0, refused = 0;
    std::uint64_t answered() const { return in_time + late + refused; }
  };

  Machine(double per_second, bool with_admission)
      : cost_(static_cast<std::int64_t>(1e9 / per_second)), with_admission_(with_admission) {}

  /// `rate` units a second of flow `flow` until `end`.
  void offer(flowcontrol::FlowId flow, double rate, MonotonicTime end) {
    const Duration gap(static_cast<std::int64_t>(-std::log(1 - random_.unit()) * 1e9 / rate));
    const MonotonicTime at = now_ + gap;
    if (at >= end) return;
    events_.emplace(at, [this, flow, rate, end] {
      arrive(flow);
      offer(flow, rate, end);
    });
  }
  void burst(flowcontrol::FlowId flow, int units) {
    for (int i = 0; i < units; ++i) arrive(flow);
  }
  void run_until(MonotonicTime end) {
    while (!events_.empty() && events_.begin()->first <= end) {
      const auto next = events_.begin();
      now_ = next->first;
      const auto run = std::move(next->second);
      events_.erase(next);
      run();
      admission_.check_invariants();
    }
    now_ = end;
  }
  void start_counting() { ends_.clear(); }
  Ends& ends(flowcontrol::FlowId flow) { return ends_[flow]; }
  std::uint64_t in_time() {
    std::uint64_t sum = 0;
    for (const auto& [flow, ends] : ends_) sum += ends.in_time;
    return sum;
  }
  std::size_t waiting() const { return queue_.size(); }
  std::size_t in_service() const { return admission_.in_service(); }

 private:
  static constexpr Duration deadline = 500ms;

  void arrive(flowcontrol::FlowId flow) {
    ++ends_[flow].offered;
    const Unit unit{flow, now_, now_ + deadline, never};
    const QueueView view{queue_.size(), 0, queue_.flows(), queue_.waiting(flow)};
    const Verdict verdict =
        with_admission_ ? admission_.on_arrival(WorkKind::write, unit.deadline, view, 0, now_)
                        : Verdict::start;
    if (verdict == Verdict::start) return begin(unit);
    if (verdict != Verdict::wait) return refuse(unit);
    Unit waiting = unit;
    waiting.wait_until = admission_.may_wait_until(WorkKind::write, now_);
    queue_.push(flow, queued_.size());
    queued_.push_back(waiting);
    if (!admission_.must_displace(queue_.size(), 0)) return;
    admission_.displaced();
    refuse(queued_[*queue_.take_from_one_longer_than(flow)]);
  }
  void begin(const Unit& unit) {
    admission_.started();
    free_at_ = std::max(free_at_, now_) + cost_;
    events_.emplace(free_at_ + 2ms, [this, unit, begun = now_] {
      admission_.finished(WorkKind::write, now_ - begun, true, now_);
      Ends& ends = ends_[unit.flow];
      ++(now_ <= unit.deadline ? ends.in_time : ends.late);
      pump();
    });
  }
  void pump() {
    while (!queue_.empty() && admission_.has_room(0)) {
      const Unit unit = queued_[*queue_.pop()];
      const Verdict verdict = admission_.on_turn(WorkKind::write, unit.arrived, unit.wait_until,
                                                 unit.deadline, false, now_);
      verdict == Verdict::start ? begin(unit) : refuse(unit);
    }
    if (queue_.empty()) admission_.queue_is_empty(now_);
  }
  void refuse(const Unit& unit) {
    free_at_ = std::max(free_at_, now_) + cost_ / 15;
    ++ends_[unit.flow].refused;
  }

  Duration cost_;
  bool with_admission_;
  Random random_{7};
  Admission admission_{{}, Random(8)};
  flowcontrol::FairQueue queue_;
  std::vector<Unit> queued_;  // all that ever waited, by number
  std::multimap<MonotonicTime, std::function<void()>> events_;
  std::map<flowcontrol::FlowId, Ends> ends_;
  MonotonicTime now_ = start_of_time;
  MonotonicTime free_at_{};
};

// What is carried out in time of what `load` times the machine's capacity asks for, in five
// seconds, after two seconds to settle.
std::uint64_t goodput(double load, bool with_admission) {
  Machine machine(5000, with_admission);
  for (flowcontrol::FlowId flow = 1; flow <= 20; ++flow) {
    machine.offer(flow, load * 5000 / 20, start_of_time + 7s);
  }
  machine.run_until(start_of_time + 2s);
  machine.start_counting();
  machine.run_until(start_of_time + 7s);
  return machine.in_time();
}

TEST(AdmissionUnderLoad, ThreeTimesThePeakLeavesFourFifthsOfIt) {
  std::uint64_t peak = 0;
  for (const double load : {0.5, 0.8, 0.9, 1.0, 1.1}) peak = std::max(peak, goodput(load, true));
  EXPECT_GE(peak, 24'000u) << "the limit costs throughput";
  EXPECT_GE(goodput(3, true), peak * 8 / 10);
  EXPECT_LE(goodput(3, false), peak / 10) << "without admission the machine serves only the dead";
}

TEST(AdmissionUnderLoad, EveryUnitIsAnsweredAndNothingIsLateOnceItHasSettled) {
  Machine machine(5000, true);
  machine.offer(1, 15'000, start_of_time + 5s);
  machine.run_until(start_of_time + 1s);
  machine.start_counting();
  machine.run_until(start_of_time + 6s);
  const Machine::Ends& ends = machine.ends(1);
  EXPECT_EQ(ends.late, 0u);
  EXPECT_GT(ends.refused, ends.offered / 2);
  // Those under way when counting began are answered in it as well.
  EXPECT_GE(ends.answered(), ends.offered);
  EXPECT_EQ(machine.in_service(), 0u);
  EXPECT_EQ(machine.waiting(), 0u);
}

TEST(AdmissionUnderLoad, RecoversWithinATargetOrTwoOfTheLoadsEnd) {
  Machine machine(5000, true);
  machine.offer(1, 15'000, start_of_time + 5s);
  machine.run_until(start_of_time + 5s + 200ms);
  EXPECT_EQ(machine.in_service(), 0u);
  machine.start_counting();
  machine.offer(1, 2500, start_of_time + 8s);
  machine.run_until(start_of_time + 9s);
  EXPECT_EQ(machine.ends(1).refused, 0u);
  EXPECT_EQ(machine.ends(1).in_time, machine.ends(1).offered);
}

TEST(AdmissionUnderLoad, AFloodOfOneDoesNotStarveAnother) {
  Machine machine(5000, true);
  machine.offer(1, 50'000, start_of_time + 5s);
  for (flowcontrol::FlowId flow = 2; flow <= 5; ++flow)
    machine.offer(flow, 100, start_of_time + 5s);
  machine.run_until(start_of_time + 1s);
  machine.start_counting();
  machine.run_until(start_of_time + 6s);
  for (flowcontrol::FlowId flow = 2; flow <= 5; ++flow) {
    const Machine::Ends& ends = machine.ends(flow);
    EXPECT_GE(ends.in_time, ends.offered * 97 / 100) << "flow " << flow;
  }
  EXPECT_GT(machine.ends(1).refused, machine.ends(1).in_time);
}

TEST(AdmissionUnderLoad, ABurstThatFitsIsLetThroughWhole) {
  Machine machine(5000, true);
  machine.burst(1, 1500);
  machine.run_until(start_of_time + 1s);
  EXPECT_EQ(machine.ends(1).refused, 0u);
  EXPECT_EQ(machine.ends(1).in_time, 1500u);
}

}  // namespace
}  // namespace grey::breaker
