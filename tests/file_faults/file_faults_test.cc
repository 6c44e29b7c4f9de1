// A sample of what grey-file-faults does, and what that has found.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/file_faults/rig/stage.h"

namespace grey::file_faults {
namespace {

void expect_kept_promises(std::string_view story, const std::function<bool(const Fault&)>& chosen) {
  Stage stage(*std::ranges::find(stories(), story, &Story::name));
  int struck = 0;
  for (const Fault& fault : faults_of(stage.count_calls(), 4)) {
    if (!chosen(fault)) continue;
    const Verdict verdict = stage.judge(fault);
    struck += verdict.has_struck;
    EXPECT_TRUE(verdict.wrong.empty()) << fault.to_string() << ": " << verdict.wrong;
  }
  EXPECT_GT(struck, 0);
}

TEST(FileFaults, SomeOfEveryStory) {
  for (const Story& story : stories()) {
    SCOPED_TRACE(story.name);
    expect_kept_promises(story.name, [seen = 0](const Fault&) mutable { return ++seen % 97 == 0; });
  }
}

TEST(FileFaults, ANodeThatCannotSeeWhetherItHasForgottenDoesNotVote) {
  expect_kept_promises("start_replaced", [](const Fault& fault) {
    return fault.kind == Fault::Kind::once &&
           (fault.call.file == "forgotten" || fault.call.file == ".");
  });
}

TEST(FileFaults, ADatabaseIsNotGivenUpForATableWhoseSizeCannotBeHad) {
  expect_kept_promises("serve", [](const Fault& fault) {
    return fault.to_string() == "lasting stat engine/N.sst #1";
  });
}

TEST(FileFaults, ANodeThatCannotWriteATableLosesNothing) {
  expect_kept_promises("tidy_up", [](const Fault& fault) {
    return fault.to_string().starts_with("lasting write engine/N.sst");
  });
}

TEST(FileFaults, AnInterruptedReplacementOfALostEngineCanBeRepeated) {
  expect_kept_promises("replace_engine", [](const Fault& fault) {
    return fault.kind == Fault::Kind::kill && fault.call.name == "rename";
  });
}

TEST(FileFaults, InitSaysThatItCannotLookAtTheDirectory) {
  expect_kept_promises("init",
                       [](const Fault& fault) { return fault.to_string() == "lasting stat . #1"; });
}

}  // namespace
}  // namespace grey::file_faults
