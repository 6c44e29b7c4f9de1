// The way onto the client's strand, from any thread.
#pragma once
#include <utility>

#include "client/client_impl.h"

namespace grey::detail {

/// What runs on the strand owns the client's inside, so that it can be started from any thread and
/// outlive the Client object.
template <typename Work>
void on_strand(const ClientPtr& client, Work work) {
  // `client` may lie in a coroutine's frame, which another thread can end before execute() returns.
  const ClientPtr keep = client;  // NOLINT(performance-unnecessary-copy-initialization)
  keep->strand().execute([client, work = std::move(work)]() mutable { work(*client); });
}

}  // namespace grey::detail
