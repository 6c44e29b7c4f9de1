#include "storage/rocksdb/opening.h"

#include <algorithm>
#include <utility>

#include "storage/rocksdb/file_check.h"
#include "storage/rocksdb/kept_values.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

Result<KeptList> replay(rocksdb::DB& database, ByteView data, const GroupPlace& place) {
  rocksdb::WriteBatch batch;
  auto values = refer(rocksdb::WriteBatch(Bytes(data)), place, batch);
  if (!values) return values;
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  const auto status = database.Write(options, &batch);
  if (status.ok()) return values;
  return std::unexpected(to_error(status, "replaying the journal"));
}

}  // namespace

Result<std::unique_ptr<rocksdb::DB>> open_database(const rocksdb::Options& options,
                                                   const std::string& path) {
  std::unique_ptr<rocksdb::DB> database;
  Status opened = check_logs(*options.env, path, [](std::size_t) { return true; });
  if (opened) {
    rocksdb::DB* raw = nullptr;
    const auto status = rocksdb::DB::Open(options, path, &raw);
    database.reset(raw);
    if (status.ok()) return database;
    opened = std::unexpected(to_error(status, "opening the database in " + path));
  }
  if (opened.error().code == ErrorCode::storage_corrupt &&
      is_of_newer_version(*options.env, path)) {
    return fail(ErrorCode::storage_newer_format,
                opened.error().detail +
                    "; a newer version of RocksDB has written it: run greyd with that one");
  }
  return std::unexpected(std::move(opened.error()));
}

Result<std::unique_ptr<Journal>> open_journal(rocksdb::DB& database, const RocksDbOptions& options,
                                              std::shared_ptr<KeptFiles> kept) {
  // A few files, so that one is soon free again.
  const std::uint64_t file_blocks = options.journal_bytes_max / 8 / journal_block_bytes;
  std::uint64_t replayed_bytes = 0;
  auto journal =
      Journal::open({.directory = database.GetName(),
                     .files = database.GetEnv()->GetFileSystem(),
                     .file_bytes = std::max<std::uint64_t>(file_blocks, 1) * journal_block_bytes,
                     .kept = std::move(kept),
                     .in_tables = database.GetLatestSequenceNumber()},
                    [&](ByteView data, const GroupPlace& place) {
                      replayed_bytes += data.size();
                      return replay(database, data, place);
                    });
  if (!journal || replayed_bytes == 0) return journal;
  if (Status written = checkpoint(database, **journal); !written) {
    return std::unexpected(std::move(written.error()));
  }
  if (options.on_note) {
    options.on_note(std::to_string(replayed_bytes) + " bytes of the journal were replayed");
  }
  return journal;
}

Status checkpoint(rocksdb::DB& database, Journal& journal) {
  rocksdb::FlushOptions options;
  options.allow_write_stall =
      true;  // or it may wait for merges, to spare writers that there are not
  const auto flushed = database.Flush(options);
  if (!flushed.ok()) return std::unexpected(to_error(flushed, "writing what the journal had"));
  return journal.checkpoint(database.GetLatestSequenceNumber());
}

}  // namespace grey::storage
