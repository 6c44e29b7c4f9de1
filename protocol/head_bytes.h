// How long the head of an envelope will be, so that it can be encoded where it is sent from.
#pragma once
#include <cstddef>

#include "protocol/messages.h"

namespace grey::protocol {

/// Exactly what encode_head() writes. (Defined beside it, in messages.cc.)
std::size_t head_bytes(const RequestView& request) noexcept;
std::size_t head_bytes(const ResponseView& response) noexcept;

}  // namespace grey::protocol
