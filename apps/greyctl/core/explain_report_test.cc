#include "apps/greyctl/core/explain_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "apps/greyctl/core/json.h"

namespace grey::ctl {
namespace {

using ::testing::HasSubstr;

ExplainResult sample_explanation() {
  ExplainResult told;
  told.token = ~std::uint64_t{0};
  told.range_end = 5;
  told.home = 2;
  told.outlook = ReadOutlook::value;
  told.sentence = "a read would succeed";
  told.replicas = {{.node = 2,
                    .state = HeldState::value,
                    .promised = {1, 7, 2, 3, 43},
                    .accepted = {1, 7, 2, 3, 42},
                    .version = {1, 2, 3},
                    .value_bytes = 8,
                    .value_hash = "0123",
                    .why = {}},
                   {.node = 1,
                    .promised = {},
                    .accepted = {},
                    .version = {},
                    .value_hash = {},
                    .why = "connection refused\x1b"}};
  return told;
}

TEST(ExplainReport, PeopleSeeEachReplicaAndTheSentence) {
  const std::string text =
      print_explanation("shop", "a\x1b", sample_explanation(), OutputFormat::table);
  EXPECT_THAT(text, HasSubstr("key 'a\\x1b' of tenant 'shop'"));
  EXPECT_THAT(text, HasSubstr("token ffffffffffffffff, range 0000000000000000 to "
                              "0000000000000005, home node 2"));
  EXPECT_THAT(text, HasSubstr("      2  value      1.7.n2.3.43  1.7.n2.3.42      8  0123\n"));
  EXPECT_THAT(text, HasSubstr("node 1: connection refused\\x1b\n"));
  EXPECT_TRUE(text.ends_with("a read would succeed\n"));
}

TEST(ExplainReport, WithoutAHomeItSaysWhoIsNext) {
  ExplainResult told = sample_explanation();
  told.home = 0;
  EXPECT_THAT(print_explanation("shop", "k", told, OutputFormat::table),
              HasSubstr("home none yet (node 2 with its next write)"));
}

TEST(ExplainReport, ProgramsGetTheSame) {
  const Json json =
      Json::parse(print_explanation("shop", "k", sample_explanation(), OutputFormat::ndjson));
  EXPECT_EQ(json["schema"], "grey/explain/1");
  EXPECT_EQ(json["home"], 2);
  EXPECT_EQ(json["read"], "value");
  EXPECT_EQ(json["replicas"][0]["accepted"], "1.7.n2.3.42");
  EXPECT_EQ(json["replicas"][1]["state"], "no_answer");
  EXPECT_FALSE(json["replicas"][1].contains("value_bytes"));
  EXPECT_EQ(print_explanation("shop", "k", sample_explanation(), OutputFormat::raw),
            "a read would succeed\n");
}

TEST(ExplainReport, OnlyAReadThatWouldFailIsAFailure) {
  ExplainResult told = sample_explanation();
  EXPECT_EQ(exit_code_of(told), ExitCode::ok);
  told.outlook = ReadOutlook::finishes_write;
  EXPECT_EQ(exit_code_of(told), ExitCode::ok);
  told.outlook = ReadOutlook::no_quorum;
  EXPECT_EQ(exit_code_of(told), ExitCode::no_quorum);
}

}  // namespace
}  // namespace grey::ctl
