#include "storage/rocksdb/journal_files.h"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "storage/rocksdb/aligned_memory.h"

namespace grey::storage {
namespace {

using rocksdb::IOOptions;
using rocksdb::IOStatus;

// A new file is written in pieces of this size, so that no sync of somebody else waits for long.
constexpr std::uint64_t zeros_bytes = 64u << 10;

/// Of a file that is written in place, past the page cache if `is_direct`.
rocksdb::FileOptions in_place(bool is_direct) {
  rocksdb::FileOptions options;
  options.use_direct_writes = is_direct;
  options.fallocate_with_keep_size = false;
  return options;
}

/// Gives the file all of its blocks; that is durable.
IOStatus give_blocks(rocksdb::FSWritableFile& file, std::uint64_t bytes, NewBlocks blocks) {
  const IOOptions options;
  IOStatus given = file.Allocate(0, bytes, options, nullptr);
  if (given.IsNoSpace()) return given;  // otherwise the file system cannot do that: no matter
  if (given.ok() && blocks == NewBlocks::reserved) return file.Sync(options, nullptr);
  const AlignedMemory zeros = allocate_aligned(zeros_bytes);
  std::memset(zeros.get(), 0, zeros_bytes);
  IOStatus status;
  for (std::uint64_t at = 0; at < bytes && status.ok(); at += zeros_bytes) {
    const std::uint64_t size = std::min(zeros_bytes, bytes - at);
    status = file.PositionedAppend({zeros.get(), size}, at, options, nullptr);
  }
  return status.ok() ? file.Sync(options, nullptr) : status;
}

std::string path_of(const std::string& directory, std::uint64_t number, ByteView suffix) {
  return directory + "/" + std::to_string(number) + Bytes(suffix);
}

}  // namespace

std::uint64_t number_in(ByteView name, ByteView suffix) {
  std::uint64_t number = 0;
  if (!name.ends_with(suffix)) return 0;
  const char* const end = name.data() + name.size() - suffix.size();
  const auto parsed = std::from_chars(name.data(), end, number);
  return parsed.ec == std::errc() && parsed.ptr == end ? number : 0;
}

std::string journal_path(const std::string& directory, std::uint64_t number) {
  return path_of(directory, number, journal_suffix);
}

std::string kept_list_path(const std::string& directory, std::uint64_t number) {
  return path_of(directory, number, kept_list_suffix);
}

IOStatus sync_names(rocksdb::FileSystem& files, const std::string& directory) {
  std::unique_ptr<rocksdb::FSDirectory> names;
  const IOStatus status = files.NewDirectory(directory, IOOptions(), &names, nullptr);
  return status.ok() ? names->Fsync(IOOptions(), nullptr) : status;
}

IOStatus make_journal_file(rocksdb::FileSystem& files, const std::string& directory,
                           const std::string& path, std::uint64_t bytes, NewBlocks blocks) {
  const IOOptions options;
  const std::string unfinished = path + Bytes(unfinished_suffix);
  std::unique_ptr<rocksdb::FSWritableFile> file;
  IOStatus status = files.NewWritableFile(unfinished, in_place(true), &file, nullptr);
  if (!status.ok()) status = files.NewWritableFile(unfinished, in_place(false), &file, nullptr);
  if (status.ok()) status = give_blocks(*file, bytes, blocks);
  if (status.ok()) status = file->Close(options, nullptr);
  if (status.ok()) {
    status = files.RenameFile(unfinished, path, options, nullptr);
  }
  if (status.ok()) status = sync_names(files, directory);
  if (!status.ok()) files.DeleteFile(unfinished, options, nullptr).PermitUncheckedError();
  return status;
}

IOStatus open_journal_file(rocksdb::FileSystem& files, const std::string& path,
                           std::unique_ptr<rocksdb::FSWritableFile>& file) {
  if (files.ReuseWritableFile(path, path, in_place(true), &file, nullptr).ok()) {
    return IOStatus::OK();
  }
  return files.ReuseWritableFile(path, path, in_place(false), &file, nullptr);
}

IOStatus write_kept_list(rocksdb::FileSystem& files, const std::string& directory,
                         std::uint64_t number, const Bytes& content) {
  const IOStatus status = rocksdb::WriteStringToFile(
      &files, content, kept_list_path(directory, number), /*should_sync=*/true);
  return status.ok() ? sync_names(files, directory) : status;
}

}  // namespace grey::storage
