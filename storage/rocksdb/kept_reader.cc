#include "storage/rocksdb/kept_reader.h"

#include "storage/journal_format.h"
#include "storage/rocksdb/file_part.h"
#include "storage/rocksdb/journal_files.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {

Result<Bytes> KeptReader::read(const JournalReference& value) {
  File file = find(value.file);
  rocksdb::IOStatus status = file ? rocksdb::IOStatus::OK() : open(value.file, file);
  if (status.IsPathNotFound()) return Bytes();
  const Sectors sectors = sectors_with(value.place, value.value_bytes);
  Bytes read;
  if (status.ok()) status = read_part(*file, sectors.at, sectors.bytes, read);
  if (!status.ok()) return std::unexpected(to_error(status, journal_path(directory_, value.file)));
  return content_of(read, value.group, value.place, value.value_bytes);
}

KeptReader::File KeptReader::find(std::uint64_t number) const {
  const std::lock_guard lock(mutex_);
  const auto found = open_.find(number);
  return found == open_.end() ? nullptr : found->second;
}

rocksdb::IOStatus KeptReader::open(std::uint64_t number, File& file) {
  std::unique_ptr<rocksdb::FSRandomAccessFile> opened;
  rocksdb::IOStatus status =
      files_->NewRandomAccessFile(journal_path(directory_, number), {}, &opened, nullptr);
  if (!status.ok()) return status;
  file = std::move(opened);
  const std::lock_guard lock(mutex_);
  if (open_.size() < open_max_) open_.try_emplace(number, file);
  return status;
}

void KeptReader::close_files() {
  std::unordered_map<std::uint64_t, File> closed;
  const std::lock_guard lock(mutex_);
  open_.swap(closed);
}

}  // namespace grey::storage
