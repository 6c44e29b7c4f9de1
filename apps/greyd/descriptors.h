// Clients must not use up the process's file descriptors: a node that cannot open its next file
// stops, and all nodes have the same clients.
#pragma once
#include <spdlog/fwd.h>

#include <cstdint>

#include "base/error.h"
#include "cluster/config/node_config.h"
#include "storage/rocksdb/rocksdb_engine.h"

namespace grey::greyd {

/// Raises the process's soft limit of open files to the hard one, as systemd.exec(5) asks of
/// programs that do not use select(). If that is still too few, lowers `config.connections_max` and
/// warns. Fails with config_bad_value if there is room for no client at all. Returns how many are
/// left over, for files that are only worth keeping open.
Result<std::uint64_t> fit_descriptors(cluster::NodeConfig& config, spdlog::logger& log);

/// Lowers what the engine opens only to be faster, until it fits into the `spare` that are left,
/// and says so. `engine` is as engine_options() has made it.
void spend_descriptors(std::uint64_t spare, storage::RocksDbOptions& engine, spdlog::logger& log);

}  // namespace grey::greyd
