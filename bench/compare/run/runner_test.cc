#include "bench/compare/run/runner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>

#include <barrier>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/check.h"
#include "bench/compare/core/wording.h"
#include "bench/compare/run/usage.h"

namespace grey::compare {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

/// A server that stands still until it is told to be busy.
class ChildProcess {
 public:
  ChildProcess() : id(::fork()) {
    if (id == 0) {
      ::alarm(100);
      ::raise(SIGSTOP);
      for (;;) ::getppid();
    }
    GREY_CHECK(id > 0);
    wait_until(WSTOPPED);
  }
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;
  ~ChildProcess() {
    crash();
    wait_until(WEXITED);
  }
  void work(Duration time) const {
    const Duration enough = processor_time({id}) + time;
    ::kill(id, SIGCONT);
    while (processor_time({id}) < enough) std::this_thread::yield();
    ::kill(id, SIGSTOP);
    wait_until(WSTOPPED);
  }
  void crash() const {
    ::kill(id, SIGKILL);
    wait_until(WEXITED | WNOWAIT);
  }

  const pid_t id;

 private:
  void wait_until(int what) const {
    siginfo_t info{};
    ::waitid(P_PID, static_cast<id_t>(id), &info, what);
  }
};

/// What a test has a system do, and what it was asked.
struct Script {
  Status started;
  std::vector<std::string> files;          // that it makes when it starts
  std::uint64_t failures = 0;              // in each turn
  std::size_t hindered_turns = 0;          // its first so many
  std::vector<double> per_second = {100};  // turn by turn; the last one stays
  std::vector<pid_t> processes;
  std::function<Status(std::size_t round)> on_turn = [](std::size_t) { return Status(); };
  std::vector<Shape> turns;
  std::vector<bool> filled;  // of each key
};

class Scripted final : public System {
 public:
  explicit Scripted(Script& script) : script_(script) {}
  Status start(const std::string& directory) override {
    std::filesystem::create_directory(directory + "/data");
    for (const std::string& file : script_.files) std::ofstream(directory + "/" + file) << file;
    return script_.started;
  }
  std::vector<pid_t> processes() const override { return script_.processes; }
  Status drive(const Shape& shape, Meter& meter) override {
    if (meter.fills()) {
      EXPECT_EQ(shape.operation, Operation::put);
      script_.filled.resize(shape.keys);
      KeyOrder keys(shape);
      for (auto left = meter.options().operations; left > 0; --left) {
        script_.filled[keys.next()] = true;
      }
      return {};
    }
    script_.turns.push_back(shape);
    const bool is_hindered = script_.turns.size() <= script_.hindered_turns;
    const double rate =
        script_.per_second[std::min(script_.turns.size(), script_.per_second.size()) - 1];
    meter.adopt({.sample = {.measures = {{measure::per_second, is_hindered ? 50 : rate},
                                         {measure::others_percent, is_hindered ? 50 : 0},
                                         {measure::servers_cpu_us, 1},
                                         {measure::generator_cpu_us, 1}}},
                 .operations = 100,
                 .failures = script_.failures,
                 .first_failure = {}});
    return script_.on_turn(script_.turns.size());
  }

 private:
  Script& script_;
};

class CompareRunner : public ::testing::Test {
 protected:
  CompareRunner() {
    options.directory = ::testing::TempDir() + "grey-runner-" + std::to_string(::getpid());
    options.failures_directory = options.directory + "/failures";
    options.rounds = 3;
    options.sync_disks = [] {};
    for (const std::string& id : plan.systems) {
      kinds.push_back({id, id, "", [this, id](const Programs& programs) {
                         return std::make_unique<Scripted>(scripts[id + programs.folder]);
                       }});
    }
    kinds[0].built = Built::servers;
  }
  ~CompareRunner() override { std::filesystem::remove_all(options.directory); }
  Row run() const { return run_row(plan, kinds, options); }

  RowPlan plan{.id = "get",
               .title = {},
               .shape = {.operation = Operation::get},
               .systems = {"a", "b", "c"},
               .targets = {{measure::per_second, "a", "b", Bound::at_least, 1},
                           {measure::per_second, "a", "c", Bound::at_least, 1}}};
  RunOptions options;
  std::vector<SystemKind> kinds;
  std::map<std::string, Script> scripts;
};

TEST_F(CompareRunner, AHinderedTurnIsTakenAgainAndThatIsTold) {
  scripts["b"].hindered_turns = 2;
  const Row row = run();
  EXPECT_EQ(scripts["b"].turns.size(), 5u);
  EXPECT_EQ(found(row, row.targets[0]).most, 1);
  EXPECT_EQ(verdict(row, row.targets[0]), "met");
  const auto told = HasSubstr("b: round 1 is taken again");
  EXPECT_THAT(row.problems, ElementsAre(told, told));
  EXPECT_EQ(row.contestants[1].repeated.size(), 2u);
}

TEST_F(CompareRunner, SystemsThatNeverRestWinNothing) {
  scripts["b"].hindered_turns = 1000;
  const Row row = run();
  EXPECT_EQ(scripts["b"].turns.size(), 6u);
  EXPECT_EQ(verdict(row, row.targets[0]), "flattered by disturbed rounds");
}

TEST_F(CompareRunner, ANarrowWinIsDoubtedAsMuchAsANarrowLoss) {
  options.further_rounds = 8;
  scripts["b"].per_second = {90, 90, 110};
  scripts["c"].per_second = {110, 110, 90};
  const Row row = run();
  EXPECT_EQ(verdict(row, row.targets[0]), "missed in 5 of 7 rounds");
  EXPECT_EQ(verdict(row, row.targets[1]), "met in 5 of 7 rounds");
}

TEST_F(CompareRunner, OnlyTheSystemsOfACloseTargetGoOnAndNotForEver) {
  options.further_rounds = 2;
  scripts["c"].per_second = {90, 110, 90, 110, 90};
  std::string order;
  options.progress = [&](const std::string& text) {
    if (text.contains("of up to 5")) order += text.back();
  };
  const Row row = run();
  EXPECT_EQ(order, "caac");
  EXPECT_EQ(verdict(row, row.targets[0]), "met");
  EXPECT_EQ(verdict(row, row.targets[1]), "met in 3 of 5 rounds");
  EXPECT_THAT(row.problems, ElementsAre());
}

TEST_F(CompareRunner, AFailureInAFurtherRoundCostsTheDecidedTargetsToo) {
  options.further_rounds = 8;
  scripts["c"].per_second = {90, 110};
  scripts["a"].on_turn = [](std::size_t round) {
    return round < 4 ? Status() : fail(ErrorCode::peer_closed, "gone");
  };
  const Row row = run();
  for (const Target& target : row.targets) EXPECT_EQ(verdict(row, target), "rounds are missing");
  EXPECT_EQ(scripts["c"].turns.size(), 4u);
}

TEST_F(CompareRunner, EachRoundBeginsWithAnotherSystemAndWithOtherKeys) {
  std::string order;
  for (const std::string& id : plan.systems) {
    scripts[id].on_turn = [&, id](std::size_t) {
      order += id;
      return Status();
    };
  }
  const Row row = run();
  EXPECT_EQ(order, "abcbcacab");
  EXPECT_EQ(scripts["b"].turns.at(2).keys_visited, 200u);
  EXPECT_EQ(verdict(row, row.targets[0]), "met");
  EXPECT_THAT(row.problems, ElementsAre());
}

TEST_F(CompareRunner, EachStartBeginsWithAnotherSystemAndAllAreNew) {
  options.starts = 2;
  options.rounds = 2;
  std::string order;
  options.progress = [&](const std::string& text) {
    order += static_cast<char>(text.contains("starting") ? std::toupper(text.back()) : text.back());
  };
  scripts["c"].on_turn = [](std::size_t turn) {
    return turn > 1 ? Status() : fail(ErrorCode::peer_closed, "gone");
  };
  const Row row = run();
  EXPECT_EQ(order, "ABCabcbcaBCAbcacab");
  EXPECT_EQ(row.starts, 2u);
  EXPECT_EQ(scripts["b"].turns.at(2).keys_visited, 0u);
  EXPECT_EQ(found(row, row.targets[0]).rounds, 4u);
  EXPECT_EQ(found(row, row.targets[1]).rounds, 2u);
  EXPECT_EQ(verdict(row, row.targets[1]), "rounds are missing") << "a new start forgives nothing";
}

TEST_F(CompareRunner, EveryKeyIsFilledAndALongFillTellsHowFarItIs) {
  kinds[1].keys = 1'200'000;
  std::vector<std::string> told;
  options.progress = [&](const std::string& text) {
    if (text.contains("filling")) told.push_back(text);
  };
  run();
  EXPECT_EQ(std::ranges::count(scripts["a"].filled, true), 10'000);
  EXPECT_EQ(std::ranges::count(scripts["b"].filled, true), 1'200'000);
  EXPECT_EQ(scripts["b"].turns.at(0).keys, 1'200'000u);
  EXPECT_THAT(told, ElementsAre("get: filling b, 1,200,000 keys to go",
                                "get: filling b, 200,000 keys to go"));
}

TEST_F(CompareRunner, SystemsThatFailHaveNoVerdictAndTheOthersGoOn) {
  scripts["b"].started = fail(ErrorCode::connect_timeout, "no leader");
  scripts["c"].on_turn = [](std::size_t round) {
    return round < 2 ? Status() : fail(ErrorCode::peer_closed, "gone");
  };
  const Row row = run();
  EXPECT_EQ(verdict(row, row.targets[0]), "not measured");
  EXPECT_EQ(verdict(row, row.targets[1]), "rounds are missing");
  EXPECT_EQ(row.problems.size(), 2u);
  EXPECT_EQ(scripts["a"].turns.size(), 3u);
  EXPECT_EQ(scripts["c"].turns.size(), 2u);
}

TEST_F(CompareRunner, TheLogsOfWhoFailsOutliveTheNextRowAndNothingElseDoes) {
  for (const std::string& id : plan.systems) scripts[id].files = {"1.log", "wal", "data/2.log"};
  scripts["a"].started = fail(ErrorCode::connect_timeout, "no leader");
  scripts["b"].failures = 1;
  options.rounds = 2;
  const std::string a = options.failures_directory + "/get/a";
  const std::string b = options.failures_directory + "/get/b";
  EXPECT_THAT(run().problems,
              ElementsAre(EndsWith("(logs: " + a + ")"), EndsWith("(logs: " + b + ")"),
                          EndsWith("(logs: " + b + ")")));
  scripts.clear();
  plan.id = "next";
  run();
  std::vector<std::string> kept;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(options.failures_directory)) {
    if (entry.is_regular_file()) kept.push_back(entry.path());
  }
  EXPECT_THAT(kept, UnorderedElementsAre(a + "/1.log", b + "/1.log"));
}

TEST_F(CompareRunner, LogsThatCannotBeKeptDoNotEndTheRun) {
  options.failures_directory = "/dev/null";
  scripts["b"].files = {"1.log"};
  scripts["b"].started = fail(ErrorCode::connect_timeout, "no leader");
  EXPECT_THAT(run().problems, ElementsAre(HasSubstr("its logs are lost")));
  EXPECT_EQ(scripts["c"].turns.size(), 3u);
}

TEST_F(CompareRunner, WhoLosesAProcessIsOutThoughItStillAnswers) {
  const ChildProcess first, second;
  scripts["a"].processes = {first.id, second.id};
  scripts["a"].on_turn = [&](std::size_t round) {
    if (round == 2) second.crash();
    return Status();
  };
  const Row row = run();
  EXPECT_THAT(row.problems, ElementsAre("a: one of its processes has ended"));
  EXPECT_EQ(found(row, row.targets[0]).rounds, 1u);
  EXPECT_FALSE(is_met(row, row.targets[0]));
}

TEST_F(CompareRunner, WorkThatIsPutOffUntilAfterATurnIsTold) {
  const ChildProcess prompt, tardy;
  constexpr Duration work = std::chrono::milliseconds(10);
  options.rounds = 1;
  scripts["a"].processes = {prompt.id};
  scripts["a"].on_turn = [&](std::size_t) {
    prompt.work(work);
    return Status();
  };
  scripts["b"].processes = {tardy.id};
  options.sync_disks = [&] { tardy.work(work); };
  const Row row = run();
  EXPECT_LT(row.find("a")->rounds[0].measures.at(measure::afterwards_cpu_us), 100);
  EXPECT_GE(row.find("b")->rounds[0].measures.at(measure::afterwards_cpu_us), 100);
}

TEST_F(CompareRunner, ATitleNamesTheKeysThatThereWere) {
  plan.title = "gets of {keys} keys";
  options.keys = 2000;
  EXPECT_EQ(run().title, "gets of 2,000 keys");
}

TEST_F(CompareRunner, WhoStaysAwayTakesItsTargetsAlong) {
  options.without = {"b"};
  const Row row = run();
  EXPECT_FALSE(scripts.contains("b"));
  ASSERT_EQ(row.targets.size(), 1u);
  EXPECT_EQ(row.targets[0].against, "c");
}

TEST_F(CompareRunner, InADuetBothBuildsRunAtOnceAndOnlyTheirOwnTimeCounts) {
  options.before = Programs{.greyd = {}, .folder = " of old"};
  options.is_duet = true;
  std::barrier both(2);
  scripts["a"].on_turn = scripts["a of old"].on_turn = [&](std::size_t) {
    both.arrive_and_wait();
    return Status();
  };
  const Row row = run();
  EXPECT_EQ(scripts.size(), 2u);
  EXPECT_EQ(scripts["a of old"].turns.size(), 3u);
  ASSERT_EQ(row.targets.size(), 1u);
  EXPECT_EQ(in_words(row, row.targets[0]), "CPU of the servers per operation ≤ 1x a, before");
  EXPECT_EQ(spread_of(*row.find("a"), measure::generator_cpu_us).rounds, 0u);
}

}  // namespace
}  // namespace grey::compare
