// grey-file-faults: makes one call of greyd on its files fail after the other.
#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>
#include "apps/flags/flags.h"

#include "tests/file_faults/rig/stage.h"

namespace {

using namespace grey::file_faults;

struct Totals {
  int faults = 0;
  int wrong = 0;  // that broke a promise
};

void sweep(const Story& story, int each_max, const std::string& only, Totals& totals) {
  Stage stage(story);
  std::vector<Fault> faults = faults_of(stage.count_calls(), each_max);
  std::erase_if(faults, [&](const Fault& fault) { return !fault.to_string().contains(only); });
  const std::string name(story.name);
  int done = 0, struck = 0, wrong = 0;
  for (const Fault& fault : faults) {
    const Verdict verdict = stage.judge(fault);
    struck += verdict.has_struck;
    if (++done % 100 == 0)
      std::fprintf(stderr, "%s: %d of %zu\n", name.c_str(), done, faults.size());
    if (verdict.wrong.empty()) continue;
    ++wrong;
    std::fprintf(stderr, "wrong: %s: %s: %s\n", name.c_str(), fault.to_string().c_str(),
                 verdict.wrong.c_str());
  }
  std::printf("%s: %d faults, %d struck, %d wrong\n", name.c_str(), done, struck, wrong);
  std::fflush(stdout);
  totals.faults += done;
  totals.wrong += wrong;
}

}  // namespace

int main(int argc, char** argv) try {
  grey::Flags flags(
      "grey-file-faults: makes one call of greyd on its files fail after the other",
      "TMPDIR=/dev/shm makes it quick; with GREY_TRANSPORT=asio the journal's writes fail, too.\n"
      "Exit status: 0 every promise was kept; 10 not so; 1 no fault matches --only.");
  std::vector<std::string> names;
  for (const Story& story : stories()) names.emplace_back(story.name);
  int each_max = 4;
  std::string only;
  flags.add("stories", &names, "what the node is doing; default: all", {.choices = names});
  flags.add("--each", &each_max, "of the calls of one kind on one kind of file, so many",
            {.is_positive = true});
  flags.add("--only", &only, "faults whose names contain this: 'kill', 'read engine/N.sst'");
  if (const auto status = flags.parse(argc, argv)) return *status;

  Totals totals;
  for (const Story& story : stories()) {
    if (std::ranges::count(names, story.name) > 0) sweep(story, each_max, only, totals);
  }
  if (totals.faults == 0) {
    std::fprintf(stderr, "no fault's name contains '%s'\n", only.c_str());
    return 1;
  }
  return totals.wrong == 0 ? 0 : 10;
} catch (const Wrong& wrong) {
  std::fprintf(stderr, "wrong without any fault: %s\n", wrong.what());
  return 10;
}
