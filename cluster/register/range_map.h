// What is kept of each range, in the order of their tokens. There are hundreds, and every message
// looks for one: a table beside the map finds it in one step, where a walk down the tree is a cache
// miss at every second one. What is in it stays where it is; nothing is ever removed.
//
// Not thread-safe.
#pragma once
#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "base/prefetch.h"
#include "cluster/register/record.h"

namespace grey::cluster {

template <typename T>
class RangeMap {
 public:
  using Item = std::pair<const RangeToken, T>;

  /// Null if there is none.
  Item* find(RangeToken range) noexcept {
    return slots_.empty() ? nullptr : slots_[place_of(range)].item;
  }
  const Item* find(RangeToken range) const noexcept {
    return slots_.empty() ? nullptr : slots_[place_of(range)].item;
  }
  /// For whoever will need the range in a moment, and has something else to wait for first.
  [[gnu::always_inline]] void fetch(RangeToken range) const noexcept {
    if (const Item* const known = find(range)) prefetch(*known);
  }
  /// A step before that, for whoever has many ranges to fetch: where to find it.
  [[gnu::always_inline]] void fetch_place(RangeToken range) const noexcept {
    if (!slots_.empty()) __builtin_prefetch(&slots_[range & (slots_.size() - 1)]);
  }
  /// Made of `arguments` if there is none.
  template <typename... Arguments>
  T& find_or_make(RangeToken range, Arguments&&... arguments) {
    if (Item* const known = find(range)) return known->second;
    Item& made = *map_.try_emplace(range, std::forward<Arguments>(arguments)...).first;
    if (2 * map_.size() > slots_.size()) {
      make_slots();
    } else {
      slots_[place_of(range)] = {range, &made};
    }
    return made.second;
  }
  T& operator[](RangeToken range) { return find_or_make(range); }

  auto begin() noexcept { return map_.begin(); }
  auto begin() const noexcept { return map_.begin(); }
  auto end() noexcept { return map_.end(); }
  auto end() const noexcept { return map_.end(); }
  std::size_t size() const noexcept { return map_.size(); }
  bool empty() const noexcept { return map_.empty(); }

 private:
  struct Slot {
    RangeToken range = 0;
    Item* item = nullptr;
  };

  /// Where the range is, or belongs. Tokens are hashes already; the number of slots is a power of
  /// two.
  std::size_t place_of(RangeToken range) const noexcept {
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = range & mask;
    while (slots_[at].item != nullptr && slots_[at].range != range) at = (at + 1) & mask;
    return at;
  }

  void make_slots() {
    constexpr std::size_t slots_min = 16;
    slots_.assign(std::max(slots_min, 2 * slots_.size()), {});
    for (Item& item : map_) slots_[place_of(item.first)] = {item.first, &item};
  }

  std::map<RangeToken, T> map_;
  std::vector<Slot> slots_;
};

}  // namespace grey::cluster
