// A file system for tests of the engine that calls a function before what may have to wait for the
// device, on the caller's thread. The call stalls for as long as that takes. Not before it tells a
// file's size or lists a directory: RocksDB asks for these with its lock held (ADR 0036).
//
// Thread-safe if the function is.
#pragma once
#include <rocksdb/file_system.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace grey::storage {

class StallingFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  /// Gets what is about to be done, and to which path.
  using Stall = std::function<void(const std::string& call, const std::string& path)>;

  StallingFileSystem(const std::shared_ptr<rocksdb::FileSystem>& underneath, Stall stall)
      : FileSystemWrapper(underneath), stall_(std::move(stall)) {}
  const char* Name() const override { return "GreyStalling"; }

  using IOStatus = rocksdb::IOStatus;
  using IOOptions = rocksdb::IOOptions;
  using Context = rocksdb::IODebugContext;

  IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file,
                           Context* context) override {
    stall_("create", path);
    auto status = target()->NewWritableFile(path, options, file, context);
    if (status.ok()) *file = std::make_unique<Written>(std::move(*file), path, stall_);
    return status;
  }
  IOStatus ReuseWritableFile(const std::string& path, const std::string& old_path,
                             const rocksdb::FileOptions& options,
                             std::unique_ptr<rocksdb::FSWritableFile>* file,
                             Context* context) override {
    stall_("open", path);
    auto status = target()->ReuseWritableFile(path, old_path, options, file, context);
    if (status.ok()) *file = std::make_unique<Written>(std::move(*file), path, stall_);
    return status;
  }
  IOStatus NewRandomAccessFile(const std::string& path, const rocksdb::FileOptions& options,
                               std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                               Context* context) override {
    stall_("open", path);
    auto status = target()->NewRandomAccessFile(path, options, file, context);
    if (status.ok()) *file = std::make_unique<Readable>(std::move(*file), path, stall_);
    return status;
  }
  IOStatus NewDirectory(const std::string& path, const IOOptions& options,
                        std::unique_ptr<rocksdb::FSDirectory>* directory,
                        Context* context) override {
    auto status = target()->NewDirectory(path, options, directory, context);
    if (status.ok()) *directory = std::make_unique<Directory>(std::move(*directory), path, stall_);
    return status;
  }
  IOStatus DeleteFile(const std::string& path, const IOOptions& options,
                      Context* context) override {
    stall_("delete", path);
    return target()->DeleteFile(path, options, context);
  }
  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                      Context* context) override {
    stall_("rename", from);
    return target()->RenameFile(from, to, options, context);
  }

 private:
  class Written final : public rocksdb::FSWritableFileOwnerWrapper {
   public:
    Written(std::unique_ptr<rocksdb::FSWritableFile> file, std::string path, Stall stall)
        : FSWritableFileOwnerWrapper(std::move(file)),
          path_(std::move(path)),
          stall_(std::move(stall)) {}
    IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                    Context* context) override {
      stall_("write", path_);
      return target()->Append(data, options, context);
    }
    IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                    const rocksdb::DataVerificationInfo&, Context* context) override {
      return Append(data, options, context);
    }
    IOStatus PositionedAppend(const rocksdb::Slice& data, std::uint64_t offset,
                              const IOOptions& options, Context* context) override {
      stall_("write", path_);
      return target()->PositionedAppend(data, offset, options, context);
    }
    IOStatus Close(const IOOptions& options, Context* context) override {
      stall_("close", path_);  // gives back the blocks that were reserved
      return target()->Close(options, context);
    }
    IOStatus Sync(const IOOptions& options, Context* context) override {
      stall_("sync", path_);
      return target()->Sync(options, context);
    }
    IOStatus Fsync(const IOOptions& options, Context* context) override {
      return Sync(options, context);
    }

   private:
    const std::string path_;
    const Stall stall_;
  };

  class Readable final : public rocksdb::FSRandomAccessFileOwnerWrapper {
   public:
    Readable(std::unique_ptr<rocksdb::FSRandomAccessFile> file, std::string path, Stall stall)
        : FSRandomAccessFileOwnerWrapper(std::move(file)),
          path_(std::move(path)),
          stall_(std::move(stall)) {}
    IOStatus Read(std::uint64_t offset, std::size_t size, const IOOptions& options,
                  rocksdb::Slice* result, char* room, Context* context) const override {
      stall_("read", path_);
      return target()->Read(offset, size, options, result, room, context);
    }
    IOStatus MultiRead(rocksdb::FSReadRequest* requests, std::size_t count,
                       const IOOptions& options, Context* context) override {
      stall_("read", path_);
      return target()->MultiRead(requests, count, options, context);
    }

   private:
    const std::string path_;
    const Stall stall_;
  };

  class Directory final : public rocksdb::FSDirectoryWrapper {
   public:
    Directory(std::unique_ptr<rocksdb::FSDirectory> directory, std::string path, Stall stall)
        : FSDirectoryWrapper(std::move(directory)),
          path_(std::move(path)),
          stall_(std::move(stall)) {}
    IOStatus FsyncWithDirOptions(const IOOptions& options, Context* context,
                                 const rocksdb::DirFsyncOptions& which) override {
      stall_("sync", path_);
      return FSDirectoryWrapper::FsyncWithDirOptions(options, context, which);
    }

   private:
    const std::string path_;
    const Stall stall_;
  };

  const Stall stall_;
};

}  // namespace grey::storage
