// Finds what is kept of many keys by their packed names. A look-up touches one place in the table
// and the object itself: with many keys each of these is a cache miss, and a chained hash map has
// twice as many. The objects belong to somebody else; `T::name()` is the packed name.
//
// Not thread-safe.
#pragma once
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/check.h"
#include "base/hash.h"
#include "base/prefetch.h"

namespace grey::cluster {

/// Of a name in one table.
enum class NameHash : std::uint64_t {};

template <typename T>
class NameTable {
 public:
  std::size_t size() const noexcept { return size_; }
  /// For whoever needs a name more than once. Names come from clients. Where the table is, they
  /// cannot know, so they cannot choose names that all belong to one place either.
  NameHash hash_of(ByteView name) const noexcept { return NameHash{xxh3_64(name, seed_)}; }

  /// Null if there is none.
  T* find(ByteView name) const noexcept { return size_ == 0 ? nullptr : find(name, hash_of(name)); }
  T* find(ByteView name, NameHash hash) const noexcept {
    if (size_ == 0) return nullptr;
    for (std::size_t at = home_of(hash); slots_[at].object != nullptr; at = behind(at)) {
      if (slots_[at].hash != hash) continue;
      prefetch(*slots_[at].object);  // while its name is waited for
      if (slots_[at].object->name() == name) return slots_[at].object;
    }
    return nullptr;
  }
  /// Has the processor fetch the objects of these names, fetched_together_max at most, all at once.
  /// Returns where they are likely to be, or null, without a look at them.
  [[gnu::always_inline]] auto fetch(std::span<const ByteView> names) const noexcept {
    std::array<NameHash, fetched_together_max> hashes;
    std::array<const T*, fetched_together_max> places{};
    GREY_CHECK(names.size() <= places.size());
    if (size_ == 0) return places;
    for (std::size_t i = 0; i < names.size(); ++i) {
      hashes[i] = hash_of(names[i]);
      __builtin_prefetch(&slots_[home_of(hashes[i])]);
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
      places[i] = likely(hashes[i]);
      if (places[i] != nullptr) prefetch(*places[i]);
    }
    return places;
  }
  /// Has the processor fetch where to look for one name.
  [[gnu::always_inline]] void fetch_place(NameHash hash) const noexcept {
    if (size_ > 0) __builtin_prefetch(&slots_[home_of(hash)]);
  }
  /// The one that is there.
  T& at(ByteView name) const {
    T* const found = find(name);
    GREY_CHECK(found != nullptr);
    return *found;
  }

  /// `object` stays where it is, and none of its name is there yet.
  void insert(T& object) { insert(object, hash_of(object.name())); }
  void insert(T& object, NameHash hash) {
    if (2 * (size_ + 1) > slots_.size()) grow();
    place({hash, &object});
    ++size_;
  }

  /// `object` is there.
  void erase(const T& object) noexcept { erase(object, hash_of(object.name())); }
  void erase(const T& object, NameHash hash) noexcept {
    std::size_t gap = home_of(hash);
    while (slots_[gap].object != &object) gap = behind(gap);
    // Whoever was placed further behind for want of room moves up: a search ends at the first gap.
    for (std::size_t at = behind(gap); slots_[at].object != nullptr; at = behind(at)) {
      if (distance(home_of(slots_[at].hash), at) >= distance(gap, at)) {
        slots_[gap] = slots_[at];
        gap = at;
      }
    }
    slots_[gap] = {};
    --size_;
  }

 private:
  struct Slot {
    NameHash hash{};
    T* object = nullptr;
  };

  // The number of slots is a power of two.
  std::size_t home_of(NameHash hash) const noexcept {
    return std::to_underlying(hash) & (slots_.size() - 1);
  }
  std::size_t behind(std::size_t at) const noexcept { return (at + 1) & (slots_.size() - 1); }
  std::size_t distance(std::size_t from, std::size_t to) const noexcept {
    return (to - from) & (slots_.size() - 1);
  }

  /// Its object, unless two names have one hash: good for fetching only.
  const T* likely(NameHash hash) const noexcept {
    std::size_t at = home_of(hash);
    while (slots_[at].object != nullptr && slots_[at].hash != hash) at = behind(at);
    return slots_[at].object;
  }

  void place(const Slot& slot) noexcept {
    std::size_t at = home_of(slot.hash);
    while (slots_[at].object != nullptr) at = behind(at);
    slots_[at] = slot;
  }

  void grow() {
    constexpr std::size_t slots_min = 16;
    const std::vector<Slot> old =
        std::exchange(slots_, std::vector<Slot>(std::max(slots_min, 2 * slots_.size())));
    for (const Slot& slot : old) {
      if (slot.object != nullptr) place(slot);
    }
  }

  const std::uint64_t seed_ = reinterpret_cast<std::uintptr_t>(this);
  std::vector<Slot> slots_;
  std::size_t size_ = 0;
};

}  // namespace grey::cluster
