#include "storage/rocksdb/memtable.h"

#include <algorithm>
#include <bit>
#include <mutex>
#include <new>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"
#include "base/random.h"
#include "storage/rocksdb/memtable_lists.h"

namespace grey::storage {
namespace {

using rocksdb::Slice;

/// Where an iterator is that RocksDB wants in an arena of its own: that type is not public, so the
/// memory comes from elsewhere, and goes when the last part of the object has gone.
class OwnMemory {
 public:
  explicit OwnMemory(void* memory) noexcept : memory_(memory) {}
  ~OwnMemory() { ::operator delete(memory_); }
  OwnMemory(const OwnMemory&) = delete;
  OwnMemory& operator=(const OwnMemory&) = delete;

 private:
  void* const memory_;  // nullptr: who made it deletes it
};

class Cursor final : private OwnMemory, public rocksdb::MemTableRep::Iterator {
 public:
  Cursor(const MemtableLists& lists, void* memory) noexcept : OwnMemory(memory), lists_(lists) {}

  bool Valid() const override { return at_ != nullptr; }
  const char* key() const override { return at_->data(); }
  void Next() override {
    if (reads_all_) fetched_ = lists_.prefetch_ahead(*at_, fetched_);
    at_ = lists_.after(at_);
  }
  void Prev() override { at_ = lists_.find_before(MemtableKey::of(at_->data())); }
  void Seek(const Slice& key, const char* /*entry*/) override {
    at_ = lists_.find(MemtableKey(key));
  }
  void SeekForPrev(const Slice& key, const char* /*entry*/) override {
    const MemtableKey wanted(key);
    at_ = lists_.find(wanted);
    const bool is_it = at_ != nullptr && !(wanted < MemtableKey::of(at_->data()));
    if (!is_it) at_ = lists_.find_before(wanted);
  }
  void SeekToFirst() override {
    at_ = lists_.first();
    reads_all_ = true;
    fetched_ = 0;
  }
  void SeekToLast() override { at_ = lists_.last(); }

 private:
  const MemtableLists& lists_;
  MemtableEntry* at_ = nullptr;
  bool reads_all_ = false;  // probably: a flush does
  std::size_t fetched_ = 0;
};

/// One call of MemTableRep::Get, which alone can read a LookupKey (that type is not public either).
/// It never deletes the iterator that it asks for: so that is a part of this.
class Lookup final : public rocksdb::MemTableRep {
 public:
  explicit Lookup(const MemtableLists& lists) noexcept
      : MemTableRep(nullptr), lists_(lists), cursor_(lists, nullptr) {}

  Iterator* GetIterator(rocksdb::Arena* /*arena*/) override { return &cursor_; }
  void Insert(rocksdb::KeyHandle /*entry*/) override { GREY_CHECK(false); }
  bool Contains(const char* entry) const override { return lists_.contains(entry); }
  std::size_t ApproximateMemoryUsage() override { return 0; }

 private:
  const MemtableLists& lists_;
  Cursor cursor_;
};

/// The lists of the memtable that is being written. Their entries stay while it is locked.
struct Newest {
  std::mutex mutex;
  MemtableLists* lists = nullptr;
};

class Memtable final : public rocksdb::MemTableRep {
 public:
  Memtable(rocksdb::Allocator* memory, char hashed_after, int bits, std::shared_ptr<Newest> newest)
      : MemTableRep(memory), lists_(hashed_after, bits), newest_(std::move(newest)) {
    const std::lock_guard lock(newest_->mutex);
    newest_->lists = &lists_;
  }
  ~Memtable() override {
    const std::lock_guard lock(newest_->mutex);
    if (newest_->lists == &lists_) newest_->lists = nullptr;
  }

  rocksdb::KeyHandle Allocate(std::size_t bytes, char** data) override {
    // A quarter of a level's entries are on the next one, too; from the third on an eighth, or
    // the highest would be a long walk in a list of 100,000, as that of the names is.
    const int zeros = std::countr_zero(random_.next());
    const int more = zeros < 4 ? zeros / 2 : 2 + (zeros - 4) / 3;
    const int levels = std::min(1 + more, MemtableEntry::levels_max);
    char* memory = nullptr;
    MemTableRep::Allocate(MemtableEntry::overhead_bytes(levels) + bytes, &memory);
    // RocksDB's arena hands out each block from its end: the entries after the next few.
    prefetch_following(memory, bytes, -1024);
    MemtableEntry* const entry = MemtableEntry::make(memory, levels);
    *data = entry->data();
    return entry;
  }
  void Insert(rocksdb::KeyHandle entry) override {
    lists_.insert(static_cast<MemtableEntry*>(entry));
  }
  bool Contains(const char* entry) const override { return lists_.contains(entry); }
  void Get(const rocksdb::LookupKey& key, void* argument,
           bool (*take)(void* argument, const char* entry)) override {
    Lookup(lists_).Get(key, argument, take);
  }
  std::size_t ApproximateMemoryUsage() override { return lists_.memory_bytes(); }
  Iterator* GetIterator(rocksdb::Arena* arena) override {
    if (arena == nullptr) return new Cursor(lists_, nullptr);
    void* const memory = ::operator new(sizeof(Cursor));
    return new (memory) Cursor(lists_, memory);
  }

 private:
  MemtableLists lists_;
  const std::shared_ptr<Newest> newest_;
  Random random_{1};
};

class Memtables final : public rocksdb::MemTableRepFactory {
 public:
  Memtables(char hashed_after, std::size_t bytes) noexcept
      : hashed_after_(hashed_after), bits_(bits_for(bytes)) {}

  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& /*order*/,
                                          rocksdb::Allocator* memory,
                                          const rocksdb::SliceTransform* /*prefixes*/,
                                          rocksdb::Logger* /*logger*/) override {
    return new Memtable(memory, hashed_after_, bits_, newest_);
  }
  void with_newest(const auto& action) const {
    const std::lock_guard lock(newest_->mutex);
    if (newest_->lists != nullptr) action(*newest_->lists);
  }
  const char* Name() const override { return "grey.memtable"; }

 private:
  // The lists themselves take a twentieth of the memtable at most.
  static int bits_for(std::size_t bytes) noexcept {
    constexpr std::size_t bytes_a_list = 1024;
    return std::clamp(static_cast<int>(std::bit_width(bytes / bytes_a_list)) - 1, 1, 20);
  }

  const char hashed_after_;
  const int bits_;
  const std::shared_ptr<Newest> newest_ = std::make_shared<Newest>();
};

}  // namespace

std::shared_ptr<rocksdb::MemTableRepFactory> memtables(char hashed_after, std::size_t bytes) {
  return std::make_shared<Memtables>(hashed_after, bytes);
}

void prefetch_places(const rocksdb::MemTableRepFactory& memtables, const std::vector<Slice>& keys) {
  dynamic_cast<const Memtables&>(memtables).with_newest(
      [&](const MemtableLists& lists) { lists.prefetch(keys); });
}

void announce_inserts(const rocksdb::MemTableRepFactory& memtables,
                      const std::vector<Slice>& keys) {
  dynamic_cast<const Memtables&>(memtables).with_newest(
      [&](MemtableLists& lists) { lists.announce(keys); });
}

}  // namespace grey::storage
