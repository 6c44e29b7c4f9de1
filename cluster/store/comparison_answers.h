// What this node's replica says when another one compares a range with it (cluster/repair): sums of
// its leaves, and the keys of some of them. Keeps nothing between two questions.
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <functional>
#include <vector>

#include "cluster/repair/missed_keys.h"
#include "cluster/repair/tree_messages.h"
#include "cluster/store/replica.h"
#include "storage/engine.h"
#include "transport/executor.h"

namespace grey::cluster {

class ComparisonAnswers {
 public:
  using Done = std::move_only_function<void(Result<Bytes>)>;

  /// Who repairs the keys that another replica lacks; as Repairer has them.
  struct Repairs {
    std::function<void(const KeyName&)> add;
    std::function<bool()> has_backlog;
  };

  /// The references outlive this.
  ComparisonAnswers(Replica& replica, transport::Executor& executor, storage::Engine& engine,
                    Repairs repairs)
      : replica_(replica), executor_(executor), engine_(engine), repairs_(std::move(repairs)) {}

  /// Fail with bad_request, wrong_epoch, not_replica, or as the engine's reads do. They speak of
  /// everything that was accepted before they were asked, and only of what is on stable storage.
  void answer(const TreeRequest& request, Done done);
  void answer(const KeysRequest& request, Done done);
  /// Fails with storage_corrupt, too, if there is a record that cannot be read.
  void answer(const StatesRequest& request, Done done);
  /// The other side lacks these keys, or held them when it compared. Answered with nothing, once
  /// repair has no backlog, or after a second. Leaves of spans without keys are counted anew.
  void answer(const MissedRequest& request, Done done);

 private:
  Status check(std::uint64_t epoch, RangeToken range) const;
  Result<Bytes> sums_of(const TreeRequest& request) const;
  void answer_at_rest(Bytes body, Done done);
  void await_room(std::vector<MissedKeys> missed, MonotonicTime until, Done done);
  void hand_over(std::vector<MissedKeys> missed, Done done);

  Replica& replica_;
  transport::Executor& executor_;
  storage::Engine& engine_;
  const Repairs repairs_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
