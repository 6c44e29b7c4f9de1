// One job reads its records one after the other. Where each waits for the device, many small jobs
// bring them into the caches first, side by side (ADR 0056).
#pragma once
#include <vector>

#include "base/bytes.h"
#include "base/task.h"
#include "storage/engine.h"

namespace grey::cluster {

/// Half of an engine's readers for small jobs: the others are left to gets.
inline constexpr std::size_t prefetch_jobs_max = 16;

/// Reads the records that the engine has under `keys`, of large ones the heads, and keeps nothing.
/// What fails is for the read that follows to find. `keys` is not empty. `done` is called on the
/// engine's executor, and not from inside.
void prefetch_records(storage::Engine& engine, std::vector<Bytes> keys, Task done);

}  // namespace grey::cluster
