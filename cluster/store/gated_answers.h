// Answers that wait until what they speak of is on stable storage, in the order of the batches that
// bring it there. A vector, since a deque would take memory from the heap for each of them.
#pragma once
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/clock.h"
#include "cluster/register/messages.h"

namespace grey::cluster {

/// Counts the batches that a replica has given to its engine.
using BatchNumber = std::uint64_t;

class GatedAnswers {
 public:
  using ReplyCallback = std::move_only_function<void(const ReplicaReply&)>;
  struct Gated {
    ReplicaReply answer;
    ReplyCallback reply;
    MonotonicTime since;
  };

  void add(BatchNumber batch, ReplicaReply&& answer, ReplyCallback&& reply, MonotonicTime now);
  bool has_one_up_to(BatchNumber batch) const noexcept {
    return size() > 0 && answers_[first_].batch <= batch;
  }
  Gated take_first();
  std::size_t size() const noexcept { return answers_.size() - first_; }
  void clear();

 private:
  /// Hundreds wait for each batch, and a whole answer is five lines of the processor's cache.
  /// Nearly all are plain votes, of which less has to be kept.
  struct Kept {
    BatchNumber batch;
    MonotonicTime since;
    ReplyCallback reply;
    std::unique_ptr<ReplicaReply> whole;  // null: a plain vote, with these
    std::uint64_t epoch;
    Ballot range_promise;
    std::uint64_t key_sequence;  // in the range's interval
    Ballot purge_floor;
  };

  std::vector<Kept> answers_;
  std::size_t first_ = 0;  // those before it have been taken
};

}  // namespace grey::cluster
