// What a node advises those whom it refuses.
#pragma once
#include <cstdint>

namespace grey::cluster {

inline constexpr std::uint32_t overloaded_retry_after_ms = 50;
/// It says no_quorum at once, so that other nodes can be asked. If all do, a client's few retries
/// are to outlast a node's restart.
inline constexpr std::uint32_t no_quorum_retry_after_ms = 500;

}  // namespace grey::cluster
