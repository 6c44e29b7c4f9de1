// The threads that reads block on. Bounded twice: by the number of reads that wait, and by the
// bytes that have been read and not yet been delivered (readers wait for the executors to catch
// up). Serves several executors.
#pragma once
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <thread>
#include <vector>

#include "storage/rocksdb/mailbox.h"

namespace grey::storage {

class ReaderPool {
 public:
  /// What a read made: the call of its callback, and how many bytes that holds.
  struct Finished {
    Task deliver;
    std::size_t bytes = 0;
  };
  using Read = std::move_only_function<Finished()>;
  /// Threads of the background give way to all others (giving_way.h).
  enum class Priority { usual, background };
  using Note = std::function<void(std::string_view)>;

  /// Begins with one thread, and adds another whenever all are at work, up to `threads_max`.
  /// `note` is told of the first one that cannot be made, on a thread of the pool and with its
  /// lock.
  ReaderPool(std::size_t threads_max, std::size_t reads_max, std::size_t result_bytes_max,
             Priority priority, Note note = {});
  /// No read may be waiting or under way.
  ~ReaderPool();

  /// Drops, here and now, the reads for `mailbox` that have not begun; its executor's thread.
  void drop(Mailbox& mailbox);
  bool full() const;
  std::size_t queued() const;
  std::size_t threads() const;
  /// Runs `read` on one of the threads and delivers what it made to `mailbox`; not to be called
  /// when full.
  void submit(std::shared_ptr<Mailbox> mailbox, Read read);

 private:
  class Charge;  // a result's bytes, until it has been delivered or dropped
  struct Job {
    std::shared_ptr<Mailbox> mailbox;
    Read read;
  };
  // Outlives the pool in deliveries that are under way.
  struct Shared {
    std::mutex mutex;
    std::condition_variable wake;
    std::deque<Job> queue;
    std::size_t result_bytes = 0;
    bool stopping = false;
  };

  void add_thread();
  void run();
  Task account(Finished finished) const;

  const std::size_t threads_max_;
  const std::size_t reads_max_;
  const std::size_t result_bytes_max_;
  const Priority priority_;
  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
  // With the mutex; none is added once the pool is stopping.
  std::vector<std::thread> threads_;
  std::size_t at_work_ = 0;
  Note note_;  // until it has been told
};

}  // namespace grey::storage
