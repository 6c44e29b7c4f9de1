#include "storage/data_directory/data_directory.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "storage/testing/temporary_directory.h"

namespace grey::storage {
namespace {

const DirectoryOwner owner{"demo", 3, "rocksdb", 77};

Status make_engine(const std::string& path) {
  EXPECT_FALSE(std::filesystem::exists(path));
  std::filesystem::create_directory(path);
  return {};
}

void write(const std::string& path, std::string_view content) { std::ofstream(path) << content; }

template <typename T>
ErrorCode code(const Result<T>& result) {
  return result ? ErrorCode::ok : result.error().code;
}

bool says(const Error& error, std::string_view text) {
  return error.detail.find(text) != std::string::npos;
}

class DataDirectoryTest : public ::testing::Test {
 protected:
  Status init() { return DataDirectory::init(path_, owner, 1234, make_engine); }

  TemporaryDirectory parent_;
  const std::string path_ = parent_ / "node/data";
};

TEST_F(DataDirectoryTest, EveryStartIsANewIncarnation) {
  ASSERT_TRUE(init());
  EXPECT_EQ(DataDirectory::inspect(path_), (DirectoryIdentity{owner, 0, 1234}));
  for (std::uint64_t start = 1; start <= 3; ++start) {
    const auto directory = DataDirectory::open(path_, owner);
    ASSERT_TRUE(directory) << directory.error().message();
    EXPECT_EQ(directory->identity(), (DirectoryIdentity{owner, start, 1234}));
    EXPECT_EQ(DataDirectory::inspect(path_)->incarnation, start) << "durable before it is used";
    EXPECT_EQ(directory->engine_path(), path_ + "/engine");
  }
}

TEST_F(DataDirectoryTest, InitTakesAnEmptyDirectoryButNoOther) {
  std::filesystem::create_directories(path_ + "/lost+found");
  EXPECT_TRUE(init());
  const auto again = init();
  EXPECT_EQ(code(again), ErrorCode::not_empty);
  EXPECT_TRUE(says(again.error(), "node 3 of cluster demo")) << again.error().message();

  const std::string other = parent_ / "home";
  std::filesystem::create_directory(other);
  write(other + "/thesis.txt", "precious");
  const auto foreign = DataDirectory::init(other, owner, 0, make_engine);
  EXPECT_EQ(code(foreign), ErrorCode::not_empty);
  EXPECT_TRUE(says(foreign.error(), "thesis.txt"));
  EXPECT_FALSE(std::filesystem::exists(other + "/lock")) << "left untouched";
  EXPECT_EQ(code(DataDirectory::init(other + "/thesis.txt", owner, 0, make_engine)),
            ErrorCode::not_empty);
}

TEST_F(DataDirectoryTest, WhatWasNotInitialisedDoesNotOpen) {
  EXPECT_EQ(code(DataDirectory::open(path_, owner)), ErrorCode::storage_uninitialised);
  std::filesystem::create_directories(path_);
  EXPECT_EQ(code(DataDirectory::open(path_, owner)), ErrorCode::storage_uninitialised);
  EXPECT_TRUE(std::filesystem::is_empty(path_)) << "left untouched";
}

TEST_F(DataDirectoryTest, AnInterruptedInitIsNotAnInitialisedDirectoryAndCanBeRepeated) {
  const auto broken = DataDirectory::init(path_, owner, 0, [](const std::string& engine) {
    std::filesystem::create_directory(engine);
    write(engine + "/half", "");
    return fail(ErrorCode::storage_full, "no room");
  });
  EXPECT_EQ(code(broken), ErrorCode::storage_full);
  const auto opened = DataDirectory::open(path_, owner);
  EXPECT_EQ(code(opened), ErrorCode::storage_uninitialised);
  EXPECT_TRUE(says(opened.error(), "interrupted"));
  EXPECT_TRUE(init());
  EXPECT_FALSE(std::filesystem::exists(path_ + "/engine/half"));
  EXPECT_TRUE(DataDirectory::open(path_, owner));
}

TEST_F(DataDirectoryTest, AnotherNodesDataIsForeign) {
  ASSERT_TRUE(init());
  for (const auto& other :
       {DirectoryOwner{"demo", 4, "rocksdb", 77}, DirectoryOwner{"prod", 3, "rocksdb", 77},
        DirectoryOwner{"demo", 3, "sqlite", 77}, DirectoryOwner{"demo", 3, "rocksdb", 78}}) {
    const auto opened = DataDirectory::open(path_, other);
    ASSERT_EQ(code(opened), ErrorCode::storage_foreign);
    EXPECT_TRUE(says(opened.error(), owner.to_string())) << opened.error().message();
    EXPECT_TRUE(says(opened.error(), other.to_string())) << opened.error().message();
  }
  EXPECT_EQ(DataDirectory::inspect(path_)->incarnation, 0u);
}

TEST_F(DataDirectoryTest, OneProcessAtATime) {
  ASSERT_TRUE(init());
  auto first = DataDirectory::open(path_, owner);
  ASSERT_TRUE(first);
  const auto second = DataDirectory::open(path_, owner);
  EXPECT_EQ(code(second), ErrorCode::storage_locked);
  EXPECT_TRUE(says(second.error(), "process " + std::to_string(::getpid())));
  EXPECT_EQ(DataDirectory::inspect(path_)->incarnation, 1u);
  first = fail(ErrorCode::cancelled);  // closes it
  EXPECT_TRUE(DataDirectory::open(path_, owner));
}

TEST_F(DataDirectoryTest, VanishedEngineDataIsNoFreshStart) {
  ASSERT_TRUE(init());
  std::filesystem::remove_all(path_ + "/engine");
  EXPECT_EQ(code(DataDirectory::open(path_, owner)), ErrorCode::storage_corrupt);
}

TEST_F(DataDirectoryTest, ADamagedIdentityIsCorrupt) {
  ASSERT_TRUE(init());
  std::filesystem::remove(path_ + "/identity.copy");
  write(path_ + "/identity", std::string(5000, 'x'));
  EXPECT_EQ(code(DataDirectory::open(path_, owner)), ErrorCode::storage_corrupt);
  write(path_ + "/identity", "");
  EXPECT_EQ(code(DataDirectory::open(path_, owner)), ErrorCode::storage_corrupt);
}

TEST_F(DataDirectoryTest, TheCopyOfADamagedIdentityTakesItsPlaceAndNoIncarnationIsUsedTwice) {
  ASSERT_TRUE(init());
  ASSERT_TRUE(DataDirectory::open(path_, owner));
  write(path_ + "/identity", "damaged");
  EXPECT_EQ(DataDirectory::open(path_, owner)->identity().incarnation, 2u);
  write(path_ + "/identity.copy", "damaged");
  EXPECT_EQ(DataDirectory::open(path_, owner)->identity().incarnation, 3u);
}

// ---- damaged engines ---------------------------------------------------------------------------

TEST_F(DataDirectoryTest, ADamagedEngineIsSetAsideOnceAndItsMemoryIsLost) {
  ASSERT_TRUE(init());
  for (const std::string_view content : {"first", "second"}) {
    auto directory = DataDirectory::open(path_, owner);
    write(path_ + "/engine/data", content);
    ASSERT_TRUE(directory->replace_engine(make_engine));
    EXPECT_TRUE(std::filesystem::is_empty(path_ + "/engine"));
    EXPECT_TRUE(directory->memory_lost());
    EXPECT_EQ(directory->lost_memory(), "");
  }
  std::string kept;
  std::ifstream(path_ + "/damaged/engine/data") >> kept;
  EXPECT_EQ(kept, "first");
  EXPECT_FALSE(std::filesystem::exists(path_ + "/damaged/engine.surplus"));
}

// As after a SIGKILL at each step of it.
TEST_F(DataDirectoryTest, AnInterruptedReplacementIsCompletedOrHasNotBegun) {
  ASSERT_TRUE(init());
  write(path_ + "/engine/data", "damaged");
  (void)DataDirectory::open(path_, owner)->replace_engine([](const std::string&) {
    return fail(ErrorCode::storage_full);
  });
  std::filesystem::create_directory(path_ + "/engine.new");
  EXPECT_TRUE(DataDirectory::open(path_, owner)->memory_lost());
  EXPECT_TRUE(std::filesystem::exists(path_ + "/engine/data"));
  EXPECT_FALSE(std::filesystem::exists(path_ + "/engine.new"));

  std::filesystem::create_directory(path_ + "/engine.new");
  std::filesystem::create_directory(path_ + "/damaged");
  std::filesystem::rename(path_ + "/engine", path_ + "/damaged/engine");
  ASSERT_TRUE(DataDirectory::open(path_, owner));
  EXPECT_TRUE(std::filesystem::is_empty(path_ + "/engine"));
}

TEST_F(DataDirectoryTest, AnEmptyEngineIsNotTakenUnlessTheLossIsNoted) {
  ASSERT_TRUE(init());
  std::filesystem::rename(path_ + "/engine", path_ + "/engine.new");
  EXPECT_EQ(code(DataDirectory::open(path_, owner)), ErrorCode::storage_corrupt);
}

TEST_F(DataDirectoryTest, WhatIsLostAddsUp) {
  ASSERT_TRUE(init());
  auto directory = DataDirectory::open(path_, owner);
  ASSERT_TRUE(directory->note_memory_loss("some"));
  ASSERT_TRUE(directory->note_memory_loss("more"));
  EXPECT_EQ(directory->lost_memory(), "some\nmore\n");
  ASSERT_TRUE(directory->note_memory_loss(""));
  ASSERT_TRUE(directory->note_memory_loss("more"));
  EXPECT_EQ(directory->lost_memory(), "") << "everything";
}

TEST_F(DataDirectoryTest, DamagedFilesAreKeptButNotWithoutEnd) {
  ASSERT_TRUE(init());
  const auto directory = DataDirectory::open(path_, owner);
  for (int i = 0; i < 30; ++i) {
    const std::string name = std::to_string(i) + ".sst";
    write(path_ + "/engine/" + name, "damaged");
    ASSERT_TRUE(directory->keep_damaged(name));
  }
  EXPECT_TRUE(std::filesystem::exists(path_ + "/damaged/0.sst"));
  EXPECT_FALSE(std::filesystem::exists(path_ + "/damaged/29.sst"));
}

// Permissions do not bind root, so a child without privileges looks.
TEST_F(DataDirectoryTest, AReadOnlyDirectoryIsNamedAsSuch) {
  ASSERT_TRUE(init());
  namespace fs = std::filesystem;
  for (const auto& directory : {parent_.path(), parent_ / "node", path_}) {
    fs::permissions(directory, fs::perms(0555));
  }
  fs::permissions(path_ + "/lock", fs::perms(0444));
  fs::permissions(path_ + "/identity", fs::perms(0444));
  const pid_t child = ::fork();
  if (child == 0) {
    if (::geteuid() == 0 && ::setuid(65534) != 0) ::_exit(3);
    const bool open = code(DataDirectory::open(path_, owner)) == ErrorCode::storage_read_only;
    const bool made = code(DataDirectory::init(parent_ / "new", owner, 0, make_engine)) ==
                      ErrorCode::storage_read_only;
    ::_exit((open ? 0 : 1) + (made ? 0 : 2));
  }
  int status = -1;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
  for (const auto& directory : {parent_.path(), parent_ / "node", path_}) {
    fs::permissions(directory, fs::perms(0755));
  }
}

TEST_F(DataDirectoryTest, AReplacedDiskSaysThatItsMemoryIsLostUntilThatIsNoted) {
  constexpr std::int64_t later = 1'790'000'000'000'000'000;
  ASSERT_TRUE(DataDirectory::replace(path_, owner, later, make_engine));
  for (std::uint64_t start = 1; start <= 2; ++start) {
    auto directory = DataDirectory::open(path_, owner);
    ASSERT_TRUE(directory) << directory.error().message();
    EXPECT_EQ(directory->identity().incarnation, 1'790'000'000'000u + start);
    EXPECT_TRUE(directory->memory_lost());
  }
  ASSERT_TRUE(DataDirectory::open(path_, owner)->end_memory_loss());
  EXPECT_FALSE(DataDirectory::open(path_, owner)->memory_lost());
}

TEST_F(DataDirectoryTest, ADirectoryThatWentBackKeepsItsDataAndIsNoneTheLessForgetful) {
  ASSERT_TRUE(init());
  EXPECT_FALSE(DataDirectory::open(path_, owner)->memory_lost());
  write(path_ + "/engine/data", "old");
  DirectoryOwner other = owner;
  other.node = 4;
  EXPECT_EQ(code(DataDirectory::replace(path_, other, 5'000'000, make_engine)),
            ErrorCode::storage_foreign);
  {
    const auto in_use = DataDirectory::open(path_, owner);
    EXPECT_EQ(code(DataDirectory::replace(path_, owner, 5'000'000, make_engine)),
              ErrorCode::storage_locked);
  }
  ASSERT_TRUE(DataDirectory::replace(path_, owner, 5'000'000, make_engine));
  EXPECT_TRUE(std::filesystem::exists(path_ + "/engine/data"));
  const auto directory = DataDirectory::open(path_, owner);
  EXPECT_TRUE(directory->memory_lost());
  EXPECT_EQ(directory->identity().incarnation, 6u);  // 5 ms, and this start
}

TEST_F(DataDirectoryTest, AnEngineThatIsGoneIsReplacedAsTheErrorSays) {
  ASSERT_TRUE(init());
  std::filesystem::remove_all(path_ + "/engine");
  EXPECT_TRUE(says(DataDirectory::open(path_, owner).error(), "greyd init --replace"));
  ASSERT_TRUE(DataDirectory::replace(path_, owner, 0, make_engine));
  const auto directory = DataDirectory::open(path_, owner);
  ASSERT_TRUE(directory) << directory.error().message();
  EXPECT_TRUE(directory->memory_lost());
}

TEST_F(DataDirectoryTest, AnOwnerThatCannotBeWrittenDownIsRefused) {
  for (const auto& bad :
       {DirectoryOwner{"", 1, "rocksdb"}, DirectoryOwner{"two words", 1, "rocksdb"},
        DirectoryOwner{"line\nbreak", 1, "rocksdb"},
        DirectoryOwner{std::string(65, 'x'), 1, "rocksdb"}, DirectoryOwner{"demo", 0, "rocksdb"},
        DirectoryOwner{"demo", 1, ""}}) {
    EXPECT_EQ(code(DataDirectory::init(path_, bad, 0, make_engine)), ErrorCode::config_bad_value);
  }
  EXPECT_FALSE(std::filesystem::exists(path_));
}

}  // namespace
}  // namespace grey::storage
