// What a memtable of RocksDB has, in order: skip lists (Pugh, "Skip lists: a probabilistic
// alternative to balanced trees", 1990) side by side, each with the keys of one interval. Where
// most keys begin with a hash, a list has a few of them only, and a key's place is found at once;
// where they do not, a list is still a skip list.
//
// A key is in its list once, by its first version. That one knows the newest, and each version the
// one before it: so a change of a key that is there looks at none of its versions but the first,
// and at none of its neighbours' but the first. Only who reads backwards, or as of long ago, walks
// past all newer ones each time.
//
// One thread at a time may insert; any number may read meanwhile, and see what was inserted before.
#pragma once
#include <rocksdb/slice.h>

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <vector>

namespace grey::storage {

/// A key as RocksDB compares it (dbformat.h): bytes, then a number of eight bytes, the greater
/// first.
class MemtableKey {
 public:
  explicit MemtableKey(rocksdb::Slice internal_key) noexcept;
  /// What stands at the beginning of an entry: a key behind its length.
  static MemtableKey of(const char* entry) noexcept;

  /// The first eight bytes, of which the order mostly follows.
  std::uint64_t head() const noexcept { return head_; }
  const rocksdb::Slice& bytes() const noexcept { return bytes_; }
  /// The later it was written, the greater.
  std::uint64_t number() const noexcept { return number_; }
  bool is_version_of(const MemtableKey& other) const noexcept { return bytes_ == other.bytes_; }
  bool operator<(const MemtableKey& other) const noexcept {
    return head_ != other.head_ ? head_ < other.head_ : is_before(other);
  }

 private:
  bool is_before(const MemtableKey& other) const noexcept;

  rocksdb::Slice bytes_;
  std::uint64_t number_;
  std::uint64_t head_;
};

/// A version of a key. Lies before the bytes that RocksDB has written, in the same piece of memory.
class MemtableEntry {
 public:
  using Link = std::atomic<MemtableEntry*>;
  static constexpr int levels_max = 6;

  /// Room for what comes before `data`, at whatever address the memory begins.
  static constexpr std::size_t overhead_bytes(int levels) noexcept {
    return static_cast<std::size_t>(levels - 1) * sizeof(Link) + sizeof(MemtableEntry) +
           alignof(MemtableEntry) - 1;
  }
  static MemtableEntry* make(char* memory, int levels) noexcept;

  char* data() noexcept { return reinterpret_cast<char*>(this + 1); }
  const char* data() const noexcept { return reinterpret_cast<const char*>(this + 1); }
  /// Of level 0; each further level's is before the last one's.
  Link* links() noexcept { return &link_; }
  bool is_before(const MemtableKey& key) const noexcept {
    return head_ != key.head() ? head_ < key.head() : MemtableKey::of(data()) < key;
  }

 private:
  friend class MemtableLists;
  /// The one that this is the link of, on level 0.
  static MemtableEntry* with(Link* link) noexcept { return reinterpret_cast<MemtableEntry*>(link); }

  Link link_ = nullptr;     // from a first version to the next key's, from others to the one before
  Link newest_ = nullptr;   // version of the key; only the first one knows it
  std::uint64_t head_ = 0;  // of the key; until it is inserted: the number of levels
};

class MemtableLists {
 public:
  /// Keys that begin with `hashed_after`, and then a hash, get 2^bits lists. All others get one for
  /// each first byte: a kind of key that is mostly looked for in vain is not looked for among
  /// another.
  MemtableLists(char hashed_after, int bits);

  /// Has the processor fetch what find() will look at for these few keys (without numbers): all at
  /// once, where find() waits for one after the other.
  void prefetch(const std::vector<rocksdb::Slice>& keys) const;
  /// Tells which keys (without numbers) are inserted next, in their order, so that their places
  /// are looked for ahead, many at once. Wrong ones cost only time. From the inserting thread.
  void announce(const std::vector<rocksdb::Slice>& keys);

  /// For who reads all entries in their order and has come to `at`. Each entry tells where the next
  /// one lies, so one list cannot be fetched ahead; this walks the next few side by side. Returns
  /// the first list that is left, for the next call's `fetched` (0 at first).
  std::size_t prefetch_ahead(const MemtableEntry& at, std::size_t fetched) const noexcept;

  /// Takes an entry once its data are there. Its number is greater than those of all before.
  void insert(MemtableEntry* entry) noexcept;

  /// The first that is not before `key`; none: nullptr.
  MemtableEntry* find(const MemtableKey& key) const noexcept;
  /// The last that is before `key`; none: nullptr.
  MemtableEntry* find_before(const MemtableKey& key) const noexcept;
  /// Whether there is one with the same key.
  bool contains(const char* entry) const noexcept;
  MemtableEntry* after(MemtableEntry* entry) const noexcept;
  MemtableEntry* first() const noexcept { return first_from(0); }
  MemtableEntry* last() const noexcept { return last_until(lists_.size()); }

  std::size_t memory_bytes() const noexcept;

 private:
  using Link = MemtableEntry::Link;
  struct List {
    Link links[MemtableEntry::levels_max] = {};  // as an entry's: that of level 0 is the last
    Link* start() noexcept { return &links[MemtableEntry::levels_max - 1]; }
  };
  /// How far a search has come: the start of a list, or the links of an entry that has this level.
  struct Position {
    Link* at;
    int level = MemtableEntry::levels_max - 1;
  };
  /// Where a search has left each level. Entries never go, so it can always be taken up there.
  struct Path {
    const List* list = nullptr;
    std::array<Link*, MemtableEntry::levels_max> left_at = {};
  };

  inline void prefetch_coming() noexcept;
  void search_long_lists(const std::vector<rocksdb::Slice>& keys, std::vector<Path>* paths) const;
  Position resume_search(List& list, const MemtableKey& key, int level_min) noexcept;
  static Link* place(Position from, const MemtableKey& key, Link** on_levels = nullptr) noexcept;
  bool is_hashed(std::uint64_t head) const noexcept { return head >> 56 == hashed_after_; }
  std::size_t list_of(std::uint64_t head) const noexcept;
  List& list(std::size_t index) const noexcept { return const_cast<List&>(lists_[index]); }
  static MemtableEntry* newest_at(const Link& link) noexcept;
  MemtableEntry* first_from(std::size_t begin) const noexcept;
  MemtableEntry* last_until(std::size_t end) const noexcept;

  const std::uint64_t hashed_after_;
  const int bits_;
  std::uint64_t newest_number_ = 0;
  std::vector<List> lists_;
  std::vector<std::atomic<std::uint64_t>> in_use_;  // a bit for each list
  std::vector<List*> coming_;                       // of the keys of the last announce()
  std::size_t next_coming_ = 0;
  std::vector<Path> paths_;  // of those of them that have no hash
  std::size_t next_path_ = 0;
};

}  // namespace grey::storage
