// grey-mutants: how many seeds the simulator takes to notice each planted bug. (Without that, green
// seeds would prove little.) Each bug is hunted in a process of its own, since some end in a broken
// invariant, which aborts.
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>
#include "apps/flags/flags.h"

#include "sim/linearizability.h"
#include "sim/mutant/bugs.h"
#include "sim/simulation.h"

namespace {

using namespace grey;
using namespace grey::sim;

constexpr const char* footer = R"(Examples:
  grey-mutants                          every planted bug, up to 5000 seeds each
  grey-mutants --bug chosen_by_one      one of them
  grey-mutants --bug chosen_by_one --story
  grey-mutants --seeds 500 --json
Exit status 0: all were noticed. 10: one was not. 1: wrong use.)";

struct Find {
  std::uint64_t seeds = 0;  // looked at, the last one included
  bool caught = false;
  std::string how;
};

/// What a hunt says to the process that began it, after each seed.
struct Message {
  std::uint64_t seed = 0;
  char violation[200] = {};
};

RunOptions run_of(const BugEntry& entry, std::uint64_t seed) {
  return {.seed = seed,
          .profile = std::string(entry.profile),
          .checker = {.steps_max = 200'000, .configurations_max = 20'000},
          .bugs = cluster::PlantedBugs(entry.bug)};
}

[[noreturn]] void hunt(const BugEntry& entry, std::uint64_t first, std::uint64_t last, int out) {
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    Message message{.seed = seed};
    // Told before, too: a broken invariant is the end.
    if (::write(out, &message, sizeof message) != sizeof message) std::_Exit(1);
    const auto run = run_simulation(run_of(entry, seed));
    // A broken register's history may be beyond the checker: that is no find, and not worth a
    // minute.
    if (!run || run->violation.empty() || run->violation == undecided) continue;
    run->violation.copy(message.violation, sizeof message.violation - 1);
    (void)!::write(out, &message, sizeof message);
    break;
  }
  std::_Exit(0);
}

std::string first_line_of(int file) {
  char text[300] = {};
  if (::pread(file, text, sizeof text - 1, 0) <= 0) return "without a word";
  return {text, std::strcspn(text, "\n")};
}

Find first_failure(const BugEntry& entry, std::uint64_t first, std::uint64_t last) {
  int ends[2];
  const int last_words = ::memfd_create("stderr", 0);
  if (last_words < 0 || ::pipe(ends) != 0) std::abort();
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(ends[0]);
    if (::dup2(last_words, STDERR_FILENO) < 0) std::_Exit(1);
    hunt(entry, first, last, ends[1]);
  }
  ::close(ends[1]);
  Find find;
  Message message;
  while (::read(ends[0], &message, sizeof message) == sizeof message) {
    find.seeds = message.seed;
    find.how = message.violation;
    find.how.resize(std::min(find.how.size(), find.how.find('\n')));
  }
  ::close(ends[0]);
  int status = 0;
  ::waitpid(child, &status, 0);
  // With the check's place: one of the simulator's own would pass for a find.
  if (WIFSIGNALED(status)) find.how = "the run ended: " + first_line_of(last_words);
  ::close(last_words);
  find.caught = !find.how.empty();
  return find;
}

/// A seed that fails anyway says nothing of the bug.
Find look_for(const BugEntry& entry, std::uint64_t seeds) {
  Find find = first_failure(entry, 1, seeds);
  if (!find.caught) return {.seeds = find.seeds, .how = "not noticed"};
  BugEntry without = entry;
  without.bug = cluster::PlantedBug::none;
  const Find control = first_failure(without, find.seeds, find.seeds);
  if (control.caught) return {.seeds = find.seeds, .how = "fails without it, too: " + control.how};
  return find;
}

/// The smallest run that shows the bug, message by message.
void tell_story(const BugEntry& entry, std::uint64_t seed) {
  RunOptions options = run_of(entry, seed);
  options.reduction = shrink(options);
  options.trace = true;
  const auto run = run_simulation(options);
  std::printf("\nseed %llu%s\n%s\n%s\n", static_cast<unsigned long long>(seed),
              options.reduction.flags().c_str(), run->trace.c_str(), run->violation.c_str());
}

}  // namespace

int main(int argc, char** argv) {
  grey::Flags flags("grey-mutants: seeds until each planted bug is noticed", footer);
  std::uint64_t seeds = 5000;
  std::vector<std::string> wanted;
  bool json = false;
  bool story = false;
  flags.add("--seeds", &seeds, "for each, at most", {.is_positive = true});
  flags.add("--bug", &wanted, "only these; default: all");
  flags.add("--json", &json, "one JSON object");
  flags.add("--story", &story, "also the smallest run that shows each, message by message");
  if (const auto status = flags.parse(argc, argv)) return *status;
  for (const std::string& name : wanted) {
    if (std::ranges::find(planted_bugs(), name, &BugEntry::name) != planted_bugs().end()) continue;
    std::fprintf(stderr, "grey-mutants: there is no bug '%s'\n", name.c_str());
    return 1;
  }

  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  nlohmann::ordered_json out;
  std::vector<std::uint64_t> needed;
  std::size_t missed = 0;
  for (const BugEntry& entry : planted_bugs()) {
    if (!wanted.empty() && std::ranges::find(wanted, entry.name) == wanted.end()) continue;
    const Find find = look_for(entry, seeds);
    missed += find.caught ? 0 : 1;
    needed.push_back(find.seeds);
    out["bugs"].push_back({{"name", entry.name},
                           {"rule", entry.rule},
                           {"profile", entry.profile},
                           {"caught", find.caught},
                           {"seeds", find.seeds},
                           {"how", find.how}});
    if (json) continue;
    std::printf("rule %2d  %-32s %-10s  %5llu seeds: %s\n", entry.rule,
                std::string(entry.name).c_str(), std::string(entry.profile).c_str(),
                static_cast<unsigned long long>(find.seeds), find.how.c_str());
    if (story && find.caught) tell_story(entry, find.seeds);
  }
  std::ranges::sort(needed);
  const std::uint64_t median = needed[needed.size() / 2];
  out["median_seeds"] = median;
  out["missed"] = missed;
  if (json) {
    std::printf("%s\n", out.dump(2).c_str());
  } else {
    std::printf("%zu bugs, %zu not noticed, median %llu seeds, most %llu\n", needed.size(), missed,
                static_cast<unsigned long long>(median),
                static_cast<unsigned long long>(needed.back()));
  }
  return missed == 0 ? 0 : 10;
}
