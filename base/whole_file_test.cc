#include "base/whole_file.h"

#include <gtest/gtest.h>

namespace grey {
namespace {

TEST(WholeFile, OneWithoutEndIsRefusedAtTheLimit) {
  const auto value = read_whole_file("/dev/zero", 100'000);
  ASSERT_FALSE(value.has_value());
  EXPECT_EQ(value.error().code, ErrorCode::value_too_large);
  EXPECT_EQ(value.error().detail, "'/dev/zero' has more than 100000 bytes");
  const auto config = read_config_file("/dev/zero");
  ASSERT_FALSE(config.has_value());
  EXPECT_EQ(config.error().code, ErrorCode::file_error);
}

TEST(WholeFile, WhatCannotBeReadIsNotEmpty) {
  EXPECT_EQ(read_whole_file("/dev/null", 0), "");
  const auto directory = read_whole_file("/", 100);
  ASSERT_FALSE(directory.has_value());
  EXPECT_EQ(directory.error().detail, "cannot read '/': Is a directory");
}

}  // namespace
}  // namespace grey
