// The line that the log has of an operation that took long: what it was and where the time went. It
// is `name=value` throughout, for people and for machines. Pure.
//
// Thread-safety: none; loop's thread.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "cluster/register/operation.h"

namespace grey::cluster {

/// `slow operation kind=put tenant="shop" key="cart/17" outcome=ok total_ms=512.3 turn_ms=0.0
/// promise_ms=0.0 rounds=1 round1=accept at_ms=0.1 commit_ms=2.9 n1_ms=3.2 n2_ms=511.9 n3_ms=-`.
/// `-`: no answer while it mattered.
std::string describe_slow(OperationKind kind, ErrorCode outcome, const EndedStages& stages);

/// So many lines in each second: what describing them costs stays bounded when all are slow.
class LineBudget {
 public:
  explicit LineBudget(std::uint32_t lines_per_second) : lines_max_(lines_per_second) {}
  bool take(MonotonicTime now) noexcept;

 private:
  std::uint32_t lines_max_;
  MonotonicTime second_began_{};
  std::uint32_t taken_ = 0;
};

}  // namespace grey::cluster
