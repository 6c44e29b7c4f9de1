// Counts the system calls of processes, by the kernel's own tracepoint. Cheap beside ptrace, but
// every call gets a little slower while it counts, on the whole machine: not while times are taken.
//
// Needs the right to use perf events on other processes, usually root's.
#pragma once
#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

namespace grey::compare {

class SystemCallCounter {
 public:
  /// Why calls can not be counted here; empty if they can.
  static const std::string& obstacle();

  /// Begins with all threads that the processes have, and those that they start from now on.
  explicit SystemCallCounter(const std::vector<pid_t>& processes);
  ~SystemCallCounter();
  SystemCallCounter(const SystemCallCounter&) = delete;
  SystemCallCounter& operator=(const SystemCallCounter&) = delete;

  std::uint64_t count() const;

 private:
  std::vector<int> events_;  // one for each thread
};

}  // namespace grey::compare
