// What a load is, the same for every system that is compared: so many connections, on each so many
// operations under way, the next one as soon as one has ended. Keys come in an order that visits
// each of them once before any of them twice.
#pragma once
#include <cstdint>
#include <numeric>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/short_bytes.h"

namespace grey::compare {

enum class Operation : std::uint8_t {
  put,    // durable on a majority
  get,    // linearizable
  cas,    // replaces a value if it is still the one that was read or written last
  count,  // reads a value and replaces it by a cas, anew until nobody else was faster
  list,   // the keys of a folder, with their values; linearizable
  echo,   // sends value_bytes, gets them back
  send    // sends value_bytes, gets a sign that they have come
};

struct Shape {
  Operation operation = Operation::put;
  int connections = 50;
  int depth = 1;
  std::size_t value_bytes = 100;
  std::uint64_t keys = 10'000;
  /// In earlier turns. Who began with the same keys each time would find them in its caches.
  std::uint64_t keys_visited = 0;
};

class KeyOrder {
 public:
  explicit KeyOrder(const Shape& shape) : KeyOrder(shape.keys, shape.keys_visited) {}
  KeyOrder(std::uint64_t keys, std::uint64_t visited) : keys_(keys) {
    if (keys == 0) return;
    while (std::gcd(step_, keys) != 1) ++step_;
    step_ %= keys;
    next_ = visited % keys * step_ % keys;
  }
  /// The next key's number.
  std::uint64_t next() noexcept {
    const std::uint64_t number = next_;
    next_ += step_;
    if (next_ >= keys_) next_ -= keys_;
    return number;
  }

 private:
  std::uint64_t keys_;
  std::uint64_t step_ = 7919;
  std::uint64_t next_ = 0;
};

/// 16 bytes, whatever the number.
inline ShortBytes key_name(std::uint64_t number) {
  constexpr ByteView zero = "key/000000000000";
  ShortBytes name;
  char* to = name.overwrite(zero.size());
  for (to += zero.copy(to, zero.size()); number > 0; number /= 10) {
    *--to = static_cast<char>('0' + number % 10);
  }
  return name;
}

/// How many keys have one folder_of().
inline constexpr std::size_t folder_keys = 100;

/// The prefix that a key shares with its neighbours.
inline Bytes folder_of(std::uint64_t number) {
  Bytes name(key_name(number));
  name.resize(name.size() - 2);
  return name;
}

/// Keys for compare-and-swap: each hand has its own, so that nobody but itself changes what it has
/// seen.
class OwnKeys {
 public:
  OwnKeys(const Shape& shape, std::size_t hands)
      : hands_(hands), orders_(hands, KeyOrder(shape.keys / hands, shape.keys_visited / hands)) {}
  std::uint64_t next(std::size_t hand) noexcept { return orders_[hand].next() * hands_ + hand; }

 private:
  std::uint64_t hands_;
  std::vector<KeyOrder> orders_;
};

}  // namespace grey::compare
