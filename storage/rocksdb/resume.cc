#include "storage/rocksdb/resume.h"

#include <rocksdb/file_system.h>

#include <memory>

#include "base/bytes.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

constexpr std::size_t probe_bytes = 1u << 20;

// RocksDB takes no notice of a table file without a number, should it ever be left behind.
constexpr const char* probe_name = "/room.sst";

rocksdb::IOStatus write_probe(rocksdb::FileSystem& files, const std::string& path) {
  std::unique_ptr<rocksdb::FSWritableFile> file;
  auto status = files.NewWritableFile(path, rocksdb::FileOptions(), &file, nullptr);
  if (!status.ok()) return status;
  status = file->Append(Bytes(probe_bytes, '\0'), rocksdb::IOOptions(), nullptr);
  const auto closed = file->Close(rocksdb::IOOptions(), nullptr);
  return status.ok() ? closed : status;
}

}  // namespace

Status resume(rocksdb::DB& database) {
  rocksdb::FileSystem& files = *database.GetFileSystem();
  const std::string path = database.GetName() + probe_name;
  const auto room = write_probe(files, path);
  files.DeleteFile(path, rocksdb::IOOptions(), nullptr).PermitUncheckedError();
  if (!room.ok()) return std::unexpected(to_error(room, "trying whether there is room again"));
  // Background work tells listeners of a failure before RocksDB itself takes note of it. In
  // between, Resume() would find nothing to do, and the next write be refused although there is
  // room. To pause is the way to wait until that work has ended.
  auto resumed = database.PauseBackgroundWork();
  if (resumed.ok()) resumed = database.ContinueBackgroundWork();
  if (resumed.ok()) resumed = database.Resume();
  if (!resumed.ok()) return std::unexpected(to_error(resumed, "resuming"));
  return {};
}

// After background work found the device full RocksDB waits to be told to try again.
Status make_ready(rocksdb::DB& database, Health& health) {
  if (auto fatal = health.fatal()) return std::unexpected(*std::move(fatal));
  if (!health.begin_resuming()) return {};
  const Status resumed = resume(database);
  if (resumed) {
    health.end_resuming();
  } else {
    health.note(resumed.error());
  }
  return resumed;
}

}  // namespace grey::storage
