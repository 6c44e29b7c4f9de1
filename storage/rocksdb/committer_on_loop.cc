// The event loop's turns: it writes a group to the journal without waiting, and answers. The
// thread gives the group to RocksDB afterwards. Everything that is not usual is left to the thread:
// large values, another file of the journal or fewer that are needed, a device that is nearly full,
// errors.
#include <algorithm>
#include <utility>

#include "storage/rocksdb/committer.h"
#include "storage/rocksdb/kept_values.h"

namespace grey::storage {
namespace {

// If RocksDB would be so far behind, commits wait for it.
constexpr std::size_t unapplied_bytes_max = 1u << 20;

}  // namespace

void Committer::write_without_loop() {
  bool is_writing = false;
  {
    const std::lock_guard lock(mutex_);
    is_writing = turn_ == Turn::loop;
    loop_ = nullptr;
  }
  if (is_writing) loop_file_->finish();
  {
    const std::lock_guard lock(mutex_);
    if (turn_ == Turn::promised_to_loop) turn_ = Turn::free;
  }
  wake_.notify_one();
}

bool Committer::suits_loop(const Entry& entry) {
  return entry.mailbox && std::ranges::all_of(entry.batch.changes(), [](const auto& change) {
           return !change.value || change.value->size() < kept_value_bytes_min;
         });
}

/// Whether the loop may write what is queued. Mutex held, by whoever has or could have the turn.
bool Committer::loop_may_write() const {
  return loop_ != nullptr && loop_file_ != nullptr && !queue_.empty() && queued_unsuited_ == 0 &&
         room_.knows_of_room() && flush_noted_ == to_.flushes.flushed() &&
         unapplied_.bytes() + queued_bytes_ <= unapplied_bytes_max && health_->is_well() &&
         chain_ && to_.journal.has_room(queued_bytes_);  // which is more than the changes take
}

/// Mutex held.
bool Committer::promise_to_loop() {
  if (turn_ != Turn::free || !loop_may_write()) return false;
  turn_ = Turn::promised_to_loop;
  return true;
}

/// Of the thread's turn: it may have begun another file of the journal.
void Committer::open_loop_file() {
  transport::Executor* loop = nullptr;
  {
    const std::lock_guard lock(mutex_);
    loop = loop_;
  }
  const std::string path = to_.journal.path();
  if (loop == nullptr || path == loop_file_path_) return;
  loop_file_ = loop->open_durable_file(path);
  loop_file_path_ = path;
}

/// It may run when this is gone.
Task Committer::loop_task() const {
  return [self = std::weak_ptr(self_)] {
    if (const auto committer = self.lock()) (*committer)->write_on_loop();
  };
}

void Committer::write_on_loop() {
  {
    const std::lock_guard lock(mutex_);
    if (turn_ != Turn::promised_to_loop) return;
    turn_ = Turn::loop;
    if (loop_may_write()) take_group();  // more may have come since the promise
  }
  if (group_.empty()) return end_turn();
  merged_ = rocksdb::WriteBatch(group_bytes_);  // the last one has left with its group
  if (!merge_group()) return give_back_group();
  const Journal::Outgoing group = to_.journal.prepare(merged_.Data());
  loop_file_->write(group.blocks, group.at,
                    [this, group](const Status& written) { on_written(group, written); });
}

void Committer::on_written(const Journal::Outgoing& group, const Status& written) {
  if (!written && written.error().code == ErrorCode::cancelled) return give_back_group();
  if (written) {
    room_.spend(group_bytes_);
    ++group_counters_.groups;
    to_.journal.note_written(group);
  } else {
    health_->note_fatal(written.error());
  }
  count_group();
  // Before the completions: who has seen one finds what it was for.
  if (written) unapplied_.add(take_merged());
  deliver(written);
  end_turn();
}

/// The loop cannot write: the thread does from now on.
void Committer::give_back_group() {
  {
    const std::lock_guard lock(mutex_);
    for (; !group_.empty(); group_.pop_back()) queue_.push_front(std::move(group_.back()));
    group_bytes_ = 0;
    loop_ = nullptr;
  }
  end_turn();
}

Status Committer::make_readable(std::optional<ByteView> key) {
  if (!unapplied_.concerns(key)) return {};
  return unapplied_.wait([this] {
    std::unique_lock(mutex_).unlock();  // the thread sleeps, or has yet to look
    wake_.notify_one();
  });
}

// The batches end here, on the loop, which has their memory in its cache for the next ones.
UnappliedGroups::Group Committer::take_merged() {
  return {std::exchange(merged_, rocksdb::WriteBatch()), KeyList(keys_), group_bytes_};
}

}  // namespace grey::storage
