// The journal alone: what a crash may leave of it, and what it never may.
#include "storage/rocksdb/journal.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <optional>

#include "storage/testing/temporary_directory.h"
#include "tests/storage/faulty_file_system.h"

namespace grey::storage {
namespace {

class JournalTest : public ::testing::Test {
 protected:
  Status open(std::uint64_t file_bytes = 4 * journal_block_bytes) {
    journal_.reset();
    replayed_.clear();
    kept_ = std::make_shared<KeptFiles>();
    auto journal = Journal::open(
        {.directory = directory_ / "", .files = disk_, .file_bytes = file_bytes, .kept = kept_},
        [this](ByteView data, const GroupPlace&) {
          replayed_.emplace_back(data);
          return KeptList();
        });
    if (!journal) return std::unexpected(journal.error());
    journal_ = *std::move(journal);
    return replayed_.empty() ? Status() : journal_->checkpoint(0);
  }
  int files() const {
    int count = 0;
    for (const auto& entry : std::filesystem::directory_iterator(directory_ / "")) {
      count += entry.path().extension() == ".journal";
    }
    return count;
  }

  /// As the cleaner does. Returns how many.
  int remove_surplus() {
    int count = 0;
    while (const auto file = kept_->take_surplus()) {
      EXPECT_TRUE(std::filesystem::remove(journal_path(directory_ / "", *file)));
      ++count;
    }
    return count;
  }

  TemporaryDirectory directory_;
  std::shared_ptr<KeptFiles> kept_;
  const std::shared_ptr<FaultyFileSystem> disk_ = std::make_shared<FaultyFileSystem>();
  std::unique_ptr<Journal> journal_;
  std::vector<Bytes> replayed_;
};

TEST_F(JournalTest, FilesThatTablesMakeSuperfluousAreWrittenOver) {
  ASSERT_TRUE(open());
  for (std::uint64_t i = 1; i <= 200; ++i) {
    ASSERT_TRUE(journal_->write("group " + std::to_string(i)));
    journal_->note_applied(i);
    if (i > 6) journal_->note_flushed(i - 6);
  }
  EXPECT_LE(files(), 4);
  ASSERT_TRUE(open());
  ASSERT_GE(replayed_.size(), 6u);
  EXPECT_LE(replayed_.size(), 13u);
  EXPECT_EQ(replayed_.back(), "group 200");
}

class JournalRoom : public JournalTest {
 protected:
  /// Free ones here and in KeptFiles, two that are needed, and one that is being made.
  static constexpr int files_enough = 8 + 8 + 2 + 1;

  void SetUp() override { ASSERT_TRUE(open()); }
  void write(ByteView data) {
    ASSERT_TRUE(journal_->write(data));
    journal_->note_applied(++written_);
  }
  void fill_and_flush(int files) {
    for (int group = 0; group < 4 * files; ++group) write("x");
    journal_->note_flushed(written_);
  }

  std::uint64_t written_ = 0;
};

TEST_F(JournalRoom, APeakIsGivenBackOnceADurableGroupSaysThatItIsOver) {
  fill_and_flush(50);
  EXPECT_EQ(remove_surplus(), 0);
  write("after");
  remove_surplus();
  EXPECT_LE(files(), files_enough);
  ASSERT_TRUE(open());
  EXPECT_EQ(replayed_, std::vector<Bytes>{"after"});
}

TEST_F(JournalRoom, APeakDoesNotOutlastAStart) {
  fill_and_flush(50);
  ASSERT_TRUE(open());
  remove_surplus();
  EXPECT_LE(files(), files_enough);
  EXPECT_TRUE(open());
}

TEST_F(JournalRoom, FilesThatAreTooSmallForAGroupAreNotHoarded) {
  fill_and_flush(50);
  write("after");
  write(Bytes(100'000, 'L'));
  remove_surplus();
  EXPECT_LE(files(), files_enough);
}

TEST_F(JournalRoom, NoFileIsMadeWhileOneIsFree) {
  fill_and_flush(50);
  ASSERT_TRUE(open());
  ASSERT_TRUE(open());  // what the first start has begun to make is there now
  const int before = files();
  fill_and_flush(30);
  journal_.reset();
  EXPECT_EQ(files(), before);
}

// A flush is asked for after eight files, and takes its time.
TEST_F(JournalRoom, UsualRoundsRemoveNothing) {
  for (int round = 0; round < 5; ++round) {
    fill_and_flush(12);
    write("after");
    EXPECT_EQ(remove_surplus(), 0);
  }
}

TEST_F(JournalTest, WhatWasTakenBackIsNotReplayed) {
  ASSERT_TRUE(open());
  for (const char* data : {"one", "two", "three"}) {
    ASSERT_TRUE(journal_->write(data));
    if (Bytes(data) == "two") {
      ASSERT_TRUE(journal_->cancel());
    } else {
      journal_->note_applied(data[0] == 'o' ? 1 : 2);
    }
  }
  ASSERT_TRUE(open());
  EXPECT_EQ(replayed_, (std::vector<Bytes>{"one", "three"}));
}

TEST_F(JournalTest, AMissingFileIsNoticed) {
  ASSERT_TRUE(open());
  for (std::uint64_t i = 1; i <= 12; ++i) {
    ASSERT_TRUE(journal_->write("x"));
    journal_->note_applied(i);
  }
  journal_.reset();
  ASSERT_GE(files(), 3);
  std::filesystem::remove(directory_ / "2.journal");
  const Status opened = open();
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code, ErrorCode::storage_corrupt) << opened.error().message();
}

class JournalEnd : public JournalTest {
 protected:
  /// Into more than one file; returns the newest.
  std::string write_and_close() {
    EXPECT_TRUE(open());
    for (std::uint64_t i = 1; i <= 6; ++i) {
      EXPECT_TRUE(journal_->write("x"));
      journal_->note_applied(i);
    }
    return std::exchange(journal_, nullptr)->path();
  }
  ErrorCode opening() {
    const Status opened = open();
    return opened ? ErrorCode::ok : opened.error().code;
  }
  const std::string mark_ = directory_ / "journal.mark";
};

TEST_F(JournalEnd, TheNewestFileIsMissed) {
  std::filesystem::remove(write_and_close());
  EXPECT_EQ(opening(), ErrorCode::storage_corrupt);
  for (int i = 1; i < 9; ++i)
    std::filesystem::remove(directory_ / (std::to_string(i) + ".journal"));
  EXPECT_EQ(opening(), ErrorCode::storage_corrupt) << "and all of them";
}

TEST_F(JournalEnd, ItIsMissedIfItWasCutOffBetweenTwoGroups) {
  std::filesystem::resize_file(write_and_close(), journal_block_bytes);
  EXPECT_EQ(opening(), ErrorCode::storage_corrupt);
}

TEST_F(JournalEnd, AJournalWithoutAMarkIsReadAndGetsOne) {
  write_and_close();
  ASSERT_TRUE(std::filesystem::remove(mark_));
  ASSERT_TRUE(open());
  EXPECT_EQ(replayed_.size(), 6u);
  std::filesystem::remove(std::exchange(journal_, nullptr)->path());
  EXPECT_EQ(opening(), ErrorCode::storage_corrupt);
}

TEST_F(JournalEnd, AMarkThatAnEarlierBuildHasLeftBehindIsNoDamage) {
  write_and_close();
  ASSERT_TRUE(JournalMarkFile(*disk_, directory_ / "").write({.file = 99, .first_group = 2}));
  EXPECT_EQ(opening(), ErrorCode::ok);
}

TEST_F(JournalTest, AGroupMayBeLargerThanAFile) {
  ASSERT_TRUE(open());
  const Bytes large(100'000, 'L');
  for (const Bytes& data : {Bytes("small"), large, Bytes("small")}) {
    ASSERT_TRUE(journal_->write(data));
    journal_->note_applied(1);
  }
  ASSERT_TRUE(open());
  EXPECT_EQ(replayed_, (std::vector<Bytes>{"small", large, "small"}));
}

// Otherwise a start would not know of them, and the file would be written over.
TEST_F(JournalTest, AFileWithValuesIsReadUntilTheirListIsDurable) {
  KeptList values;
  values.add("key", JournalReference{.file = 1, .group = 1, .place = 24, .value_bytes = 5000});
  disk_->set({.suffix = ".kept", .append = rocksdb::IOStatus::IOError("no list")});
  ASSERT_TRUE(open());
  for (const std::size_t count : {3, 30}) {  // while the file is written, and long after
    for (std::size_t i = 1; i <= count; ++i) {
      ASSERT_TRUE(journal_->write(std::to_string(i)));
      journal_->note_applied(i, i == 1 ? values : KeptList());
      journal_->note_flushed(i);
    }
    ASSERT_TRUE(open());
    ASSERT_EQ(replayed_.size(), count);
    EXPECT_EQ(replayed_.front(), "1");
  }
}

// What was written and is not known to be in tables comes back after any crash: all of it, in
// order, and nothing that came before what comes back first is missing.
TEST_F(JournalTest, NoPowerCutLosesOrReordersAnything) {
  Random random(5);
  std::uint64_t newest = 0;  // that was completed
  std::uint64_t flushed = 0;
  int torn = 0;
  for (int life = 0; life < 300; ++life) {
    if (const Status opened = open(); !opened) FAIL() << life << opened.error().message();
    std::uint64_t expected = newest;
    if (!replayed_.empty()) {
      expected = std::stoull(replayed_.front());
      ASSERT_LE(expected, flushed + 1) << "life " << life;
      for (const Bytes& data : replayed_) ASSERT_EQ(std::stoull(data), expected++);
      --expected;
      ASSERT_GE(expected, newest) << "life " << life;
      ASSERT_LE(expected, newest + 1) << "life " << life;
    } else {
      ASSERT_EQ(newest, flushed) << "life " << life;
    }
    newest = flushed = expected;  // replayed means flushed
    journal_->note_flushed(flushed);
    const std::uint64_t groups = random.below(random.chance(0.3) ? 3 : 40);
    for (std::uint64_t i = 0; i <= groups; ++i) {
      if (i == groups) {
        // The power goes while the last one is written: all its sectors, some, or none are there.
        disk_->set({.suffix = ".journal", .sync = rocksdb::IOStatus::IOError("the power is cut")});
      }
      const Bytes data = std::to_string(newest + 1) + Bytes(random.below(9000), ' ');
      const auto written = journal_->write(data);
      ASSERT_EQ(written.has_value(), i < groups);
      if (!written) break;
      journal_->note_applied(++newest);
      if (random.chance(0.2)) {
        flushed = random.between(flushed, newest);
        journal_->note_flushed(flushed);
      }
    }
    journal_.reset();
    const std::uint64_t lost = disk_->lost_bytes();
    disk_->restore_power(random);
    torn += disk_->lost_bytes() > lost;
    disk_->heal();
  }
  EXPECT_GT(torn, 100);
  EXPECT_LT(files(), 40);
}

}  // namespace
}  // namespace grey::storage
