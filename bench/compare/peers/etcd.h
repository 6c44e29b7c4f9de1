// etcd, three nodes; asked over gRPC, at the leader.
#pragma once
#include "bench/compare/run/system.h"

namespace grey::compare {

std::unique_ptr<System> make_etcd(const Programs& programs);

}  // namespace grey::compare
