#include "apps/greyctl/core/config_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "apps/greyctl/core/json.h"

namespace grey::ctl {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

Settings sample_settings() {
  const Layer layers[] = {
      {{Setting::timeout, {"3s", "--timeout"}}},
      {{Setting::tenant, {"the shop", "GREY_TENANT"}}},
      {{Setting::tenant, {"other", "c.yaml:1"}}, {Setting::cluster_id, {"prod", "c.yaml:2"}}}};
  Settings settings = *settle(layers);
  settings.file = {"c.yaml", true};
  return settings;
}

TEST(ConfigReport, EachSettingHasItsGiver) {
  const Json json = Json::parse(print_settings(sample_settings(), false, OutputFormat::json));
  const auto row = [&json](const std::string& name) {
    for (const Json& one : json["settings"]) {
      if (one["name"] == name) return one;
    }
    return Json();
  };
  EXPECT_EQ(json["settings"].size(), setting_names().size());
  EXPECT_EQ(row("timeout")["source"], "flag");
  EXPECT_EQ(row("tenant")["source"], "environment");
  EXPECT_EQ(row("tenant")["value"], "the shop");
  EXPECT_EQ(row("cluster_id")["source"], "file");
  EXPECT_EQ(row("cluster_id")["where"], "c.yaml:2");
  EXPECT_EQ(row("endpoints")["source"], "default");
  EXPECT_TRUE(row("output")["value"].is_null());
  EXPECT_EQ(json["file"]["exists"], true);
}

TEST(ConfigReport, PeopleGetATable) {
  const std::string text = print_settings(sample_settings(), false, OutputFormat::table);
  EXPECT_THAT(text, ContainsRegex("tenant +the shop +environment +GREY_TENANT\n"));
  EXPECT_THAT(text, ContainsRegex("output +.the command's own. +default\n"));
  EXPECT_THAT(text, HasSubstr("file: c.yaml\n"));
  EXPECT_THAT(text, HasSubstr("greyd check --explain"));
}

TEST(ConfigReport, RawIsForAShell) {
  const std::string text = print_settings(sample_settings(), true, OutputFormat::raw);
  EXPECT_THAT(text, HasSubstr("GREY_TENANT='the shop'\n"));
  EXPECT_THAT(text, Not(HasSubstr("GREY_OUTPUT")));
  EXPECT_THAT(text, Not(HasSubstr("SECRET")));
}

TEST(ConfigReport, ASecretIsNamedAndNeverShown) {
  Settings settings = sample_settings();
  EXPECT_THAT(print_settings(settings, true, OutputFormat::table),
              ContainsRegex("secret +.set, not shown. +environment +GREY_CLIENT_SECRET"));
  settings.secret_file = "client.secret";  // comes first
  EXPECT_THAT(print_settings(settings, true, OutputFormat::table),
              Not(HasSubstr("GREY_CLIENT_SECRET")));
}

}  // namespace
}  // namespace grey::ctl
