// One call on a file that goes wrong, and the list of all that can.
#pragma once
#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tests/file_faults/rig/watched_process.h"

namespace grey::file_faults {

struct Fault {
  enum class Kind : std::uint8_t {
    once,     ///< the call fails with EIO
    lasting,  ///< and so do all later ones like it
    full,     ///< the same with ENOSPC
    kill      ///< SIGKILL just before it
  };
  Kind kind;
  FileCall call;
  int nth = 1;  ///< among the calls like it

  /// "once stat forgotten #1"
  std::string to_string() const;
};

using CallCounts = std::map<FileCall, int>;

/// Every kind of fault for each of these calls; of one that is made more than `each_max` times,
/// so many at equal distances from the first to the last.
std::vector<Fault> faults_of(const CallCounts& calls, int each_max);

/// Counts the calls of a process, and gives it its fault, if any.
class Injector {
 public:
  explicit Injector(std::optional<Fault> fault = {}) : fault_(std::move(fault)) {}
  /// Before the process starts. Such calls all fail, and that excuses nothing as a fault does.
  void forbid(FileCall call) { forbidden_ = std::move(call); }
  Fate decide(const FileCall& call);

  /// These three from any thread.
  bool has_struck() const { return has_struck_; }
  bool has_killed() const { return has_struck_ && fault_->kind == Fault::Kind::kill; }
  bool has_failed_a_sync() const { return has_struck_ && fault_->call.name == "sync"; }
  /// When the process is gone.
  const CallCounts& counts() const { return counts_; }

 private:
  const std::optional<Fault> fault_;
  std::optional<FileCall> forbidden_;
  CallCounts counts_;
  std::atomic<bool> has_struck_ = false;
};

}  // namespace grey::file_faults
