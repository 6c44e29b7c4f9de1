// Opening a journal: what its files have, whether that is all, and the replay.
#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "storage/rocksdb/file_part.h"
#include "storage/rocksdb/journal.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

using rocksdb::IOOptions;
using rocksdb::IOStatus;

/// Passes groups on, but for those that the next one cancels. Those without data have only had to
/// say which is the oldest needed.
class Replayed {
 public:
  Replayed(std::uint64_t first, const Journal::Replay& replay) : first_(first), replay_(replay) {}
  /// `kept` gets those of its values that stay in the file.
  void take(const JournalGroup& group, std::uint64_t file, KeptList& kept) {
    if (group.number < first_) return;
    if (!group.cancels_previous) pass_on();
    held_.reset();
    if (group.data.empty()) return;
    held_ = {Bytes(group.data), {file, group.number, content_place(group.at, 0)}, &kept};
  }
  Status end() {
    pass_on();
    return std::move(status_);
  }

 private:
  struct Held {
    Bytes data;
    GroupPlace place;
    KeptList* kept;
  };
  void pass_on() {
    if (!held_ || !status_) return;
    const Result<KeptList> kept = replay_(held_->data, held_->place);
    if (kept) {
      held_->kept->add(*kept);
    } else {
      status_ = std::unexpected(kept.error());
    }
  }

  const std::uint64_t first_;
  const Journal::Replay& replay_;
  std::optional<Held> held_;
  Status status_;
};

/// None: there is no such list, or it is damaged.
std::optional<KeptListHead> read_list_head(rocksdb::FileSystem& files, const std::string& path) {
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;
  Bytes head;
  IOStatus status = files.NewRandomAccessFile(path, {}, &file, nullptr);
  if (status.ok()) status = read_part(*file, 0, kept_list_head_bytes, head);
  return status.ok() ? kept_list_head_in(head) : std::nullopt;
}

/// In one read: RocksDB's ReadFileToString() takes 8 KiB at a time, into a string that grows.
IOStatus read_whole(rocksdb::FileSystem& files, const std::string& path, Bytes& into) {
  std::uint64_t bytes = 0;
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;
  IOStatus status = files.GetFileSize(path, IOOptions(), &bytes, nullptr);
  if (status.ok()) status = files.NewRandomAccessFile(path, {}, &file, nullptr);
  return status.ok() ? read_part(*file, 0, bytes, into) : status;
}

}  // namespace

/// A file that is there when the journal is opened.
struct Journal::Found {
  File file;
  JournalFileScan scan;
  bool has_list = false;  // so nobody may write over it
  bool was_read = false;  // otherwise `scan` has what the list says
};

Status Journal::read_groups(Found& found, Bytes& content) const {
  const std::string path = journal_path(options_.directory, found.file.number);
  const IOStatus status = read_whole(*options_.files, path, content);
  if (!status.ok()) return std::unexpected(to_error(status, "reading " + path));
  found.scan = scan_journal_file(content);
  found.was_read = true;
  found.file.bytes = content.size();
  found.file.first = found.scan.first;
  found.file.last = found.scan.last;
  return {};
}

Result<std::vector<Journal::Found>> Journal::find_files() {
  std::vector<std::string> names;
  const auto listed = options_.files->GetChildren(options_.directory, IOOptions(), &names, nullptr);
  if (!listed.ok()) return std::unexpected(to_error(listed, options_.directory));
  std::set<std::uint64_t> lists;
  for (const std::string& name : names) lists.insert(number_in(name, kept_list_suffix));
  files_made_ = lists.empty() ? 0 : *lists.rbegin();

  std::vector<Found> found;
  Bytes content;  // of one file at a time: together they may be large
  for (const std::string& name : names) {
    if (name.ends_with(Bytes(journal_suffix).append(unfinished_suffix))) {
      options_.files->DeleteFile(options_.directory + "/" + name, IOOptions(), nullptr)
          .PermitUncheckedError();
    }
    const std::uint64_t number = number_in(name, journal_suffix);
    if (number == 0) continue;
    files_made_ = std::max(files_made_, number);
    Found each{.file = {.number = number}, .scan = {}, .has_list = lists.contains(number)};
    const auto head =
        each.has_list ? read_list_head(*options_.files, kept_list_path(options_.directory, number))
                      : std::nullopt;
    if (head) {
      each.scan = {.last = head->last_group,
                   .oldest_needed = head->oldest_needed,
                   .newest = head->last_group};
      each.file.last = head->last_group;
      each.file.kept_bytes = head->used_bytes;
      const std::string path = journal_path(options_.directory, number);
      const auto sized = options_.files->GetFileSize(path, IOOptions(), &each.file.bytes, nullptr);
      if (!sized.ok()) return std::unexpected(to_error(sized, path));
    } else if (Status status = read_groups(each, content); !status) {
      return std::unexpected(std::move(status.error()));
    }
    found.push_back(std::move(each));
  }
  return found;
}

/// Whether what the journal ends with, and the tables, are all that there was.
Status Journal::check_mark(const std::vector<Found>& found) {
  if (Status read = marks_.read(); !read) return read;
  const JournalMark& mark = marks_.mark();
  if (options_.in_tables < mark.flushed) {
    return damaged("the manifest in " + options_.directory, "it lacks tables that were written");
  }
  const std::string path = journal_path(options_.directory, mark.file);
  const auto marked =
      std::ranges::find(found, mark.file, [](const Found& f) { return f.file.number; });
  if (marked == found.end()) {
    // Later groups in other files are those of a build that writes no marks.
    if (next_ <= mark.first_group) return damaged(path, "it is gone");
  } else if (marked->file.bytes < mark.file_bytes) {
    return damaged(path, "it has lost its end");
  }
  return {};
}

Status Journal::recover(const Replay& replay) {
  Result<std::vector<Found>> files = find_files();
  if (!files) return std::unexpected(std::move(files.error()));
  std::vector<Found>& found = *files;
  std::ranges::sort(found, {}, [](const Found& f) { return f.scan.last; });
  if (!found.empty() && found.back().scan.last != 0) {
    next_ = found.back().scan.last + 1;
    oldest_needed_ = found.back().scan.oldest_needed;
  }
  if (Status whole = check_mark(found); !whole) return whole;
  const auto is_needed = [this](const Found& each) { return each.scan.last >= oldest_needed_; };

  Bytes content;
  std::uint64_t expected = oldest_needed_;
  for (Found& each : found) {
    if (!each.was_read) {
      if (!is_needed(each)) continue;
      if (Status status = read_groups(each, content); !status) return status;
    }
    const std::string path = journal_path(options_.directory, each.file.number);
    if (each.scan.newest_damaged >= oldest_needed_) {
      return damaged(path, "a sector fails its checksum");
    }
    // One write at most was under way at the end, and its group may be there in part.
    if (each.scan.newest > next_) return damaged(path, "a group is missing");
    if (!is_needed(each)) continue;
    if (each.scan.first > expected) return damaged(path, "groups before it are missing");
    expected = each.scan.last + 1;
  }

  Replayed replayed(oldest_needed_, replay);
  for (Found& each : found) {
    if (!is_needed(each)) continue;
    if (Status status = read_groups(each, content); !status) return status;
    scan_journal_file(content, [&](const JournalGroup& group) {
      replayed.take(group, each.file.number, each.file.unlisted);
    });
  }
  Status status = replayed.end();
  for (Found& each : found) {
    if (each.has_list && !is_needed(each)) {
      // If its list is damaged nobody knows what is in use: all, then, for ever.
      options_.kept->add_found({each.file.number, each.file.bytes},
                               each.was_read ? each.file.bytes : each.file.kept_bytes);
    } else {
      each.file.kept_bytes = 0;  // what is in it comes with the replay
      others_.push_back(std::move(each.file));
    }
  }
  make_next_file_if_none_is_free();
  return status;
}

}  // namespace grey::storage
