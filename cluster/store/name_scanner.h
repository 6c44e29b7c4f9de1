// Serves SCANs: which names this node's replica has records for. Pages are read off the loop's
// thread by one job at a time, so that listings never keep more than one of the engine's readers
// busy, but for those that prefetch from a slow device; small ones that have waited share a job. No
// page leaves before everything it speaks of is on stable storage (register.md, rule 2).
//
// Thread-safety: loop's thread only.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>

#include "cluster/listing/names.h"
#include "cluster/ring/ring.h"
#include "cluster/store/replica.h"
#include "storage/engine.h"

namespace grey::cluster {

class IndexScan;

struct ScanCounters {
  std::uint64_t scans = 0;    // pages asked for
  std::uint64_t refused = 0;  // of them, because too many waited
  std::uint64_t failed = 0;   // of them, because the engine could not read
  std::uint64_t bytes = 0;    // of the answers
};

class NameScanner {
 public:
  /// An encoded answer (scan_messages.h), or why there is none: wrong_epoch, overloaded, or as the
  /// engine's reads fail.
  using Done = std::move_only_function<void(Result<Bytes>)>;

  static constexpr std::size_t waiting_max = 512;

  /// `replica` and `engine` outlive the scanner.
  NameScanner(const Ring& ring, NodeId self, Replica& replica, storage::Engine& engine)
      : ring_(std::make_shared<const Ring>(ring)),
        self_(self),
        replica_(replica),
        engine_(engine) {}

  /// `done` is called at most once, perhaps from inside; never if the replica has failed.
  void scan(ScanRequest request, Done done);

  const ScanCounters& counters() const noexcept { return counters_; }

 private:
  struct Job;
  struct Waiting {
    std::shared_ptr<IndexScan> scan;  // a job may have it
    Done done;
  };
  void start();
  void run(const std::shared_ptr<Job>& job);
  void on_job_done(const Job& job, const Result<Bytes>& ended);
  void answer(const Result<NamePage>& page, Done done);

  // A copy that jobs share: they may go on for a moment after the node is gone.
  const std::shared_ptr<const Ring> ring_;
  const NodeId self_;
  Replica& replica_;
  storage::Engine& engine_;
  bool busy_ = false;
  std::deque<Waiting> waiting_;  // those of the job first
  ScanCounters counters_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace grey::cluster
