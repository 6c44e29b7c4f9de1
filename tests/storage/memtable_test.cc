// Our memtables: under RocksDB, against a map; and the lists in them with readers beside a writer.
#include "storage/rocksdb/memtable.h"

#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"
#include "storage/rocksdb/memtable_lists.h"
#include "storage/testing/temporary_directory.h"

namespace grey::storage {
namespace {

/// Many that begin alike, some that are the beginning of others, and all kinds of first bytes.
Bytes some_key(Random& random) {
  constexpr ByteView letters("\0h\x7f\x80\xff", 5);
  Bytes key(random.below(4) != 0 ? 1 : 0, 'h');
  for (std::uint64_t left = random.below(random.below(4) == 0 ? 12 : 4); left > 0; --left) {
    key += random.below(2) == 0 ? letters[random.below(letters.size())]
                                : static_cast<char>(random.below(256));
  }
  return key;
}

class MemtableTest : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  using Model = std::map<Bytes, Bytes>;

  void SetUp() override {
    rocksdb::Options options;
    options.create_if_missing = true;
    options.memtable_factory = memtables('h', 64u << 10);
    options.allow_concurrent_memtable_write = false;
    rocksdb::DB* opened = nullptr;
    ASSERT_TRUE(rocksdb::DB::Open(options, directory_ / "database", &opened).ok());
    database_.reset(opened);
  }
  void change_something() {
    const Bytes key = some_key(random_);
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    if (random_.below(4) == 0) {
      model_.erase(key);
      ASSERT_TRUE(database_->Delete(options, key).ok());
    } else {
      const Bytes value = std::to_string(random_.below(1000));
      model_[key] = value;
      ASSERT_TRUE(database_->Put(options, key, value).ok());
    }
  }
  std::optional<Bytes> stored(const Bytes& key) {
    std::string value;
    const auto status = database_->Get(rocksdb::ReadOptions(), key, &value);
    EXPECT_TRUE(status.ok() || status.IsNotFound());
    return status.ok() ? std::optional<Bytes>(value) : std::nullopt;
  }
  std::unique_ptr<rocksdb::Iterator> cursor(const rocksdb::Snapshot* as_of = nullptr) {
    rocksdb::ReadOptions options;
    options.snapshot = as_of;
    return std::unique_ptr<rocksdb::Iterator>(database_->NewIterator(options));
  }
  static void expect_at(const rocksdb::Iterator& cursor, const Model& model,
                        Model::const_iterator expected) {
    ASSERT_EQ(cursor.Valid(), expected != model.end());
    if (!cursor.Valid()) return;
    EXPECT_EQ(cursor.key().ToString(), expected->first);
    EXPECT_EQ(cursor.value().ToString(), expected->second);
  }
  static void expect_places(rocksdb::Iterator& cursor, const Model& model, const Bytes& key) {
    cursor.Seek(key);
    ASSERT_NO_FATAL_FAILURE(expect_at(cursor, model, model.lower_bound(key)));
    cursor.SeekForPrev(key);
    const auto after = model.upper_bound(key);
    expect_at(cursor, model, after == model.begin() ? model.end() : std::prev(after));
  }

  Random random_{GetParam()};
  TemporaryDirectory directory_;
  std::unique_ptr<rocksdb::DB> database_;
  Model model_;
};
INSTANTIATE_TEST_SUITE_P(Seed, MemtableTest, ::testing::Range<std::uint64_t>(1, 6));

TEST_P(MemtableTest, OtherKeysMayComeThanWereAnnounced) {
  for (int round = 0; round < 100; ++round) {
    std::vector<Bytes> keys(random_.below(20));
    for (Bytes& key : keys) key = some_key(random_);
    announce_inserts(*database_->GetOptions().memtable_factory, {keys.begin(), keys.end()});
    keys.clear();
    for (int i = 0; i < 10; ++i) ASSERT_NO_FATAL_FAILURE(change_something());
  }
  for (const auto& [key, value] : model_) EXPECT_EQ(stored(key), value);
}

TEST_P(MemtableTest, HasWhatAMapWouldHave) {
  for (int i = 0; i < 4000; ++i) ASSERT_NO_FATAL_FAILURE(change_something());
  const auto at = cursor();
  const auto back = cursor();
  at->SeekToFirst();
  for (auto expected = model_.cbegin(); expected != model_.cend(); ++expected, at->Next()) {
    ASSERT_NO_FATAL_FAILURE(expect_at(*at, model_, expected));
  }
  EXPECT_FALSE(at->Valid());
  back->SeekToLast();
  for (auto expected = model_.crbegin(); expected != model_.crend(); ++expected, back->Prev()) {
    ASSERT_NO_FATAL_FAILURE(expect_at(*back, model_, std::prev(expected.base())));
  }
  EXPECT_FALSE(back->Valid());
}

TEST_P(MemtableTest, FindsAnyPlaceWhileItChanges) {
  const auto old = cursor();  // sees nothing of what follows
  for (int i = 0; i < 2000; ++i) {
    ASSERT_NO_FATAL_FAILURE(change_something());
    const Bytes key = some_key(random_);
    const auto found = model_.find(key);
    EXPECT_EQ(stored(key), found == model_.end() ? std::nullopt : std::optional(found->second));
    ASSERT_NO_FATAL_FAILURE(expect_places(*cursor(), model_, key));
  }
  old->SeekToFirst();
  EXPECT_FALSE(old->Valid());
}

TEST_P(MemtableTest, FindsAnyPlaceAsOfLongAgo) {
  for (int i = 0; i < 2000; ++i) ASSERT_NO_FATAL_FAILURE(change_something());
  rocksdb::ManagedSnapshot then(database_.get());
  const Model model = model_;
  for (int i = 0; i < 4000; ++i) ASSERT_NO_FATAL_FAILURE(change_something());
  const auto at = cursor(then.snapshot());
  for (int i = 0; i < 2000; ++i) {
    ASSERT_NO_FATAL_FAILURE(expect_places(*at, model, some_key(random_)));
  }
}

/// As RocksDB makes them, each newer than the last; all heights are equally likely.
class Entries {
 public:
  MemtableEntry* make(Bytes key) {
    const std::uint64_t number = memory_.size();
    for (int shift = 0; shift < 64; shift += 8) key += static_cast<char>(number >> shift);
    const int levels = 1 + static_cast<int>(random_.below(MemtableEntry::levels_max));
    const std::size_t bytes = MemtableEntry::overhead_bytes(levels) + 1 + key.size();
    memory_.push_back(std::make_unique<char[]>(bytes));
    MemtableEntry* const entry = MemtableEntry::make(memory_.back().get(), levels);
    entry->data()[0] = static_cast<char>(key.size());
    key.copy(entry->data() + 1, key.size());
    return entry;
  }

 private:
  Random random_{2};
  std::vector<std::unique_ptr<char[]>> memory_;
};

/// Of a few kinds, so that lists are long, and from so few that many come again.
std::vector<Bytes> some_names(Random& random) {
  std::vector<Bytes> names(random.below(60));
  const std::uint64_t near = random.below(5000), width = random.chance(0.5) ? 40 : 5000;
  for (Bytes& name : names) {
    name = "ahnnnz"[random.below(6)] + ("/tenant/" + std::to_string(near + random.below(width)));
  }
  if (random.chance(0.5)) std::ranges::sort(names);
  if (random.chance(0.3)) std::ranges::reverse(names);
  return names;
}

TEST(MemtableLists, KeysFindTheirPlacesWhateverWasAnnounced) {
  MemtableLists lists('h', 6);
  Entries entries;
  std::map<MemtableKey, MemtableEntry*> model;
  Random random(3);
  for (int round = 0; round < 400; ++round) {
    std::vector<Bytes> names = some_names(random);
    if (random.chance(0.9)) lists.announce({names.begin(), names.end()});
    if (random.chance(0.3)) names = some_names(random);
    for (const Bytes& name : names) {
      MemtableEntry* const entry = entries.make(name);
      lists.insert(entry);
      model.emplace(MemtableKey::of(entry->data()), entry);
    }
  }
  MemtableEntry* at = lists.first();
  for (const auto& [key, entry] : model) {
    ASSERT_EQ(at, entry);
    ASSERT_EQ(lists.find(key), entry);
    at = lists.after(at);
  }
  EXPECT_EQ(at, nullptr);
}

TEST(MemtableLists, ReadersSeeAllThatWasThereWhenTheyBegan) {
  constexpr std::uint64_t count = 20'000;
  MemtableLists lists('h', 6);
  Entries entries;
  std::atomic<std::uint64_t> inserted = 0;
  const auto read = [&] {
    std::uint64_t at_least = 0;
    do {
      at_least = inserted;
      std::uint64_t seen = 0;
      const MemtableEntry* last = nullptr;
      for (MemtableEntry* at = lists.first(); at != nullptr; at = lists.after(at), ++seen) {
        ASSERT_TRUE(last == nullptr || last->is_before(MemtableKey::of(at->data())));
        last = at;
      }
      ASSERT_GE(seen, at_least);
    } while (at_least < count);
  };
  std::thread reader(read);
  Random random(1);
  for (std::uint64_t i = 0; i < count; ++i) {
    lists.insert(entries.make(some_key(random)));
    inserted = i + 1;
  }
  reader.join();
}

}  // namespace
}  // namespace grey::storage
