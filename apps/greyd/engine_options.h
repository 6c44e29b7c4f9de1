// What the storage engine gets of a node's memory and threads.
#pragma once
#include "cluster/config/node_config.h"
#include "storage/rocksdb/rocksdb_engine.h"

namespace grey::greyd {

/// `config` has been checked.
storage::RocksDbOptions engine_options(const cluster::NodeConfig& config);

}  // namespace grey::greyd
