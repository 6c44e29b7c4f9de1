// How long a round waits for the majority that was asked first, before the other replicas are asked
// or hurried, too.
#pragma once
#include <algorithm>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/ids.h"

namespace grey::cluster {

/// Longer than nearly all rounds take lately. Found as TCP finds its retransmission time-out: the
/// mean and four times the mean deviation, both smoothed (RFC 6298).
///
/// Those gains are meant for one sample a round trip (RFC 7323, appendix G). Rounds that share a
/// message and a sync all take the same time: each counted by itself, one burst would wipe out all
/// deviation. So rounds that overlap make one sample, the longest of them.
class Patience {
 public:
  static constexpr Duration least = std::chrono::milliseconds(1);  // a moment of the scheduler's

  /// At most `most`; zero: everybody is asked at once.
  explicit Patience(Duration most) noexcept : most_(most), mean_(most / 4) {}

  /// A round has ended with an answer.
  void note(MonotonicTime began, MonotonicTime now) noexcept {
    longest_ = std::max(longest_, now - began);
    if (began < sampled_at_) return;
    sampled_at_ = now;
    const Duration took = std::min(std::exchange(longest_, {}), most_);
    const Duration off = took > mean_ ? took - mean_ : mean_ - took;
    deviation_ += (off - deviation_) / 4;
    mean_ += (took - mean_) / 8;
  }

  Duration get() const noexcept { return std::min(std::max(mean_ + 4 * deviation_, least), most_); }

 private:
  Duration most_;
  Duration mean_;
  Duration deviation_{};
  MonotonicTime sampled_at_{};
  Duration longest_{};  // since then
};

/// Nodes that patience has ended with. For a while they are not the ones that everybody waits for:
/// a disk that stalls, or a node that has just died, keeps up few operations and not all.
class Latecomers {
 public:
  void note(NodeId node, MonotonicTime now) {
    constexpr Duration remembered = std::chrono::seconds(10);
    for (auto& [known, until] : nodes_) {
      if (known == node) {
        until = now + remembered;
        return;
      }
    }
    nodes_.emplace_back(node, now + remembered);
  }
  /// It has answered in place of one that was late. On a busy machine every node is late now and
  /// then: without this all would be latecomers, and one that stalls as good as any.
  void forget(NodeId node) noexcept {
    std::erase_if(nodes_, [&](const auto& late) { return late.first == node; });
  }
  bool includes(NodeId node, MonotonicTime now) const noexcept {
    return std::ranges::any_of(
        nodes_, [&](const auto& late) { return late.first == node && now < late.second; });
  }

 private:
  std::vector<std::pair<NodeId, MonotonicTime>> nodes_;  // each once
};

}  // namespace grey::cluster
