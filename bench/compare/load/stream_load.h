// The load generator for protocols that answer in order on a byte stream: over bare io_uring, so
// that it is never what limits.
#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/error.h"
#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

/// What the generator says, and how it understands the answers. Has the state of no connection.
class Dialogue {
 public:
  virtual ~Dialogue() = default;
  /// Appends one request.
  virtual void ask(Bytes& out) = 0;
  /// Takes one answer off the front of `bytes`. Returns its size; 0: it is not whole. `failure`
  /// gets what is wrong with it, if anything is.
  virtual std::size_t hear(std::string_view bytes, std::string_view& failure) = 0;
};

/// Connections go to the ports in turn.
/// Returns when the meter has enough and everything that was asked is answered. Fails with
/// connection_reset if the server goes, and no_quorum if answers do not come.
Status run_stream_load(const std::vector<std::uint16_t>& ports, const Shape& shape,
                       Dialogue& dialogue, Meter& meter);

}  // namespace grey::compare
