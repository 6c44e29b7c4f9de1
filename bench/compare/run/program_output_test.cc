#include "bench/compare/run/program_output.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace grey::compare {
namespace {

using ::testing::HasSubstr;

TEST(FiguresOf, ABenchmarkThatMissedItsLimitCounts) {
  const auto figures = figures_of({"/bin/sh", "-c", R"(echo '{"p50_us": 7}'; exit 1)"});
  ASSERT_TRUE(figures);
  EXPECT_EQ(figures->at("p50_us"), 7);
}

TEST(FiguresOf, OneThatWasKilledAfterPrintingDoesNot) {
  const auto figures = figures_of({"/bin/sh", "-c", "echo {}; kill -9 $$"});
  ASSERT_FALSE(figures);
  EXPECT_THAT(figures.error().message(), HasSubstr("killed by signal 9"));
}

TEST(FiguresOf, AnythingButAnObjectIsAnErrorThatNamesTheProgram) {
  for (const char* printed : {"", "7", "{"}) {
    const auto figures = figures_of({"/bin/echo", printed});
    ASSERT_FALSE(figures) << printed;
    EXPECT_THAT(figures.error().message(), HasSubstr("/bin/echo: exit status 0"));
  }
}

}  // namespace
}  // namespace grey::compare
