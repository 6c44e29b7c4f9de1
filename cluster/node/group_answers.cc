#include "cluster/node/group_answers.h"

#include <boost/smart_ptr/intrusive_ptr.hpp>

namespace grey::cluster {

void GroupAnswers::add(std::uint32_t number, const ReplicaReply& reply) {
  if (is_over_) return;
  head_.clear();
  if (asker_.understands_plain_votes && is_plain_vote(reply)) {
    encode_plain_vote(reply, head_);
    answers_.add(number, head_, {});
  } else {
    const SharedBytes value = encode_peer_reply(reply, head_);
    answers_.add(number, head_, value.view());
  }
  // A vote says that a commit has come through; the others of that commit follow at once.
  if (reply.granted && !std::exchange(has_vote_, true) && missing_ > 1) watch_stragglers();
  settle();
}

void GroupAnswers::end(bool is_whole) {
  is_malformed_ = !is_whole;
  settle();
}

void GroupAnswers::watch_stragglers() {
  if (asker_.waits_for_all) return;
  executor_.post([this, self = boost::intrusive_ptr(this)] {
    if (is_over_) return;
    timer_ = executor_.schedule_after(straggler_patience, [this] {
      timer_ = 0;
      boost::intrusive_ptr(this)->answer();
    });
  });
}

void GroupAnswers::cancel_timer() {
  if (timer_ != 0) executor_.cancel(std::exchange(timer_, 0));
}

void GroupAnswers::settle() {
  if (--missing_ == 0) answer();
}

void GroupAnswers::answer() {
  if (std::exchange(is_over_, true)) return;
  cancel_timer();
  if (is_malformed_) {
    (void)responder_.refuse(ErrorCode::bad_request, "malformed group");
  } else {
    (void)responder_.answer({answers_.body(), {}});
  }
}

}  // namespace grey::cluster
