// Redis: a primary with two replicas, every write on the disk before it is answered and then waited
// for on a replica; or one server without persistence.
#pragma once
#include "bench/compare/run/system.h"

namespace grey::compare {

std::unique_ptr<System> make_redis_durable(const Programs& programs);
std::unique_ptr<System> make_redis_memory(const Programs& programs);

}  // namespace grey::compare
