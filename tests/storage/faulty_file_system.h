// A file system for tests of the engine: it fails, tears and holds up writes and syncs on demand,
// by kind of file. Deterministic, and needs no mounts or privileges.
//
// Thread-safe.
#pragma once
#include <rocksdb/file_system.h>

#include <algorithm>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"

namespace grey::storage {

/// What happens to the files whose names end in `suffix` (".journal", ".sst").
struct FileFault {
  std::string suffix;
  rocksdb::IOStatus append = rocksdb::IOStatus::OK();
  rocksdb::IOStatus sync = rocksdb::IOStatus::OK();
  std::size_t torn_bytes = 0;  // of a failing append, written all the same
  rocksdb::IOStatus allocate = rocksdb::IOStatus::OK();
};

class FaultyFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  FaultyFileSystem() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}
  const char* Name() const override { return "GreyFaulty"; }

  void set(FileFault fault) {
    const std::lock_guard lock(mutex_);
    fault_ = std::move(fault);
  }
  void heal() { set({"none"}); }
  /// Syncs of the journal wait until they are released.
  void hold_syncs(bool hold) {
    {
      const std::lock_guard lock(mutex_);
      held_ = hold;
    }
    changed_.notify_all();
  }
  /// Waits until a sync is being held.
  void await_held_sync() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return waiting_ > 0; });
  }
  /// What the device claims to have left.
  void set_free_bytes(std::uint64_t bytes) {
    const std::lock_guard lock(mutex_);
    free_bytes_ = bytes;
  }
  int journal_syncs() const {
    const std::lock_guard lock(mutex_);
    return journal_syncs_;
  }

  /// From here every write and sync fails, as seen by the process that is about to die.
  void cut_power() {
    const std::lock_guard lock(mutex_);
    power_is_cut_ = true;
  }
  /// The same, but only when the journal has been written and is about to be synced.
  void cut_power_before_next_sync() {
    const std::lock_guard lock(mutex_);
    cuts_before_sync_ = true;
  }
  /// After the process has died: every file loses a random part of what was not synced. Where that
  /// was written over something older, sectors of the older are there again.
  void restore_power(Random& random) {
    const std::lock_guard lock(mutex_);
    for (const auto& [path, extent] : extents_) {
      const std::uint64_t kept = random.between(extent.synced, extent.written);
      lost_bytes_ += extent.written - kept;
      std::filesystem::resize_file(path, kept);
    }
    extents_.clear();
    for (const auto& [path, before] : unsynced_names_) {
      if (random.chance(0.5)) continue;
      if (before) {
        std::ofstream(path, std::ios::binary) << *before;
      } else {
        std::filesystem::remove(path);
      }
    }
    unsynced_names_.clear();
    for (const auto& [path, unsynced] : overwritten_) {
      std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
      for (const Overwritten& each : std::views::reverse(unsynced)) {
        constexpr std::size_t sector_bytes = 512;
        for (std::size_t at = 0; at < each.bytes.size(); at += sector_bytes) {
          if (random.chance(0.5)) continue;
          file.seekp(static_cast<std::streamoff>(each.offset + at));
          file.write(each.bytes.data() + at, sector_bytes);
          lost_bytes_ += sector_bytes;
        }
      }
    }
    overwritten_.clear();
    power_is_cut_ = false;
  }
  /// Writes to a file of the journal while a power cut could leave the list of its values there.
  int overwritten_too_early() const {
    const std::lock_guard lock(mutex_);
    return overwritten_too_early_;
  }
  std::uint64_t lost_bytes() const {
    const std::lock_guard lock(mutex_);
    return lost_bytes_;
  }

  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* context) override {
    auto status = target()->RenameFile(from, to, options, context);
    const std::lock_guard lock(mutex_);
    if (auto extent = extents_.extract(from); status.ok() && !extent.empty()) {
      extents_.insert_or_assign(to, extent.mapped());
    }
    if (status.ok()) overwritten_.erase(to);
    return status;
  }
  rocksdb::IOStatus DeleteFile(const std::string& path, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* context) override {
    std::optional<Bytes> before;
    if (is_name_unsafe(path)) before = content_of_file(path);
    auto status = target()->DeleteFile(path, options, context);
    const std::lock_guard lock(mutex_);
    if (status.ok()) {
      if (before) unsynced_names_.try_emplace(path, std::move(before));
      extents_.erase(path);
      overwritten_.erase(path);
    }
    return status;
  }
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override {
    const bool is_new = is_name_unsafe(path) && !std::filesystem::exists(path);
    auto status = target()->NewWritableFile(path, options, file, context);
    if (!status.ok()) return status;
    *file = std::make_unique<File>(std::move(*file), path, *this);
    const std::lock_guard lock(mutex_);
    if (is_new) unsynced_names_.try_emplace(path, std::nullopt);
    // Nothing is appended to a file of the journal: it has its size from the beginning.
    if (!is_written_in_place(path)) extents_.insert_or_assign(path, Extent());
    return status;
  }

  /// What was there is written over. Of what was not synced a part is cut off, as of a new file.
  rocksdb::IOStatus ReuseWritableFile(const std::string& path, const std::string& old_path,
                                      const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSWritableFile>* file,
                                      rocksdb::IODebugContext* context) override {
    auto status = target()->ReuseWritableFile(path, old_path, options, file, context);
    if (!status.ok()) return status;
    *file = std::make_unique<File>(std::move(*file), path, *this);
    const std::lock_guard lock(mutex_);
    extents_.erase(old_path);
    if (!is_written_in_place(path)) extents_.insert_or_assign(path, Extent());
    return status;
  }

  /// Its sync makes names durable.
  rocksdb::IOStatus NewDirectory(const std::string& path, const rocksdb::IOOptions& options,
                                 std::unique_ptr<rocksdb::FSDirectory>* directory,
                                 rocksdb::IODebugContext* context) override {
    auto status = target()->NewDirectory(path, options, directory, context);
    if (status.ok()) *directory = std::make_unique<Directory>(std::move(*directory), *this);
    return status;
  }

  rocksdb::IOStatus GetFreeSpace(const std::string&, const rocksdb::IOOptions&,
                                 std::uint64_t* free_bytes, rocksdb::IODebugContext*) override {
    const std::lock_guard lock(mutex_);
    *free_bytes = free_bytes_;
    return rocksdb::IOStatus::OK();
  }

 private:
  class File final : public rocksdb::FSWritableFileOwnerWrapper {
   public:
    File(std::unique_ptr<rocksdb::FSWritableFile> file, std::string path, FaultyFileSystem& owner)
        : FSWritableFileOwnerWrapper(std::move(file)), path_(std::move(path)), owner_(owner) {}
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             rocksdb::IODebugContext* context) override {
      const FileFault fault = owner_.fault_of(path_);
      if (fault.append.ok()) {
        owner_.note_append(path_, data.size());
        return target()->Append(data, options, context);
      }
      const rocksdb::Slice torn(data.data(), std::min(fault.torn_bytes, data.size()));
      if (!torn.empty()) target()->Append(torn, options, context).PermitUncheckedError();
      return fault.append;
    }
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             const rocksdb::DataVerificationInfo&,
                             rocksdb::IODebugContext* context) override {
      return Append(data, options, context);
    }
    rocksdb::IOStatus PositionedAppend(const rocksdb::Slice& data, std::uint64_t offset,
                                       const rocksdb::IOOptions& options,
                                       rocksdb::IODebugContext* context) override {
      const FileFault fault = owner_.fault_of(path_);
      if (fault.append.ok()) {
        owner_.note_overwriting(path_, offset, data.size());
        return target()->PositionedAppend(data, offset, options, context);
      }
      std::fstream file(path_, std::ios::in | std::ios::out | std::ios::binary);
      file.seekp(static_cast<std::streamoff>(offset));
      file.write(data.data(),
                 static_cast<std::streamsize>(std::min(fault.torn_bytes, data.size())));
      return fault.append;
    }
    rocksdb::IOStatus Allocate(std::uint64_t offset, std::uint64_t size,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* context) override {
      const FileFault fault = owner_.fault_of(path_);
      return fault.allocate.ok() ? target()->Allocate(offset, size, options, context)
                                 : fault.allocate;
    }
    rocksdb::IOStatus Sync(const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* context) override {
      if (path_.ends_with(".journal")) owner_.before_journal_sync();
      const FileFault fault = owner_.fault_of(path_);
      if (!fault.sync.ok()) return fault.sync;
      auto status = target()->Sync(options, context);
      if (status.ok()) owner_.note_sync(path_);
      return status;
    }
    rocksdb::IOStatus Fsync(const rocksdb::IOOptions& options,
                            rocksdb::IODebugContext* context) override {
      return Sync(options, context);
    }

   private:
    const std::string path_;
    FaultyFileSystem& owner_;
  };

  class Directory final : public rocksdb::FSDirectoryWrapper {
   public:
    Directory(std::unique_ptr<rocksdb::FSDirectory> directory, FaultyFileSystem& owner)
        : FSDirectoryWrapper(std::move(directory)), owner_(owner) {}
    rocksdb::IOStatus Fsync(const rocksdb::IOOptions& options,
                            rocksdb::IODebugContext* context) override {
      return owner_.sync_names(FSDirectoryWrapper::Fsync(options, context));
    }
    rocksdb::IOStatus FsyncWithDirOptions(const rocksdb::IOOptions& options,
                                          rocksdb::IODebugContext* context,
                                          const rocksdb::DirFsyncOptions& which) override {
      return owner_.sync_names(FSDirectoryWrapper::FsyncWithDirOptions(options, context, which));
    }

   private:
    FaultyFileSystem& owner_;
  };

  /// Whether a power cut brings back the name if it was removed, and takes it away if it is new,
  /// unless the directory was synced. (RocksDB's own files are left out.)
  static bool is_name_unsafe(const std::string& path) { return path.ends_with(".kept"); }
  static Bytes content_of_file(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  rocksdb::IOStatus sync_names(rocksdb::IOStatus status) {
    const std::lock_guard lock(mutex_);
    if (power_is_cut_) return rocksdb::IOStatus::IOError("the power is cut");
    if (status.ok()) unsynced_names_.clear();
    return status;
  }

  static bool is_written_in_place(const std::string& path) {
    return path.find(".journal") != std::string::npos;
  }

  struct Extent {
    std::uint64_t written = 0;
    std::uint64_t synced = 0;
  };
  /// What was there before a write that is not synced yet.
  struct Overwritten {
    std::uint64_t offset;
    Bytes bytes;
  };

  FileFault fault_of(const std::string& path) const {
    const std::lock_guard lock(mutex_);
    if (power_is_cut_) {
      const auto gone = rocksdb::IOStatus::IOError("the power is cut");
      return {"", gone, gone, 0, gone};
    }
    return path.ends_with(fault_.suffix) ? fault_ : FileFault{"none"};
  }
  // RocksDB writes and syncs one file from one thread at a time.
  void note_append(const std::string& path, std::size_t bytes) {
    const std::lock_guard lock(mutex_);
    extents_[path].written += bytes;
  }
  void note_sync(const std::string& path) {
    const std::lock_guard lock(mutex_);
    overwritten_.erase(path);
    if (is_written_in_place(path)) return;
    auto& extent = extents_[path];
    extent.synced = extent.written;
  }
  void note_overwriting(const std::string& path, std::uint64_t offset, std::size_t size) {
    Bytes before(size, '\0');
    std::ifstream file(path, std::ios::binary);
    file.seekg(static_cast<std::streamoff>(offset));
    file.read(before.data(), static_cast<std::streamsize>(size));
    const std::string list = path.substr(0, path.rfind('.')) + ".kept";
    const std::lock_guard lock(mutex_);
    overwritten_too_early_ += std::filesystem::exists(list) || unsynced_names_.contains(list);
    overwritten_[path].push_back({offset, std::move(before)});
  }
  void before_journal_sync() {
    std::unique_lock lock(mutex_);
    ++journal_syncs_;
    ++waiting_;
    if (held_) changed_.notify_all();
    changed_.wait(lock, [this] { return !held_; });
    --waiting_;
    power_is_cut_ |= std::exchange(cuts_before_sync_, false);
  }

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  FileFault fault_{"none"};
  std::map<std::string, Extent> extents_;
  std::map<std::string, std::vector<Overwritten>> overwritten_;
  std::map<std::string, std::optional<Bytes>>
      unsynced_names_;  // what was there before, if anything
  int overwritten_too_early_ = 0;
  bool power_is_cut_ = false;
  bool cuts_before_sync_ = false;
  std::uint64_t lost_bytes_ = 0;
  std::uint64_t free_bytes_ = std::uint64_t{1} << 40;
  bool held_ = false;
  int waiting_ = 0;
  int journal_syncs_ = 0;
};

}  // namespace grey::storage
