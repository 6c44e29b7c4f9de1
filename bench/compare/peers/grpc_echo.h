// A unary echo over gRPC.
#pragma once
#include "bench/compare/run/system.h"

namespace grey::compare {

std::unique_ptr<System> make_grpc_echo(const Programs& programs);

}  // namespace grey::compare
