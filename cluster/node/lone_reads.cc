#include "cluster/node/lone_reads.h"

#include <utility>

#include "cluster/node/client_answers.h"
#include "cluster/ring/token.h"

namespace grey::cluster {

namespace method = protocol::method;

bool LoneReads::take(const rpc::IncomingRequest& request, rpc::Responder& responder) {
  const bool is_get = request.method == method::get || request.method == method::exists;
  // What came in chunks is large, and would be kept here until the next one takes its place.
  const bool is_small = request.chunked.empty();
  if (!is_get || !is_small || is_answering_ || store_.ring().replica_count() != 1) return false;
  Asked& asked = asked_[count_++];
  asked.request.assign(request);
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
    asked_[i].is_simple = decode(asked_[i]);
    names[i] = asked_[i].key.packed;
  }
  if (count_ > 1) store_.replica().fetch({names.data(), count_});
  const std::weak_ptr alive(alive_);  // whoever is answered may end everything
  for (std::size_t i = 0; i < count_; ++i) {
    Asked& asked = asked_[i];
    // The peer of a request is there as long as its connection.
    if (!answer(asked) && asked.responder.is_wanted()) {
      otherwise_(asked.request.view(), std::move(asked.responder));
    }
    if (alive.expired()) return;
    asked.responder = {};
  }
  count_ = 0;
  is_answering_ = false;
}

bool LoneReads::decode(Asked& asked) const {
  const rpc::IncomingRequest request = asked.request.view();
  protocol::GetRequest get;
  const bool is_simple = !request.tenant.empty() &&
                         request.tenant.size() <= protocol::limit::tenant_bytes &&
                         protocol::decode(request.body, limits_, get) == ErrorCode::ok &&
                         get.level == protocol::Level::majority;
  if (is_simple) asked.key.assign(request.tenant, get.key, token_of(request.tenant, get.key));
  return is_simple;
}

bool LoneReads::answer(Asked& asked) {
  const bool wants_value = asked.request.method() == method::get;
  const auto found = asked.is_simple ? router_.read_alone(asked.key, wants_value) : std::nullopt;
  if (!found) return false;
  // It took less time than looking at the clock does.
  figures_.note(OperationKind::get,
                found->record.has_value() ? ErrorCode::ok : ErrorCode::not_found, Duration::zero());
  answer_lone_read(*found, wants_value, head_, asked.responder);
  return true;
}

}  // namespace grey::cluster
