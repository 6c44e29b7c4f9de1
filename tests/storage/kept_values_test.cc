// Values that stay in the journal: where they are, when their files go, and what damage does.
#include "storage/rocksdb/kept_values.h"

#include <algorithm>
#include <map>
#include <thread>

#include "storage/journal_format.h"
#include "storage/rocksdb/aligned_memory.h"
#include "storage/rocksdb/journal_files.h"
#include "storage/rocksdb/kept_files.h"
#include "storage/rocksdb/kept_reader.h"
#include "tests/storage/rocksdb_fixture.h"

namespace grey::storage {
namespace {

class KeptValues : public RocksDbFixture {
 protected:
  static constexpr std::uint64_t file_bytes = 64u << 10;
  static constexpr std::size_t value_bytes = 8000;

  KeptValues() {
    options_.journal_bytes_max = 8 * file_bytes;
    options_.value_check_interval = std::chrono::microseconds(200);
  }

  static Bytes value_of(int number, int version) {
    const Bytes begin = std::to_string(number) + "/" + std::to_string(version) + " ";
    return begin + Bytes(value_bytes - begin.size(), static_cast<char>('a' + version % 26));
  }
  void put_all(int count, int version) {
    for (int i = 0; i < count; ++i) change("k" + std::to_string(i), value_of(i, version));
  }
  void expect_all(int count, int version, const Snapshot* snapshot = nullptr) {
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(read("k" + std::to_string(i), snapshot) == value_of(i, version)) << i;
    }
  }
  /// Those of the journal that this process has open for reading, also removed ones.
  std::vector<std::string> files_being_read() const {
    namespace fs = std::filesystem;
    std::vector<std::string> paths;
    for (const auto& link : fs::directory_iterator("/proc/self/fd")) {
      std::error_code closed;
      const std::string path = fs::read_symlink(link, closed);
      const fs::perms mode = fs::symlink_status(link, closed).permissions();
      if (!closed && path.starts_with(path_) && path.contains(".journal") &&
          (mode & fs::perms::owner_write) == fs::perms::none) {
        paths.push_back(path);
      }
    }
    return paths;
  }
  /// Goes on with small commits, as a node does, until the journal has only so many files.
  void await_files(std::size_t count_max) {
    while (files(".journal").size() > count_max) {
      change("small", "s");
      std::this_thread::sleep_for(std::chrono::microseconds(100));
    }
  }
};

TEST_F(KeptValues, DoNotPassMemoryAndTables) {
  const std::uint64_t before = engine_->counters().memtable_bytes;
  constexpr int count = 400;
  put_all(count, 0);
  EXPECT_LT(engine_->counters().memtable_bytes, before + count * value_bytes / 2);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_GE(engine_->counters().table_bytes, count * value_bytes) << "the journal's files count";
  for (const std::string& table : files(".sst")) {
    EXPECT_LT(std::filesystem::file_size(table), count * value_bytes / 4);
  }
  expect_all(count, 0);
}

// The journal takes 720 KB, and 512 KB of small commits are allowed. But tables would not take
// these values over.
TEST_F(KeptValues, DoNotHaveTablesWrittenEarly) {
  put_all(60, 0);
  EXPECT_EQ(files(".sst"), std::vector<std::string>());
}

TEST_F(KeptValues, LookingLikeReferencesAreValues) {
  const Bytes reference = store_reference(JournalReference{1, 2, 3, 4});
  for (const Bytes& value :
       {reference, reference + Bytes(value_bytes, 'r'), Bytes(value_mark) + Bytes(5000, 'm')}) {
    change("a", value);
    EXPECT_TRUE(read("a") == value);
    const Peeked peeked = peek({"a"}, 2 * value_bytes).at(0);
    EXPECT_TRUE(!peeked.is_known || peeked.value == value);
    ASSERT_EQ(reopening(), ErrorCode::ok);
    EXPECT_TRUE(read("a") == value);
  }
}

// 20 values are in use: 160 KB, or three files. Twice that, two that are never worth it, those that
// are being cleaned, the journal proper with what it has just released, and free ones.
constexpr std::size_t files_enough = 6 + 2 + 4 + 2 * 9 + 8;

TEST_F(KeptValues, OverwrittenManyTimesTakeNoMoreRoom) {
  for (int version = 0; version < 60; ++version) put_all(20, version);
  await_files(files_enough);
  expect_all(20, 59);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  expect_all(20, 59);
  for (int version = 60; version < 90; ++version) put_all(20, version);
  await_files(files_enough);
  expect_all(20, 89);
  EXPECT_EQ(disk_->overwritten_too_early(), 0);
}

TEST_F(KeptValues, AmongMuchThatGoesAreMoved) {
  // One of ten is never written again, so each file has some that are in use.
  std::map<Bytes, Bytes> lasting;
  for (int i = 0; i < 600; ++i) {
    const Bytes key = i % 10 == 0 ? "lasting" + std::to_string(i) : "k" + std::to_string(i % 10);
    change(key, value_of(i, i));
    if (i % 10 == 0) lasting[key] = value_of(i, i);
  }
  await_files(2 * 8 + files_enough);  // of 120 that were written
  for (const auto& [key, value] : lasting) ASSERT_TRUE(read(key) == value) << key;
  ASSERT_EQ(reopening(), ErrorCode::ok);
  for (const auto& [key, value] : lasting) ASSERT_TRUE(read(key) == value) << key;
}

// As with a node's settings: what is in use of one file is more than the cleaner writes at once.
TEST_F(KeptValues, OfALargeFileAreMovedInSeveralPieces) {
  options_.journal_bytes_max = 8u << 20;
  ASSERT_EQ(reopening(), ErrorCode::ok);
  const auto large = [](int i) { return value_of(i, i) + Bytes(72'000, 'l'); };
  constexpr int count = 200, lasting_one_in = 4;
  for (int i = 0; i < count; ++i) change("k" + std::to_string(i), large(i));
  ASSERT_EQ(reopening(), ErrorCode::ok);  // now tables have all else
  const std::vector<std::string> lists = files(".kept");
  ASSERT_GT(lists.size(), 10u);
  for (int i = 0; i < count; ++i) {
    if (i % lasting_one_in != 0) change("k" + std::to_string(i), std::nullopt);
  }
  const auto is_gone = [](const std::string& list) { return !std::filesystem::exists(list); };
  while (std::ranges::count_if(lists, is_gone) < 4) change("small", "s");
  ASSERT_EQ(reopening(), ErrorCode::ok);
  for (int i = 0; i < count; ++i) {
    const Bytes expected = i % lasting_one_in == 0 ? large(i) : "absent";
    ASSERT_TRUE(read("k" + std::to_string(i)) == expected) << i;
  }
}

TEST_F(KeptValues, GiveAllRoomBackWhenTheyAreRemoved) {
  put_all(300, 0);
  EXPECT_GT(files(".journal").size(), 35u);
  ASSERT_EQ(reopening(), ErrorCode::ok) << "nobody remembers what is in use";
  for (int i = 0; i < 300; ++i)
    change("k" + std::to_string(i), i % 2 ? std::nullopt : std::optional("s"));
  await_files(files_enough);
  while (!files(".kept").empty()) change("small", "s");
  EXPECT_EQ(read("k0"), "s");
  EXPECT_EQ(read("k1"), "absent");
}

// The node stopped after the cleaner had removed the lists, and before it had removed the files.
TEST_F(KeptValues, GiveRoomBackThatWasFreeAtAStart) {
  options_.value_check_interval = std::chrono::hours(1);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  put_all(300, 0);
  for (int i = 0; i < 300; ++i) change("k" + std::to_string(i), "s");
  ASSERT_EQ(reopening(), ErrorCode::ok);  // now tables have everything
  engine_.reset();
  for (const std::string& list : files(".kept")) std::filesystem::remove(list);
  ASSERT_GT(files(".journal").size(), files_enough);

  options_.value_check_interval = std::chrono::microseconds(200);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  await_files(files_enough);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  for (int i = 0; i < 300; ++i) ASSERT_EQ(read("k" + std::to_string(i)), "s");
}

TEST_F(KeptValues, StayForThoseWhoReadAnEarlierState) {
  put_all(20, 0);
  auto first = engine_->snapshot();
  for (int version = 1; version < 30; ++version) put_all(20, version);
  auto second = engine_->snapshot();
  for (int version = 30; version < 60; ++version) put_all(20, version);
  expect_all(20, 0, first.get());
  expect_all(20, 29, second.get());
  first.reset();
  expect_all(20, 29, second.get());
  second.reset();
  await_files(files_enough);
  expect_all(20, 59);
}

TEST_F(KeptValues, AreScannedWhileTheyAreMoved) {
  for (int version = 0; version < 40; ++version) {
    put_all(20, version);
    std::optional<Result<ScanPage>> page;
    engine_->scan("", "", 1000, 1u << 30, nullptr, [&](auto r) { page = std::move(r); });
    const std::size_t before = outcomes_.size();
    for (int i = 0; i < 10; ++i) start_commit(i, value_bytes);
    await_outcomes(before + 10);
    executor_.run_until([&] { return page.has_value(); });
    ASSERT_TRUE(*page);
    for (const KeyValue& entry : (*page)->entries) {
      ASSERT_EQ(entry.value.size(), value_bytes) << entry.key;
    }
  }
}

TEST_F(KeptValues, ArePeekedAtByJobsAndNotByTheLoop) {
  put_all(2, 0);
  change("longer", Bytes(value_bytes + 1, 'l'));
  const std::vector<Peeked> peeked = peek({"k1", "longer", "none", "k0"}, value_bytes);
  EXPECT_TRUE(peeked[0].is_known && peeked[0].value == value_of(1, 0));
  EXPECT_FALSE(peeked[1].is_known);
  EXPECT_TRUE(peeked[2].is_known && !peeked[2].value);
  EXPECT_TRUE(peeked[3].is_known && peeked[3].value == value_of(0, 0));
  EXPECT_FALSE(engine_->peek(std::vector<Bytes>{"k0"}, value_bytes).at(0).is_known);
}

TEST_F(KeptValues, HaveSoManyFilesOpenAsIsAllowed) {
  options_.value_check_interval = std::chrono::hours(1);
  put_all(60, 0);
  for (const std::size_t allowed : {0u, 1u, 5u}) {
    options_.open_journal_files_max = allowed;
    ASSERT_EQ(reopening(), ErrorCode::ok);
    expect_all(60, 0);
    expect_all(60, 0);
    EXPECT_EQ(files_being_read().size(), allowed);
  }
  engine_.reset();
  EXPECT_EQ(files_being_read(), std::vector<std::string>());
}

TEST_F(KeptValues, AreMissedWhenTheirFileIsRemovedBetweenReads) {
  options_.value_check_interval = std::chrono::milliseconds(20);
  put_all(60, 0);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  expect_all(60, 0);
  for (const std::string& list : files(".kept")) {
    std::filesystem::remove(std::filesystem::path(list).replace_extension(".journal"));
  }
  while (read("k0") == value_of(0, 0)) std::this_thread::yield();
  EXPECT_EQ(read("k0"), "");
  while (!files_being_read().empty()) std::this_thread::yield();
}

// The journal writes past the kernel's cache, and they are read through it.
TEST(KeptReader, ReadsWhatWasWrittenSinceAFileWasOpened) {
  const TemporaryDirectory directory;
  const auto files = rocksdb::FileSystem::Default();
  const std::string folder = directory / ".", path = journal_path(folder, 1);
  const Bytes first(8000, '1'), second(8000, '2');
  const std::size_t bytes = stored_group_bytes(first.size());
  ASSERT_TRUE(make_journal_file(*files, folder, path, bytes, NewBlocks::written).ok());
  const auto write = [&](std::uint64_t group, ByteView data) {
    const AlignedMemory blocks = allocate_aligned(bytes);
    store_group({.number = group, .data = data}, 0, blocks.get());
    std::unique_ptr<rocksdb::FSWritableFile> file;
    ASSERT_TRUE(open_journal_file(*files, path, file).ok());
    ASSERT_TRUE(file->PositionedAppend({blocks.get(), bytes}, 0, {}, nullptr).ok());
    ASSERT_TRUE(file->Close({}, nullptr).ok());
  };
  KeptReader reader(files, folder, 1);
  const auto read = [&](std::uint64_t group) {
    return reader.read({1, group, content_place(0, 0), first.size()}).value();
  };
  write(1, first);
  EXPECT_TRUE(read(1) == first);
  write(2, second);
  EXPECT_TRUE(read(2) == second);
  EXPECT_EQ(read(1), "");
}

TEST_F(KeptValues, ADamagedSectorIsOneBadValue) {
  constexpr int count = 40;
  put_all(count, 0);
  ASSERT_EQ(reopening(), ErrorCode::ok);  // now tables have all else
  engine_.reset();
  const auto lists = files(".kept");
  ASSERT_GE(lists.size(), 5u);
  std::string damaged = lists.front();
  damaged.replace(damaged.size() - 5, 5, ".journal");
  flip_byte(damaged, 5000);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  int bad = 0, bad_one = 0;
  for (int i = 0; i < count; ++i) {
    const Bytes value = read("k" + std::to_string(i));
    if (value == value_of(i, 0)) continue;
    EXPECT_LT(value.size(), value_bytes);
    ++bad;
    bad_one = i;
  }
  EXPECT_EQ(bad, 1);
  EXPECT_FALSE(peek({"k" + std::to_string(bad_one)}, value_bytes).at(0).is_known);
  // Another replica has it, and all goes on.
  change("k" + std::to_string(bad_one), value_of(bad_one, 0));
  expect_all(count, 0);
  for (int version = 1; version < 20; ++version) put_all(count, version);
  await_files(files_enough + 10);
  expect_all(count, 19);
}

TEST_F(KeptValues, ADamagedListOnlyKeepsItsFile) {
  put_all(40, 0);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  const std::string list = files(".kept").front();
  constexpr std::uintmax_t in_head = 20, in_entries = 60;
  for (const std::uintmax_t at : {in_head, in_entries}) {
    engine_.reset();
    if (at == in_entries) flip_byte(list, in_head);  // back
    flip_byte(list, at);
    ASSERT_EQ(reopening(), ErrorCode::ok);
    expect_all(40, 0);
  }
  for (int version = 1; version < 20; ++version) put_all(40, version);
  await_files(files_enough + 10);
  expect_all(40, 19);
  EXPECT_TRUE(std::filesystem::exists(list));
}

TEST(KeptFiles, AreWorthCleaningWhileLittleIsInUse) {
  KeptFiles files;
  for (std::uint64_t number = 1; number <= 10; ++number) files.add({number, 100}, 90);
  EXPECT_EQ(files.worth_cleaning(), std::nullopt);
  for (std::uint64_t number = 1; number <= 10; ++number) files.note_used(number, 33 + number);
  EXPECT_EQ(files.worth_cleaning(), 1u);
  files.note_immovable(1);
  EXPECT_EQ(files.worth_cleaning(), std::nullopt) << "351 of 900 are in use";
  files.note_used(5, 3);
  files.note_used(6, 2);
  EXPECT_EQ(files.worth_cleaning(), 6u);
  files.note_unused(6);
  EXPECT_EQ(files.worth_cleaning(), 5u);
  EXPECT_EQ(files.bytes(), 1000u);
  files.release(6);
  EXPECT_EQ(files.bytes(), 900u);
  EXPECT_EQ(files.take_free()->number, 6u);
  EXPECT_EQ(files.take_free(), std::nullopt);
}

TEST(KeptFiles, AreFreeInKeepingWithWhatIsInUse) {
  KeptFiles files;
  for (std::uint64_t number = 1; number <= 40; ++number) files.add_found({number, 100}, 90);
  for (std::uint64_t number = 1; number <= 20; ++number) files.release(number);
  EXPECT_EQ(files.take_surplus(), 1u) << "all take 4,000, twice of what is in use is 3,600";
  for (int left = 3; left > 0; --left) EXPECT_NE(files.take_surplus(), std::nullopt);
  EXPECT_EQ(files.take_surplus(), std::nullopt);
  for (std::uint64_t number = 21; number <= 40; ++number) files.release(number);
  std::size_t free = 36;
  while (files.take_surplus()) --free;
  EXPECT_EQ(free, 8u);
}

TEST(KeptFiles, ThatAreFreedInWavesAreUsedAgainUntilTheJournalRests) {
  constexpr std::uint64_t wave = 30;
  KeptFiles files;
  std::uint64_t made = 0;
  for (int period = 0; period < 5; ++period) {
    for (std::uint64_t i = 0; i < wave; ++i) {
      const auto free = files.take_free();
      files.add({free ? free->number : ++made, 100}, 0);
    }
    files.end_period();
    for (std::uint64_t number = 1; number <= made; ++number) files.release(number);
    ASSERT_EQ(files.take_surplus(), std::nullopt);
  }
  EXPECT_EQ(made, wave);
  files.end_period();
  while (files.take_surplus()) --made;
  EXPECT_EQ(made, 8u);
}

TEST(KeptFiles, BeyondWhatTheJournalWantsGoAtOnce) {
  KeptFiles files;
  for (std::uint64_t number = 1; number <= 20; ++number) files.add({number, 100}, 0);
  for (std::uint64_t number = 21; number <= 120; ++number) files.add_free({number, 100});
  std::size_t free = 100;
  while (files.take_surplus()) --free;
  EXPECT_EQ(free, 20u);
}

}  // namespace
}  // namespace grey::storage
