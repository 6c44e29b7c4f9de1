// What Grey is asked under load, over its own protocol.
#pragma once
#include <string>
#include <vector>

#include "base/ids.h"
#include "bench/compare/peers/call_load.h"
#include "cluster/ring/topology.h"

namespace grey::compare {

/// Of each key: the operation that wrote it last. Outlives one run, so that the next can go on.
using Versions = std::vector<OperationId>;

/// Puts, gets and compare-and-swaps: each client has a connection to every node and sends to the
/// first replica of the key, as the client library does.
Status drive_store(const cluster::Topology& topology, const Shape& shape, Versions& versions,
                   Meter& meter);

/// Echoes, or messages that are only acknowledged, over a lane with the protocol's default limits.
Status drive_echo(std::uint16_t port, protocol::Lane lane, const Shape& shape, Meter& meter);

}  // namespace grey::compare
