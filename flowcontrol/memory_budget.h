// The memory that one node may use for work in flight, split into pools that cannot take from one
// another, so that a flood of one kind never starves what is needed to get rid of it:
//
//   ingress   receive windows granted to those who connect. Reserve before granting, and the sum of
//             all credit granted never exceeds the pool.
//   egress    answers. Reserve an answer's largest size before taking its request up.
//   engine    caches and write buffers of the storage engine.
//   state     everything that grows with the number of keys, peers and operations.
//   messages  chunked messages, admitted whole with their first chunk.
//
// A reservation that does not fit is refused, never waited for: whoever asked answers overloaded.
// Within a pool the less important leave something to the more important (`spare_bytes`): clients
// that fill it never keep nodes out.
// Not thread-safe: a budget belongs to one loop.
#pragma once
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/check.h"

namespace grey::flowcontrol {

enum class Pool : std::uint8_t { ingress, egress, engine, state, messages };
inline constexpr std::size_t pool_count = 5;
std::string_view pool_name(Pool pool) noexcept;

class MemoryBudget {
 public:
  using Bytes = std::array<std::uint64_t, pool_count>;  // by Pool

  /// Limits of the pools.
  explicit MemoryBudget(const Bytes& limits) noexcept : limit_(limits) {}

  /// False, counted and without effect, if the pool would have less than `spare_bytes` left.
  bool try_reserve(Pool pool, std::uint64_t bytes, std::uint64_t spare_bytes = 0) noexcept;
  /// Gives back a part of what was reserved.
  void release(Pool pool, std::uint64_t bytes) noexcept;

  std::uint64_t limit(Pool pool) const noexcept { return limit_[index(pool)]; }
  std::uint64_t used(Pool pool) const noexcept { return used_[index(pool)]; }
  std::uint64_t available(Pool pool) const noexcept { return limit(pool) - used(pool); }
  /// The most that was ever in use at once, and how often a reservation was refused.
  std::uint64_t used_max(Pool pool) const noexcept { return used_max_[index(pool)]; }
  std::uint64_t refusals(Pool pool) const noexcept { return refusals_[index(pool)]; }
  /// Always-on check of what must hold between any two calls.
  void check_invariants() const noexcept;

 private:
  static constexpr std::size_t index(Pool pool) noexcept { return static_cast<std::size_t>(pool); }

  Bytes limit_;
  Bytes used_{};
  Bytes used_max_{};
  Bytes refusals_{};
};

/// A part of a pool, given back when this is destroyed.
class Reservation {
 public:
  Reservation() = default;
  /// Empty, and is_held() false, if the pool would have less than `spare_bytes` left. `budget`
  /// outlives it.
  Reservation(MemoryBudget& budget, Pool pool, std::uint64_t bytes,
              std::uint64_t spare_bytes = 0) noexcept;
  Reservation(Reservation&& other) noexcept
      : budget_(std::exchange(other.budget_, nullptr)),
        pool_(other.pool_),
        bytes_(std::exchange(other.bytes_, 0)) {}
  Reservation& operator=(Reservation&& other) noexcept;
  ~Reservation() { release(); }

  bool is_held() const noexcept { return budget_ != nullptr; }
  std::uint64_t bytes() const noexcept { return bytes_; }
  /// Gives back all but `bytes`; does nothing if it holds no more than that.
  void shrink_to(std::uint64_t bytes) noexcept;
  /// Takes over what `other` holds, of the same budget and pool.
  void absorb(Reservation&& other) noexcept;
  void release() noexcept {
    if (budget_ != nullptr) give_back();
  }

 private:
  void give_back() noexcept;

  MemoryBudget* budget_ = nullptr;
  Pool pool_ = Pool::ingress;
  std::uint64_t bytes_ = 0;
};

// Inline: every request takes two reservations, and moves them several times.

inline bool MemoryBudget::try_reserve(Pool pool, std::uint64_t bytes,
                                      std::uint64_t spare_bytes) noexcept {
  const std::size_t i = index(pool);
  const std::uint64_t left = limit_[i] - used_[i];
  if (bytes > left || spare_bytes > left - bytes) {
    ++refusals_[i];
    return false;
  }
  used_[i] += bytes;
  used_max_[i] = std::max(used_max_[i], used_[i]);
  return true;
}

inline void MemoryBudget::release(Pool pool, std::uint64_t bytes) noexcept {
  GREY_CHECK(bytes <= used(pool));
  used_[index(pool)] -= bytes;
}

inline Reservation::Reservation(MemoryBudget& budget, Pool pool, std::uint64_t bytes,
                                std::uint64_t spare_bytes) noexcept
    : pool_(pool) {
  if (!budget.try_reserve(pool, bytes, spare_bytes)) return;
  budget_ = &budget;
  bytes_ = bytes;
}

inline Reservation& Reservation::operator=(Reservation&& other) noexcept {
  if (this == &other) return *this;
  release();
  budget_ = std::exchange(other.budget_, nullptr);
  pool_ = other.pool_;
  bytes_ = std::exchange(other.bytes_, 0);
  return *this;
}

inline void Reservation::shrink_to(std::uint64_t bytes) noexcept {
  if (budget_ == nullptr || bytes >= bytes_) return;
  budget_->release(pool_, bytes_ - bytes);
  bytes_ = bytes;
}

inline void Reservation::absorb(Reservation&& other) noexcept {
  if (budget_ == nullptr) {
    *this = std::move(other);
    return;
  }
  if (other.budget_ == nullptr) return;
  GREY_CHECK(other.budget_ == budget_ && other.pool_ == pool_);
  bytes_ += std::exchange(other.bytes_, 0);
  other.budget_ = nullptr;
}

inline void Reservation::give_back() noexcept {
  budget_->release(pool_, bytes_);
  budget_ = nullptr;
  bytes_ = 0;
}

}  // namespace grey::flowcontrol
