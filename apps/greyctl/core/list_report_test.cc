#include "apps/greyctl/core/list_report.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace grey::ctl {
namespace {

ListPage sample_page() {
  ListPage page;
  page.keys = {{"a b", {1, 2, 3}, "one"}, {std::string("\xff\n", 2), {1, 2, 4}, "two"}};
  return page;
}

std::string all_of(OutputFormat format, bool values, std::size_t limit = 100, char end = '\n') {
  ListPrinter printer(format, values, end);
  std::string out = printer.page(sample_page(), limit);
  return out + printer.finish(std::nullopt, true).out;
}

TEST(ListReport, RawIsTheKeysAsTheyAre) {
  EXPECT_EQ(all_of(OutputFormat::raw, false), "a b\n\xff\n\n");
  EXPECT_EQ(all_of(OutputFormat::raw, false, 100, '\0'), std::string("a b\0\xff\n\0", 7));
}

TEST(ListReport, PeopleSeeAKeyOnEachLineWithoutControlCharacters) {
  EXPECT_EQ(all_of(OutputFormat::table, false), "a b\n\\xff\\x0a\n");
  EXPECT_EQ(all_of(OutputFormat::table, true), "a b\tone\n\\xff\\x0a\ttwo\n");
}

TEST(ListReport, PeopleAreToldHowManyAndWhereToGoOn) {
  ListPrinter printer(OutputFormat::table, false, '\n');
  printer.page(sample_page(), 1);
  EXPECT_EQ(printer.finish("a b", true).err, "1 key; there may be more: --after 'a b'\n");
}

TEST(ListReport, EachLineOfNdjsonIsAKey) {
  const std::string out = all_of(OutputFormat::ndjson, true);
  const auto first = nlohmann::json::parse(out.substr(0, out.find('\n')));
  EXPECT_EQ(first["key"], "a b");
  EXPECT_EQ(first["value"], "one");
  const auto second = nlohmann::json::parse(out.substr(out.find('\n') + 1));
  EXPECT_EQ(second["key_base64"], "/wo=");
}

TEST(ListReport, JsonIsOneDocumentHoweverItEnds) {
  for (const std::size_t limit : {0u, 1u, 2u}) {
    const auto document = nlohmann::json::parse(all_of(OutputFormat::json, false, limit));
    EXPECT_EQ(document["keys"].size(), limit);
    EXPECT_EQ(document["count"], limit);
    EXPECT_EQ(document["complete"], true);
    EXPECT_FALSE(document.contains("next"));
  }
  ListPrinter printer(OutputFormat::json, false, '\n');
  std::string out = printer.page(sample_page(), 1);
  out += printer.finish("a b", false).out;
  const auto document = nlohmann::json::parse(out);
  EXPECT_EQ(document["complete"], false);
  EXPECT_EQ(document["next"], "a b");
}

TEST(ListReport, PagesAreOneListing) {
  ListPrinter printer(OutputFormat::json, false, '\n');
  std::string out = printer.page(sample_page(), 100);
  out += printer.page(sample_page(), 1);
  out += printer.finish(std::nullopt, true).out;
  EXPECT_EQ(nlohmann::json::parse(out)["keys"].size(), 3u);
}

}  // namespace
}  // namespace grey::ctl
