#include "cluster/store/gated_answers.h"

#include <iterator>
#include <utility>

#include "base/prefetch.h"

namespace grey::cluster {

void GatedAnswers::add(BatchNumber batch, ReplicaReply&& answer, ReplyCallback&& reply,
                       MonotonicTime now) {
  const auto first = [this] { return answers_.begin() + static_cast<std::ptrdiff_t>(first_); };
  if (first_ > answers_.size() / 2) {
    answers_.erase(answers_.begin(), first());
    first_ = 0;
  }
  prefetch_room(answers_);
  // Mostly in order; an answer about an older change goes before those about newer ones.
  auto place = answers_.end();
  while (place != first() && std::prev(place)->batch > batch) --place;
  Kept& kept =
      *answers_.emplace(place, batch, now, std::move(reply), nullptr, answer.epoch,
                        answer.range_promise, answer.key_promise.sequence, answer.purge_floor);
  if (!is_plain_vote(answer)) kept.whole = std::make_unique<ReplicaReply>(std::move(answer));
}

GatedAnswers::Gated GatedAnswers::take_first() {
  Kept& kept = answers_[first_++];
  prefetch_bytes(&kept, 4 * sizeof kept, sizeof kept);
  if (kept.whole)
    return {std::move(*std::exchange(kept.whole, {})), std::move(kept.reply), kept.since};
  Gated gated{{}, std::move(kept.reply), kept.since};
  ReplicaReply& vote = gated.answer;
  vote.epoch = kept.epoch;
  vote.granted = true;
  vote.range_promise = vote.key_promise = kept.range_promise;
  vote.key_promise.sequence = kept.key_sequence;
  vote.purge_floor = kept.purge_floor;
  return gated;
}

void GatedAnswers::clear() {
  answers_.clear();
  first_ = 0;
}

}  // namespace grey::cluster
