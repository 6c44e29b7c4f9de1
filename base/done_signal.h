// One thread tells another, once, that something is done. Who has waited may destroy it at once, so
// it can lie on their stack: POSIX promises that of a semaphore (sem_destroy). A future would cost
// two allocations and another system call.
#pragma once
#include <pthread.h>
#include <semaphore.h>

#include <cerrno>

#include "base/check.h"

namespace grey {

class DoneSignal {
 public:
  DoneSignal() noexcept { ::sem_init(&semaphore_, /*pshared=*/0, /*value=*/0); }
  ~DoneSignal() { ::sem_destroy(&semaphore_); }
  DoneSignal(const DoneSignal&) = delete;
  DoneSignal& operator=(const DoneSignal&) = delete;

  void give() noexcept { ::sem_post(&semaphore_); }
  /// Neither a signal nor pthread_cancel() ends it early: the other thread will yet come here.
  void wait() {
    int state = 0;
    ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
    while (::sem_wait(&semaphore_) != 0) GREY_CHECK(errno == EINTR);
    ::pthread_setcancelstate(state, &state);
  }

 private:
  sem_t semaphore_{};
};

}  // namespace grey
