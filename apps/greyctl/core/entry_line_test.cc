#include "apps/greyctl/core/entry_line.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace grey::ctl {
namespace {

std::string why_no_entry(const std::string& line) {
  const auto parsed = parse_entry_line(line);
  EXPECT_TRUE(parsed || parsed.error().code == ErrorCode::usage);
  return parsed ? "" : parsed.error().detail;
}

// Other programs read these lines: docs/entries.md has them.
TEST(EntryLine, IsWhatTheDocumentSays) {
  EXPECT_EQ(print_entry_line({"cart/17", "3 apples\n", 0}),
            "{\"key\":\"cart/17\",\"value\":\"3 apples\\n\"}\n");
  EXPECT_EQ(
      print_entry_line({"\xff", std::string("\0\xfe", 2), 1700000000000}),
      "{\"key_base64\":\"/w==\",\"value_base64\":\"AP4=\",\"expires_at_ms\":1700000000000}\n");
}

TEST(EntryLine, EveryByteComesBack) {
  Random random(7);
  for (int turn = 0; turn < 2000; ++turn) {
    const auto bytes = [&] {
      std::string out(random.below(40), '\0');
      // Half of them mostly text, so that both ways of writing are met.
      const std::uint64_t kinds = random.below(2) == 0 ? 256 : 128;
      for (char& c : out) c = static_cast<char>(random.below(kinds));
      return out;
    };
    const Entry entry{bytes(), bytes(), random.below(3)};
    const std::string line = print_entry_line(entry);
    EXPECT_EQ(line.find('\n'), line.size() - 1) << line;
    const auto back = parse_entry_line(line);
    ASSERT_TRUE(back.has_value()) << line << back.error().detail;
    EXPECT_EQ(*back, entry) << line;
  }
}

TEST(EntryLine, SaysWhatIsWrong) {
  EXPECT_EQ(why_no_entry(R"({"key": "", "value": ""})"), "");
  EXPECT_EQ(why_no_entry("{"), "no JSON object");
  EXPECT_EQ(why_no_entry("[]"), "no JSON object");
  EXPECT_EQ(why_no_entry("{\"key\": \"\xff\", \"value\": \"\"}"), "no JSON object");
  EXPECT_EQ(why_no_entry(R"({"value": "v"})"), "no key");
  EXPECT_EQ(why_no_entry(R"({"key": "k"})"), "no value");
  EXPECT_EQ(why_no_entry(R"({"key": "k", "value": 3})"), "value is no string");
  EXPECT_EQ(why_no_entry(R"({"key": "k", "value": "", "ttl": 3})"), "there is no 'ttl'");
  EXPECT_EQ(why_no_entry(R"({"key": "k", "value_base64": "A"})"),
            "value_base64 is no base64 with padding");
  EXPECT_EQ(why_no_entry(R"({"key": "k", "value": "", "value_base64": ""})"),
            "give value or value_base64, not both");
  for (const char* expiry : {"-1", "0", "1.5", "\"1\"", "null", "253402300800000"}) {
    EXPECT_NE(
        why_no_entry(std::string(R"({"key": "k", "value": "", "expires_at_ms": )") + expiry + "}"),
        "")
        << expiry;
  }
}

}  // namespace
}  // namespace grey::ctl
