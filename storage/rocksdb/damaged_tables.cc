#include "storage/rocksdb/damaged_tables.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/file_system.h>

#include <algorithm>
#include <exception>
#include <memory>
#include <utility>
#include <vector>

#include "storage/rocksdb/file_check.h"
#include "storage/rocksdb/journal.h"
#include "storage/rocksdb/opening.h"
#include "storage/rocksdb/status.h"
#include "storage/rocksdb/tuning.h"

namespace grey::storage {
namespace {

/// Opens a database that nothing happens to by itself. Its journal stays as it is: it must be
/// sound, for without it the tables are of no use.
Result<std::unique_ptr<rocksdb::DB>> open_at_rest(const std::string& path,
                                                  const RocksDbOptions& options,
                                                  rocksdb::Env& environment) {
  auto tuning = tuned(options);
  tuning.env = &environment;
  tuning.disable_auto_compactions = true;
  auto database = open_database(tuning, path);
  if (!database) return database;
  const auto journal = Journal::open({.directory = path,
                                      .files = environment.GetFileSystem(),
                                      .file_bytes = 0,
                                      .in_tables = (*database)->GetLatestSequenceNumber()},
                                     [](ByteView, const GroupPlace&) { return KeptList(); });
  if (!journal) return std::unexpected(journal.error());
  return database;
}

std::vector<rocksdb::LiveFileMetaData> tables_of(rocksdb::DB& database) {
  std::vector<rocksdb::LiveFileMetaData> tables;
  database.GetLiveFilesMetaData(&tables);
  return tables;
}

std::unique_ptr<rocksdb::Env> environment_of(const RocksDbOptions& options) {
  return rocksdb::NewCompositeEnv(options.file_system ? options.file_system
                                                      : rocksdb::FileSystem::Default());
}

}  // namespace

Result<std::optional<DamagedTable>> find_damaged_table(const std::string& path,
                                                       const RocksDbOptions& options,
                                                       const std::string& suspicion) {
  try {
    const auto environment = environment_of(options);
    const auto database = open_at_rest(path, options, *environment);
    if (!database) return std::unexpected(database.error());
    auto tables = tables_of(**database);
    const std::string suspect = table_named_in(suspicion);
    const auto named = std::ranges::find_if(
        tables, [&](const auto& table) { return table.relative_filename == suspect; });
    if (named != tables.end()) std::rotate(tables.begin(), named, named + 1);  // it is first
    const rocksdb::Options read_with = (*database)->GetOptions();
    for (const auto& table : tables) {
      const Status checked = check_table(read_with, table, [](std::size_t) { return true; });
      if (checked) continue;
      if (checked.error().code != ErrorCode::storage_corrupt) {
        return std::unexpected(checked.error());
      }
      return DamagedTable{table.relative_filename, checked.error().detail, table.smallestkey,
                          table.largestkey, table.level > 0};
    }
    return std::nullopt;
  } catch (const std::exception& exception) {
    return fail(ErrorCode::storage_io, path + ": " + exception.what());
  }
}

Status remove_table(const std::string& path, const RocksDbOptions& options,
                    const DamagedTable& table) {
  try {
    const auto environment = environment_of(options);
    const auto database = open_at_rest(path, options, *environment);
    if (!database) return std::unexpected(database.error());
    const rocksdb::Slice first(table.first_key), last(table.last_key);
    const auto removed = rocksdb::DeleteFilesInRange(
        database->get(), (*database)->DefaultColumnFamily(), &first, &last);
    if (!removed.ok()) return std::unexpected(to_error(removed, "taking out " + table.name));
    const auto left = tables_of(**database);
    if (std::ranges::any_of(
            left, [&](const auto& live) { return live.relative_filename == table.name; })) {
      return fail(ErrorCode::storage_corrupt, table.name + " cannot be taken out alone");
    }
    return {};
  } catch (const std::exception& exception) {
    return fail(ErrorCode::storage_io, path + ": " + exception.what());
  }
}

}  // namespace grey::storage
