// Knows how much of what was written to RocksDB is in table files, and so needs no journal.
//
// Thread-safe.
#pragma once
#include <rocksdb/listener.h>
#include <rocksdb/types.h>

#include <atomic>

namespace grey::storage {

class FlushWatch final : public rocksdb::EventListener {
 public:
  /// RocksDB writes its memtables to tables in their order, so all changes up to this one are safe.
  rocksdb::SequenceNumber flushed() const noexcept { return flushed_; }
  /// The first change of the last memtable that was given to be written. Above flushed(): a flush
  /// is under way.
  rocksdb::SequenceNumber sealed() const noexcept { return sealed_; }

  void OnMemTableSealed(const rocksdb::MemTableInfo& memtable) override {
    if (memtable.num_entries > 0) sealed_ = memtable.first_seqno;
  }
  void OnFlushCompleted(rocksdb::DB*, const rocksdb::FlushJobInfo& table) override {
    rocksdb::SequenceNumber before = flushed_;
    while (before < table.largest_seqno &&
           !flushed_.compare_exchange_weak(before, table.largest_seqno)) {
    }
  }

 private:
  std::atomic<rocksdb::SequenceNumber> flushed_ = 0;
  std::atomic<rocksdb::SequenceNumber> sealed_ = 0;
};

}  // namespace grey::storage
