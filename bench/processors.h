// Placing threads, so that what is compared is placed alike (sched_setaffinity(2)).
#pragma once
#include <sched.h>
#include <unistd.h>

#include <vector>

#include "base/check.h"

namespace grey::bench {

/// Those that the process's first thread may use.
inline std::vector<unsigned> allowed_processors() {
  cpu_set_t allowed;
  GREY_CHECK(::sched_getaffinity(::getpid(), sizeof allowed, &allowed) == 0);
  std::vector<unsigned> out;
  for (unsigned i = 0; i < CPU_SETSIZE; ++i) {
    if (CPU_ISSET(i, &allowed)) out.push_back(i);
  }
  return out;
}

/// Binds the calling thread, and what it starts from now on, to the `index`th of them, if there are
/// so many.
inline void take_processor(std::size_t index) {
  const std::vector<unsigned> allowed = allowed_processors();
  if (index >= allowed.size()) return;
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(allowed[index], &only);
  GREY_CHECK(::sched_setaffinity(0, sizeof only, &only) == 0);
}

}  // namespace grey::bench
