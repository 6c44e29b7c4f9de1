// What a node that is overloaded advises those whom it refuses.
#pragma once
#include <cstdint>

namespace grey::cluster {

inline constexpr std::uint32_t overloaded_retry_after_ms = 50;

}  // namespace grey::cluster
