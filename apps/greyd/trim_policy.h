// When the allocator's free memory goes back to the system. That breaks up the huge pages which it
// shares with memory in use, and the kernel takes minutes to join them again; meanwhile each miss
// of the processor's cache costs a longer walk of the page tables. So a busy node keeps it, as far
// as its budget goes (ADR 0054).
//
// Pure; not thread-safe.
#pragma once
#include <chrono>
#include <cstdint>
#include <utility>

namespace grey::greyd {

class TrimPolicy {
 public:
  static constexpr std::chrono::seconds look_interval{1};

  explicit TrimPolicy(std::uint64_t budget_bytes) : budget_bytes_(budget_bytes) {}

  /// To be asked once in `look_interval`. `processor_s`: what the process has used since its start.
  bool is_due(std::uint64_t resident_bytes, double processor_s) noexcept {
    const double used_s = processor_s - std::exchange(processor_s_, processor_s);
    idle_looks_ = used_s < idle_share * look_interval.count() ? idle_looks_ + 1 : 0;
    if (idle_looks_ < idle_looks_min && resident_bytes <= budget_bytes_) return false;
    idle_looks_ = 0;
    return true;
  }

 private:
  static constexpr double idle_share = 0.05;  // of a processor
  static constexpr int idle_looks_min = 5;

  const std::uint64_t budget_bytes_;
  double processor_s_ = 0;
  int idle_looks_ = 0;
};

}  // namespace grey::greyd
