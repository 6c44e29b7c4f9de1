#include "apps/tree_copy/source_tree.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/fsuid.h>
#include <unistd.h>

#include <filesystem>

#include "storage/testing/temporary_directory.h"

namespace grey::tree_copy {
namespace {

TEST(SourceTree, FilesAreReadWhole) {
  const storage::TemporaryDirectory root;
  for (const std::size_t bytes : {0, 1, 65'536, 200'000}) {
    const std::string content(bytes, 'x');
    ASSERT_TRUE(write_file(root.path(), "file", content));
    EXPECT_EQ(read_file(root.path(), "file"), content);
  }
  EXPECT_FALSE(read_file(root.path(), "missing"));
}

TEST(SourceTree, AFileThatNoValueCouldHoldIsNotReadIntoMemory) {
  const storage::TemporaryDirectory root;
  ASSERT_TRUE(write_file(root.path(), "image", ""));
  std::filesystem::resize_file(root / "image", 64u << 20);
  EXPECT_TRUE(read_file(root.path(), "image").has_value());
  std::filesystem::resize_file(root / "image", (64u << 20) + 1);
  const auto content = read_file(root.path(), "image");
  ASSERT_FALSE(content.has_value());
  EXPECT_EQ(content.error().code, ErrorCode::value_too_large);
  EXPECT_THAT(content.error().detail, testing::HasSubstr("image"));
}

// This one opens, and its first read fails with EIO.
TEST(SourceTree, AReadThatFailsIsNotTheEndOfTheFile) {
  EXPECT_FALSE(read_file("/proc/self", "mem"));
}

TEST(SourceTree, ADirectoryThatMayNotBeReadIsNamed) {
  using std::filesystem::permissions, std::filesystem::perms;
  const storage::TemporaryDirectory root;
  ASSERT_TRUE(write_file(root.path(), "closed/file", ""));
  ASSERT_TRUE(write_file(root.path(), "open", ""));
  permissions(root.path(), perms(0755));
  permissions(root / "closed", perms::none);
  ::setfsuid(65534);  // permissions do not bind root; for others this does nothing
  const auto tree = scan_tree(root.path());
  const auto closed = scan_tree(root / "closed");
  ::setfsuid(::geteuid());
  permissions(root / "closed", perms::owner_all);

  ASSERT_TRUE(tree);
  EXPECT_EQ(tree->files.size(), 1u);
  EXPECT_THAT(tree->skipped, testing::ElementsAre("closed: Permission denied"));
  EXPECT_FALSE(closed);
}

}  // namespace
}  // namespace grey::tree_copy
