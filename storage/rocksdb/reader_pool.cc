#include "storage/rocksdb/reader_pool.h"

#include <string>
#include <system_error>
#include <utility>

#include "base/check.h"
#include "storage/rocksdb/giving_way.h"

namespace grey::storage {

class ReaderPool::Charge {
 public:
  Charge(std::shared_ptr<Shared> shared, std::size_t bytes, std::size_t bytes_max)
      : shared_(std::move(shared)), bytes_(bytes), bytes_max_(bytes_max) {
    const std::lock_guard lock(shared_->mutex);
    shared_->result_bytes += bytes_;
  }
  Charge(Charge&&) noexcept = default;  // leaves the other without `shared_`
  ~Charge() { release(); }

  void release() {
    if (shared_ == nullptr) return;
    bool was_blocked = false;
    {
      const std::lock_guard lock(shared_->mutex);
      was_blocked = shared_->result_bytes >= bytes_max_;
      shared_->result_bytes -= bytes_;
    }
    if (was_blocked) shared_->wake.notify_all();
    shared_ = nullptr;
  }

 private:
  std::shared_ptr<Shared> shared_;
  std::size_t bytes_;
  std::size_t bytes_max_;
};

ReaderPool::ReaderPool(std::size_t threads_max, std::size_t reads_max, std::size_t result_bytes_max,
                       Priority priority, Note note)
    : threads_max_(threads_max),
      reads_max_(reads_max),
      result_bytes_max_(result_bytes_max),
      priority_(priority),
      note_(std::move(note)) {
  const std::lock_guard lock(shared_->mutex);
  add_thread();
}

ReaderPool::~ReaderPool() {
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->stopping = true;
  }
  shared_->wake.notify_all();
  for (auto& thread : threads_) thread.join();
  GREY_CHECK(shared_->queue.empty());
}

void ReaderPool::drop(Mailbox& mailbox) {
  std::deque<Job> dropped;
  {
    const std::lock_guard lock(shared_->mutex);
    std::deque<Job> kept;
    for (Job& job : shared_->queue) {
      (job.mailbox.get() == &mailbox ? dropped : kept).push_back(std::move(job));
    }
    shared_->queue.swap(kept);
  }
  mailbox.forget(dropped.size());
}

bool ReaderPool::full() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->queue.size() >= reads_max_;
}

std::size_t ReaderPool::queued() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->queue.size();
}

std::size_t ReaderPool::threads() const {
  const std::lock_guard lock(shared_->mutex);
  return threads_.size();
}

void ReaderPool::submit(std::shared_ptr<Mailbox> mailbox, Read read) {
  mailbox->expect();
  {
    const std::lock_guard lock(shared_->mutex);
    shared_->queue.push_back({std::move(mailbox), std::move(read)});
  }
  shared_->wake.notify_one();
}

void ReaderPool::add_thread() {
  try {
    threads_.emplace_back([this] { run(); });
  } catch (const std::system_error& error) {
    // The process may have no more. Those that there are will get to it.
    if (threads_.empty()) throw;
    if (!note_) return;
    std::exchange(note_, {})(
        "no further thread for reads could be made (" + error.code().message() +
        "), so they wait for " + std::to_string(threads_.size()) + " of " +
        std::to_string(threads_max_) + ": raise the limit (TasksMax, pids.max, ulimit -u)");
  }
}

void ReaderPool::run() {
  if (priority_ == Priority::background) give_way(ProcessorShare::third);
  std::vector<Task> finished;
  for (bool has_worked = false;; has_worked = true) {
    Job job;
    {
      std::unique_lock lock(shared_->mutex);
      if (has_worked) --at_work_;
      shared_->wake.wait(lock, [this] {
        return shared_->stopping ||
               (!shared_->queue.empty() && shared_->result_bytes < result_bytes_max_);
      });
      if (shared_->stopping) return;
      job = std::move(shared_->queue.front());
      shared_->queue.pop_front();
      if (++at_work_ == threads_.size() && threads_.size() < threads_max_) add_thread();
    }
    finished.push_back(account(job.read()));
    job.read = nullptr;
    job.mailbox->deliver_expected(finished);
  }
}

Task ReaderPool::account(Finished finished) const {
  return [charge = Charge(shared_, finished.bytes, result_bytes_max_),
          deliver = std::move(finished.deliver)]() mutable {
    charge.release();
    deliver();
  };
}

}  // namespace grey::storage
