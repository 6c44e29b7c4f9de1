// grey-damage: flips bits in a node's files, one at a time, and says what became of each.
#include <cstdio>
#include <filesystem>
#include <map>
#include <string>
#include "apps/flags/flags.h"

#include "base/clock.h"
#include "storage/testing/temporary_directory.h"
#include "tests/damage/rig.h"

namespace {

using grey::damage::FileKind;
using grey::damage::Harm;
using grey::damage::Judged;
using grey::damage::Verdict;

/// Positions, by kind of file and verdict.
struct Tally {
  std::map<std::pair<FileKind, Verdict>, int> counts;
  int positions = 0;
  int wrong = 0;
  int whole_lost = 0;

  void add(const Harm& harm, const Judged& judged) {
    ++positions;
    ++counts[{harm.kind, judged.verdict}];
    whole_lost += judged.was_whole_lost;
    if (judged.verdict != Verdict::wrong) return;
    ++wrong;
    std::fprintf(stderr, "wrong: %s: %s\n", harm.to_string().c_str(), judged.why.c_str());
  }
};

std::string_view name_of(FileKind kind) {
  return grey::damage::file_kind_names[static_cast<std::size_t>(kind)];
}
std::string_view name_of(Verdict verdict) {
  return grey::damage::verdict_names[static_cast<std::size_t>(verdict)];
}

void print_json(const Tally& tally, std::uint64_t seed, double seconds) {
  std::printf("{\"positions\": %d, \"seed\": %llu, \"seconds\": %.1f, \"wrong\": %d, ",
              tally.positions, static_cast<unsigned long long>(seed), seconds, tally.wrong);
  std::printf("\"whole_database_replaced\": %d, \"files\": {", tally.whole_lost);
  std::map<FileKind, std::string> by_kind;
  for (const auto& [what, count] : tally.counts) {
    std::string& text = by_kind[what.first];
    text += (text.empty() ? "\"" : ", \"") + std::string(name_of(what.second)) +
            "\": " + std::to_string(count);
  }
  const char* separator = "";
  for (const auto& [kind, text] : by_kind) {
    std::printf("%s\"%s\": {%s}", separator, std::string(name_of(kind)).c_str(), text.c_str());
    separator = ", ";
  }
  std::printf("}}\n");
}

void print_text(const Tally& tally, double seconds) {
  for (const auto& [what, count] : tally.counts) {
    std::printf("%-9s %-15s %6d\n", std::string(name_of(what.first)).c_str(),
                std::string(name_of(what.second)).c_str(), count);
  }
  std::printf("%d positions in %.1f s: %d wrong; the whole database was replaced %d times\n",
              tally.positions, seconds, tally.wrong, tally.whole_lost);
}

}  // namespace

int main(int argc, char** argv) {
  grey::Flags flags("grey-damage: flips bits in a node's files, and says what became of each",
                    "Exit status: 0 all were found or harmless, and healed; 10 not so.");
  int positions = 1000;
  std::uint64_t seed = 1;
  bool json = false;
  std::string only;
  flags.add("--positions", &positions, "how many bits, one after the other", {.is_positive = true});
  flags.add("--seed", &seed, "which ones");
  flags.add("--only", &only, "in files whose names contain this");
  flags.add("--json", &json, "totals as one JSON object");
  if (const auto status = flags.parse(argc, argv)) return *status;

  const grey::SystemClock clock;
  const grey::storage::TemporaryDirectory directory;  // in TMPDIR
  grey::damage::Rig rig(directory.path());
  grey::Random random(seed);
  Tally tally;
  const grey::MonotonicTime began = clock.now();
  while (tally.positions < positions) {
    const Harm harm = rig.draw(random);
    if (harm.file.find(only) == std::string::npos) continue;
    tally.add(harm, rig.judge(harm));
  }
  const double seconds = std::chrono::duration<double>(clock.now() - began).count();
  json ? print_json(tally, seed, seconds) : print_text(tally, seconds);
  return tally.wrong == 0 ? 0 : 10;
}
