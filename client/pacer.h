// How much a client asks of one node at a time. A program may have far more under way than a node
// takes from one connection; the rest waits here, in order, before its attempt's time begins to run
// (ADR 0042), and less goes over a slow link (ADR 0044) or to a node that refuses (ADR 0045). Gets,
// small writes and large writes do not wait for one another.
//
// Pure. Not thread-safe.
#pragma once
#include <algorithm>
#include <array>
#include <cstdint>

#include "flowcontrol/delay_limit.h"
#include "flowcontrol/refusal_limit.h"
#include "flowcontrol/work_window.h"
#include "protocol/session_config.h"

namespace grey::client {

class Pacer {
 public:
  /// Of each kind: about what a node grants credit for, and a session has room for the answers of.
  static constexpr std::uint64_t calls_max = 1000;
  /// Of each kind: below what a session queues, and what a node with the default budget keeps of
  /// answers that are not read.
  static constexpr std::uint64_t bytes_max = 4u << 20;
  /// Where attempts take longer, fewer are made at a time. Above a round trip around the world.
  static constexpr Duration delay_target = std::chrono::seconds(1);

  /// Where an attempt needs room, and how much.
  struct Claim {
    flowcontrol::WorkWindow* window = nullptr;
    std::uint64_t cost = 0;
  };

  Claim claim_of_get() noexcept { return {&gets_.window, 1}; }
  Claim claim_of_write(std::uint64_t bytes) noexcept {
    const bool is_large = bytes > protocol::LaneLimits().chunk_threshold_bytes;
    return {&(is_large ? large_writes_ : small_writes_).window, std::max(bytes, write_cost_min)};
  }

  /// The attempt has ended, and still has its room. `is_done`: this node has carried it out.
  void note_end(const Claim& claim, Duration took, bool is_done, MonotonicTime now) noexcept {
    Kind& kind = kind_of(claim);
    const bool is_limited = kind.window.is_full() || kind.window.waiting() > 0;
    kind.delays.note_end(claim.cost * kind.unit_bytes, took, is_done && is_limited);
    if (is_done) kind.refusals.note_success(claim.cost, now);
    kind.fit_window();
  }
  /// Nobody knows how large a value is before it comes: the next are taken to be like the last few.
  void note_size(std::uint64_t bytes) noexcept {
    gets_.unit_bytes = (7 * gets_.unit_bytes + std::clamp<std::uint64_t>(bytes, 1, bytes_max)) / 8;
    gets_.fit_window();
  }
  /// The node is overloaded; the attempt still has its room. True: no other will take that.
  bool note_refusal(const Claim& claim, MonotonicTime now) noexcept {
    Kind& kind = kind_of(claim);
    const bool has_yielded = kind.refusals.note_refusal(kind.window.used() - claim.cost, now);
    kind.fit_window();
    return has_yielded;
  }
  std::uint64_t usual_answer_bytes() const noexcept { return gets_.unit_bytes; }
  std::array<const flowcontrol::WorkWindow*, 3> windows() const noexcept {
    return {&gets_.window, &small_writes_.window, &large_writes_.window};
  }

 private:
  static constexpr std::uint64_t write_cost_min = bytes_max / calls_max;

  /// A window as wide as both limits allow.
  struct Kind {
    explicit Kind(std::uint64_t limit) : window(limit), refusals(limit) { fit_window(); }
    void fit_window() noexcept {
      window.set_limit(std::clamp<std::uint64_t>(delays.bytes() / unit_bytes, 1, refusals.limit()));
    }

    flowcontrol::WorkWindow window;
    flowcontrol::RefusalLimit refusals;
    flowcontrol::DelayLimit delays{bytes_max, delay_target};
    std::uint64_t unit_bytes = 1;  // what a cost of 1 stands for: a byte of a write, or an answer
  };

  Kind& kind_of(const Claim& claim) noexcept {
    if (claim.window == &small_writes_.window) return small_writes_;
    return claim.window == &gets_.window ? gets_ : large_writes_;
  }

  Kind gets_{calls_max};
  Kind small_writes_{bytes_max};
  Kind large_writes_{bytes_max};
};

}  // namespace grey::client
