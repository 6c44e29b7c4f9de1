#include "cluster/store/copy_answers.h"

#include <algorithm>
#include <utility>

#include "cluster/store/record_copy.h"

namespace grey::cluster {

Result<RoundReply> CopyAnswers::on_round(const RoundRequest& request) const {
  if (request.epoch != replica_.epoch()) return fail(ErrorCode::wrong_epoch);
  return RoundReply{
      std::max(coordinator_.highest_round(), replica_.promise_of(request.range).round),
      coordinator_.incarnation(), !is_whole(request.range)};
}

void CopyAnswers::on_copy(CopyRequest request, std::move_only_function<void(Result<Bytes>)> done) {
  if (request.epoch != replica_.epoch()) return done(fail(ErrorCode::wrong_epoch));
  const RangeToken range = request.range;
  if (replica_.leaves().tree_of(range) == nullptr) return done(fail(ErrorCode::not_replica));
  const bool wants_remains = request.fence.has_value();
  if (!wants_remains && !is_whole(range)) return done(fail(ErrorCode::replica_recovering));
  if (wants_remains && request.fence->epoch != request.epoch) {
    return done(fail(ErrorCode::wrong_epoch));
  }
  if (wants_remains) replica_.raise_promise(range, *request.fence);
  replica_.note_lives(request.lives);
  auto faulty = std::make_shared<std::optional<KeyName>>();
  // A large value that was accepted before the fence may still be on its way to the disk.
  replica_.when_at_rest([=, this, request = std::move(request), done = std::move(done)]() mutable {
    engine_.run(
        [faulty, request = std::move(request)](storage::BlockingReader& reader) {
          return copy_records(reader, request, *faulty);
        },
        [=, this, alive = std::weak_ptr(alive_),
         done = std::move(done)](Result<Bytes> body) mutable {
          if (alive.expired()) return;
          if (*faulty) replica_.report_fault(range, (*faulty)->token);
          if (!body) return done(std::move(body));
          if (!wants_remains && !is_whole(range)) return done(fail(ErrorCode::replica_recovering));
          // Only now: it has to cover what was purged while the job ran.
          set_purge_floor(*body, replica_.purge_floor_of(range));
          replica_.when_durable([body = std::move(body), done = std::move(done)]() mutable {
            done(std::move(body));
          });
        });
  });
}

}  // namespace grey::cluster
