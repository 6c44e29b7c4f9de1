// How much a client asks of one node at a time. A program may have far more under way than a node
// takes from one connection; the rest waits here, in order, before its attempt's time begins to run
// (ADR 0042), and less goes over a slow link (ADR 0044). Gets, small writes and large writes do not
// wait for one another.
//
// Pure. Not thread-safe.
#pragma once
#include <algorithm>
#include <cstdint>

#include "flowcontrol/delay_limit.h"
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

  Claim claim_of_get() noexcept { return {&gets_, 1}; }
  Claim claim_of_write(std::uint64_t bytes) noexcept {
    const std::uint64_t cost = std::max(bytes, bytes_max / calls_max);
    return {&writes_of(cost), cost};
  }

  /// The attempt has ended, and still has its room.
  void note_write(const Claim& claim, Duration took, bool is_done) noexcept {
    writes_of(claim.cost).note_end(claim.cost, took, is_done);
  }
  /// Nobody knows how large a value is before it comes: the next are taken to be like the last few.
  void note_size(std::uint64_t bytes) noexcept {
    usual_answer_bytes_ = (7 * usual_answer_bytes_ + std::min(bytes, bytes_max)) / 8;
    gets_.set_limit(are_answers_large()
                        ? std::max<std::uint64_t>(1, answers_.bytes() / usual_answer_bytes_)
                        : calls_max);
  }
  /// A get has its answer, and still its room.
  void note_answer(std::uint64_t bytes, Duration took) noexcept {
    answers_.note_end(bytes, took, gets_.is_full());
    note_size(bytes);
  }
  std::uint64_t usual_answer_bytes() const noexcept { return usual_answer_bytes_; }
  /// More is wanted than there is room for the answers of, by what is known of them now.
  bool do_answers_crowd() const noexcept {
    return are_answers_large() && (gets_.is_full() || gets_.waiting() > 0);
  }

 private:
  bool are_answers_large() const noexcept {
    return usual_answer_bytes_ * calls_max > answers_.bytes();
  }
  flowcontrol::PacedWindow& writes_of(std::uint64_t cost) noexcept {
    return cost > protocol::LaneLimits().chunk_threshold_bytes ? large_writes_ : small_writes_;
  }

  flowcontrol::WorkWindow gets_{calls_max};
  flowcontrol::DelayLimit answers_{bytes_max, delay_target};
  flowcontrol::PacedWindow small_writes_{bytes_max, delay_target};
  flowcontrol::PacedWindow large_writes_{bytes_max, delay_target};
  std::uint64_t usual_answer_bytes_ = 0;
};

}  // namespace grey::client
