// Large values have files of their own: which are there, and when they go.
#include "tests/storage/rocksdb_fixture.h"

#include "storage/rocksdb/stored_value.h"

namespace grey::storage {
namespace {

class ValueFilesTest : public RocksDbFixture {
 protected:
  static constexpr std::size_t large_bytes = 3u << 20;

  void put_large(const Bytes& key, char fill, std::size_t bytes = large_bytes) {
    bool done = false;
    engine_->put_large(
        key, [fill, bytes] { return Bytes(bytes, fill); },
        [&](const Status& status) { done = status.has_value(); });
    executor_.run_until([&] { return done; });
  }
  std::vector<std::string> files() const { return RocksDbFixture::files(".value"); }
};

// Also of one that has stayed in the journal.
TEST_F(ValueFilesTest, ABeginningIsReadWithoutTheRest) {
  put_large("a", 'a');
  change("b", Bytes(1 << 20, 'b'));
  const auto bytes_read_by_thread = [] {
    std::string name;
    std::uint64_t bytes = 0;
    std::ifstream("/proc/thread-self/io") >> name >> bytes;
    EXPECT_EQ(name, "rchar:");
    return bytes;
  };
  bool is_done = false;
  engine_->run(
      [&](BlockingReader& reader) {
        const std::uint64_t before = bytes_read_by_thread();
        EXPECT_EQ(reader.get_beginning("a", 3).value(), "aaa");
        EXPECT_EQ(reader.get_beginning("b", 3).value(), "bbb");
        EXPECT_EQ(reader.scan_beginnings("a", "c", 9, 99, 3).value().entries.size(), 2u);
        EXPECT_LT(bytes_read_by_thread() - before, 64u << 10);
        EXPECT_TRUE(reader.get("b"));
        EXPECT_GT(bytes_read_by_thread() - before, 1u << 20);
        return Bytes();
      },
      [&](const Result<Bytes>&) { is_done = true; });
  executor_.run_until([&] { return is_done; });
}

TEST_F(ValueFilesTest, GoWithTheirValues) {
  put_large("a", 'a');
  put_large("b", 'b');
  put_large("c", 'c');
  EXPECT_EQ(files().size(), 3u);
  EXPECT_GE(engine_->counters().table_bytes, 3 * large_bytes);
  put_large("a", 'A');
  change("b", "small");
  EXPECT_EQ(files().size(), 2u);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  change("c", std::nullopt);
  EXPECT_EQ(files().size(), 1u);
  EXPECT_TRUE(read("a") == Bytes(large_bytes, 'A'));
}

TEST_F(ValueFilesTest, StayForThoseWhoReadAnEarlierState) {
  put_large("a", 'a');
  auto first = engine_->snapshot();
  put_large("a", 'b');
  auto second = engine_->snapshot();
  change("a", std::nullopt);
  EXPECT_EQ(files().size(), 2u);
  second.reset();
  EXPECT_EQ(files().size(), 2u) << "the first may see neither go";
  EXPECT_TRUE(read("a", first.get()) == Bytes(large_bytes, 'a'));
  first.reset();
  EXPECT_TRUE(files().empty());
}

TEST_F(ValueFilesTest, AreWrittenOverThoseThatWent) {
  put_large("a", 'a');
  put_large("b", 'b');
  const auto spare = [this] { return std::filesystem::exists(path_ + "/spare.value-part"); };
  EXPECT_FALSE(spare());
  change("a", std::nullopt);
  EXPECT_TRUE(spare());
  put_large("shorter", 's', large_bytes / 2);
  EXPECT_FALSE(spare());
  change("shorter", std::nullopt);
  put_large("longer", 'l', large_bytes * 2);
  EXPECT_FALSE(spare());
  change("longer", std::nullopt);
  put_large("short", 's', large_bytes / 2);
  EXPECT_TRUE(read("b") == Bytes(large_bytes, 'b'));
  EXPECT_TRUE(read("short") == Bytes(large_bytes / 2, 's'));
  change("b", std::nullopt);
  change("short", std::nullopt);
  EXPECT_TRUE(files().empty());
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_FALSE(spare());
}

TEST_F(ValueFilesTest, LeftOverByACrashAreRemoved) {
  put_large("a", 'a');
  const std::string file = files().front();
  engine_.reset();
  std::filesystem::copy(file, path_ + "/700.value");
  std::filesystem::copy(file, path_ + "/unfinished.value-part");
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_EQ(files(), std::vector{file});
  put_large("b", 'b');
  EXPECT_TRUE(read("a") == Bytes(large_bytes, 'a'));
}

// The seal of a record tells, and its replica asks the others for it (rule 16).
TEST_F(ValueFilesTest, ThatAreDamagedGiveTheBytesThatThereAre) {
  put_large("a", 'a');
  put_large("b", 'b');
  const std::vector<std::string> both = files();
  engine_.reset();
  std::filesystem::resize_file(both[0], 1'000);
  ASSERT_EQ(reopening(), ErrorCode::ok);
  EXPECT_EQ(files().size(), 2u) << "nobody knows whose the damaged one is";
  EXPECT_EQ(read("a").size() + read("b").size(), 1'000 + large_bytes);
  std::filesystem::remove(both[0]);
  EXPECT_EQ(read("a").size() + read("b").size(), large_bytes);
}

TEST_F(ValueFilesTest, AValueThatLooksLikeAReferenceIsAValue) {
  const Bytes reference = store_reference(FileReference{1, 5});
  const Bytes marked(value_mark);
  for (const Bytes& value : {reference, marked, marked + "v", store_marked(reference)}) {
    change("a", value);
    EXPECT_EQ(read("a"), value);
  }
}

}  // namespace
}  // namespace grey::storage
