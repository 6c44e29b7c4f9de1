// Puts and gets through the client library, as programs make them: one client for each connection
// of the shape. Both return when the meter has enough.
#pragma once
#include <grey/client.h>

#include "bench/compare/run/meter.h"
#include "bench/compare/run/shape.h"

namespace grey::compare {

/// Through Client, all on this thread.
void drive_async(const Options& options, const Shape& shape, Meter& meter);
/// Through SyncClient, with a thread for each operation under way.
void drive_blocking(const Options& options, const Shape& shape, Meter& meter);

}  // namespace grey::compare
