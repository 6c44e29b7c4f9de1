// The checker against histories that are linearizable by construction, against the same with an
// answer altered, and against the brute-force checker on thousands of small histories of all sorts.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <string>

#include "sim/lincheck/atomic_register.h"
#include "sim/lincheck/brute_force.h"
#include "sim/lincheck/checker.h"
#include "sim/lincheck/search.h"

namespace grey::lincheck {
namespace {

std::string dump(const History& history) {
  std::string out;
  for (const Operation& operation : history.operations()) {
    out += std::to_string(operation.invoked) + ".." + std::to_string(operation.returned) + "  " +
           render(history, operation) + "\n";
  }
  return out;
}

/// The same history, with other answers to some operations.
History with_replies(const History& history, const std::map<OperationIndex, Reply>& replies) {
  History out = history.without_operations();
  std::map<std::uint64_t, std::pair<OperationIndex, bool>> events;
  for (OperationIndex i = 0; i < history.operations().size(); ++i) {
    const Operation& operation = history.operations()[i];
    events[operation.invoked] = {i, false};
    if (operation.returned != 0) events[operation.returned] = {i, true};
  }
  for (const auto& [at, event] : events) {
    const auto& [i, is_answer] = event;
    const Operation& operation = history.operations()[i];
    if (!is_answer) {
      out.invoke(operation.call);
    } else {
      const auto changed = replies.find(i);
      out.complete(i, changed == replies.end() ? operation.reply : changed->second);
    }
  }
  return out;
}

/// Another answer to one operation, such as a broken store might give.
std::map<OperationIndex, Reply> some_alteration(const History& history, Random& random) {
  const auto chosen = static_cast<OperationIndex>(random.below(history.operations().size()));
  const Operation& operation = history.operations()[chosen];
  if (operation.returned == 0) return {};
  Reply reply = operation.reply;
  const Seen seen{static_cast<Text>(random.below(history.texts())), 0};
  const bool is_cas = operation.call.kind == Kind::cas;
  if (reply.seen && random.chance(0.8)) {
    reply.seen = seen;
  } else if (is_cas) {
    reply = {reply.outcome == Outcome::ok ? Outcome::failed : Outcome::ok};
  } else if (operation.call.kind != Kind::get) {
    reply = {random.chance(0.5) ? Outcome::ok : Outcome::not_applied};
  }
  return {{chosen, reply}};
}

class LincheckSeed : public ::testing::TestWithParam<int> {};
INSTANTIATE_TEST_SUITE_P(All, LincheckSeed, ::testing::Range(11, 15));

TEST_P(LincheckSeed, AgreesWithBruteForceOnSmallHistories) {
  Random random(static_cast<std::uint64_t>(GetParam()));
  int linearizable = 0;
  int not_linearizable = 0;
  for (int round = 0; round < 5'000; ++round) {
    Workload workload;
    workload.clients = static_cast<std::uint32_t>(random.between(2, 5));
    workload.operations = static_cast<std::uint32_t>(random.between(3, 9));
    workload.values = static_cast<std::uint32_t>(random.between(1, 4));
    workload.put_share = random.unit() * 0.6;
    workload.cas_share = random.unit() * 0.4;
    workload.unknown_share = random.chance(0.5) ? 0.3 : 0.0;
    workload.versions = random.chance(0.3);
    workload.failed_cas_tells = random.chance(0.5);
    if (!workload.versions && random.chance(0.4)) workload.append_share = random.unit() * 0.8;
    History history = AtomicRegister(workload, random.next()).run();
    ASSERT_TRUE(BruteForce(history).linearizable()) << dump(history);
    ASSERT_EQ(check(history).verdict, Verdict::linearizable) << dump(history);

    for (int alterations = 0; alterations < 3; ++alterations) {
      history = with_replies(history, some_alteration(history, random));
      const bool expected = BruteForce(history).linearizable();
      ASSERT_EQ(check(history).verdict,
                expected ? Verdict::linearizable : Verdict::not_linearizable)
          << "round " << round << "\n"
          << dump(history);
      ++(expected ? linearizable : not_linearizable);
    }
  }
  EXPECT_GT(linearizable, 1250);
  EXPECT_GT(not_linearizable, 1250);
}

TEST(LincheckRandom, TheFirstViolationIsTheShortestOffendingPrefix) {
  Random random(12);
  int violations = 0;
  for (int round = 0; round < 2'000; ++round) {
    Workload workload{.clients = 4, .operations = 9, .values = 3, .cas_share = 0.3};
    const History history = AtomicRegister(workload, random.next()).run();
    const History altered = with_replies(history, some_alteration(history, random));
    const CheckResult result = check(altered);
    if (result.verdict == Verdict::linearizable) continue;
    ++violations;
    ASSERT_EQ(result.violations.size(), 1u);
    const Violation& violation = result.violations[0];
    const std::uint64_t at = altered.operations()[violation.operation].returned;
    EXPECT_FALSE(BruteForce(altered).linearizable(at)) << dump(altered);
    EXPECT_TRUE(BruteForce(altered).linearizable(at - 1)) << dump(altered);
    EXPECT_TRUE(std::ranges::find(violation.window, violation.operation) != violation.window.end());
  }
  EXPECT_GT(violations, 300);
}

Workload small_workload(Random& random) {
  Workload workload{.clients = 4, .operations = 9, .values = 3, .cas_share = 0.3};
  workload.unknown_share = 0.2;
  workload.append_share = random.chance(0.5) ? 0.5 : 0;
  return workload;
}

/// The operations one after the other, each answered at once. Those of unknown outcome took effect.
History one_by_one(const History& history, const std::vector<OperationIndex>& order) {
  History out = history.without_operations();
  for (const OperationIndex i : order) {
    Operation operation = history.operations()[i];
    if (operation.reply.outcome == Outcome::unknown) operation.reply = {Outcome::ok};
    out.complete(out.invoke(operation.call), operation.reply);
  }
  return out;
}

TEST(LincheckRandom, TheOrderTellsTheAnswersAndKeepsToTime) {
  Random random(15);
  std::size_t ordered = 0;
  for (int round = 0; round < 3'000; ++round) {
    const History history = AtomicRegister(small_workload(random), random.next()).run();
    const std::vector<Operation>& all = history.operations();
    const auto order = linearise(history, all.front().call.key);
    ASSERT_TRUE(BruteForce(one_by_one(history, order)).linearizable()) << dump(history);
    for (std::size_t i = 0; i < order.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        const Operation& later = all[order[i]];
        const bool is_over = later.reply.outcome != Outcome::unknown;
        ASSERT_FALSE(is_over && later.returned < all[order[j]].invoked) << dump(history);
      }
    }
    for (OperationIndex i = 0; i < all.size(); ++i) {
      const Outcome outcome = all[i].reply.outcome;
      const bool is_told = outcome == Outcome::ok || outcome == Outcome::failed;
      ASSERT_TRUE(!is_told || std::ranges::count(order, i) == 1) << i << "\n" << dump(history);
    }
    ordered += order.size();
  }
  EXPECT_GT(ordered, 10'000u);
}

/// Only those operations, at their times.
History only(const History& history, const std::vector<OperationIndex>& chosen,
             std::uint64_t until) {
  History out = history.without_operations();
  std::map<std::uint64_t, OperationIndex> events;
  for (const OperationIndex i : chosen) {
    events[history.operations()[i].invoked] = i;
    const std::uint64_t returned = history.operations()[i].returned;
    if (returned != 0 && returned <= until) events[returned] = i;
  }
  std::map<OperationIndex, OperationIndex> begun;
  for (const auto& [at, i] : events) {
    const Operation& operation = history.operations()[i];
    const auto found = begun.find(i);
    if (found == begun.end()) {
      begun[i] = out.invoke(operation.call);
    } else {
      out.complete(found->second, operation.reply);
    }
  }
  return out;
}

TEST(LincheckRandom, TheCoreOfAViolationIsSmallAndCannotBeByItself) {
  Random random(16);
  std::size_t violations = 0, operations = 0;
  for (int round = 0; round < 3'000; ++round) {
    const History history = AtomicRegister(small_workload(random), random.next()).run();
    const History altered = with_replies(history, some_alteration(history, random));
    const CheckResult result = check(altered);
    if (result.verdict == Verdict::linearizable) continue;
    const Violation& violation = result.violations[0];
    const std::uint64_t at = altered.operations()[violation.operation].returned;
    ASSERT_FALSE(BruteForce(only(altered, violation.core, at)).linearizable()) << dump(altered);
    ++violations;
    operations += violation.core.size();
  }
  EXPECT_GT(violations, 300u);
  EXPECT_LT(operations, 4 * violations);
}

// What makes a core an argument: from the middle of a good history nothing impossible can be cut.
TEST(LincheckRandom, NoStretchOfALinearizableHistoryIsImpossible) {
  Random random(17);
  for (int round = 0; round < 5'000; ++round) {
    Workload workload = small_workload(random);
    workload.versions = workload.append_share == 0 && random.chance(0.5);
    const History history = AtomicRegister(workload, random.next()).run();
    std::vector<OperationIndex> all(history.operations().size());
    std::iota(all.begin(), all.end(), 0);
    const std::uint64_t from = random.between(0, 2 * all.size());
    const std::uint64_t to = random.between(from, 2 * all.size());
    KeyModel model(history, all, {from, to});
    KeySearch search(model, {1000, 100'000, 1'000'000});
    ASSERT_EQ(search.run(), Verdict::linearizable) << from << " to " << to << "\n" << dump(history);
  }
}

TEST(LincheckRandom, LongHistoriesOfAnAtomicRegisterPass) {
  const Workload of_20{.clients = 20, .operations = 10'000};
  std::map<std::string, Workload> workloads;
  for (const char* name :
       {"own_values", "versions", "many_unknown", "untold", "five_values", "appends"}) {
    workloads[name] = of_20;
  }
  workloads["versions"].versions = true;
  workloads["many_unknown"].unknown_share = 0.2;
  workloads["untold"].failed_cas_tells = false;
  workloads["appends"].append_share = 0.5;
  workloads["appends"].put_share = 0.02;
  workloads["five_values"].values = 5;
  workloads["five_values"].unknown_share = 0;
  for (const auto& [name, workload] : workloads) {
    const CheckResult result = check(AtomicRegister(workload, 13).run());
    EXPECT_EQ(result.verdict, Verdict::linearizable) << name;
    EXPECT_LT(result.steps, 300'000u) << name;
    RecordProperty(name + "_steps", std::to_string(result.steps));
    RecordProperty(name + "_peak", std::to_string(result.configurations_peak));
  }
}

OperationIndex some_read_of_a_value(const History& history, Random& random, OperationIndex from,
                                    OperationIndex to) {
  while (true) {
    const auto i = static_cast<OperationIndex>(random.between(from, to - 1));
    const Operation& operation = history.operations()[i];
    if (operation.call.kind == Kind::get && operation.reply.seen &&
        operation.reply.seen->value != absent) {
      return i;
    }
  }
}

TEST(LincheckRandom, OneStaleReadAmongTenThousandOperationsIsFound) {
  Random random(14);
  for (int round = 0; round < 20; ++round) {
    Workload workload{.clients = 20, .operations = 10'000};
    workload.unknown_share = 0.01;
    const History history = AtomicRegister(workload, random.next()).run();
    const auto size = static_cast<OperationIndex>(history.operations().size());
    const OperationIndex early = some_read_of_a_value(history, random, 0, size / 4);
    const OperationIndex late = some_read_of_a_value(history, random, size / 2, size);
    const CheckResult result =
        check(with_replies(history, {{late, history.operations()[early].reply}}));
    ASSERT_EQ(result.verdict, Verdict::not_linearizable);
    EXPECT_EQ(result.violations[0].operation, late);
    EXPECT_LT(result.violations[0].window.size(), 100u);
  }
}

}  // namespace
}  // namespace grey::lincheck
