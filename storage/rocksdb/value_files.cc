#include "storage/rocksdb/value_files.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "base/endian.h"
#include "base/hash.h"
#include "storage/rocksdb/file_part.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

using rocksdb::IOOptions;
using rocksdb::IOStatus;

constexpr ByteView suffix = ".value";
// While one is being written, which is one at most, and while none needs the spare one.
constexpr ByteView unfinished_name = "/unfinished.value-part";
constexpr ByteView spare_name = "/spare.value-part";
constexpr ByteView leftover_suffix = ".value-part";

// Behind the value: the key, its checksum and its length.
constexpr std::size_t key_end_bytes = sizeof(std::uint64_t) + sizeof(std::uint32_t);
constexpr std::size_t key_bytes_max = 1 << 20;

Bytes end_of_file(ByteView key) {
  Bytes end(key);
  append_be(end, xxh3_64(key));
  append_be(end, static_cast<std::uint32_t>(key.size()));
  return end;
}

/// The number in a path or name such as 17.value.
std::optional<std::uint64_t> value_file_number(ByteView name) {
  if (!name.ends_with(suffix)) return std::nullopt;
  name.remove_suffix(suffix.size());
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  if (error != std::errc() || end != name.data() + name.size()) return std::nullopt;
  return number;
}

}  // namespace

// The reads that began between two replacements of files, and the file that went with the second:
// it may be needed by these reads, and by those of earlier eras, which hold this one.
class ValueFiles::Era {
 public:
  explicit Era(std::shared_ptr<SpareFile> spare) : spare_(std::move(spare)) {}
  ~Era() {
    if (!doomed_.empty()) spare_->retire(doomed_);
  }
  Era(const Era&) = delete;
  Era& operator=(const Era&) = delete;

  void end(std::string doomed, std::shared_ptr<Era> next) {
    doomed_ = std::move(doomed);
    next_ = std::move(next);
  }

 private:
  const std::shared_ptr<SpareFile> spare_;
  std::string doomed_;
  std::shared_ptr<Era> next_;
};

ValueFiles::ValueFiles(rocksdb::DB& database, KeptReader& kept)
    : database_(database),
      kept_(kept),
      files_(database.GetEnv()->GetFileSystem()),
      spare_(std::make_shared<SpareFile>(files_, database.GetName() + std::string(spare_name))),
      era_(std::make_shared<Era>(spare_)) {}

std::string ValueFiles::path_of(std::uint64_t number) const {
  return database_.GetName() + "/" + std::to_string(number) + std::string(suffix);
}

// ---- opening ----------------------------------------------------------------------------------

Status ValueFiles::open() {
  std::vector<std::string> names;
  const auto listed = files_->GetChildren(database_.GetName(), IOOptions(), &names, nullptr);
  if (!listed.ok()) return std::unexpected(to_error(listed, database_.GetName()));
  for (const std::string& name : names) {
    if (name.ends_with(leftover_suffix)) {
      files_->DeleteFile(database_.GetName() + "/" + name, IOOptions(), nullptr)
          .PermitUncheckedError();
    }
    const auto number = value_file_number(name);
    if (!number) continue;
    next_number_ = std::max(next_number_, *number + 1);
    const auto key = key_in(path_of(*number));
    if (!key) continue;
    rocksdb::PinnableSlice stored;
    const auto found =
        database_.Get(rocksdb::ReadOptions(), database_.DefaultColumnFamily(), *key, &stored);
    if (!found.ok() && !found.IsNotFound()) continue;  // its table is damaged: who reads it is told
    const auto reference = found.ok() ? reference_in({stored.data(), stored.size()}) : std::nullopt;
    if (reference && reference->number == *number) {
      note_written(*key, *reference);
    } else {
      files_->DeleteFile(path_of(*number), IOOptions(), nullptr).PermitUncheckedError();
    }
  }
  return {};
}

Result<Bytes> ValueFiles::key_in(const std::string& path) const {
  std::uint64_t size = 0;
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;
  IOStatus status = files_->GetFileSize(path, IOOptions(), &size, nullptr);
  if (status.ok()) status = files_->NewRandomAccessFile(path, {}, &file, nullptr);
  Bytes end;
  if (status.ok() && size >= key_end_bytes) {
    status = read_part(*file, size - key_end_bytes, key_end_bytes, end);
  }
  if (!status.ok()) return std::unexpected(to_error(status, path));
  const auto damaged = fail(ErrorCode::storage_corrupt, path + ": its end is damaged");
  if (end.size() != key_end_bytes) return damaged;
  const auto key_bytes = load_be<std::uint32_t>(end.data() + sizeof(std::uint64_t));
  if (key_bytes > key_bytes_max || key_bytes > size - key_end_bytes) return damaged;
  Bytes key;
  status = read_part(*file, size - key_end_bytes - key_bytes, key_bytes, key);
  if (!status.ok()) return std::unexpected(to_error(status, path));
  if (end_of_file(key).substr(key.size()) != end) return damaged;
  return key;
}

// ---- reading ----------------------------------------------------------------------------------

ValueFiles::Lease ValueFiles::lease() const {
  const std::lock_guard lock(mutex_);
  return era_;
}

Result<Bytes> ValueFiles::read(Bytes stored, std::size_t bytes_max) const {
  if (auto reference = reference_in(stored)) {
    reference->value_bytes = std::min(reference->value_bytes, bytes_max);
    return read_file(*reference);
  }
  if (auto reference = journal_reference_in(stored)) {
    // What the journal has may begin with a mark, which is none of the value's bytes.
    if (bytes_max < reference->value_bytes) {
      reference->value_bytes = std::min(reference->value_bytes, marked_head_bytes + bytes_max);
    }
    auto kept = kept_.read(*reference);
    if (!kept) return kept;
    stored = *std::move(kept);
  }
  const ByteView value = value_in(stored).substr(0, bytes_max);
  if (value.size() == stored.size()) return stored;
  return Bytes(value);
}

Result<Bytes> ValueFiles::read_file(const FileReference& reference) const {
  const std::string path = path_of(reference.number);
  std::uint64_t size = 0;
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;
  IOStatus status = files_->GetFileSize(path, IOOptions(), &size, nullptr);
  if (status.ok()) status = files_->NewRandomAccessFile(path, {}, &file, nullptr);
  if (status.IsPathNotFound()) return Bytes();
  Bytes value;
  if (status.ok()) status = read_part(*file, 0, std::min(size, reference.value_bytes), value);
  if (!status.ok()) return std::unexpected(to_error(status, path));
  return value;
}

// ---- writing ----------------------------------------------------------------------------------

Result<FileReference> ValueFiles::write(ByteView key, const LargeValue& value, const Pace& pace) {
  const std::string unfinished = database_.GetName() + std::string(unfinished_name);
  if (Status written = write_file(unfinished, key, value, pace); !written) {
    files_->DeleteFile(unfinished, IOOptions(), nullptr).PermitUncheckedError();
    return std::unexpected(std::move(written.error()));
  }
  const FileReference file{next_number_++, value.size()};
  const std::string path = path_of(file.number);
  IOStatus status = files_->RenameFile(unfinished, path, IOOptions(), nullptr);
  if (status.ok()) status = sync_name(path);
  if (!status.ok()) return std::unexpected(to_error(status, path));
  return file;
}

/// What the file is called now is durable.
IOStatus ValueFiles::sync_name(const std::string& path) const {
  std::unique_ptr<rocksdb::FSDirectory> directory;
  IOStatus status = files_->NewDirectory(database_.GetName(), IOOptions(), &directory, nullptr);
  if (!status.ok()) return status;
  return directory->FsyncWithDirOptions(IOOptions(), nullptr, rocksdb::DirFsyncOptions(path));
}

Status ValueFiles::write_file(const std::string& path, ByteView key, const LargeValue& value,
                              const Pace& pace) const {
  const IOOptions options;
  rocksdb::Env& environment = *database_.GetEnv();
  // All of its room at once: a file that grows has each of its syncs wait for the file system's
  // journal, and everybody else's with it.
  rocksdb::FileOptions whole;
  whole.fallocate_with_keep_size = false;
  const Bytes end = end_of_file(key);
  const std::uint64_t size = value.size() + end.size();
  std::uint64_t room = 0;
  std::unique_ptr<rocksdb::FSWritableFile> file;
  IOStatus status;
  if (spare_->take(path)) {
    // Under its old name nobody would know, after a power cut, whose it is.
    status = sync_name(path);
    if (status.ok()) status = files_->GetFileSize(path, options, &room, nullptr);
    if (status.ok()) status = files_->ReuseWritableFile(path, path, whole, &file, nullptr);
    if (status.ok() && room > size) status = file->Truncate(size, options, nullptr);
  } else {
    status = files_->NewWritableFile(path, whole, &file, nullptr);
  }
  if (status.ok() && room < size) {
    const IOStatus given = file->Allocate(0, size, options, nullptr);
    if (given.IsNoSpace()) status = given;  // otherwise the file system cannot do that: no matter
  }
  std::uint64_t written = 0;
  std::uint64_t took_us = 0;
  for (ByteView part : {ByteView(value.head), value.rest.view()}) {
    while (!part.empty() && status.ok()) {
      const ByteView slice = part.substr(0, pace(took_us));
      const std::uint64_t began_us = environment.NowMicros();
      status = file->Append({slice.data(), slice.size()}, options, nullptr);
      if (status.ok()) status = file->Sync(options, nullptr);
      // The kernel's memory for one slice does for all: fresh memory costs more than the disk does.
      if (status.ok()) file->InvalidateCache(written, slice.size()).PermitUncheckedError();
      written += slice.size();
      part.remove_prefix(slice.size());
      took_us = environment.NowMicros() - began_us;
    }
  }
  if (status.ok()) status = file->Append(end, options, nullptr);
  if (status.ok()) status = file->Sync(options, nullptr);
  if (status.ok()) status = file->Close(options, nullptr);
  if (!status.ok()) return std::unexpected(to_error(status, path));
  return {};
}

// In both, the end of an era comes after the lock's: it may remove a file, which takes a while.

void ValueFiles::note_written(const Bytes& key, const FileReference& file) {
  std::shared_ptr<Era> ended;
  const std::lock_guard lock(mutex_);
  ended = drop(key);
  files_of_keys_.emplace(key, file);
  count_ = files_of_keys_.size();
  bytes_ += file.value_bytes;
}

void ValueFiles::note_replaced(const Bytes& key) {
  std::shared_ptr<Era> ended;
  const std::lock_guard lock(mutex_);
  ended = drop(key);
}

std::shared_ptr<ValueFiles::Era> ValueFiles::drop(const Bytes& key) {
  const auto old = files_of_keys_.extract(key);
  if (old.empty()) return nullptr;
  count_ = files_of_keys_.size();
  bytes_ -= old.mapped().value_bytes;
  return begin_era(path_of(old.mapped().number));
}

/// Returns the one that has ended with this file.
std::shared_ptr<ValueFiles::Era> ValueFiles::begin_era(std::string doomed) {
  auto ended = std::exchange(era_, std::make_shared<Era>(spare_));
  ended->end(std::move(doomed), era_);
  return ended;
}

std::weak_ptr<const void> ValueFiles::end_era() {
  std::shared_ptr<Era> ended;
  const std::lock_guard lock(mutex_);
  ended = begin_era({});
  return ended;
}

std::uint64_t ValueFiles::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

}  // namespace grey::storage
