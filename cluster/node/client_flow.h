// Whose a request is, wherever it has to wait at this node (ADR 0059).
#pragma once
#include "flowcontrol/fair_queue.h"
#include "rpc/request_handler.h"

namespace grey::cluster {

/// A client is one flow, however many connections it has. Ids are random; two that fold to the same
/// number share their turns. Flow 0 is also that of the node's own operations, such as repair's.
inline flowcontrol::FlowId flow_of(const rpc::IncomingRequest& request) noexcept {
  const ClientId& client = request.peer->hello.client_id;
  const std::uint64_t half = client.high ^ client.low;
  return static_cast<flowcontrol::FlowId>(half ^ (half >> 32));
}

}  // namespace grey::cluster
