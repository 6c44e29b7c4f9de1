#include "apps/flags/flags.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

namespace grey {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class FlagsTest : public ::testing::Test {
 protected:
  FlagsTest() {
    flags_.add("operation", &operation_, "", {.is_required = true, .choices = {"put", "get"}});
    flags_.add("--keys", &keys_, "how many", {.environment = "GREY_FLAGS_TEST_KEYS"});
    flags_.add("--seconds", &seconds_, "", {.is_positive = true});
    flags_.add("--scale", &scale_, "", {.range = {{1, 8}}});
    flags_.add("--json", &json_, "");
  }
  ~FlagsTest() override { ::unsetenv("GREY_FLAGS_TEST_KEYS"); }

  std::optional<int> parse(std::vector<const char*> words) {
    words.insert(words.begin(), "program");
    return flags_.parse(static_cast<int>(words.size()), words.data());
  }

  Flags flags_{"first words", "last words"};
  std::string operation_;
  std::uint64_t keys_ = 123;
  double seconds_ = 1;
  int scale_ = 1;
  bool json_ = false;
};

TEST_F(FlagsTest, SetsWhatIsGivenAndLeavesTheRest) {
  ASSERT_EQ(parse({"--json", "get", "--seconds", "0.5", "--scale=8"}), std::nullopt);
  EXPECT_EQ(std::tie(operation_, keys_, seconds_, scale_, json_),
            std::tuple("get", 123u, 0.5, 8, true));
}

TEST_F(FlagsTest, AFlagGoesBeforeTheEnvironment) {
  ::setenv("GREY_FLAGS_TEST_KEYS", "7", 1);
  ASSERT_EQ(parse({"get"}), std::nullopt);
  EXPECT_EQ(keys_, 7u);
  ASSERT_EQ(parse({"get", "--keys", "8"}), std::nullopt);
  EXPECT_EQ(keys_, 8u);
}

TEST_F(FlagsTest, WrongUseEndsTheProgram) {
  EXPECT_EQ(parse({}), 1);
  EXPECT_EQ(parse({"swap"}), 1);
  for (const char* wrong :
       {"--keys=-1", "--keys=x", "--seconds=0", "--scale=0", "--scale=9", "--x"}) {
    EXPECT_EQ(parse({"get", wrong}), 1) << wrong;
  }
}

TEST_F(FlagsTest, NoNumberIsTakenForAnother) {
  for (const char* wrong : {"", "010", "0x10", " 1", "18446744073709551616"}) {
    EXPECT_EQ(parse({"get", "--keys", wrong}), 1) << wrong;
  }
  EXPECT_EQ(parse({"get", "--scale", "010"}), 1);
  EXPECT_EQ(parse({"get", "--seconds", "inf"}), 1);
  for (const char* right : {"0", "10", "18446744073709551615"}) {
    EXPECT_EQ(parse({"get", "--keys", right}), std::nullopt);
    EXPECT_EQ(std::to_string(keys_), right);
  }
}

TEST_F(FlagsTest, HelpShowsDefaults) {
  ::testing::internal::CaptureStdout();
  EXPECT_EQ(parse({"--help"}), 0);
  EXPECT_THAT(::testing::internal::GetCapturedStdout(),
              AllOf(HasSubstr("first words"), HasSubstr("123"), HasSubstr("how many"),
                    HasSubstr("last words")));
}

}  // namespace
}  // namespace grey
