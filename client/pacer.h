// How much a client asks of one node at a time. A program may have far more under way than a node
// takes from one connection; the rest waits here, in order, before its attempt's time begins to run
// (ADR 0042). Gets, small writes and large writes do not wait for one another.
//
// Pure. Not thread-safe.
#pragma once
#include <algorithm>
#include <cstdint>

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

  /// Where an attempt needs room, and how much.
  struct Claim {
    flowcontrol::WorkWindow* window = nullptr;
    std::uint64_t cost = 0;
  };

  Claim claim_of_get() noexcept { return {&gets_, 1}; }
  Claim claim_of_write(std::uint64_t bytes) noexcept {
    const bool is_large = bytes > protocol::LaneLimits().chunk_threshold_bytes;
    return {is_large ? &large_writes_ : &small_writes_, std::max(bytes, bytes_max / calls_max)};
  }

  /// Nobody knows how large a value is before it comes: the next are taken to be like the last few.
  void note_answer(std::uint64_t bytes) noexcept {
    usual_answer_bytes_ = (7 * usual_answer_bytes_ + std::min(bytes, bytes_max)) / 8;
    gets_.set_limit(are_answers_large() ? bytes_max / usual_answer_bytes_ : calls_max);
  }
  std::uint64_t usual_answer_bytes() const noexcept { return usual_answer_bytes_; }
  /// More is wanted than there is room for the answers of, by what is known of them now.
  bool do_answers_crowd() const noexcept {
    return are_answers_large() && (gets_.is_full() || gets_.waiting() > 0);
  }

 private:
  bool are_answers_large() const noexcept { return usual_answer_bytes_ > bytes_max / calls_max; }

  flowcontrol::WorkWindow gets_{calls_max};
  flowcontrol::WorkWindow small_writes_{bytes_max};
  flowcontrol::WorkWindow large_writes_{bytes_max};
  std::uint64_t usual_answer_bytes_ = 0;
};

}  // namespace grey::client
