// A story is told again and again on copies of the same files.
#pragma once
#include <string>

#include "storage/testing/temporary_directory.h"
#include "tests/file_faults/rig/stories.h"

namespace grey::file_faults {

struct Verdict {
  bool has_struck = false;  ///< not every life makes the same calls
  std::string wrong = {};   ///< the broken promise and the node's log; empty: there is none
};

class Stage {
 public:
  /// Prepares the files, in TMPDIR. Throws Wrong.
  explicit Stage(const Story& story);

  /// Those of a life without a fault. Throws Wrong.
  CallCounts count_calls();
  Verdict judge(const Fault& fault);

 private:
  void tell(Injector& injector);

  const Story& story_;
  const storage::TemporaryDirectory directory_;
  const dev::DevCluster cluster_;
  const Node& node_ = cluster_.nodes().front();
};

}  // namespace grey::file_faults
