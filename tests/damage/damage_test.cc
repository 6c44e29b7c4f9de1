// A sample of what grey-damage does for thousands of positions.
#include <gtest/gtest.h>

#include "storage/testing/temporary_directory.h"
#include "tests/damage/rig.h"

namespace grey::damage {
namespace {

TEST(Damage, AFlippedBitIsFoundOrHarmlessAndNothingWrongIsServed) {
  const storage::TemporaryDirectory directory;
  Rig rig(directory.path());
  for (const FileKind kind : {FileKind::table, FileKind::value, FileKind::log, FileKind::manifest,
                              FileKind::current, FileKind::options, FileKind::identity}) {
    EXPECT_GT(rig.count_of(kind), 0u) << file_kind_names[static_cast<std::size_t>(kind)];
  }
  Random random(1);
  int found = 0;
  int taken_out = 0;  // single tables, with the ranges that they were of
  for (int position = 0; position < 150; ++position) {
    const Harm harm = rig.draw(random);
    const Judged judged = rig.judge(harm);
    EXPECT_NE(judged.verdict, Verdict::wrong) << harm.to_string() << ": " << judged.why;
    found += judged.verdict != Verdict::harmless;
    taken_out += harm.kind == FileKind::table && judged.verdict != Verdict::harmless &&
                 !judged.was_whole_lost;
  }
  EXPECT_GT(found, 50);
  EXPECT_GT(taken_out, 0);
}

TEST(Damage, AFileThatIsGoneOrCutShortIsMissedOrHarmlessAndNothingWrongIsServed) {
  const storage::TemporaryDirectory directory;
  Rig rig(directory.path());
  for (const Harm& harm : rig.losses()) {
    const Judged judged = rig.judge(harm);
    EXPECT_NE(judged.verdict, Verdict::wrong) << harm.to_string() << ": " << judged.why;
  }
}

}  // namespace
}  // namespace grey::damage
