// Compactions give way to whoever answers clients, somewhat. Replicas get the same writes, so they
// compact at the same time, and with an equal share of a busy machine that halves what is served
// for seconds. RocksDB's own switch knows only the lowest priority, which there is none at all;
// with this one a compaction gets a third of what another thread does, and all that is idle.
//
// Thread-safe.
#pragma once
#include <rocksdb/listener.h>
#include <sys/resource.h>
#include <unistd.h>

namespace grey::storage {

class NiceCompactions final : public rocksdb::EventListener {
 public:
  static constexpr int niceness = 5;  // more than the process has

  /// On the thread that compacts. Flushes, which commits wait for, have other threads.
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
    const int usual = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), usual + niceness);
  }
};

}  // namespace grey::storage
