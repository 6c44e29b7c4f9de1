// What this node says to a replica that has lost its memory of a range (cluster/repair/
// copy_messages.h): which rounds its coordinator has used, and what its own replica holds. Keeps
// nothing between two questions.
//
// Thread-safety: all methods and callbacks on the executor's thread.
#pragma once
#include <functional>
#include <memory>

#include "cluster/register/coordinator.h"
#include "cluster/repair/copy_messages.h"
#include "cluster/store/replica.h"
#include "storage/engine.h"

namespace grey::cluster {

class CopyAnswers {
 public:
  /// All outlive this.
  CopyAnswers(Replica& replica, const Coordinator& coordinator, storage::Engine& engine)
      : replica_(replica), coordinator_(coordinator), engine_(engine) {}

  /// Fails with wrong_epoch.
  Result<RoundReply> on_round(const RoundRequest& request) const;
  /// Speaks of everything that was accepted before it was asked, and only of what is on stable
  /// storage. Fails with wrong_epoch; not_replica; replica_recovering, as nobody can say
  /// what it has forgotten; and as the engine's reads do. The answer is an encoded CopyReply, made
  /// off the executor's thread: it may be large.
  /// A request with a fence gets what is left of a lost range, too.
  void on_copy(CopyRequest request, std::move_only_function<void(Result<Bytes>)> done);

 private:
  bool is_whole(RangeToken range) const { return replica_.memory_of(range) == RangeMemory::whole; }

  Replica& replica_;
  const Coordinator& coordinator_;
  storage::Engine& engine_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
