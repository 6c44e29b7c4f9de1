#include "storage/rocksdb/committer.h"

#include <algorithm>
#include <chrono>
#include <semaphore>
#include <utility>

#include "base/prefetch.h"
#include "storage/rocksdb/kept_values.h"
#include "storage/rocksdb/memtable.h"
#include "storage/rocksdb/resume.h"
#include "storage/rocksdb/status.h"
#include "storage/rocksdb/stored_value.h"

namespace grey::storage {
namespace {

// Between two attempts to give RocksDB what it refuses.
constexpr auto refusal_pause = std::chrono::milliseconds(100);

// What a commit takes in the queue, its callback and bookkeeping included.
std::size_t charge(const WriteBatch& batch) {
  constexpr std::size_t entry_bytes = 256, change_bytes = 96;
  return entry_bytes + batch.changes().size() * change_bytes + batch.size_bytes();
}

rocksdb::Status add_to(rocksdb::WriteBatch& batch, const WriteBatch::Change& change) {
  const rocksdb::Slice key(change.key);
  if (!change.value) return batch.Delete(key);
  if (change.value->rest.empty()) return batch.Put(key, change.value->head);
  const rocksdb::Slice parts[] = {change.value->head, change.value->rest};
  return batch.Put(rocksdb::SliceParts(&key, 1), rocksdb::SliceParts(parts, 2));
}

}  // namespace

Committer::Committer(Target target, Limits limits, RoomCheck check_room,
                     std::shared_ptr<Health> health, transport::Executor& loop)
    : to_(target),
      memtables_(target.database.GetOptions().memtable_factory),
      limits_(limits),
      room_(std::move(check_room)),
      health_(std::move(health)),
      loop_(&loop),
      thread_([this] { run(); }) {}

Committer::~Committer() {
  if (thread_.joinable()) (void)stop();  // what RocksDB refuses is in the journal
}

Status Committer::finish() {
  if (Status applied = stop(); !applied) return applied;
  return make_ready(to_.database, *health_);
}

// The loop's last groups are applied here and not by the thread: only now can no more come.
Status Committer::stop() {
  write_without_loop();
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
  return apply_what_loop_wrote();
}

void Committer::commit(WriteBatch batch, Durability durability, std::shared_ptr<Mailbox> mailbox,
                       CommitCallback done) {
  for (std::size_t i = 0; i < batch.changes().size(); ++i) {
    const auto& value = batch.changes()[i].value;
    if (value && value->starts_with(value_mark)) {
      batch.replace_value(i, store_marked(value->joined()));
    }
  }
  mailbox->expect();
  enqueue({std::move(batch),
           std::move(mailbox),
           std::move(done),
           {},
           {},
           durability == Durability::chained});
}

Status Committer::commit_reference(ByteView key, Bytes stored) {
  WriteBatch batch;
  batch.put(key, std::move(stored));
  return commit_and_wait(std::move(batch), {});
}

Status Committer::rewrite(WriteBatch batch, std::vector<Bytes> expected) {
  return commit_and_wait(std::move(batch), std::move(expected));
}

Status Committer::commit_and_wait(WriteBatch batch, std::vector<Bytes> expected) {
  Status outcome;
  std::binary_semaphore is_done(0);
  enqueue({std::move(batch),
           nullptr,
           [&](Status status) {
             outcome = std::move(status);
             is_done.release();
           },
           {},
           std::move(expected)});
  is_done.acquire();
  return outcome;
}

void Committer::enqueue(Entry entry) {
  entry.suits_loop = suits_loop(entry);
  const std::size_t bytes = charge(entry.batch);
  transport::Executor* loop = nullptr;
  {
    const std::lock_guard lock(mutex_);
    // A commit larger than the whole limit is let into an empty queue: refusing it would be for
    // ever, and the limits on values bound it.
    if (entry.mailbox && queued_bytes_ > 0 && queued_bytes_ + bytes > limits_.queue_bytes_max) {
      entry.refusal = fail(ErrorCode::overloaded, "the engine's commit queue is full");
      entry.batch = WriteBatch();
      entry.suits_loop = false;
    }
    queued_bytes_ += charge(entry.batch);
    queued_unsuited_ += entry.suits_loop ? 0 : 1;
    if (entry.expected.empty()) {
      queue_.push_back(std::move(entry));
    } else {
      queue_.push_front(std::move(entry));
    }
    if (turn_ != Turn::free) return;  // who has the turn looks at the queue in the end
    if (promise_to_loop()) loop = loop_;
  }
  if (loop == nullptr) return wake_.notify_one();
  loop->post(loop_task());
}

CommitterCounters Committer::counters() const {
  const std::lock_guard lock(mutex_);
  CommitterCounters out = counters_;
  out.queued_bytes = queued_bytes_;
  return out;
}

void Committer::take_group() {
  while (!queue_.empty()) {
    Entry& next = queue_.front();
    const std::size_t bytes = charge(next.batch);
    if (!group_.empty() && group_bytes_ + bytes > limits_.group_bytes_max) break;
    group_bytes_ += bytes;
    queued_unsuited_ -= next.suits_loop ? 0 : 1;
    group_.push_back(std::move(next));
    queue_.pop_front();
  }
}

void Committer::end_turn() {
  transport::Executor* loop = nullptr;
  bool is_thread_needed = false;
  {
    const std::lock_guard lock(mutex_);
    turn_ = Turn::free;
    if (promise_to_loop()) loop = loop_;
    is_thread_needed = unapplied_.is_due() || (loop == nullptr && !queue_.empty());
  }
  if (loop != nullptr) loop->post_from_any_thread(loop_task());
  if (is_thread_needed) wake_.notify_one();
}

// ---- the thread -------------------------------------------------------------------------------

void Committer::run() {
  const auto may_write = [this] { return turn_ == Turn::free && !queue_.empty(); };
  for (;;) {
    bool was_asked = false;
    {
      std::unique_lock lock(mutex_);
      wake_.wait(lock, [&] { return stopping_ || may_write() || unapplied_.is_due(); });
      if (stopping_ && queue_.empty()) return;
      was_asked = may_write();
    }
    // What the loop has written is older than all that is queued.
    const Status applied = apply_what_loop_wrote();
    {
      std::unique_lock lock(mutex_);
      if (!applied && !was_asked) {
        // Who commits in the meantime has the next attempt at once, and is refused only by that.
        wake_.wait_for(lock, refusal_pause, [&] { return stopping_ || may_write(); });
        continue;
      }
      if (!may_write() || (applied && unapplied_.bytes() > 0)) continue;
      turn_ = Turn::thread;
      take_group();
    }
    if (applied) refuse_growth();
    refuse_chained();
    const Status written = applied ? write_group() : applied;
    open_loop_file();
    count_group();
    deliver(written);
    end_turn();
  }
}

// They have been answered, so RocksDB has to take them some time: after a start, if not before.
Status Committer::apply_what_loop_wrote() {
  while (UnappliedGroups::Group* const group = unapplied_.oldest()) {
    room_.look_ahead();  // or the loop would have to leave its next group to this thread
    Status applied = make_ready(to_.database, *health_);
    if (applied) {
      applied =
          without_exceptions("commit", [&] { return insert(group->merged, group->keys.all()); });
      if (!applied) health_->note(applied.error());
    }
    if (!applied) {
      unapplied_.refuse(applied.error());
      return applied;
    }
    release_files(group->keys.all());
    unapplied_.drop_oldest();
    is_journal_behind_ = true;
  }
  return {};
}

// Deletes pass even when the device is nearly full: they make room in the end.
void Committer::refuse_growth() {
  const Status room = room_.take(group_bytes_);
  if (room) return;
  for (auto& entry : group_) {
    const bool grows = std::ranges::any_of(entry.batch.changes(),
                                           [](const auto& c) { return c.value.has_value(); });
    if (entry.refusal && entry.mailbox && grows) entry.refusal = room;
  }
}

void Committer::refuse_chained() {
  for (auto& entry : group_) {
    if (!entry.is_chained) continue;
    if (chain_) chain_ = entry.refusal;
    entry.refusal = chain_;
  }
}

// Nobody else changes RocksDB, and what the group itself changes comes behind.
void Committer::drop_replaced(Entry& entry) {
  WriteBatch left;
  for (std::size_t i = 0; i < entry.expected.size(); ++i) {
    const auto& change = entry.batch.changes()[i];
    rocksdb::PinnableSlice stored;
    const auto found = to_.database.Get(rocksdb::ReadOptions(), to_.database.DefaultColumnFamily(),
                                        change.key, &stored);
    if (found.ok() && stored == rocksdb::Slice(entry.expected[i])) {
      left.put(change.key, change.value->joined());
    }
  }
  entry.batch = std::move(left);
}

Status Committer::write_group() {
  values_stay_ = false;
  for (auto& entry : group_) {
    if (!entry.refusal) continue;
    if (!entry.expected.empty()) drop_replaced(entry);
    values_stay_ |= std::ranges::any_of(entry.batch.changes(), [](const auto& change) {
      return change.value && change.value->size() >= kept_value_bytes_min;
    });
  }
  if (Status merged = merge_group(); !merged) return merged;
  return merged_.Count() > 0 ? write() : Status();
}

Status Committer::merge_group() {
  merged_.Clear();
  keys_.clear();
  for (const Entry& entry : group_) {
    if (!entry.refusal) continue;
    for (const auto& change : entry.batch.changes()) {
      keys_.emplace_back(change.key);
      // The memory is new, or another thread's last.
      prefetch_following(merged_.Data().data() + merged_.GetDataSize(),
                         change.key.size() + (change.value ? change.value->size() : 0), 1024);
      const auto status = add_to(merged_, change);
      if (!status.ok()) return std::unexpected(to_error(status, "commit"));
    }
  }
  return {};
}

Status Committer::write() {
  Status written = without_exceptions("commit", [this] { return write_merged(); });
  if (written) return written;
  health_->note(written.error());
  // A failed write or sync of the journal was noted by the file system below: that is the cause to
  // report.
  if (auto fatal = health_->fatal()) return std::unexpected(*std::move(fatal));
  return written;
}

Status Committer::write_merged() {
  if (Status ready = make_ready(to_.database, *health_); !ready) return ready;
  if (std::exchange(is_journal_behind_, false)) {
    to_.journal.note_applied(to_.database.GetLatestSequenceNumber());
  }
  flush_noted_ = to_.flushes.flushed();
  to_.journal.note_flushed(flush_noted_);
  const auto place = to_.journal.write(merged_.Data());
  if (!place) return std::unexpected(place.error());
  if (Status applied = apply(*place); !applied) return applied;
  ++group_counters_.groups;
  release_files(keys_);
  keep_journal_short();
  return {};
}

Status Committer::apply(const GroupPlace& place) {
  Status applied = give_to_database(place);
  if (applied) return applied;
  // Who is told that it failed must not find it applied after the next start.
  if (Status cancelled = to_.journal.cancel(); !cancelled) return cancelled;
  return applied;
}

Status Committer::give_to_database(const GroupPlace& place) {
  KeptList kept;
  if (values_stay_) {
    referring_.Clear();
    auto referred = refer(merged_, place, referring_);
    if (!referred) return std::unexpected(std::move(referred.error()));
    kept = *std::move(referred);
  }
  const Status inserted = insert(values_stay_ ? referring_ : merged_, keys_);
  if (inserted) to_.journal.note_applied(to_.database.GetLatestSequenceNumber(), kept);
  return inserted;
}

Status Committer::insert(rocksdb::WriteBatch& changes, const std::vector<rocksdb::Slice>& keys) {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  announce_inserts(*memtables_, keys);
  const auto status = to_.database.Write(options, &changes);
  if (!status.ok()) return std::unexpected(to_error(status, "commit"));
  return {};
}

// Many small groups take more room in the journal than in a memtable, which then fills too slowly.
void Committer::keep_journal_short() {
  if (to_.journal.needed_bytes() <= limits_.journal_bytes_max) return;
  // One that is under way will shorten it. A second would take the last memtable, and stop writes.
  if (flush_noted_ < to_.flushes.sealed()) return;
  rocksdb::FlushOptions options;
  options.wait = false;
  options.allow_write_stall = true;
  // A failure is RocksDB's own to report (background_errors.h).
  to_.database.Flush(options).PermitUncheckedError();
}

void Committer::release_files(const std::vector<rocksdb::Slice>& changed) {
  if (to_.values.empty()) return;
  for (const rocksdb::Slice& key : changed) to_.values.note_replaced(key.ToString());
}

void Committer::count_group() {
  for (const auto& entry : group_) {
    if (!entry.expected.empty()) continue;  // that was no commit of anybody's
    ++group_counters_.commits;
    group_counters_.refused += !entry.refusal.has_value();
    group_counters_.bytes += entry.batch.size_bytes();
  }
}

void Committer::deliver(const Status& status) {
  {
    // Before the completions: who has seen them all finds the queue empty.
    const std::lock_guard lock(mutex_);
    queued_bytes_ -= std::exchange(group_bytes_, 0);
    const CommitterCounters group = std::exchange(group_counters_, {});
    counters_.commits += group.commits;
    counters_.refused += group.refused;
    counters_.groups += group.groups;
    counters_.bytes += group.bytes;
  }
  // A bundle for each executor. They are few, and each has its commits in order.
  while (!group_.empty()) {
    const std::shared_ptr<Mailbox> mailbox = group_.front().mailbox;
    for (auto& entry : group_) {
      if (entry.mailbox != mailbox) continue;
      Status outcome = std::move(entry.refusal);
      if (outcome) outcome = status;
      if (!outcome && entry.is_chained && chain_) chain_ = outcome;
      if (!mailbox) {
        entry.done(std::move(outcome));
        continue;
      }
      completions_.push_back(
          [done = std::move(entry.done), outcome = std::move(outcome)]() mutable {
            done(std::move(outcome));
          });
    }
    std::erase_if(group_, [&](const Entry& entry) { return entry.mailbox == mailbox; });
    if (mailbox) mailbox->deliver_expected(completions_);
  }
}

}  // namespace grey::storage
