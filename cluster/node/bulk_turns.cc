#include "cluster/node/bulk_turns.h"

#include <utility>
#include "cluster/node/retry_after.h"

namespace grey::cluster {

using flowcontrol::WorkLane;

void BulkTurns::on_request(const rpc::IncomingRequest& request, rpc::Responder responder) {
  Unit unit{OwnedRequest(request), std::move(responder)};
  if (!queue_.push(WorkLane::bulk, std::move(unit))) {
    ++counters_.refused;
    // NOLINTNEXTLINE(bugprone-use-after-move): a queue that is full leaves it untouched
    (void)unit.responder.refuse(ErrorCode::overloaded, "too much bulk work waits",
                                overloaded_retry_after_ms);
    return;
  }
  post_turn();
}

void BulkTurns::post_turn() {
  if (std::exchange(turn_posted_, true)) return;
  executor_.post_after_poll([this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) turn();
  });
}

void BulkTurns::turn() {
  turn_posted_ = false;
  auto taken = queue_.pop();
  if (!taken) return;
  auto& [lane, unit] = *taken;
  if (unit.responder.is_cancelled()) {
    ++counters_.expired;
    (void)unit.responder.refuse(ErrorCode::cancelled);
  } else if (unit.request.deadline() <= executor_.now()) {
    ++counters_.expired;
    (void)unit.responder.refuse(ErrorCode::deadline_exceeded);
  } else {
    ++counters_.done;
    handler_(unit.request.view(), std::move(unit.responder));
  }
  queue_.finished(lane);
  if (waiting() > 0) post_turn();
}

}  // namespace grey::cluster
