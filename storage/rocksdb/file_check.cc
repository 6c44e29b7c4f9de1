#include "storage/rocksdb/file_check.h"

#include <rocksdb/convenience.h>
#include <rocksdb/file_system.h>
#include <rocksdb/version.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <memory>
#include <tuple>
#include <vector>

#include "storage/rocksdb/aligned_memory.h"
#include "storage/rocksdb/file_checksum.h"
#include "storage/rocksdb/log_check.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

constexpr std::size_t slice_bytes = 256u << 10;
static_assert(slice_bytes % log_block_bytes == 0);

enum class Way : std::uint8_t { buffered, direct };

rocksdb::IOStatus open(rocksdb::FileSystem& files, const std::string& path, Way way,
                       std::unique_ptr<rocksdb::FSRandomAccessFile>& file) {
  rocksdb::FileOptions options;
  options.use_direct_reads = way == Way::direct;
  auto status = files.NewRandomAccessFile(path, options, &file, nullptr);
  if (status.ok() || way == Way::buffered || status.IsPathNotFound()) return status;
  return open(files, path, Way::buffered, file);  // some file systems know nothing else
}

/// Gives `take` the file's bytes, a slice after the other, until it has had enough.
rocksdb::IOStatus read_slices(rocksdb::FileSystem& files, const std::string& path, Way way,
                              const std::function<bool(ByteView)>& take) {
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;
  auto status = open(files, path, way, file);
  if (!status.ok()) return status;
  const AlignedMemory buffer = allocate_aligned(slice_bytes);
  for (std::uint64_t at = 0;; at += slice_bytes) {
    rocksdb::Slice found;
    status = file->Read(at, slice_bytes, rocksdb::IOOptions(), &found, buffer.get(), nullptr);
    if (!status.ok()) return status;
    if (!found.empty() && !take(ByteView(found.data(), found.size()))) return status;
    if (found.size() < slice_bytes) return status;
  }
}

Status check_log(rocksdb::FileSystem& files, const std::string& path, const Pace& pace) {
  LogCheck check;
  bool is_sound = true;
  // Buffered: somebody may be writing it.
  const auto status = read_slices(files, path, Way::buffered, [&](ByteView slice) {
    for (std::size_t at = 0; at < slice.size() && is_sound; at += log_block_bytes) {
      is_sound = check.take(slice.substr(at, log_block_bytes));
    }
    return is_sound && pace(slice.size());
  });
  if (!is_sound) return damaged(path, "a record fails its checksum");
  if (!status.ok()) return std::unexpected(to_error(status, "reading " + path));
  return {};
}

/// The manifest that CURRENT names; empty if its text is nothing that RocksDB writes.
std::string manifest_in(std::string_view current) {
  constexpr std::string_view prefix = "MANIFEST-";
  if (!current.starts_with(prefix) || !current.ends_with('\n')) return "";
  const std::string_view number = current.substr(prefix.size(), current.size() - prefix.size() - 1);
  const bool is_number =
      !number.empty() && std::ranges::all_of(number, [](char c) { return c >= '0' && c <= '9'; });
  return is_number ? std::string(current.substr(0, current.size() - 1)) : "";
}

}  // namespace

Status check_logs(rocksdb::Env& environment, const std::string& path, const Pace& pace) {
  const std::string current_path = path + "/CURRENT";
  std::string current;
  const auto read = rocksdb::ReadFileToString(&environment, current_path, &current);
  if (read.IsPathNotFound() || read.IsNotFound()) return {};
  if (!read.ok()) return std::unexpected(to_error(read, "reading " + current_path));
  const std::string manifest = manifest_in(current);
  if (manifest.empty()) return damaged(current_path, "it names no manifest");
  std::vector<std::string> names;
  const auto listed = environment.GetChildren(path, &names);
  if (!listed.ok()) return std::unexpected(to_error(listed, "listing " + path));
  if (std::ranges::find(names, manifest) == names.end()) {
    // Unless another has just taken its place.
    std::string now;
    if (rocksdb::ReadFileToString(&environment, current_path, &now).ok() && now != current) {
      return {};
    }
    return damaged(current_path, "it names " + manifest + ", which is not there");
  }
  for (const std::string& name : names) {
    if (name != manifest && !name.ends_with(".log")) continue;
    const std::string file = std::string(path).append("/").append(name);
    Status checked = check_log(*environment.GetFileSystem(), file, pace);
    // It may have been deleted meanwhile.
    if (!checked && environment.FileExists(file).ok()) return checked;
  }
  return {};
}

Status check_table(const rocksdb::Options& options, const rocksdb::LiveFileMetaData& table,
                   const Pace& pace) {
  const std::string path = table.directory + "/" + table.relative_filename;
  if (table.file_checksum_func_name != rocksdb::kStandardDbFileChecksumFuncName) {
    const auto status = rocksdb::VerifySstFileChecksum(options, rocksdb::EnvOptions(), path);
    (void)pace(table.size);
    if (status.IsCorruption()) return damaged(path, status.ToString());
    if (status.ok()) return {};
    return std::unexpected(to_error(status, "reading " + path));
  }
  const auto sum =
      file_checksums()->CreateFileChecksumGenerator({path, table.file_checksum_func_name});
  std::uint64_t bytes = 0;
  bool is_stopped = false;
  const auto status =
      read_slices(*options.env->GetFileSystem(), path, Way::direct, [&](ByteView slice) {
        sum->Update(slice.data(), slice.size());
        bytes += slice.size();
        is_stopped = !pace(slice.size());
        return !is_stopped;
      });
  if (status.IsPathNotFound() || status.IsNotFound()) return damaged(path, "it is gone");
  if (!status.ok()) return std::unexpected(to_error(status, "reading " + path));
  if (is_stopped) return {};
  if (bytes != table.size) {
    return damaged(path, "it has " + std::to_string(bytes) + " bytes, " +
                             std::to_string(table.size) + " were written");
  }
  sum->Finalize();
  if (sum->GetChecksum() != table.file_checksum) return damaged(path, "it fails its checksum");
  return {};
}

std::string table_named_in(std::string_view text) {
  constexpr std::string_view suffix = ".sst";
  for (std::size_t end = text.find(suffix); end != text.npos; end = text.find(suffix, end + 1)) {
    std::size_t first = end;
    while (first > 0 && text[first - 1] >= '0' && text[first - 1] <= '9') --first;
    if (first < end) return std::string(text.substr(first, end - first + suffix.size()));
  }
  return "";
}

// RocksDB notes its version with the options of a database, each time that it opens one.
bool is_of_newer_version(rocksdb::Env& environment, const std::string& path) {
  constexpr std::string_view key = "rocksdb_version=";
  std::vector<std::string> names;
  if (!environment.GetChildren(path, &names).ok()) return false;
  return std::ranges::any_of(names, [&](const std::string& name) {
    std::string text;
    if (!name.starts_with("OPTIONS-") ||
        !rocksdb::ReadFileToString(&environment, path + "/" + name, &text).ok()) {
      return false;
    }
    const std::size_t at = text.find(key);
    if (at == text.npos) return false;
    int major = 0, minor = 0;
    const char* const end = text.data() + text.size();
    const auto parsed = std::from_chars(text.data() + at + key.size(), end, major);
    if (parsed.ec != std::errc() || parsed.ptr == end || *parsed.ptr != '.') return false;
    (void)std::from_chars(parsed.ptr + 1, end, minor);
    return std::tuple(major, minor) > std::tuple(ROCKSDB_MAJOR, ROCKSDB_MINOR);
  });
}

}  // namespace grey::storage
