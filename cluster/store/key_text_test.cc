#include "cluster/store/key_text.h"

#include <gtest/gtest.h>

namespace grey::cluster {
namespace {

TEST(KeyText, KeysAreEscapedAndCut) {
  EXPECT_EQ(show_key("a\"b\\c\n\xff"), R"("a\"b\\c\x0a\xff")");
  EXPECT_EQ(show_key(std::string(64, 'x')), "\"" + std::string(64, 'x') + "\"");
  EXPECT_EQ(show_key(std::string(65, 'x')), "\"" + std::string(64, 'x') + "...\"");
}

}  // namespace
}  // namespace grey::cluster
