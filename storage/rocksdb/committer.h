// Group commit: every commit that is queued, by whichever executor, is written to the journal as
// one group, and the completions are handed back in order. While the disk is waited for the next
// group gathers, so the rate adapts to the disk by itself.
//
// A thread writes groups and applies them to RocksDB. The usual ones are written by the event loop
// that they come from, if it can do that without waiting (committer_on_loop.cc): no thread has to
// be woken before a completion, and RocksDB gets them after it (unapplied_groups.h). Whoever has
// the turn has the journal, too.
//
// The thread writes only when RocksDB has all that was answered: so no reader waits for a sync.
#pragma once
#include <rocksdb/db.h>
#include <rocksdb/types.h>
#include <rocksdb/write_batch.h>

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "storage/engine.h"
#include "storage/rocksdb/flush_watch.h"
#include "storage/rocksdb/health.h"
#include "storage/rocksdb/journal.h"
#include "storage/rocksdb/mailbox.h"
#include "storage/rocksdb/room_watch.h"
#include "storage/rocksdb/unapplied_groups.h"
#include "storage/rocksdb/value_files.h"
#include "transport/executor.h"

namespace grey::storage {

struct CommitterCounters {
  std::uint64_t commits = 0;
  std::uint64_t refused = 0;
  std::uint64_t groups = 0;
  std::uint64_t bytes = 0;
  std::uint64_t queued_bytes = 0;
};

class Committer {
 public:
  struct Limits {
    std::size_t queue_bytes_max;
    std::size_t group_bytes_max;
    std::uint64_t journal_bytes_max;
  };
  /// What it writes to.
  struct Target {
    rocksdb::DB& database;
    Journal& journal;
    const FlushWatch& flushes;
    ValueFiles& values;
  };
  /// `loop` writes groups, if it can and as long as all commits come from there.
  Committer(Target target, Limits limits, RoomCheck check_room, std::shared_ptr<Health> health,
            transport::Executor& loop);
  /// Writes everything queued, then ends the thread.
  ~Committer();
  /// The same, after which only the destructor may follow. Fails unless RocksDB has all that was
  /// answered, and the journal may still be written.
  Status finish();

  /// Queues a commit; all are synced. Beyond the queue's limit it is refused: it keeps its place in
  /// the order of completions and completes with overloaded. From the thread of the executor that
  /// `mailbox` delivers to; several executors may commit at the same time.
  void commit(WriteBatch batch, Durability durability, std::shared_ptr<Mailbox> mailbox,
              CommitCallback done);

  /// Commits what the engine itself stores for a key, and waits for it. It is small, and refused
  /// for no limit. From any thread but those of executors.
  Status commit_reference(ByteView key, Bytes stored);

  /// Writes stored values anew, each only if its key still has the reference that is `expected`,
  /// and waits for it. Goes before all that is queued, so whoever changes a key meanwhile wins.
  /// Refused for no limit. From any thread but those of executors.
  Status rewrite(WriteBatch batch, std::vector<Bytes> expected);

  /// For readers of RocksDB, of one key or of many: waits until it has all that was answered. Fails
  /// with the reason if it refuses what is to be read. From any thread but those of executors.
  Status make_readable(std::optional<ByteView> key);
  /// Whether it has all that was answered of these keys. From any thread.
  bool are_readable(std::span<const Bytes> keys) const { return !unapplied_.concerns_any(keys); }

  /// From now on the thread writes everything: the loop does not run any more, or others commit,
  /// too, who would have to wait for it. From the loop's thread, or while it does not run.
  void write_without_loop();

  /// From any thread.
  CommitterCounters counters() const;

 private:
  /// Whose turn it is to write. Only they touch the journal and what belongs to the group.
  enum class Turn : std::uint8_t { free, promised_to_loop, loop, thread };
  struct Entry {
    WriteBatch batch;                  // of stored values
    std::shared_ptr<Mailbox> mailbox;  // null: `done` is called at once, and nothing refused
    CommitCallback done;
    Status refusal;                    // why it is not to be written
    std::vector<Bytes> expected = {};  // of rewrite(): what the keys are to have
    bool is_chained = false;
    bool suits_loop = false;
  };

  Status commit_and_wait(WriteBatch batch, std::vector<Bytes> expected);
  void enqueue(Entry entry);
  void take_group();
  void end_turn();

  // Of the loop's turns.
  static bool suits_loop(const Entry& entry);
  bool loop_may_write() const;
  bool promise_to_loop();
  void open_loop_file();
  Task loop_task() const;
  void write_on_loop();
  void on_written(const Journal::Outgoing& group, const Status& written);
  void give_back_group();
  UnappliedGroups::Group take_merged();

  Status stop();
  void run();
  Status apply_what_loop_wrote();
  void refuse_growth();
  void refuse_chained();
  void drop_replaced(Entry& entry);
  Status write_group();
  Status write();
  Status write_merged();
  Status apply(const GroupPlace& place);
  Status give_to_database(const GroupPlace& place);
  Status insert(rocksdb::WriteBatch& changes, const std::vector<rocksdb::Slice>& keys);
  Status merge_group();
  void keep_journal_short();
  void release_files(const std::vector<rocksdb::Slice>& changed);
  void count_group();
  void deliver(const Status& status);

  const Target to_;
  UnappliedGroups unapplied_;  // that the loop has written
  const std::shared_ptr<const rocksdb::MemTableRepFactory> memtables_;
  const Limits limits_;
  RoomWatch room_;
  const std::shared_ptr<Health> health_;

  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Entry> queue_;
  std::size_t queued_bytes_ = 0;     // of the queue and of the group being written
  std::size_t queued_unsuited_ = 0;  // entries of the queue that the loop may not write
  Turn turn_ = Turn::free;
  transport::Executor* loop_;  // null: the thread writes everything
  bool stopping_ = false;
  CommitterCounters counters_;  // queued_bytes aside

  // Theirs whose turn it is.
  std::vector<Entry> group_;
  Status chain_;  // why the first chained commit has failed
  std::size_t group_bytes_ = 0;
  rocksdb::SequenceNumber flush_noted_ = 0;  // by the journal
  rocksdb::WriteBatch merged_;
  std::vector<rocksdb::Slice> keys_;  // of that; they lie in the batches of group_
  std::vector<Task> completions_;     // of one mailbox
  CommitterCounters group_counters_;

  std::unique_ptr<transport::DurableFile> loop_file_;  // the journal's, as the loop writes it
  std::string loop_file_path_;

  const std::shared_ptr<Committer*> self_ = std::make_shared<Committer*>(this);  // for loop_task()

  // The thread's own.
  rocksdb::WriteBatch referring_;   // merged_ with references to what stays in the journal
  bool values_stay_ = false;        // some of the group do
  bool is_journal_behind_ = false;  // does not know that the loop's groups are applied

  std::thread thread_;  // last: it uses all of the above
};

}  // namespace grey::storage
