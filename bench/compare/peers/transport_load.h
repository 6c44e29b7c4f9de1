// An echo's other end over the transport seam, on the transport that is measured.
#pragma once
#include <cstdint>
#include <string>

#include "base/error.h"
#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

/// `transport`: "io_uring" or "asio".
Status drive_transport(const std::string& transport, std::uint16_t port, const Shape& shape,
                       Meter& meter);

}  // namespace grey::compare
