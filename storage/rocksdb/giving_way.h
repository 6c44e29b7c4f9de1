// Threads that compute for long give way to whoever answers clients. Replicas get the same writes,
// so they compact at the same time, and no quorum hides it.
//
// Niceness decides only how much of a processor a thread gets, not when: one that runs may finish
// its slice. A synced write wakes a worker of the kernel several times, which is bound to one
// processor, and beside a compaction it waited for the next tick again and again. A thread that
// wakes does interrupt one with a longer slice than its own (Linux 6.12,
// Documentation/scheduler/sched-eevdf.rst).
//
// Thread-safe.
#pragma once
#include <rocksdb/listener.h>

#include "base/clock.h"

namespace grey::storage {

/// What a thread gets of a busy processor, beside an ordinary one. All that is idle it has anyway.
enum class ProcessorShare { equal, third };

/// For the calling thread, for good; calling it again changes nothing. What the kernel does not
/// know or allow is left out, which costs only speed. False if it has refused something.
bool give_way(ProcessorShare share);

/// Whether the kernel lets this process's threads do that; it is tried on a new one.
bool can_give_way();

/// The calling thread's slice; zero if the kernel does not tell.
Duration scheduler_slice();

/// The same for RocksDB's threads. Its own switch knows only the lowest priority, which on a busy
/// machine is none at all.
class JobsGiveWay final : public rocksdb::EventListener {
 public:
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
    give_way(ProcessorShare::third);
  }
  /// Commits wait for flushes that fall behind.
  void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override {
    give_way(ProcessorShare::equal);
  }
};

}  // namespace grey::storage
