#include "cluster/node/lone_reads.h"

#include <utility>

#include "cluster/node/client_answers.h"
#include "cluster/ring/token.h"

namespace grey::cluster {

namespace method = protocol::method;

bool LoneReads::take(const rpc::IncomingRequest& request, rpc::Responder& responder) {
  const bool is_get = request.method == method::get || request.method == method::exists;
  if (!is_get || is_answering_ || store_.ring().replica_count() != 1) return false;
  Asked& asked = asked_[count_];
  if (!decode(request, asked)) return false;
  ++count_;
  asked.responder = std::move(responder);
  if (count_ == asked_.size()) {
    answer_all();
  } else if (!std::exchange(is_posted_, true)) {
    executor_.post([this, alive = std::weak_ptr(alive_)] {
      if (alive.expired()) return;
      is_posted_ = false;
      answer_all();
    });
  }
  return true;
}

void LoneReads::answer_all() {
  is_answering_ = true;
  std::array<ByteView, fetched_together_max> names;
  for (std::size_t i = 0; i < count_; ++i) {
    store_.fetch(store_.ring().end_of(store_.ring().range_of(asked_[i].key.token)));
    names[i] = asked_[i].key.packed;
  }
  if (count_ > 1) store_.replica().fetch({names.data(), count_});
  const std::weak_ptr alive(alive_);  // whoever is answered may end everything
  for (std::size_t i = 0; i < count_; ++i) {
    Asked& asked = asked_[i];
    // The peer of a request is there as long as its connection.
    if (!answer(asked) && asked.responder.is_wanted()) hand_on(asked);
    if (alive.expired()) return;
    asked.responder = {};
  }
  count_ = 0;
  is_answering_ = false;
}

// Only plain ones: there is no more to them than what Asked keeps. Priority was for the way here.
bool LoneReads::decode(const rpc::IncomingRequest& request, Asked& asked) const {
  protocol::GetRequest get;
  if (request.trace || request.idempotency || request.tenant.empty() ||
      request.tenant.size() > protocol::limit::tenant_bytes ||
      protocol::decode(request.body, limits_, get) != ErrorCode::ok ||
      get.level != protocol::Level::majority) {
    return false;
  }
  asked.key.assign(request.tenant, get.key, token_of(request.tenant, get.key));
  asked.method = request.method;
  asked.reply_bytes_max = request.reply_bytes_max;
  asked.deadline = request.deadline;
  asked.peer = request.peer;
  return true;
}

void LoneReads::hand_on(Asked& asked) {
  head_.clear();
  encode_head(protocol::GetRequest{.key = asked.key.key()}, head_);
  otherwise_({.method = asked.method,
              .deadline = asked.deadline,
              .reply_bytes_max = asked.reply_bytes_max,
              .tenant = asked.key.tenant(),
              .body = head_,
              .peer = asked.peer},
             std::move(asked.responder));
}

bool LoneReads::answer(Asked& asked) {
  const bool wants_value = asked.method == method::get;
  const auto found = router_.read_alone(asked.key, wants_value);
  if (!found) return false;
  // It took less time than looking at the clock does.
  figures_.note(OperationKind::get,
                found->record.has_value() ? ErrorCode::ok : ErrorCode::not_found, Duration::zero());
  answer_lone_read(*found, wants_value, head_, asked.responder);
  return true;
}

}  // namespace grey::cluster
