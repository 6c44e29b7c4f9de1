// A program whose calls on files are held until the test has said what becomes of them, by
// seccomp_unotify(2). That sees all threads and libraries, and goes with sanitizers, unlike ptrace.
// What is submitted to an io_uring passes unseen. Needs Linux 5.8, and no privilege.
#pragma once
#include <sys/types.h>

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tests/file_faults/rig/file_call.h"

namespace grey::file_faults {

/// What happens in place of a call; by default nothing: it is made.
struct Fate {
  int error_number = 0;
  bool kills = false;
};

class WatchedProcess {
 public:
  /// Called on a thread of its own, for one call at a time.
  using Decide = std::function<Fate(const FileCall&)>;

  /// Starts it; `decide` gets the calls within `directory`.
  WatchedProcess(const std::vector<std::string>& command, const std::string& log_file,
                 std::string directory, Decide decide);
  /// Kills it, if it still runs.
  ~WatchedProcess();

  void signal(int number) const;
  /// Once it has ended: its exit status, or minus the signal that killed it.
  std::optional<int> end() const;

 private:
  void be_parent(const std::vector<std::string>& command, const std::string& log_file);
  void answer_calls(int listener) const;

  const std::string directory_;
  const Decide decide_;
  std::atomic<int> listener_ = -1;
  std::atomic<pid_t> pid_ = 0;
  std::thread parent_;  // has the filter, for good, and hands it down
  std::thread watcher_;
};

}  // namespace grey::file_faults
