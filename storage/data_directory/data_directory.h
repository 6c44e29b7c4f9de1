// A node's data directory: made once by `greyd init`, opened by one process at a time, and by the
// node whose it is. It refuses to be anything that would make a replica vote from what it does not
// know: an uninitialised directory, another node's, one whose engine data is gone.
//
//   identity      whose it is (identity.h)
//   identity.copy the same, should the first be damaged
//   lock          held with flock while a process uses the directory; says its process id
//   engine/       the storage engine's own
//   initialising  there while init is under way, so that an interrupted one can be done again
//   forgotten     there until the node has noted that it has lost its memory: its disk was
//                 replaced, or files of its engine were damaged. Text: what; empty: everything
//   damaged/      files of the engine that were damaged, for people
//   engine.new    there while another engine takes the place of a damaged one
//   engine.tmp    there while one is made in place of one that is gone
//
// Blocking; for the start of a node. Not thread-safe.
#pragma once
#include <functional>
#include <string>

#include "storage/data_directory/durable_file.h"
#include "storage/data_directory/identity.h"

namespace grey::storage {

class DataDirectory {
 public:
  /// Makes an empty engine in the directory that it is given, which does not exist yet.
  using CreateEngine = std::function<Status(const std::string& engine_path)>;

  /// Makes `path` (and its parents) the data directory of `owner`. Fails with not_empty (it has
  /// other content, or is a data directory already), storage_locked, storage_read_only,
  /// storage_full, storage_io, sync_failed, config_bad_value, and what `create_engine` fails with.
  /// Interrupted at any point, it can simply be called again.
  static Status init(const std::string& path, const DirectoryOwner& owner,
                     std::int64_t created_unix_ns, const CreateEngine& create_engine);

  /// For a node whose disk was lost, or went back to an older state: as init(), but the next start
  /// knows that the node has said more than what its data show (memory_lost()). A data directory of
  /// `owner` keeps its data, which then need not be sent again; nobody may be using it. Its
  /// incarnations begin above all that the lost disk can have had, if the clock is not behind the
  /// time at which it was made; if it is, the node's peers refuse it. Fails as init() does, and
  /// with storage_foreign.
  static Status replace(const std::string& path, const DirectoryOwner& owner, std::int64_t unix_ns,
                        const CreateEngine& create_engine);

  /// Opens the data directory of `expected`, locks it until the object is destroyed, and begins a
  /// new incarnation, durable before this returns. Fails with storage_uninitialised,
  /// storage_foreign, storage_locked, storage_newer_format, storage_corrupt, storage_read_only,
  /// storage_full, storage_io, sync_failed.
  static Result<DataDirectory> open(const std::string& path, const DirectoryOwner& expected);

  /// Whose `path` is, without locking or changing anything.
  static Result<DirectoryIdentity> inspect(const std::string& path);

  /// Of this start: its incarnation was never used before.
  const DirectoryIdentity& identity() const noexcept { return identity_; }
  /// What the engine holds may be older than what this node has said to others.
  bool memory_lost() const noexcept { return memory_lost_; }
  /// What exactly: the lines that note_memory_loss() was given. Empty: nobody knows, so everything.
  /// Of a directory whose memory_lost().
  Result<std::string> lost_memory() const;
  /// The same from now on, durably; `line` says what is lost, and nothing that everything is. To be
  /// called before anything is thrown away.
  Status note_memory_loss(const std::string& line);
  /// The engine itself knows now what is lost.
  Status end_memory_loss();
  std::string engine_path() const { return path_ + "/engine"; }
  /// Puts an empty engine in place of one that is damaged and that nobody has open; its memory is
  /// lost. The damaged one goes to damaged/engine, unless there is one already: then that is kept,
  /// and this one is deleted. Interrupted at any point, it is completed by the next open(), or has
  /// not begun.
  Status replace_engine(const CreateEngine& create_engine);
  /// Keeps a file of the engine in damaged/, too, unless there are many already.
  Status keep_damaged(const std::string& engine_file) const;

 private:
  DataDirectory(std::string path, FileDescriptor lock, DirectoryIdentity identity, bool memory_lost)
      : path_(std::move(path)),
        lock_(std::move(lock)),
        identity_(std::move(identity)),
        memory_lost_(memory_lost) {}

  std::string path_;
  FileDescriptor lock_;
  DirectoryIdentity identity_;
  bool memory_lost_;
};

}  // namespace grey::storage
