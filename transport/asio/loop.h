// What the objects of one Asio transport share: the executor, posted tasks, timers, memory.
// Handlers that wait inside an io_context own it, so that it outlives the transport if the context
// does. Internal to transport/asio.
#pragma once
#include <array>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "base/task.h"
#include "transport/asio/handler_pool.h"
#include "transport/counters.h"
#include "transport/executor.h"
#include "transport/timed_heap.h"

namespace grey::transport::asio {

class Loop : public std::enable_shared_from_this<Loop> {
 public:
  using Strand = boost::asio::strand<boost::asio::any_io_executor>;

  /// With a strand, `executor` is the one below it.
  Loop(boost::asio::any_io_executor executor, std::optional<Strand> strand);

  /// For sockets and timers. Their handlers must come from on_loop().
  const boost::asio::any_io_executor& executor() const noexcept { return executor_; }
  const SystemClock& clock() const noexcept { return clock_; }

  void post(Task task);
  void post_after_poll(Task task);
  void post_from_any_thread(Task task);
  TimerId schedule_at(MonotonicTime at, Task task);
  bool cancel(TimerId id) { return timers_.remove(id).has_value(); }

  /// No task runs any more; those that wait are destroyed.
  void shut_down();
  bool is_dead() const noexcept { return dead_; }

  TransportCounters& counters() noexcept { return counters_; }

  /// Where streams receive into, one at a time.
  std::array<char, 64 * 1024>& receive_buffer() noexcept { return receive_buffer_; }

  /// A handler for an operation of Asio's, which calls `handler` where the loop's callbacks run.
  template <typename Handler>
  auto on_loop(Handler handler) {
    return pooled([self = shared_from_this(),
                   handler = std::move(handler)](const boost::system::error_code& error) mutable {
      if (!self->strand_) return handler(error);
      self->strand_->execute([handler = std::move(handler), error]() mutable { handler(error); });
    });
  }

 private:
  template <typename Handler>
  Pooled<Handler> pooled(Handler handler) {
    return {std::move(handler), PoolAllocator<void>(pool_)};
  }
  void call_later(void (Loop::*member)());
  void drain_soon();
  void drain_posted();
  void drain_inbox();
  void run_timers();
  void arm_timer();

  HandlerPool pool_;  // outlives what is allocated from it
  const SystemClock clock_;
  const boost::asio::any_io_executor executor_;
  // Sockets and timers do not have it as their executor: it is too large for an any_io_executor,
  // which would allocate for each of the copies that an operation makes.
  const std::optional<Strand> strand_;
  const std::optional<Strand> strand_later_;  // the same, but never runs anything at once
  bool dead_ = false;
  TransportCounters counters_;

  std::vector<Task> posted_;
  std::vector<Task> running_;
  bool drain_pending_ = false;
  bool wants_poll_ = false;  // before what is posted runs

  std::mutex inbox_mutex_;
  std::vector<Task> inbox_;
  std::vector<Task> taken_;

  TimedHeap<Task> timers_;
  boost::asio::steady_timer timer_;
  MonotonicTime armed_for_ = never;

  std::array<char, 64 * 1024> receive_buffer_;
};

}  // namespace grey::transport::asio
