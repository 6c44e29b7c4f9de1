#include "client/orphan_threads.h"

#include <cstdlib>
#include <list>
#include <mutex>
#include <utility>

#include "base/check.h"

namespace grey::client {
namespace {

class Orphans {
 public:
  /// Never destroyed: a thread may be orphaned while the process exits.
  static Orphans& of_process() {
    static Orphans* orphans = [] {
      GREY_CHECK(std::atexit([] { of_process().join_all(); }) == 0);
      return new Orphans;
    }();
    return *orphans;
  }

  void add(std::thread thread, std::weak_ptr<const void> work) {
    const std::lock_guard lock(mutex_);
    // A thread that is not joined keeps its stack.
    orphans_.remove_if([](const Orphan& orphan) { return orphan.work.expired(); });
    orphans_.emplace_back(std::move(thread), std::move(work));
  }

 private:
  struct Orphan {
    ~Orphan() {
      if (thread.get_id() == std::this_thread::get_id()) {
        thread.detach();  // its handler has called exit()
      } else {
        thread.join();
      }
    }

    std::thread thread;
    std::weak_ptr<const void> work;
  };

  // Not under the lock: the handlers that are waited for may orphan further threads.
  void join_all() {
    while (!take_all().empty()) {
    }
  }

  std::list<Orphan> take_all() {
    const std::lock_guard lock(mutex_);
    return std::exchange(orphans_, {});
  }

  std::mutex mutex_;
  std::list<Orphan> orphans_;
};

}  // namespace

void join_before_exit(std::thread thread, std::weak_ptr<const void> work) {
  Orphans::of_process().add(std::move(thread), std::move(work));
}

}  // namespace grey::client
