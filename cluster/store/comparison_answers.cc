#include "cluster/store/comparison_answers.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "cluster/repair/key_compare.h"
#include "cluster/repair/tree_compare.h"
#include "cluster/store/record_scan.h"

namespace grey::cluster {

// Well within the time that the other side waits, and that a node has to drain.
static constexpr Duration room_patience = std::chrono::seconds(1);
static constexpr Duration room_interval = std::chrono::milliseconds(10);

Status ComparisonAnswers::check(std::uint64_t epoch, RangeToken range) const {
  if (epoch != replica_.epoch()) return fail(ErrorCode::wrong_epoch);
  if (replica_.leaves().tree_of(range) == nullptr) return fail(ErrorCode::not_replica);
  if (replica_.memory_of(range) != RangeMemory::whole) return fail(ErrorCode::replica_recovering);
  return {};
}

Result<Bytes> ComparisonAnswers::sums_of(const TreeRequest& request) const {
  if (Status possible = check(request.epoch, request.range); !possible) {
    return std::unexpected(possible.error());
  }
  const auto reply = cluster::answer(*replica_.leaves().tree_of(request.range), request);
  if (!reply) return std::unexpected(reply.error());
  Bytes body;
  encode(*reply, body);
  return body;
}

// What was read may be on no disk yet, and the other side may act on it (rule 13).
void ComparisonAnswers::answer_at_rest(Bytes body, Done done) {
  replica_.when_at_rest(
      [done = std::move(done), body = std::move(body)]() mutable { done(std::move(body)); });
}

void ComparisonAnswers::answer(const TreeRequest& request, Done done) {
  replica_.want_sums(request.range);
  replica_.when_at_rest(
      [this, alive = std::weak_ptr(alive_), request, done = std::move(done)]() mutable {
        if (alive.expired()) return;
        Result<Bytes> body = sums_of(request);
        if (!body) return done(std::move(body));
        answer_at_rest(*std::move(body), std::move(done));
      });
}

void ComparisonAnswers::answer(const KeysRequest& request, Done done) {
  if (Status possible = check(request.epoch, request.range); !possible) {
    return done(std::unexpected(possible.error()));
  }
  replica_.when_at_rest([this, alive = std::weak_ptr(alive_), spans = request.spans,
                         done = std::move(done)]() mutable {
    if (alive.expired()) return;
    list_records(engine_, std::move(spans), repair_limit::keys,
                 [this, alive,
                  done = std::move(done)](const Result<std::vector<RecordPage>>& pages) mutable {
                   if (alive.expired()) return;
                   if (!pages) return done(std::unexpected(pages.error()));
                   KeysReply reply;
                   for (const RecordPage& page : *pages) reply.lists.push_back(key_list_of(page));
                   Bytes body;
                   encode(reply, body);
                   answer_at_rest(std::move(body), std::move(done));
                 });
  });
}

void ComparisonAnswers::answer(const StatesRequest& request, Done done) {
  if (Status possible = check(request.epoch, request.range); !possible) {
    return done(std::unexpected(possible.error()));
  }
  replica_.when_at_rest([this, alive = std::weak_ptr(alive_), request,
                         done = std::move(done)]() mutable {
    if (alive.expired()) return;
    list_states(engine_, request,
                [this, alive, done = std::move(done)](const Result<StatesReply>& states) mutable {
                  if (alive.expired()) return;
                  if (!states) return done(std::unexpected(states.error()));
                  Bytes body;
                  encode(*states, body);
                  answer_at_rest(std::move(body), std::move(done));
                });
  });
}

void ComparisonAnswers::answer(const MissedRequest& request, Done done) {
  if (Status possible = check(request.epoch, request.range); !possible) {
    return done(std::unexpected(possible.error()));
  }
  std::vector<MissedKeys> missed;
  for (const MissedKeys& some : request.spans) {
    if (some.keys.empty()) {
      replica_.doubt(request.range, some.tokens);
    } else {
      missed.push_back(some);
    }
  }
  if (missed.empty()) return done(Bytes());
  await_room(std::move(missed), executor_.now() + room_patience, std::move(done));
}

// The other side waits for the answer, and compares no further. Or it would find the same keys
// again and again, much faster than they are repaired, only to have them dropped here.
void ComparisonAnswers::await_room(std::vector<MissedKeys> missed, MonotonicTime until, Done done) {
  if (!repairs_.has_backlog() || executor_.now() >= until) {
    return hand_over(std::move(missed), std::move(done));
  }
  executor_.schedule_after(room_interval,
                           [this, alive = std::weak_ptr(alive_), missed = std::move(missed), until,
                            done = std::move(done)]() mutable {
                             if (!alive.expired())
                               await_room(std::move(missed), until, std::move(done));
                           });
}

void ComparisonAnswers::hand_over(std::vector<MissedKeys> missed, Done done) {
  std::vector<RecordSpan> spans;
  for (const MissedKeys& some : missed) spans.push_back({some.tokens, {}, {}});
  list_records(engine_, std::move(spans), repair_limit::keys,
               [this, alive = std::weak_ptr(alive_), missed = std::move(missed),
                done = std::move(done)](const Result<std::vector<RecordPage>>& pages) mutable {
                 if (alive.expired()) return;
                 if (!pages) return done(std::unexpected(pages.error()));
                 for (std::size_t i = 0; i < pages->size(); ++i) {
                   std::sort(missed[i].keys.begin(), missed[i].keys.end());
                   for (const auto& [place, digest] : (*pages)[i].records) {
                     if (std::ranges::binary_search(missed[i].keys, key_word(place.name))) {
                       repairs_.add({ShortBytes(place.name), place.token});
                     }
                   }
                 }
                 done(Bytes());
               });
}

}  // namespace grey::cluster
