// The files of a journal: their names, and how they come to be. 17.journal has groups; 17.kept
// lists the values that stay there (kept_list.h).
#pragma once
#include <rocksdb/file_system.h>

#include <cstdint>
#include <memory>
#include <string>

#include "base/bytes.h"

namespace grey::storage {

inline constexpr ByteView journal_suffix = ".journal";
inline constexpr ByteView unfinished_suffix = "-part";  // behind the name that it will have
inline constexpr ByteView kept_list_suffix = ".kept";

/// The number in a name such as 17.journal; 0: it is no such name.
std::uint64_t number_in(ByteView name, ByteView suffix);
std::string journal_path(const std::string& directory, std::uint64_t number);
std::string kept_list_path(const std::string& directory, std::uint64_t number);

/// What the files of the directory are called now is durable.
rocksdb::IOStatus sync_names(rocksdb::FileSystem& files, const std::string& directory);

/// Whether blocks are written before they have content: then a later sync concerns them only, and
/// not the file system's journal as well.
enum class NewBlocks : std::uint8_t { written, reserved };
/// Makes a file of the journal with all of its blocks, durable; it is there whole or not at all.
rocksdb::IOStatus make_journal_file(rocksdb::FileSystem& files, const std::string& directory,
                                    const std::string& path, std::uint64_t bytes, NewBlocks blocks);
/// Opens one to be written over in place, past the page cache if the file system can do that.
rocksdb::IOStatus open_journal_file(rocksdb::FileSystem& files, const std::string& path,
                                    std::unique_ptr<rocksdb::FSWritableFile>& file);

/// Writes the list of a file's values; it and its name are durable then.
rocksdb::IOStatus write_kept_list(rocksdb::FileSystem& files, const std::string& directory,
                                  std::uint64_t number, const Bytes& content);

}  // namespace grey::storage
