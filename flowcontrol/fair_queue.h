// The order of what waits, fair between those who bring it. Each flow (a client, say) has its
// oldest piece next, and the flows take turns so that all get as much, by the pieces' costs: one
// that brings a thousand delays one that brings a single piece by no more than that costs itself,
// and one piece. Nothing is saved up by a flow that has nothing waiting (S. J. Golestani, "A
// Self-Clocked Fair Queueing Scheme for Broadband Applications", INFOCOM, 1994). The queue is
// bounded by its owner: when it is full, the flow that has most in it gives way (B. Suter et al.,
// "Buffer Management Schemes for Supporting TCP in Gigabit Routers with Per-Flow Queueing", 1999).
//
// Pieces are known by numbers, lower for older ones; the owner keeps what they stand for. A piece
// takes O(log n), choosing a victim O(flows). The order depends on nothing but the calls.
//
// A value; allocates only for what waits. Not thread-safe.
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace grey::flowcontrol {

using FlowId = std::uint32_t;

class FairQueue {
 public:
  /// The number does not wait yet. All costs of one queue are in one unit.
  void push(FlowId flow, std::uint64_t number, std::uint64_t cost = 1);
  /// Takes the piece whose turn it is.
  std::optional<std::uint64_t> pop();
  /// The piece waits no more, if it did. That costs its flow nothing.
  void erase(FlowId flow, std::uint64_t number) noexcept;
  /// Takes the oldest piece of the flow out of turn. That costs it nothing either.
  std::optional<std::uint64_t> take_oldest_of(FlowId flow) noexcept;
  /// Takes the newest piece of the flow with most of them, if that has more than `flow` has.
  std::optional<std::uint64_t> take_from_one_longer_than(FlowId flow) noexcept;

  /// Whether all that waits is of this flow, and younger.
  bool is_behind(FlowId flow, std::uint64_t number) const noexcept;
  bool contains(FlowId flow, std::uint64_t number) const noexcept;
  std::size_t size() const noexcept { return size_; }
  bool empty() const noexcept { return size_ == 0; }
  std::size_t flows() const noexcept { return flows_.size(); }
  std::size_t waiting(FlowId flow) const noexcept;

  /// What must hold between any two calls; aborts if it does not. Linear in the flows.
  void check_invariants() const noexcept;

 private:
  /// When a flow's next piece will have been paid for, in costs; then who came to that first.
  using Turn = std::pair<std::uint64_t, std::uint64_t>;
  struct Flow {
    std::map<std::uint64_t, std::uint64_t> costs;  // by number; never empty between calls
    std::uint64_t paid_from = 0;
    Turn turn = {};
  };
  using Flows = std::map<FlowId, Flow>;

  /// After a change of the flow's pieces.
  void reschedule(Flows::iterator flow, std::uint64_t ticket) noexcept;

  std::size_t size_ = 0;
  std::uint64_t clock_ = 0;  // what a flow that has always waited has had, in costs
  std::uint64_t tickets_ = 0;
  Flows flows_;
  std::map<Turn, FlowId> turns_;
};

}  // namespace grey::flowcontrol
