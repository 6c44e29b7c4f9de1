#include "apps/dev_cluster/process.h"

#include <gtest/gtest.h>

namespace grey::dev {
namespace {

TEST(OutputOf, ArgumentsPassNoShell) {
  const auto text = output_of({"/usr/bin/printf", "[%s]", "a b", "$HOME;'"});
  ASSERT_TRUE(text);
  EXPECT_EQ(*text, "[a b][$HOME;']");
}

TEST(OutputOf, TakesMoreThanAPipeHolds) {
  const auto text = output_of({"/usr/bin/head", "-c", "300000", "/dev/zero"});
  ASSERT_TRUE(text);
  EXPECT_EQ(text->size(), 300'000u);
}

TEST(OutputOf, AFailureSaysHowItEndedAndWhatWasWritten) {
  const auto text = output_of({"/bin/sh", "-c", "echo half; exit 3"});
  ASSERT_FALSE(text);
  EXPECT_EQ(text.error().detail, "/bin/sh: exit status 3, after\nhalf\n");
}

TEST(OutputOf, AProgramThatIsNotThereIsNamed) {
  const auto text = output_of({"/no/such/program"});
  ASSERT_FALSE(text);
  EXPECT_EQ(text.error().detail, "/no/such/program: exit status 127");
}

}  // namespace
}  // namespace grey::dev
