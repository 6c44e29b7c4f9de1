// A request kept beyond the callback that brought it, because its turn comes later.
#pragma once
#include "base/bytes.h"
#include "rpc/request_handler.h"

namespace grey::cluster {

class OwnedRequest {
 public:
  explicit OwnedRequest(const rpc::IncomingRequest& request)
      : request_(request),
        tenant_(request.tenant),
        baggage_(request.trace.baggage),
        body_(request.chunked.empty() ? request.body : ByteView()) {}

  /// As it came; valid as long as this is, and as nothing is moved. Its `peer` is valid while the
  /// responder is wanted.
  rpc::IncomingRequest view() const {
    rpc::IncomingRequest view = request_;
    view.tenant = tenant_;
    view.trace.baggage = baggage_;
    if (view.chunked.empty()) view.body = body_;
    return view;
  }
  MonotonicTime deadline() const noexcept { return request_.deadline; }
  std::size_t size_bytes() const noexcept { return tenant_.size() + request_.body.size(); }

 private:
  rpc::IncomingRequest request_;
  Bytes tenant_, baggage_, body_;
};

}  // namespace grey::cluster
