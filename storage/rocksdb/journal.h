// The log in front of RocksDB, in place of its own: what a commit's completion promises is here.
// Groups of changes go one after the other into files that have all of their room already, past the
// page cache, so that a sync has nothing to wait for but its own blocks: no file system's journal,
// and nobody else's data. A file whose changes RocksDB has written to tables is written over.
//
// Each group says which is the oldest that tables may lack. A file is written over only once a
// durable group no longer needs it; so the newest group tells, after a crash, where to begin. The
// next file is made, on a thread of its own, while the one before is written.
//
// Values may stay in a file (kept_values.h). It is needed until a list of them is durable beside
// it; then it is kept and not written over, until KeptFiles gives it back. So after a crash a file
// that is neither needed nor has a list is free. Free files beyond a few go to KeptFiles, too,
// which knows how many are worth their room.
//
// Not thread-safe.
#pragma once
#include <rocksdb/file_system.h>
#include <rocksdb/types.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/error.h"
#include "storage/journal_format.h"
#include "storage/rocksdb/aligned_memory.h"
#include "storage/rocksdb/journal_files.h"
#include "storage/rocksdb/journal_mark.h"
#include "storage/rocksdb/kept_files.h"
#include "storage/rocksdb/kept_list.h"
#include "storage/rocksdb/kept_values.h"

namespace grey::storage {

class Journal {
 public:
  struct Options {
    std::string directory;
    std::shared_ptr<rocksdb::FileSystem> files;
    std::uint64_t file_bytes;  // of each; one for a larger group is larger
    std::shared_ptr<KeptFiles> kept = std::make_shared<KeptFiles>();
    /// The newest change that RocksDB has found when it was opened.
    rocksdb::SequenceNumber in_tables = std::numeric_limits<rocksdb::SequenceNumber>::max();
  };
  /// Takes the data of one group, and says which of its values stay in the journal.
  using Replay = std::function<Result<KeptList>(ByteView data, const GroupPlace& place)>;

  /// Gives `replay` all groups that tables may lack, in order; some that they have may come again.
  /// Once they are durable there, and before anything else is written: checkpoint(). Fails with
  /// storage_corrupt if a group that had been completed is damaged or missing, also from the
  /// tables, and as `replay` does.
  static Result<std::unique_ptr<Journal>> open(Options options, const Replay& replay);
  ~Journal();
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;

  /// Tables have all that is here, up to the change `last`: no start needs it any more, but for a
  /// file whose values are not listed yet. Fails as write() does.
  Status checkpoint(rocksdb::SequenceNumber last);

  /// Writes a group, not an empty one; it is durable when this returns. Fails with storage_full if
  /// there is no room for another file: nothing has happened then. After any other failure the
  /// journal is not to be used any more.
  Result<GroupPlace> write(ByteView data);
  /// Takes back the newest group: it will not be replayed. Fails as write() does.
  Status cancel();

  /// A group that somebody else writes, durably, in place of write().
  struct Outgoing {
    std::uint64_t at = 0;
    ByteView blocks;  // until the next group
  };
  /// The file that is being written; empty if there is none yet.
  std::string path() const;
  /// Whether it has room for so much data.
  bool has_room(std::size_t data_bytes) const noexcept;
  /// Needs has_room(). Unless note_written() follows, nothing has happened.
  Outgoing prepare(ByteView data);
  void note_written(const Outgoing& group);

  /// The newest group is in RocksDB; its last change has this number there. `kept`: its values that
  /// stay here.
  void note_applied(rocksdb::SequenceNumber last, const KeptList& kept = {});
  /// Tables have everything up to this change.
  void note_flushed(rocksdb::SequenceNumber last);
  /// Of the files that tables do not make superfluous. Values that stay count for a quarter: a
  /// start only has to read them, and tables would not take them over.
  std::uint64_t needed_bytes() const noexcept;

 private:
  struct File {
    std::uint64_t number = 0;
    std::uint64_t bytes = 0;
    std::uint64_t first = 0;  // group; 0: none of this life
    std::uint64_t last = 0;
    rocksdb::SequenceNumber applied = 0;
    KeptList unlisted = {};            // values that stay, until their list is durable
    std::future<Status> listing = {};  // the list is being written
    std::uint64_t kept_bytes = 0;      // of what the list has
  };
  struct Found;

  explicit Journal(Options options)
      : options_(std::move(options)), marks_(*options_.files, options_.directory) {}
  Status recover(const Replay& replay);
  Result<std::vector<Found>> find_files();
  Status check_mark(const std::vector<Found>& found);
  Status mark_flushed();
  Status read_groups(Found& found, Bytes& content) const;
  Result<GroupPlace> append(JournalGroup group);
  ByteView blocks_of(const JournalGroup& group);
  GroupPlace note_written(std::uint64_t bytes);
  rocksdb::IOStatus write_blocks(ByteView blocks);
  void release_files();
  bool is_needed(File& file);
  bool is_listed(File& file);
  static void note_listed(File& file);
  std::future<Status> list_values(const File& file) const;
  void pass_on_kept_files();
  bool is_free(const File& file) const noexcept;
  void pass_on_free_files();
  std::vector<File>::iterator free_file(std::uint64_t bytes_min);
  Status begin_file(std::uint64_t bytes_min);
  Status open_file(const File& file);
  Result<File> next_file(std::uint64_t bytes_min);
  void make_next_file_if_none_is_free();
  NewBlocks new_blocks() const noexcept;
  static Result<File> make_file(const Options& options, std::uint64_t number, std::uint64_t bytes,
                                NewBlocks blocks);

  const Options options_;
  JournalMarkFile marks_;
  std::deque<File> needed_;  // the oldest first; the last is being written
  std::vector<File> others_;
  std::future<Result<File>> coming_;                 // being made
  std::unique_ptr<rocksdb::FSWritableFile> handle_;  // of the last of needed_
  std::uint64_t end_ = 0;                            // of what that has
  std::uint64_t next_ = 1;                           // group
  std::uint64_t oldest_needed_ = 1;                  // as the newest durable group says
  rocksdb::SequenceNumber flushed_ = 0;
  std::uint64_t files_made_ = 0;
  bool fills_with_values_ = false;  // most of the last file was values that stay
  AlignedMemory buffer_;
  std::uint64_t buffer_bytes_ = 0;
};

}  // namespace grey::storage
