// Turns of a key: one proposer a node, contenders of several nodes, and overtaken writes (rule 20).
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "cluster/register/testing/scripted_cluster.h"

namespace grey::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Handles = std::vector<OperationHandle>;

class Turns : public ::testing::Test {
 protected:
  static constexpr NodeId home = 1;
  static constexpr NodeId outsider = 11;
  static constexpr NodeId other = 12;

  Turns() {
    for (const NodeId node : {home, outsider, other}) cluster_.add_coordinator(node);
  }

  /// Every message is answered `round` after it was sent, until these operations are over.
  void run(const Handles& handles, Duration round = milliseconds(1)) {
    const MonotonicTime limit = cluster_.now() + seconds(60);
    const auto is_over = [this](OperationHandle handle) { return cluster_.finished(handle); };
    while (!std::ranges::all_of(handles, is_over)) {
      ASSERT_LT(cluster_.now(), limit) << "they do not end";
      pass_a_millisecond(round);
    }
  }
  void pass_a_millisecond(Duration round = milliseconds(1)) {
    while (due_.size() < cluster_.sent_count()) {
      const bool is_accept = cluster_.sent()[due_.size()].is<AcceptRequest>();
      due_.push_back(cluster_.now() + round + (is_accept ? value_time_ : Duration()));
    }
    cluster_.advance(milliseconds(1));
    for (std::size_t i = 0; i < due_.size(); ++i) {
      if (due_[i] > cluster_.now()) continue;
      due_[i] = never;
      cluster_.round_trip(ScriptedCluster::Message(cluster_.sent()[i]));
    }
  }
  /// What has been sent so far and is not delivered by hand is lost.
  void lose_messages() { due_.assign(cluster_.sent_count(), never); }
  void write(NodeId node, OperationRequest request) {
    const OperationHandle handle = cluster_.start(node, std::move(request));
    run({handle});
    ASSERT_EQ(cluster_.error(handle), ErrorCode::ok);
  }
  void write_what_has_expired() {
    OperationRequest request = ScriptedCluster::put(1, "1");
    request.ttl_ms = 1;
    write(other, std::move(request));
    cluster_.set_unix_ms(1'000);
  }
  Bytes read() {
    const OperationHandle handle = cluster_.start(other, ScriptedCluster::get());
    run({handle});
    return Bytes(cluster_.value(handle));
  }
  Handles start_gets(NodeId node, std::size_t count) {
    Handles gets;
    while (gets.size() < count) gets.push_back(cluster_.start(node, ScriptedCluster::get()));
    return gets;
  }
  /// Puts of the values `first` to `last`, which are their ids, too.
  Handles start_puts(NodeId node, std::uint64_t first, std::uint64_t last) {
    Handles puts;
    for (std::uint64_t id = first; id <= last; ++id) {
      puts.push_back(cluster_.start(node, ScriptedCluster::put(id, std::to_string(id))));
    }
    return puts;
  }
  void expect_all(const Handles& handles, ErrorCode error) {
    for (const OperationHandle handle : handles) EXPECT_EQ(cluster_.error(handle), error) << handle;
  }
  const CoordinatorCounters& counters(NodeId node) { return cluster_.coordinator(node).counters(); }

  ScriptedCluster cluster_;
  std::vector<MonotonicTime> due_;  // of each message
  Duration value_time_{};           // that an ACCEPT takes longer
};

// ---- one proposer a node ----------------------------------------------------------------------

TEST_F(Turns, OfManyGetsThatMeetAnExpiredValueOnePrepares) {
  write_what_has_expired();
  const Handles gets = start_gets(outsider, 200);
  run(gets, milliseconds(10));
  expect_all(gets, ErrorCode::not_found);
  EXPECT_EQ(counters(outsider).prepares, 1u);
  EXPECT_EQ(counters(outsider).read_rounds, 200u + 199u);
}

TEST_F(Turns, ResolvesOfAKeyDoNotRefuseOneAnother) {
  Handles resolves;
  for (std::uint64_t id = 1; id <= 50; ++id) {
    resolves.push_back(
        cluster_.start(outsider, ScriptedCluster::request(OperationKind::resolve, id)));
  }
  run(resolves, milliseconds(10));
  EXPECT_EQ(counters(outsider).prepares, 50u);
}

TEST_F(Turns, AResolveGoesBeforeTheWritesThatWait) {
  const OperationHandle first = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  const OperationHandle second = cluster_.start(outsider, ScriptedCluster::put(2, "2"));
  const OperationHandle resolve =
      cluster_.start(outsider, ScriptedCluster::request(OperationKind::resolve, 1));
  run({first, second, resolve});
  EXPECT_EQ(cluster_.error(resolve), ErrorCode::ok);  // behind the second it could not have told
}

class TurnsBesideAWrite : public Turns {
 protected:
  TurnsBesideAWrite() {
    write(home, ScriptedCluster::put(1, "1"));
    put_ = cluster_.start(home, ScriptedCluster::put(2, "2"));
    cluster_.exchange(put_, {1});
  }
  /// A get at the home that has seen the put half way once, and is about to again.
  OperationHandle read_again(Duration time_limit = seconds(60)) {
    const OperationHandle get = cluster_.start(home, ScriptedCluster::get(), time_limit);
    cluster_.exchange(get, {1, 2});
    cluster_.wait_out_pause();
    cluster_.exchange(get, {1, 2});
    return get;
  }
  OperationHandle put_ = 0;
};

TEST_F(TurnsBesideAWrite, AGetWaitsForItAndLeavesTheKeyToItsHome) {
  const OperationHandle get = read_again();
  cluster_.refuse(cluster_.latest(get, 3));
  EXPECT_EQ(cluster_.coordinator(home).waiting_for_turn(), 1u);
  lose_messages();
  cluster_.exchange(put_, {2});
  run({get});
  EXPECT_EQ(cluster_.value(get), "2");
  EXPECT_EQ(counters(home).prepares, 0u);
}

TEST_F(TurnsBesideAWrite, AGetLooksAgainIfItHasEndedMeanwhile) {
  const OperationHandle get = read_again();
  cluster_.exchange(put_, {2});
  lose_messages();
  cluster_.refuse(cluster_.latest(get, 3));
  run({get});
  EXPECT_EQ(cluster_.value(get), "2");
  EXPECT_EQ(counters(home).prepares, 0u);
}

TEST_F(TurnsBesideAWrite, AGetThatWaitsHoldsNoValueAndKeepsItsDeadline) {
  const OperationHandle get = read_again(milliseconds(200));
  EXPECT_GT(cluster_.coordinator(home).reply_value_bytes(), 0u);
  cluster_.refuse(cluster_.latest(get, 3));
  EXPECT_EQ(cluster_.coordinator(home).reply_value_bytes(), 0u);
  cluster_.advance(milliseconds(150));
  EXPECT_EQ(cluster_.error(get), ErrorCode::deadline_exceeded);
  EXPECT_EQ(cluster_.coordinator(home).waiting_for_turn(), 0u);
}

TEST_F(TurnsBesideAWrite, GetsAndWritesThatWaitAlternate) {
  const OperationHandle next = cluster_.start(home, ScriptedCluster::put(3, "3"));
  const Handles gets = {read_again(), read_again()};
  for (const OperationHandle get : gets) cluster_.refuse(cluster_.latest(get, 3));
  cluster_.exchange(put_, {2});
  EXPECT_FALSE(cluster_.has_sent(next));

  cluster_.exchange(gets[1], {1, 3});  // the third is behind: it waits again
  cluster_.refuse(cluster_.latest(gets[1], 2));
  EXPECT_EQ(cluster_.coordinator(home).waiting_for_turn(), 2u);
  cluster_.exchange(gets[0], {1, 2});
  EXPECT_TRUE(cluster_.finished(gets[0]));
  EXPECT_TRUE(cluster_.has_sent(next));
}

// ---- proposers of several nodes ---------------------------------------------------------------

// Found by the simulator: with pauses shorter than a round, each PREPARE spoilt another's ACCEPT.
TEST_F(Turns, ContendersEndThoughRoundsAreLongerThanTheFirstPauses) {
  write_what_has_expired();
  value_time_ = milliseconds(300);
  Handles all;
  for (NodeId node = 20; node < 25; ++node) {
    cluster_.add_coordinator(node);
    all.push_back(cluster_.start(node, ScriptedCluster::cas(node, "never there", "v")));
    for (int ms = 0; ms < 60; ++ms) pass_a_millisecond();
  }
  run(all);
  expect_all(all, ErrorCode::precondition_failed);
}

TEST_F(Turns, PausesDoNotGrowWhileNobodyAnswers) {
  const OperationHandle put = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  for (std::uint64_t round = 1; round <= 20; ++round) {
    ASSERT_EQ(counters(outsider).prepares, round);
    for (const NodeId replica : {1, 2}) cluster_.refuse(cluster_.latest(put, replica));
    cluster_.advance(CoordinatorOptions{}.contention_delay);
  }
}

TEST_F(Turns, AGetThatHasLostARoundReadsBeforeItPreparesAgain) {
  write_what_has_expired();
  const OperationHandle get = cluster_.start(outsider, ScriptedCluster::get());
  cluster_.exchange(get, {1, 2});
  cluster_.exchange(get, {1, 2});
  const ScriptedCluster::Message accept = cluster_.latest(get, 1);
  ASSERT_TRUE(accept.is<AcceptRequest>());
  lose_messages();
  write(other, ScriptedCluster::put(2, "2"));
  cluster_.exchange(get, {1, 2});
  run({get});
  EXPECT_EQ(cluster_.value(get), "2");
  EXPECT_EQ(counters(outsider).prepares, 1u);
}

// ---- overtaking -------------------------------------------------------------------------------

class Overtaking : public Turns {
 protected:
  /// The home has its promise, and a put under way.
  Overtaking() {
    write(home, ScriptedCluster::put(1, "1"));
    ahead_ = cluster_.start(home, ScriptedCluster::put(2, "2"));
  }
  void end_the_one_ahead() {
    cluster_.exchange(ahead_, {1, 2, 3});
    ASSERT_EQ(cluster_.error(ahead_), ErrorCode::ok);
  }
  OperationHandle ahead_ = 0;
};

TEST_F(Overtaking, OfThePutsThatWaitTheLastIsMadeAndAllAreAnsweredThen) {
  const Handles puts = start_puts(home, 3, 100);
  end_the_one_ahead();
  cluster_.exchange(puts.back(), {1});
  for (const OperationHandle put : puts) {
    EXPECT_FALSE(cluster_.finished(put));
    EXPECT_EQ(cluster_.has_sent(put), put == puts.back());
  }
  cluster_.exchange(puts.back(), {2});
  expect_all(puts, ErrorCode::ok);
  EXPECT_EQ(cluster_.result(puts.front()).record.operation, ScriptedCluster::put(3, "3").id);
  EXPECT_EQ(counters(home).shared_writes, 97u);
  EXPECT_EQ(read(), "100");
}

TEST_F(Overtaking, APutThatComesAfterTheLastWasSentIsMadeAfterIt) {
  const Handles puts = start_puts(home, 3, 4);
  end_the_one_ahead();
  const OperationHandle late = cluster_.start(home, ScriptedCluster::put(5, "5"));
  cluster_.exchange(puts.back(), {1, 2});
  EXPECT_FALSE(cluster_.finished(late));
  run({late});
  EXPECT_EQ(read(), "5");
}

TEST_F(Overtaking, NothingThatLooksAtTheValueOrAsksForMoreIsPassed) {
  OperationRequest on_all = ScriptedCluster::put(6, "6");
  on_all.level = Level::all;
  OperationRequest async = ScriptedCluster::put(8, "8");
  async.durability = Durability::async;
  Handles all;
  for (const OperationRequest& request :
       {ScriptedCluster::put(3, "3"), ScriptedCluster::cas(4, "3", "4"),
        ScriptedCluster::put(5, "5"), on_all, ScriptedCluster::put(7, "7"), async,
        ScriptedCluster::put(9, "9")}) {
    all.push_back(cluster_.start(home, request));
  }
  run(all);
  expect_all(all, ErrorCode::ok);
  EXPECT_EQ(counters(home).shared_writes, 0u);
}

TEST_F(Overtaking, IfTheLastStaysInDoubtTheOthersAreNext) {
  const Handles puts = start_puts(home, 3, 4);
  const OperationHandle last = cluster_.start(home, ScriptedCluster::put(5, "5"), milliseconds(10));
  end_the_one_ahead();
  lose_messages();
  cluster_.advance(milliseconds(10));
  EXPECT_EQ(cluster_.error(last), ErrorCode::outcome_unknown);
  for (const OperationHandle put : puts) EXPECT_FALSE(cluster_.finished(put));
  run(puts);
  expect_all(puts, ErrorCode::ok);
  EXPECT_EQ(read(), "4");
}

TEST_F(Overtaking, WhoRunsOutOfTimeBehindTheLastIsNotApplied) {
  const OperationHandle put = cluster_.start(home, ScriptedCluster::put(3, "3"), milliseconds(10));
  const OperationHandle last = cluster_.start(home, ScriptedCluster::put(4, "4"));
  end_the_one_ahead();
  cluster_.advance(milliseconds(10));
  EXPECT_EQ(cluster_.error(put), ErrorCode::deadline_exceeded);
  run({last});
  EXPECT_EQ(counters(home).shared_writes, 0u);
}

TEST_F(Overtaking, AWriteThatResolveHasDeclaredDeadIsNotCalledApplied) {
  OperationRequest put = ScriptedCluster::put(3, "3");
  put.window = {1, cluster_.latest(ahead_, 1).record().ballot, 10};
  const OperationHandle dead = cluster_.start(home, put);
  const OperationHandle last = cluster_.start(home, ScriptedCluster::put(4, "4"));
  end_the_one_ahead();
  lose_messages();
  put.kind = OperationKind::resolve;
  const OperationHandle resolve = cluster_.start(other, put);
  run({resolve});
  ASSERT_EQ(cluster_.error(resolve), ErrorCode::cancelled);
  cluster_.exchange(last, {1, 2});
  run({dead, last});
  EXPECT_EQ(cluster_.error(last), ErrorCode::ok);
  EXPECT_EQ(cluster_.error(dead), ErrorCode::window_stale);
}

// Without a home the last names what it replaces, and that may be from before a window.
TEST_F(Turns, ResolveDoesNotDenyAWriteThatWasCalledApplied) {
  const OperationHandle ahead = cluster_.start(outsider, ScriptedCluster::put(1, "1"));
  cluster_.exchange(ahead, {1, 2});
  OperationRequest put = ScriptedCluster::put(2, "2");
  put.window.low = cluster_.latest(ahead, 1).record().ballot;
  const Handles puts = {cluster_.start(outsider, put), start_puts(outsider, 3, 3)[0]};
  run(puts);
  expect_all(puts, ErrorCode::ok);
  put.kind = OperationKind::resolve;
  const OperationHandle resolve = cluster_.start(other, put);
  run({resolve});
  EXPECT_NE(cluster_.error(resolve), ErrorCode::cancelled);
}

TEST_F(Turns, WithoutAHomeWritesAreOvertakenToo) {
  const Handles puts = start_puts(outsider, 1, 100);
  run(puts);
  expect_all(puts, ErrorCode::ok);
  EXPECT_EQ(counters(outsider).prepares, 2u);
  EXPECT_EQ(read(), "100");
}

TEST_F(Overtaking, AWriteThatCanHideBehindNobodyGetsItsTurnThoughOthersKeepComing) {
  OperationRequest put = ScriptedCluster::put(3, "3");
  put.window.low = {1, 500, 0, 0, 0};  // its client has heard of rounds that are not known here
  const OperationHandle passed = cluster_.start(home, put);
  OperationHandle ahead = ahead_;
  for (std::uint64_t id = 4; id < 10 && !cluster_.has_sent(passed); ++id) {
    const OperationHandle next = start_puts(home, id, id)[0];
    run({std::exchange(ahead, next)});
  }
  EXPECT_TRUE(cluster_.has_sent(passed));
}

// ---- failing together -------------------------------------------------------------------------

class Mismatches : public Overtaking {
 protected:
  Handles start_swaps(ByteView expected, std::uint64_t first, std::uint64_t last) {
    Handles swaps;
    for (std::uint64_t id = first; id <= last; ++id) {
      swaps.push_back(cluster_.start(home, ScriptedCluster::cas(id, expected, std::to_string(id))));
    }
    return swaps;
  }
};

TEST_F(Mismatches, OfManyThatExpectTheSameOneWinsAndTheOthersNeedNoRound) {
  const Handles swaps = start_swaps("2", 3, 50);
  run(swaps);
  EXPECT_EQ(cluster_.error(swaps[0]), ErrorCode::ok);
  expect_all({swaps.begin() + 1, swaps.end()}, ErrorCode::precondition_failed);
  EXPECT_EQ(cluster_.value(swaps.back()), "3");
  EXPECT_EQ(counters(home).read_rounds, 0u);
}

TEST_F(Mismatches, ThoseThatCameAfterAWriteWasSentShareOneRead) {
  const Handles swaps = start_swaps("1", 3, 50);
  run(swaps);
  expect_all(swaps, ErrorCode::precondition_failed);
  EXPECT_EQ(counters(home).read_rounds, 1u);
}

// Found by `grey-sim --seed 113 --profile contention`.
TEST_F(Mismatches, BytesThatWereNotReadAreNotCompared) {
  const OperationHandle create = cluster_.start(home, ScriptedCluster::cas(3, std::nullopt, "3"));
  const Handles swap = start_swaps("2", 4, 4);
  run(swap);
  EXPECT_EQ(cluster_.error(create), ErrorCode::precondition_failed);
  EXPECT_EQ(cluster_.error(swap[0]), ErrorCode::ok);
}

TEST_F(Mismatches, WhatWasTrueBeforeACasCameDoesNotFailIt) {
  const Handles early = start_swaps("2", 3, 4);
  end_the_one_ahead();
  std::vector<std::pair<ScriptedCluster::Message, ReplicaReply>> slow_answers;
  for (const NodeId replica : {1, 2}) {
    const ScriptedCluster::Message accept = cluster_.latest(early[0], replica);
    slow_answers.emplace_back(accept, cluster_.deliver(accept));
  }
  lose_messages();
  write(other, ScriptedCluster::put(5, "5"));
  const Handles late = start_swaps("5", 6, 6);
  for (const auto& [accept, reply] : slow_answers) cluster_.answer(accept, reply);
  EXPECT_EQ(cluster_.error(early[1]), ErrorCode::precondition_failed);
  run(late);
  EXPECT_EQ(cluster_.error(late[0]), ErrorCode::ok);
}

TEST_F(Mismatches, AChainOfThemIsAppliedInItsOrder) {
  Handles chain;
  for (std::uint64_t id = 3; id < 8; ++id) {
    chain.push_back(start_swaps(std::to_string(id - 1), id, id)[0]);
  }
  run(chain);
  expect_all(chain, ErrorCode::ok);
}

TEST_F(Mismatches, AWriteInDoubtFailsNobody) {
  cluster_.start(home, ScriptedCluster::put(3, "3"), milliseconds(10));
  const Handles swaps = start_swaps("2", 4, 4);
  end_the_one_ahead();
  lose_messages();
  cluster_.advance(milliseconds(10));
  run(swaps);
  EXPECT_EQ(cluster_.error(swaps[0]), ErrorCode::ok);
}

TEST_F(Mismatches, NorDoesAValueThatHasExpired) {
  OperationRequest put = ScriptedCluster::put(3, "3");
  put.ttl_ms = 1;
  cluster_.start(home, put);
  const OperationHandle create = cluster_.start(home, ScriptedCluster::cas(4, {}, "4"));
  cluster_.set_unix_ms(1'000);
  run({create});
  EXPECT_EQ(cluster_.error(create), ErrorCode::ok);
}

}  // namespace
}  // namespace grey::cluster
