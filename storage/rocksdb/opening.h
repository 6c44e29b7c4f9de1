// Opens a database after a look at what RocksDB takes on trust when it does.
#pragma once
#include <rocksdb/db.h>

#include <memory>
#include <string>

#include "base/error.h"
#include "storage/rocksdb/journal.h"
#include "storage/rocksdb/rocksdb_engine.h"

namespace grey::storage {

/// Fails with storage_corrupt only for damage: what a newer RocksDB has written is
/// storage_newer_format; otherwise as RocksDbEngine::open().
Result<std::unique_ptr<rocksdb::DB>> open_database(const rocksdb::Options& options,
                                                   const std::string& path);

/// Opens the journal of a database; what only the journal had is in its tables then. Fails as
/// RocksDbEngine::open().
Result<std::unique_ptr<Journal>> open_journal(rocksdb::DB& database, const RocksDbOptions& options,
                                              std::shared_ptr<KeptFiles> kept);

/// Writes RocksDB's memory to tables, and tells the journal. RocksDB must have all that the journal
/// has, and nobody else may write meanwhile. After a failure the journal is needed as before.
Status checkpoint(rocksdb::DB& database, Journal& journal);

}  // namespace grey::storage
