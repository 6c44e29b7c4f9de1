#include "storage/rocksdb/journal.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "storage/rocksdb/status.h"

namespace grey::storage {
namespace {

using rocksdb::IOOptions;
using rocksdb::IOStatus;

constexpr std::uint64_t buffer_kept_bytes = 1u << 20;
// With the least that KeptFiles leaves, twice what is filled between two flushes.
constexpr std::size_t own_free_files_max = 8;

Status status_of(const Result<GroupPlace>& written) {
  if (written) return {};
  return std::unexpected(written.error());
}

}  // namespace

Result<std::unique_ptr<Journal>> Journal::open(Options options, const Replay& replay) {
  std::unique_ptr<Journal> journal(new Journal(std::move(options)));
  if (Status recovered = journal->recover(replay); !recovered) {
    return std::unexpected(std::move(recovered.error()));
  }
  return journal;
}

Journal::~Journal() {
  if (handle_) handle_->Close(IOOptions(), nullptr).PermitUncheckedError();
}

// ---- writing ----------------------------------------------------------------------------------

Status Journal::checkpoint(rocksdb::SequenceNumber last) {
  note_flushed(last);
  for (File& file : others_) {
    if (file.unlisted.empty()) continue;
    if (Status listed = list_values(file).get(); !listed) return listed;
    note_listed(file);
  }
  return status_of(append({}));
}

Result<GroupPlace> Journal::write(ByteView data) { return append({.data = data}); }

Status Journal::cancel() { return status_of(append({.cancels_previous = true, .data = {}})); }

void Journal::note_applied(rocksdb::SequenceNumber last, const KeptList& kept) {
  needed_.back().applied = last;
  needed_.back().unlisted.add(kept);
}

void Journal::note_flushed(rocksdb::SequenceNumber last) {
  flushed_ = last;
  release_files();
}

void Journal::release_files() {
  while (needed_.size() > 1 && !is_needed(needed_.front())) {
    others_.push_back(std::move(needed_.front()));
    needed_.pop_front();
  }
}

/// A start has to read it.
bool Journal::is_needed(File& file) { return file.applied > flushed_ || !is_listed(file); }

std::uint64_t Journal::needed_bytes() const noexcept {
  std::uint64_t bytes = 0;
  for (const File& file : needed_) {
    const std::uint64_t kept_bytes = std::max(file.unlisted.used_bytes(), file.kept_bytes);
    bytes += file.bytes - std::min(file.bytes, kept_bytes) / 4 * 3;
  }
  return bytes;
}

Result<GroupPlace> Journal::append(JournalGroup group) {
  const std::uint64_t bytes = stored_group_bytes(group.data.size());
  if (needed_.empty() || end_ + bytes > needed_.back().bytes) {
    if (Status begun = begin_file(bytes); !begun) return std::unexpected(std::move(begun.error()));
  }
  if (Status marked = mark_flushed(); !marked) return std::unexpected(std::move(marked.error()));
  release_files();  // the one that was written until now may be among them
  File& file = needed_.back();
  File& oldest = needed_.front();
  group.number = next_;
  // Of several the oldest was needed a moment ago, when they were released: so are those behind it.
  group.oldest_needed = needed_.size() > 1 || is_needed(oldest) ? oldest.first : next_;
  const IOStatus written = write_blocks(blocks_of(group));
  if (!written.ok())
    return std::unexpected(
        to_error(written, "writing " + journal_path(options_.directory, file.number)));
  const GroupPlace place = note_written(bytes);
  oldest_needed_ = group.oldest_needed;
  pass_on_kept_files();
  pass_on_free_files();
  return place;
}

/// Before a group says that what tables have is not needed here.
Status Journal::mark_flushed() {
  JournalMark mark = marks_.mark();
  if (flushed_ <= mark.flushed) return {};
  mark.flushed = flushed_;
  return marks_.write(mark);
}

std::string Journal::path() const {
  return needed_.empty() ? "" : journal_path(options_.directory, needed_.back().number);
}

bool Journal::has_room(std::size_t data_bytes) const noexcept {
  return !needed_.empty() && end_ + stored_group_bytes(data_bytes) <= needed_.back().bytes;
}

// The oldest needed stays the same: whether a file is still needed is known only once all that was
// written has been applied.
Journal::Outgoing Journal::prepare(ByteView data) {
  GREY_CHECK(has_room(data.size()));
  return {.at = end_,
          .blocks = blocks_of({.number = next_, .oldest_needed = oldest_needed_, .data = data})};
}

void Journal::note_written(const Outgoing& group) { note_written(group.blocks.size()); }

/// In the buffer.
ByteView Journal::blocks_of(const JournalGroup& group) {
  const std::uint64_t bytes = stored_group_bytes(group.data.size());
  if (buffer_bytes_ < bytes) {
    buffer_ = allocate_aligned(bytes);
    buffer_bytes_ = bytes;
  }
  store_group(group, end_, buffer_.get());
  return {buffer_.get(), bytes};
}

GroupPlace Journal::note_written(std::uint64_t bytes) {
  File& file = needed_.back();
  if (file.first == 0) file.first = next_;
  file.last = next_++;
  const GroupPlace place{file.number, file.last, content_place(end_, 0)};
  end_ += bytes;
  return place;
}

IOStatus Journal::write_blocks(ByteView blocks) {
  IOStatus status =
      handle_->PositionedAppend({blocks.data(), blocks.size()}, end_, IOOptions(), nullptr);
  if (status.ok()) status = handle_->Sync(IOOptions(), nullptr);
  if (buffer_bytes_ > buffer_kept_bytes) {
    buffer_.reset();
    buffer_bytes_ = 0;
  }
  return status;
}

// ---- values that stay -------------------------------------------------------------------------

/// Its values, if some stay, would be known without reading it.
bool Journal::is_listed(File& file) {
  if (file.unlisted.empty()) return true;
  using std::chrono::seconds;
  if (!file.listing.valid() || file.listing.wait_for(seconds(0)) != std::future_status::ready) {
    return false;
  }
  if (!file.listing.get()) return false;  // begin_file() tries again
  note_listed(file);
  return true;
}

void Journal::note_listed(File& file) {
  file.kept_bytes = file.unlisted.used_bytes();
  file.unlisted = {};
}

std::future<Status> Journal::list_values(const File& file) const {
  return std::async(
      std::launch::async,
      [files = options_.files, directory = options_.directory, number = file.number,
       list = format_kept_list(file.last, oldest_needed_, file.unlisted)]() -> Status {
        const IOStatus written = write_kept_list(*files, directory, number, list);
        if (written.ok()) return {};
        return std::unexpected(to_error(written, "writing which values stay in the journal"));
      });
}

void Journal::pass_on_kept_files() {
  std::erase_if(others_, [this](const File& file) {
    if (file.kept_bytes == 0 || file.last >= oldest_needed_) return false;
    options_.kept->add({file.number, file.bytes}, file.kept_bytes);
    return true;
  });
}

// ---- files ------------------------------------------------------------------------------------

/// Of one of others_.
bool Journal::is_free(const File& file) const noexcept {
  return file.last < oldest_needed_ && file.kept_bytes == 0;
}

/// Only after a group has been written: until then the mark may demand a file that is free.
void Journal::pass_on_free_files() {
  std::size_t free = 0;
  std::erase_if(others_, [&](const File& file) {
    if (!is_free(file) || ++free <= own_free_files_max) return false;
    options_.kept->add_free({file.number, file.bytes});
    return true;
  });
}

std::vector<Journal::File>::iterator Journal::free_file(std::uint64_t bytes_min) {
  const auto fits = [&](const File& file) { return is_free(file) && file.bytes >= bytes_min; };
  auto free = std::ranges::find_if(others_, fits);
  while (free == others_.end()) {
    const auto given = options_.kept->take_free();
    if (!given) break;
    others_.push_back({.number = given->number, .bytes = given->bytes});
    free = std::ranges::find_if(others_, fits);
  }
  return free;
}

Status Journal::begin_file(std::uint64_t bytes_min) {
  if (!needed_.empty()) {
    const File& full = needed_.back();
    fills_with_values_ = full.unlisted.used_bytes() > full.bytes / 2;
  }
  auto free = free_file(bytes_min);
  if (free == others_.end()) {
    Result<File> made = next_file(bytes_min);
    if (!made) return std::unexpected(std::move(made.error()));
    free = others_.insert(others_.end(), *std::move(made));
  }
  if (Status opened = open_file(*free); !opened) return opened;
  for (File& file : needed_) {  // which are full now
    if (!file.unlisted.empty() && !file.listing.valid()) file.listing = list_values(file);
  }
  needed_.push_back({.number = free->number, .bytes = free->bytes});
  others_.erase(free);
  end_ = 0;
  make_next_file_if_none_is_free();
  return {};
}

Status Journal::open_file(const File& file) {
  const std::string path = journal_path(options_.directory, file.number);
  std::unique_ptr<rocksdb::FSWritableFile> handle;
  const auto opened = open_journal_file(*options_.files, path, handle);
  if (!opened.ok()) return std::unexpected(to_error(opened, "opening " + path));
  const JournalMark mark{file.number, file.bytes, next_, std::max(flushed_, marks_.mark().flushed)};
  if (Status marked = marks_.write(mark); !marked) return marked;
  if (handle_) handle_->Close(IOOptions(), nullptr).PermitUncheckedError();
  handle_ = std::move(handle);
  return {};
}

Result<Journal::File> Journal::next_file(std::uint64_t bytes_min) {
  if (coming_.valid() && bytes_min <= options_.file_bytes) {
    Result<File> made = coming_.get();
    if (made) return made;  // otherwise there may be room by now
  }
  return make_file(options_, ++files_made_, std::max(options_.file_bytes, bytes_min), new_blocks());
}

void Journal::make_next_file_if_none_is_free() {
  if (coming_.valid()) return;
  const auto free = free_file(options_.file_bytes);  // first: it may move the end of others_
  if (free != others_.end()) return;
  coming_ = std::async(std::launch::async,
                       [options = options_, number = ++files_made_, blocks = new_blocks()] {
                         return make_file(options, number, options.file_bytes, blocks);
                       });
}

/// Where values stay a file is written once for a long time. To write all of it before would cost
/// the device as much again.
NewBlocks Journal::new_blocks() const noexcept {
  return fills_with_values_ ? NewBlocks::reserved : NewBlocks::written;
}

Result<Journal::File> Journal::make_file(const Options& options, std::uint64_t number,
                                         std::uint64_t bytes, NewBlocks blocks) {
  const std::string path = journal_path(options.directory, number);
  const IOStatus made = make_journal_file(*options.files, options.directory, path, bytes, blocks);
  if (made.ok()) return File{.number = number, .bytes = bytes};
  return std::unexpected(to_error(made, "making " + path));
}

}  // namespace grey::storage
