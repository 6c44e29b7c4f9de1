#include "storage/rocksdb/memtable_lists.h"

#include <algorithm>
#include <array>
#include <new>
#include <span>
#include <utility>

#include "base/check.h"
#include "base/prefetch.h"

namespace grey::storage {
namespace {

constexpr std::size_t number_bytes = sizeof(std::uint64_t);
constexpr std::size_t other_first_bytes = 255;

// Shorter ones as if zeros followed: those that differ are in their order all the same.
std::uint64_t head_of(const rocksdb::Slice& bytes) noexcept {
  std::uint64_t head = 0;
  if (bytes.size() >= sizeof head) {
    std::memcpy(&head, bytes.data(), sizeof head);  // one instruction
  } else {
    std::memcpy(&head, bytes.data(), bytes.size());
  }
  return std::endian::native == std::endian::little ? __builtin_bswap64(head) : head;
}

}  // namespace

MemtableKey::MemtableKey(rocksdb::Slice internal_key) noexcept
    : bytes_(internal_key.data(), internal_key.size() - number_bytes) {
  std::memcpy(&number_, internal_key.data() + bytes_.size(), number_bytes);
  if constexpr (std::endian::native == std::endian::big) number_ = __builtin_bswap64(number_);
  head_ = head_of(bytes_);
}

MemtableKey MemtableKey::of(const char* entry) noexcept {
  std::uint32_t size = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<std::uint8_t>(*entry++);
    size |= (byte & 0x7fu) << shift;
    if (byte < 0x80) return MemtableKey({entry, size});
  }
}

bool MemtableKey::is_before(const MemtableKey& other) const noexcept {
  const int order = bytes_.compare(other.bytes_);
  return order != 0 ? order < 0 : number_ > other.number_;
}

MemtableEntry* MemtableEntry::make(char* memory, int levels) noexcept {
  const std::size_t padding = -reinterpret_cast<std::uintptr_t>(memory) % alignof(Link);
  auto* const links = reinterpret_cast<Link*>(memory + padding);
  for (int i = 0; i + 1 < levels; ++i) new (&links[i]) Link(nullptr);
  auto* const entry = new (&links[levels - 1]) MemtableEntry;
  entry->head_ = static_cast<std::uint64_t>(levels);
  return entry;
}

MemtableLists::MemtableLists(char hashed_after, int bits)
    : hashed_after_(static_cast<std::uint8_t>(hashed_after)),
      bits_(bits),
      lists_((std::size_t{1} << bits) + other_first_bytes),
      in_use_(lists_.size() / 64 + 1) {}

std::size_t MemtableLists::list_of(std::uint64_t head) const noexcept {
  const std::uint64_t first_byte = head >> 56;
  if (first_byte < hashed_after_) return first_byte;
  if (first_byte > hashed_after_) return first_byte - 1 + (std::size_t{1} << bits_);
  return first_byte + ((head << 8 >> 8) >> (56 - bits_));
}

// What links to the first key whose first version is not before `key`: on level 0, and on each
// other one up to that of `from`, which is before it.
MemtableLists::Link* MemtableLists::place(Position from, const MemtableKey& key,
                                          Link** on_levels) noexcept {
  Link* at = from.at;
  const MemtableEntry* not_before = nullptr;  // mostly the next one on lower levels, too
  for (int level = from.level; level >= 0; --level) {
    MemtableEntry* next = at[-level].load(std::memory_order_acquire);
    while (next != not_before && next != nullptr && next->is_before(key)) {
      at = next->links();
      next = at[-level].load(std::memory_order_acquire);
    }
    not_before = next;
    if (on_levels != nullptr) on_levels[level] = &at[-level];
  }
  return at;
}

void MemtableLists::prefetch(const std::vector<rocksdb::Slice>& keys) const {
  for (const rocksdb::Slice& key : keys) {
    List& wanted = list(list_of(head_of(key)));
    __builtin_prefetch(&wanted);
    __builtin_prefetch(wanted.start());  // it may lie across two lines of the cache
  }
  for (const rocksdb::Slice& key : keys) {
    const MemtableEntry* const first =
        list(list_of(head_of(key))).start()->load(std::memory_order_relaxed);
    if (first == nullptr) continue;
    __builtin_prefetch(first);
    __builtin_prefetch(reinterpret_cast<const char*>(first) + cache_line_bytes);
  }
  search_long_lists(keys, nullptr);
}

void MemtableLists::announce(const std::vector<rocksdb::Slice>& keys) {
  coming_.clear();
  for (const rocksdb::Slice& key : keys) coming_.push_back(&list(list_of(head_of(key))));
  paths_.clear();
  next_coming_ = next_path_ = 0;
  search_long_lists(keys, &paths_);
}

// A few lines with each insert: of a burst the processor drops most. Each step tells where the next
// one lies: a list, its first key, its second.
[[gnu::always_inline]] inline void MemtableLists::prefetch_coming() noexcept {
  constexpr std::size_t inserts_a_step = 2;
  constexpr std::size_t links_and_key_bytes = 96;  // mostly
  const auto coming = [this, now = next_coming_++](std::size_t steps) {
    const std::size_t at = now + steps * inserts_a_step;
    return at < coming_.size() ? coming_[at] : nullptr;
  };
  const auto follow = [](const Link* link) { return link->load(std::memory_order_relaxed); };
  if (const List* const wanted = coming(3)) grey::prefetch(*wanted);
  std::array<MemtableEntry*, 2> entries{};
  if (List* const wanted = coming(2)) entries[0] = follow(wanted->start());
  if (List* const wanted = coming(1)) {
    if (MemtableEntry* const first = follow(wanted->start())) entries[1] = follow(first->links());
  }
  for (const MemtableEntry* const entry : entries) {
    if (entry != nullptr) prefetch_bytes(entry, -std::ptrdiff_t{sizeof(Link)}, links_and_key_bytes);
  }
}

// Keys without a hash are in long lists, where each step tells where the next one lies. So they are
// searched for side by side, a step of each in turn. Without `paths` that only fetches them.
void MemtableLists::search_long_lists(const std::vector<rocksdb::Slice>& keys,
                                      std::vector<Path>* paths) const {
  struct Search {
    const rocksdb::Slice* key;
    Link* at;
    int level;
    MemtableEntry* next;  // is being fetched
    std::size_t path;
  };
  std::array<Search, fetched_together_max> searches;
  std::size_t count = 0;
  const auto go_on = [&](Search search) {
    for (; search.level >= 0; --search.level) {
      MemtableEntry* const next = search.at[-search.level].load(std::memory_order_acquire);
      if (paths != nullptr) (*paths)[search.path].left_at[search.level] = search.at;
      if (next == nullptr || next == search.next) continue;
      __builtin_prefetch(next->links() - search.level);
      __builtin_prefetch(next->data());
      __builtin_prefetch(next->data() + search.key->size());
      search.next = next;
      searches[count++] = search;
      return;
    }
  };
  std::size_t begun = 0;
  for (auto key = keys.begin(); key != keys.end() || count > 0;) {
    for (; key != keys.end() && count < searches.size(); ++key) {
      const std::uint64_t head = head_of(*key);
      if (is_hashed(head)) continue;
      List& wanted = list(list_of(head));
      if (paths != nullptr) paths->push_back({&wanted});
      go_on({&*key, wanted.start(), MemtableEntry::levels_max - 1, nullptr, begun++});
    }
    for (Search search : std::span(searches).first(std::exchange(count, 0))) {
      const bool is_before = MemtableKey::of(search.next->data()).bytes().compare(*search.key) < 0;
      if (is_before) search.at = search.next->links();
      go_on(search);
    }
  }
}

// As low on the next announced path as the key is still there. Others that have been inserted since
// may lie between, a whole batch of them if it is in order: those are passed on a higher level.
MemtableLists::Position MemtableLists::resume_search(List& list, const MemtableKey& key,
                                                     int level_min) noexcept {
  if (is_hashed(key.head()) || next_path_ == paths_.size()) return {list.start()};
  const Path& path = paths_[next_path_++];
  if (path.list != &list) return {list.start()};
  int level = level_min;
  for (; level < MemtableEntry::levels_max - 1; ++level) {
    const MemtableEntry* const next = path.left_at[level][-level].load(std::memory_order_relaxed);
    if (next == nullptr || !next->is_before(key)) break;
  }
  Link* const at = path.left_at[level];
  const bool is_too_far = at != list.start() && !MemtableEntry::with(at)->is_before(key);
  return is_too_far ? Position{list.start()} : Position{at, level};
}

std::size_t MemtableLists::prefetch_ahead(const MemtableEntry& at,
                                          std::size_t fetched) const noexcept {
  constexpr std::size_t lists_max = 32, steps_max = 32;  // what they fetch has to stay in the cache
  const std::size_t begin = list_of(at.head_);
  if (begin < fetched) return fetched;
  const std::size_t end = std::min(begin + lists_max, lists_.size());

  struct Walk {
    const MemtableEntry* entry;
    bool
        enters_key;  // a first version is passed twice: on the way to the newest, and as the oldest
  };
  std::array<Walk, lists_max> walks;
  std::size_t count = 0;
  const auto follow = [&](const Link& link, bool enters_key) {
    const MemtableEntry* const next = link.load(std::memory_order_acquire);
    if (next == nullptr) return;
    for (std::size_t line = 0; line < 3; ++line) {
      __builtin_prefetch(reinterpret_cast<const char*>(next) + line * cache_line_bytes);
    }
    walks[count++] = {next, enters_key};
  };
  for (std::size_t i = begin; i < end; ++i) follow(*list(i).start(), true);
  for (std::size_t step = 0; step < steps_max && count > 0; ++step) {
    for (const Walk walk : std::span(walks).first(std::exchange(count, 0))) {
      if (walk.enters_key) {
        follow(walk.entry->newest_, false);
      } else {
        follow(walk.entry->link_, walk.entry->newest_.load(std::memory_order_relaxed) != nullptr);
      }
    }
  }
  return end;
}

void MemtableLists::insert(MemtableEntry* entry) noexcept {
  prefetch_coming();
  const int levels = static_cast<int>(entry->head_);
  const MemtableKey key = MemtableKey::of(entry->data());
  GREY_CHECK(key.number() >= newest_number_);
  newest_number_ = key.number();
  entry->head_ = key.head();
  const std::size_t index = list_of(key.head());
  Link* before[MemtableEntry::levels_max];
  place(resume_search(list(index), key, levels - 1), key, before);
  MemtableEntry* const first = before[0]->load(std::memory_order_relaxed);
  if (first != nullptr && MemtableKey::of(first->data()).is_version_of(key)) {
    entry->link_.store(first->newest_.load(std::memory_order_relaxed), std::memory_order_relaxed);
    first->newest_.store(entry, std::memory_order_release);
    return;
  }
  entry->newest_.store(entry, std::memory_order_relaxed);
  // From below: who finds it on one level must find it on all below.
  for (int level = 0; level < levels; ++level) {
    entry->links()[-level].store(before[level]->load(std::memory_order_relaxed),
                                 std::memory_order_relaxed);
    before[level]->store(entry, std::memory_order_release);
  }
  std::atomic<std::uint64_t>& word = in_use_[index / 64];
  const std::uint64_t bit = std::uint64_t{1} << index % 64;
  if ((word.load(std::memory_order_relaxed) & bit) == 0) {
    word.fetch_or(bit, std::memory_order_release);
  }
}

MemtableEntry* MemtableLists::find(const MemtableKey& key) const noexcept {
  const std::size_t index = list_of(key.head());
  MemtableEntry* at = newest_at(*place({list(index).start()}, key));
  if (at == nullptr) return first_from(index + 1);
  while (at != nullptr && at->is_before(key)) at = after(at);
  return at;
}

MemtableEntry* MemtableLists::find_before(const MemtableKey& key) const noexcept {
  const std::size_t index = list_of(key.head());
  Link* const link = place({list(index).start()}, key);
  MemtableEntry* before =
      link != list(index).start() ? MemtableEntry::with(link) : last_until(index);
  for (MemtableEntry* at = newest_at(*link); at != nullptr && at->is_before(key); at = after(at)) {
    before = at;
  }
  return before;
}

bool MemtableLists::contains(const char* entry) const noexcept {
  const MemtableKey key = MemtableKey::of(entry);
  const MemtableEntry* const found = find(key);
  return found != nullptr && !(key < MemtableKey::of(found->data()));
}

MemtableEntry* MemtableLists::after(MemtableEntry* entry) const noexcept {
  const bool is_first_version = entry->newest_.load(std::memory_order_relaxed) != nullptr;
  if (!is_first_version) return entry->link_.load(std::memory_order_relaxed);
  MemtableEntry* const next = newest_at(entry->link_);
  return next != nullptr ? next : first_from(list_of(entry->head_) + 1);
}

// The newest version of the key that is linked to; none: nullptr.
MemtableEntry* MemtableLists::newest_at(const Link& link) noexcept {
  const MemtableEntry* const first = link.load(std::memory_order_acquire);
  return first != nullptr ? first->newest_.load(std::memory_order_acquire) : nullptr;
}

MemtableEntry* MemtableLists::first_from(std::size_t begin) const noexcept {
  for (std::size_t i = begin / 64; i < in_use_.size(); ++i) {
    std::uint64_t word = in_use_[i].load(std::memory_order_acquire);
    if (i == begin / 64) word &= ~std::uint64_t{0} << begin % 64;
    if (word == 0) continue;
    const std::size_t index = i * 64 + static_cast<std::size_t>(std::countr_zero(word));
    return newest_at(*list(index).start());
  }
  return nullptr;
}

MemtableEntry* MemtableLists::last_until(std::size_t end) const noexcept {
  for (std::size_t i = end / 64 + 1; i-- > 0;) {
    std::uint64_t word = in_use_[i].load(std::memory_order_acquire);
    if (i == end / 64) word &= ~(~std::uint64_t{0} << end % 64);
    if (word == 0) continue;
    const std::size_t index = i * 64 + 63 - static_cast<std::size_t>(std::countl_zero(word));
    Link* at = list(index).start();
    for (int level = MemtableEntry::levels_max - 1; level >= 0; --level) {
      while (MemtableEntry* const next = at[-level].load(std::memory_order_acquire)) {
        at = next->links();
      }
    }
    return MemtableEntry::with(at);
  }
  return nullptr;
}

std::size_t MemtableLists::memory_bytes() const noexcept {
  return lists_.size() * sizeof(List) + in_use_.size() * sizeof(std::uint64_t);
}

}  // namespace grey::storage
